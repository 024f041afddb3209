/**
 * The client for outgoing HTTP. It never follows redirects, so credentials reach only the
 * configured URL.
 */
import type { Agent, ClientRequest, IncomingMessage } from 'node:http'
import type { ConnectionOptions } from 'node:tls'
import { productVersion } from '@trimaran/common/tool'
import {
  HttpTimeoutError,
  proxyConnectionFailed,
  ProxyError,
  proxyErrorPage,
  type ProxyRoute,
} from './http-errors.ts'
import { readBody } from '../read-body.ts'
import type { Scheme } from './proxy-rules.ts'

export interface HttpClientOptions {
  /** The time allowed for one request, including the response body. */
  readonly timeoutMs: number
  /** The trusted CAs, the client certificate and the host name check, for the server only. */
  readonly tls?: ConnectionOptions | undefined
  /** Ignores the proxy settings. For servers that Trimaran or its platform runs. */
  readonly isDirect?: boolean
  readonly keepAlive?: boolean
}

export interface HttpRequest {
  /** Credentials in the URL are sent with Basic authentication. */
  readonly url: string | URL
  /** Replaces the URL's path and query, and is not normalized. */
  readonly path?: string
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | Uint8Array | undefined
  readonly signal?: AbortSignal | undefined
  /** Called when a new connection is established. Before that, nothing has been sent. */
  readonly onConnect?: () => void
}

export interface HttpResponse {
  readonly status: number
  readonly text: string
  /** The proxy that forwarded a plain HTTP request. The response may then be its error page. */
  readonly proxy: ProxyRoute | null
}

export const userAgent = `trimaran/${productVersion}`
/** Shorter than the usual keep-alive timeout of a server, which is at least 5 s. */
export const idleTimeoutMs = 4000

/** An `import` of these modules would take longer to load than the rest of a short command. */
const moduleFor = (scheme: Scheme): typeof import('node:http') | typeof import('node:https') =>
  scheme === 'https'
    ? process.getBuiltinModule('node:https')
    : process.getBuiltinModule('node:http')

export class HttpClient {
  readonly #options: HttpClientOptions
  /**
   * The global agents would reuse connections that were verified with other TLS settings, and use a
   * proxy if NODE_USE_ENV_PROXY is set.
   */
  readonly #agents: Partial<Record<Scheme, Promise<Agent>>> = {}

  constructor(options: HttpClientOptions) {
    this.#options = options
  }

  /** Returns the response, whatever its status. */
  fetchText(request: HttpRequest, responseBytesMax: number): Promise<HttpResponse> {
    return this.stream(request, async (response, proxy) => ({
      proxy,
      status: response.statusCode ?? 0,
      text: String(await readBody(response, responseBytesMax)),
    }))
  }

  /** Passes the response to `read`, and discards what `read` leaves of the body. */
  async stream<T>(
    request: HttpRequest,
    read: (response: IncomingMessage, proxy: ProxyRoute | null) => T | Promise<T>,
  ): Promise<T> {
    const url = new URL(request.url)
    const scheme = url.protocol === 'https:' ? 'https' : 'http'
    const agent = await (this.#agents[scheme] ??= createAgent(scheme, this.#options))
    const proxy = this.#options.isDirect
      ? null
      : (await import('./proxy-rules.ts')).findForwardingProxy(process.env, url)
    request.signal?.throwIfAborted()
    const controller = new AbortController()
    const { signal } = controller
    const { timeoutMs } = this.#options
    // Unlike setTimeout, this is not affected by the fake timers of a test that uses the test kit.
    const timeout = AbortSignal.timeout(Math.ceil(timeoutMs))
    const expire = (): void => controller.abort(new HttpTimeoutError(timeoutMs))
    timeout.addEventListener('abort', expire)
    const cancel = (): void => controller.abort(request.signal?.reason)
    request.signal?.addEventListener('abort', cancel)
    let response: IncomingMessage | undefined
    try {
      const { method = 'GET', path = url.pathname + url.search } = request
      const headers = { 'user-agent': userAgent, ...request.headers }
      // Node does not pass `signal` on to the agent.
      const options = { agent, method, path, headers, signal, connectSignal: signal }
      const outgoing = moduleFor(scheme).request(url, options)
      response = await send(outgoing, request)
      if (proxy !== null && response.statusCode === 407) throw proxyErrorPage(proxy, 407)
      return await read(response, proxy)
    } catch (error) {
      const cause: unknown = signal.aborted ? signal.reason : error
      const isExplained = cause instanceof ProxyError || request.signal?.aborted === true
      if (proxy === null || response !== undefined || isExplained) throw cause
      throw proxyConnectionFailed(proxy, cause)
    } finally {
      timeout.removeEventListener('abort', expire)
      request.signal?.removeEventListener('abort', cancel)
      if (response?.readableEnded === false) response.destroy()
    }
  }
}

function send(outgoing: ClientRequest, { body, onConnect }: HttpRequest): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    outgoing.on('response', resolve).on('error', reject)
    if (onConnect !== undefined)
      outgoing.on('socket', socket =>
        socket.connecting ? socket.once('connect', onConnect) : onConnect(),
      )
    // Node omits the length for methods that usually have no body, such as DELETE.
    if (body !== undefined && body.length > 0)
      outgoing.setHeader('content-length', Buffer.byteLength(body))
    outgoing.end(body)
  })
}

async function createAgent(scheme: Scheme, options: HttpClientOptions): Promise<Agent> {
  const { tls, keepAlive = false, isDirect, timeoutMs } = options
  const agentOptions = {
    ...(scheme === 'https' && tls),
    ...(keepAlive && { keepAlive, timeout: idleTimeoutMs }),
  }
  if (isDirect || !(await import('./proxy-rules.ts')).hasProxySetting(process.env, scheme))
    return new (moduleFor(scheme).Agent)(agentOptions)
  const { ProxyAgent } = await import('./proxy-agent.ts')
  return new ProxyAgent(scheme, agentOptions, timeoutMs)
}

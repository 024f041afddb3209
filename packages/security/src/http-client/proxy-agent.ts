/**
 * Selects the proxy for each request, and connects through the proxy libraries' agents. A request
 * whose proxy fails is never sent directly. Node's own proxy support has no rules for Java's
 * properties.
 */
import { EventEmitter, once } from 'node:events'
import type { ClientRequest, Agent as NodeAgent } from 'node:http'
import type { AgentOptions } from 'node:https'
import net, { type Socket } from 'node:net'
import { unescape } from 'node:querystring'
import tls from 'node:tls'
import { Agent, type AgentConnectOpts } from 'agent-base'
import createDebug from 'debug'
import { HttpProxyAgent } from 'http-proxy-agent'
import { HttpsProxyAgent } from 'https-proxy-agent'
import { userAgent } from './http-client.ts'
import { describeProxy, proxyConnectionFailed, proxyErrorPage } from './http-errors.ts'
import { findProxy, invalidSetting, type ProxySetting, type Scheme } from './proxy-rules.ts'

/** `connectSignal` aborts when the request is cancelled. */
type ConnectOptions = AgentConnectOpts & { readonly connectSignal?: AbortSignal }

/** A `ClientRequest`, with the members that Node's type declarations omit. */
type ForwardedRequest = Parameters<HttpProxyAgent<string>['addRequest']>[0]

/** Node's type declarations omit the method through which a request reaches its agent. */
const baseAgent = Agent.prototype as unknown as {
  addRequest(this: NodeAgent, request: ClientRequest, options: ConnectOptions): void
}

export class ProxyAgent extends Agent {
  readonly #scheme: Scheme
  readonly #agentOptions: AgentOptions
  /** Shorter than the request's timeout, so that the error names the proxy. */
  readonly #connectTimeoutMs: number
  /** By the address of the server. Addresses come from the configuration, so there are few. */
  readonly #forwarders = new Map<string, ForwardingAgent>()

  constructor(scheme: Scheme, agentOptions: AgentOptions, requestTimeoutMs: number) {
    super(agentOptions)
    this.protocol = `${scheme}:`
    this.#scheme = scheme
    this.#agentOptions = agentOptions
    this.#connectTimeoutMs = Math.ceil(requestTimeoutMs * 0.9)
  }

  /** The base class would inspect a stack trace. Its constructor may call this. */
  override isSecureEndpoint(): boolean {
    return #scheme in this && this.#scheme === 'https'
  }

  /** A forwarded request can reuse a connection only if its header has not been written yet. */
  addRequest(request: ForwardedRequest, options: ConnectOptions): void {
    const proxy = this.#scheme === 'http' ? this.#findProxy(options) : null
    if (proxy === null) return baseAgent.addRequest.call(this, request, options)
    const address = `${options.host}:${options.port}`
    const forwarder =
      this.#forwarders.get(address) ??
      new ForwardingAgent(proxy, this.#agentOptions, this.#connectTimeoutMs)
    this.#forwarders.set(address, forwarder)
    forwarder.addRequest(request, options)
  }

  override connect(_request: ClientRequest, options: ConnectOptions): Socket | Promise<Socket> {
    const proxy = this.#findProxy(options)
    if (proxy === null)
      return (options.secureEndpoint ? tls.connect(options) : net.connect(options)).setNoDelay()
    return withConnectTimeout(this.#connectTimeoutMs, options, signal =>
      openTunnel(proxy, options, signal),
    )
  }

  #findProxy({ host, port }: ConnectOptions): ProxySetting | null {
    return findProxy(process.env, { scheme: this.#scheme, host: String(host), port: Number(port) })
  }
}

/** Plain HTTP is forwarded instead of tunneled, because proxies often allow CONNECT only to 443. */
class ForwardingAgent extends HttpProxyAgent<string> {
  readonly #proxy: ProxySetting
  readonly #timeoutMs: number

  constructor(proxy: ProxySetting, options: AgentOptions, timeoutMs: number) {
    const [url, headers] = separateCredentials(proxy)
    super(url, { ...options, headers, noDelay: true })
    this.#proxy = proxy
    this.#timeoutMs = timeoutMs
  }

  override connect(request: ForwardedRequest, options: ConnectOptions): Promise<Socket> {
    return withConnectTimeout(this.#timeoutMs, options, signal => {
      this.connectOpts = { ...this.connectOpts, signal }
      return super.connect(request, options)
    }).catch((error: unknown) => {
      throw proxyConnectionFailed(this.#proxy.route, error)
    })
  }
}

/** Opens a TLS connection to the server through a CONNECT tunnel. */
async function openTunnel(
  proxy: ProxySetting,
  options: ConnectOptions,
  signal: AbortSignal,
): Promise<Socket> {
  const { route } = proxy
  const [url, credentials] = separateCredentials(proxy)
  const headers = { 'User-Agent': userAgent, 'Proxy-Connection': 'Keep-Alive', ...credentials }
  const agent = new HttpsProxyAgent(url, { headers, signal, noDelay: true })
  // The library would replay a rejection to the real request, as if the server had sent it.
  const events = new EventEmitter()
  let status = 0
  events.on('proxyConnect', ({ statusCode }: { statusCode: number }) => (status = statusCode))
  let socket: Socket | undefined
  try {
    socket = await agent.connect(events as ClientRequest, options)
    if (status === 200) await once(socket, 'secureConnect', { signal })
  } catch (error) {
    socket?.destroy()
    if (status === 0 || signal.aborted) throw proxyConnectionFailed(route, error)
    if (status === 200) {
      // The proxy may intercept TLS. Callers classify the error by its code, so it is kept.
      ;(error as Error).message += `, through ${describeProxy(route)}`
      throw error
    }
  }
  if (socket === undefined || status !== 200) throw proxyErrorPage(route, status)
  return socket.setNoDelay()
}

/** The libraries throw on a `%` that starts no escape sequence, so they get a ready header. */
function separateCredentials(proxy: ProxySetting): [URL, Record<string, string>] {
  // With DEBUG=*, the libraries would print request headers, which contain credentials.
  const skips: unknown[] = createDebug.skips
  if (!skips.includes('*-proxy-agent*')) skips.push('*-proxy-agent*')
  if (proxy.url === null) throw invalidSetting(proxy)
  const { origin, username, password } = proxy.url
  if (username === '' && password === '') return [new URL(origin), {}]
  const token = Buffer.from(unescape(`${username}:${password}`)).toString('base64')
  return [new URL(origin), { 'Proxy-Authorization': `Basic ${token}` }]
}

/**
 * Runs `connect` with a signal that aborts on a timeout or a cancellation. The signal never aborts
 * after that has settled, because it would destroy the established connection.
 */
async function withConnectTimeout(
  timeoutMs: number,
  { connectSignal }: ConnectOptions,
  connect: (signal: AbortSignal) => Promise<Socket>,
): Promise<Socket> {
  connectSignal?.throwIfAborted()
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  const timer = setTimeout(abort, timeoutMs)
  connectSignal?.addEventListener('abort', abort)
  try {
    return await connect(controller.signal)
  } finally {
    clearTimeout(timer)
    connectSignal?.removeEventListener('abort', abort)
  }
}

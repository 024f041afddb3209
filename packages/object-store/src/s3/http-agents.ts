/** Connects to S3 and STS, directly or through a proxy. Node 22.15 has no proxy support. */
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import net from 'node:net'
import { unescape } from 'node:querystring'
import type { Duplex } from 'node:stream'
import tls from 'node:tls'
import type { S3StoreConfig } from '@trimaran/config/object-store-config'
import { type Destination, findProxy, proxyVariable } from './proxy-rules.ts'
import { codeOf, proxyAuthenticationHint, S3Failure } from './s3-failures.ts'

/** Idle connections close before the store closes them, which would fail a request in flight. */
const idleTimeoutMs = 4000

type Scheme = Destination['scheme']
type ForwardingAgent = http.Agent & {
  addRequest(request: http.ClientRequest, options: http.ClientRequestArgs): void
}

export function createAgents({ verifiesCertificate, attemptTimeoutMs }: S3StoreConfig) {
  const options = { keepAlive: true, timeout: idleTimeoutMs }
  const httpAgent = new http.Agent(options)
  const httpsAgent = new https.Agent({ ...options, rejectUnauthorized: verifiesCertificate })
  // Shorter than the request's timeout, so that the error names the proxy.
  const connectTimeoutMs = Math.ceil(attemptTimeoutMs * 0.9)
  if (proxyVariable(process.env, 'https')) routeConnections(httpsAgent, 'https', connectTimeoutMs)
  if (proxyVariable(process.env, 'http')) {
    routeConnections(httpAgent, 'http', connectTimeoutMs)
    useAbsoluteUrls(httpAgent as ForwardingAgent)
  }
  return { httpAgent, httpsAgent }
}

const proxyFor = (scheme: Scheme, { host, port }: http.ClientRequestArgs): URL | null =>
  findProxy(process.env, { scheme, host: String(host), port: Number(port) })

function authorizationOf({ username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {}
  const token = Buffer.from(unescape(`${username}:${password}`)).toString('base64')
  return { 'proxy-authorization': `Basic ${token}` }
}

/** Plain HTTP is forwarded instead of tunneled, because proxies often allow CONNECT only to 443. */
function useAbsoluteUrls(agent: ForwardingAgent): void {
  const addRequest = agent.addRequest.bind(agent)
  agent.addRequest = (request, options) => {
    const proxy = proxyFor('http', options)
    if (proxy !== null) {
      request.path = `http://${String(request.getHeader('host'))}${request.path}`
      request.setHeaders(new Map(Object.entries(authorizationOf(proxy))))
    }
    addRequest(request, options)
  }
}

function routeConnections(agent: http.Agent, scheme: Scheme, timeoutMs: number): void {
  const connect = agent.createConnection.bind(agent)
  const connectThrough = async (proxy: URL, options: http.ClientRequestArgs): Promise<Duplex> => {
    const host = proxy.hostname.replaceAll(/[[\]]/g, '')
    const isSecure = proxy.protocol === 'https:'
    const address = { host, port: Number(proxy.port || (isSecure ? 443 : 80)) }
    const socket = isSecure
      ? tls.connect({ ...address, ...(net.isIP(host) === 0 && { servername: host }) })
      : net.connect(address)
    const signal = AbortSignal.timeout(timeoutMs)
    try {
      await once(socket.setNoDelay(), isSecure ? 'secureConnect' : 'connect', { signal })
      if (scheme === 'http') return socket
      await openTunnel(socket, proxy, options, signal)
      return connect({ ...options, socket } as http.ClientRequestArgs) as Duplex
    } catch (error) {
      socket.destroy()
      if (error instanceof S3Failure) throw error
      const cause = signal.aborted ? 'timeout' : codeOf(error)
      const problem = `the connection to the proxy ${proxy.host} failed (${cause}); check ${scheme.toUpperCase()}_PROXY and NO_PROXY`
      throw new S3Failure('unavailable', problem, 'always')
    }
  }
  agent.createConnection = (options, callback) => {
    const proxy = proxyFor(scheme, options)
    if (proxy === null) return connect(options, callback)
    const onConnected = callback as (error: unknown, socket?: Duplex) => void
    connectThrough(proxy, options).then(socket => onConnected(null, socket), onConnected)
    return undefined
  }
}

async function openTunnel(
  socket: net.Socket,
  proxy: URL,
  { host, port }: http.ClientRequestArgs,
  signal: AbortSignal,
): Promise<void> {
  const path = net.isIPv6(String(host)) ? `[${host}]:${port}` : `${host}:${port}`
  const headers = { host: path, connection: 'keep-alive', ...authorizationOf(proxy) }
  const request = http.request({ method: 'CONNECT', path, headers, createConnection: () => socket })
  const { statusCode = 0 } = await new Promise<http.IncomingMessage>((resolve, reject) => {
    signal.addEventListener('abort', reject)
    request.on('connect', resolve).on('error', reject).end()
  })
  if (statusCode >= 200 && statusCode < 300) return
  const hint = statusCode === 407 ? proxyAuthenticationHint : "check the proxy's rules and NO_PROXY"
  const problem = `the proxy ${proxy.host} rejected a tunnel to ${path} (HTTP ${statusCode}); ${hint}`
  throw statusCode >= 500
    ? new S3Failure('unavailable', problem, 'always')
    : new S3Failure('misconfigured', problem, 'never')
}

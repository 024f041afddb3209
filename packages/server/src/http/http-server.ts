import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { type AddressInfo, Server as TcpServer } from 'node:net'
import { type LogEvent, unexpectedErrorFields } from '@trimaran/common'
import { isLoopback } from '@trimaran/security/origin-checks'
import type { CertificateSource } from '../health/certificate-expiry.ts'
import { serveJolokia, serveMetrics, serveProfile, withdrawalWarnings } from '../monitoring.lazy.ts'
import { ConnectionTable } from './connection-table.ts'
import {
  authorizeRequest,
  type HttpAccess,
  isConsolePath,
  isJolokiaPath,
  unsecuredAccess,
  type AccessDecision,
} from './authorize.ts'
import type { BindAddress } from '@trimaran/runtime/addresses'
import type { LazyConsole } from '../console/lazy-console.ts'
import type { ClusterNode } from '../node.ts'
import { resolveBindHosts } from '@trimaran/runtime/addresses'
import { unmetConditionText } from '../readiness/unmet-conditions.ts'
import { unreachableText } from '../health/warning-lines.ts'
import { listen } from './listen.ts'
import { serveStatus } from './serve-status.ts'
import { abortOnHalfClose, allowHalfOpen, respond, textType } from './responses.ts'

/**
 * `node:http` is not imported, because an `import` evaluates every export and so loads WebSocket
 * support, which wastes 45 ms and 14 MB.
 */
const { createServer } = process.getBuiltinModule('node:http')
const requestTimeoutMs = 5_000
/** The connection limit of the HTTP port. Monitoring needs few connections, and a browser six. */
const connectionsMax = 256

export interface HttpServer extends CertificateSource {
  readonly port: number
  warnings(): readonly string[]
  /** Sets why a new node has no cluster yet, for /readyz. Null clears it. */
  readonly reportWait: (reason: string | null) => void
  close(): void
}

/** Returns true if it has handled the request. */
type RequestHandler = (request: IncomingMessage, response: ServerResponse) => boolean

/**
 * Serves the read-only endpoints: /healthz for load balancers, /livez for liveness probes, /readyz
 * for rolling restarts, /metrics for Prometheus, /jolokia for JMX monitoring, /status for the CLI
 * and operators, and /profile for CPU profiles. `faults` handles fault injection requests.
 * `getConsole` returns the console once the node has started, and is null if the console is
 * disabled.
 */
export async function serveHttp(
  address: BindAddress,
  node: () => ClusterNode | null,
  faults: RequestHandler | null = null,
  access: HttpAccess = unsecuredAccess,
  getConsole: (() => LazyConsole | null) | null = null,
  logEvent: LogEvent = () => {},
): Promise<HttpServer> {
  let waitReason: string | null = null
  const connections = new ConnectionTable(connectionsMax)
  const report = (error: unknown): void =>
    logEvent('error', 'http request failed', unexpectedErrorFields('the HTTP server', error))
  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const boundAddress = (server.address() as AddressInfo | null)?.address ?? ''
    const decision = authorizeRequest(request, access, boundAddress)
    const isForConsole = isConsolePath(decision.path) && decision.path !== '/api/health'
    const console = isForConsole && decision.rejection === null ? (getConsole?.() ?? null) : null
    const isLong = console !== null || (decision.isTrusted && decision.path === '/profile')
    connections.touch(request.socket, isLong ? response : null)
    if (isLong) abortOnHalfClose(response)
    if (decision.rejection !== null) {
      const { status, text, location } = decision.rejection
      if (location !== undefined) response.setHeader('location', location)
      // Never challenge with Basic: a browser would then also send the password on cross-site
      // requests.
      if (status === 401) response.setHeader('www-authenticate', 'Bearer')
      respond(response, status, textType, `${text}\n`)
    } else if (console !== null)
      console.serve(request, response, access.trustsLoopback && isLoopback(boundAddress))
    else if (isForConsole && getConsole !== null) respond(response, 503, textType, 'starting\n')
    else if (!decision.isTrusted && decision.path.startsWith('/faults/') && faults !== null)
      respond(response, 403, textType, 'fault injection is allowed only from localhost\n')
    else if (faults?.(request, response) !== true)
      await route(request, response, node(), decision, { report, logEvent, waitReason })
  }
  // By default Node checks request timeouts only every 30 s. By then, slow requests could hold all
  // connections.
  const server: Server = createServer(
    { connectionsCheckingInterval: 1_000 },
    (request, response) => {
      // An uncaught exception would terminate the node.
      serve(request, response).catch((error: unknown) => {
        report(error)
        if (response.headersSent) response.destroy()
        else respond(response, 500, textType, 'internal error; see the log of the node\n')
      })
    },
  )
  allowHalfOpen(server)
  access.https?.attach(server, connections)
  server.on('connection', socket => connections.add(socket))
  server.requestTimeout = requestTimeoutMs
  server.headersTimeout = requestTimeoutMs
  const extra = await bind(server, address)
  return {
    port: (server.address() as AddressInfo).port,
    warnings: () => access.https?.warnings() ?? [],
    certificates: () => access.https?.certificates?.() ?? new Map(),
    reportWait: reason => void (waitReason = reason),
    close() {
      server.close()
      extra?.close()
      server.closeAllConnections()
      connections.close()
      access.https?.close()
    },
  }
}

/** Returns the server that accepts connections on `extraHost`, if there is one. */
async function bind(server: Server, address: BindAddress): Promise<TcpServer | null> {
  const [host = ''] = await resolveBindHosts(address)
  await listen(server, 'http.listener', host, address)
  const { extraHost = host } = address
  if (extraHost === host) return null
  const { port } = server.address() as AddressInfo
  const options = { allowHalfOpen: true, noDelay: true }
  const extra = new TcpServer(options, socket => server.emit('connection', socket))
  await listen(extra, 'http.listener', extraHost, { host: extraHost, port }).catch(
    (error: unknown) => {
      server.close()
      throw error
    },
  )
  return extra
}

interface RouteContext {
  readonly report: (error: unknown) => void
  readonly logEvent: LogEvent
  readonly waitReason: string | null
}

/** The reason contains host names, so it is given as a name, which not every caller may see. */
const startupWait = (reason: string | null) =>
  reason === null
    ? { what: 'its ports and logs to open' }
    : { what: 'a cluster to join, or proof that it is the first node', names: [reason] }

async function route(
  request: IncomingMessage,
  response: ServerResponse,
  node: ClusterNode | null,
  { path, isTrusted, maySeeNames }: AccessDecision,
  { report, logEvent, waitReason }: RouteContext,
): Promise<void> {
  const send = (code: number, type: string, body: string): void =>
    respond(response, code, type, body)
  const isJolokia = isJolokiaPath(path)
  const isRead = request.method === 'GET' || request.method === 'HEAD'
  if (!isRead && !(isJolokia && request.method === 'POST')) {
    send(
      405,
      textType,
      isJolokia ? 'method not allowed; use GET or POST\n' : 'method not allowed; use GET\n',
    )
    return
  }
  if (path === '/healthz') {
    const problem = node === null ? 'starting' : await unhealthyReason(node, maySeeNames)
    const peers = maySeeNames ? (node?.unreachable ?? []).map(unreachableText) : []
    if (peers.length > 0) response.setHeader('trimaran-unreachable', asHeader(peers))
    // Unreachable peers appear in a healthy body only with ?verbose. Scripts compare the body with
    // `ok`, and must not consider every node unhealthy because one is down.
    const isVerbose = problem !== null || /[?&]verbose\b/.test(request.url ?? '')
    // An offline log directory is reported but does not fail the check, because the node still
    // serves its other directories and must keep receiving traffic.
    const logDirs = isVerbose && maySeeNames ? node?.logDirs : null
    const lines = [problem ?? 'ok', ...(isVerbose ? peers : []), ...(logDirs?.warnings ?? [])]
    send(problem === null ? 200 : 503, textType, `${lines.join('\n')}\n`)
  }
  // A node is unready only before it first becomes ready, and during shutdown.
  else if (path === '/readyz') {
    // Each entry is an unmet readiness condition, and `what` is its description.
    const waits = node?.waits ?? [startupWait(waitReason)]
    const lines = waits.map(wait => `waits for ${unmetConditionText(wait, maySeeNames)}\n`)
    send(waits.length === 0 ? 200 : 503, textType, lines.join('') || 'ok\n')
  } else if (path === '/livez' && node?.isDiskHung === true) send(503, textType, 'disk is hung\n')
  // /livez ignores the quorum: a restart would not restore it, and would lose in-memory state.
  else if (path === '/livez') send(200, textType, 'ok\n')
  // The path and response that CMAK uses.
  else if (path === '/api/health') send(200, textType, 'healthy')
  else if (path === '/profile') serveProfile(request, response, isTrusted)
  else if (node === null) send(503, textType, 'starting\n')
  else if (path === '/metrics') await serveMetrics(response, node, report, logEvent)
  else if (isJolokia) await serveJolokia(request, response, node)
  else if (path === '/status')
    await serveStatus(response, node, isTrusted && /[?&]events\b/.test(request.url ?? ''))
  else
    send(404, textType, 'try /healthz, /livez, /readyz, /metrics, /jolokia, /status or /profile\n')
}

/** Headers allow only printable ASCII, and clients limit their length. */
const asHeader = (texts: readonly string[]): string =>
  texts
    .join('; ')
    .replaceAll(/[^ -~]/g, '?')
    .slice(0, 2_000)

/** Returns why the node cannot serve clients, or null if it can. */
async function unhealthyReason(node: ClusterNode, maySeeNames: boolean): Promise<string | null> {
  if (node.isDiskHung) return 'disk is hung'
  // A node withdraws, and stops serving, if its metadata log conflicts with that of the quorum.
  const { leaderId, role, withdrawalReason } = node.raft.status
  if (withdrawalReason !== null)
    return maySeeNames
      ? (await withdrawalWarnings(node)).join(' ')
      : 'this node has withdrawn from the quorum'
  // A candidate still remembers its previous leader, so check the role first.
  if (role === 'prospective' || role === 'candidate') {
    return 'no quorum: a leader election is in progress'
  }
  if (leaderId === null) return 'no quorum leader is known'
  const { broker } = node
  if (broker === null) return null
  if (broker.state !== 'running') return `broker is ${broker.state}`
  return broker.isFenced ? 'broker is fenced' : null
}

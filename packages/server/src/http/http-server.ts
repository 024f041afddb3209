import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { type AddressInfo, Server as TcpServer } from 'node:net'
import { itemMetricsText } from '@trimaran/broker'
import { ClusterError } from '@trimaran/common'
import { isLoopback } from '@trimaran/security/sites'
import { clusterText } from './cluster-series.ts'
import { ConnectionTable } from './connection-table.ts'
import {
  admit,
  type HttpAccess,
  isConsolePath,
  isJolokiaPath,
  openAccess,
  type Visit,
} from './gate.ts'
import { answerJolokia } from './jolokia/answer.ts'
import type { BindAddress } from '@trimaran/runtime/addresses'
import type { ConsoleDoor } from '../console/door.ts'
import { healthEvents } from '../health/health-events.ts'
import type { ClusterNode } from '../node.ts'
import { processMetricsText } from '../metrics.ts'
import { bindHostsOf } from '@trimaran/runtime/addresses'
import { waitText } from '../readiness/waits.ts'
import { unreachableText } from '../warning-lines.ts'
import { answerProfile } from './profile.ts'

/** An `import` of this module reads every export, and so loads WebSockets: 45 ms and 14 MB for nothing. */
const { createServer } = process.getBuiltinModule('node:http')
const requestTimeoutMs = 5_000

export interface HttpServer {
  readonly port: number
  warnings(): readonly string[]
  close(): void
}

/** Answers the requests that it knows, and returns whether it did. */
type Answerer = (request: IncomingMessage, response: ServerResponse) => boolean

/**
 * Serves /healthz for load balancers, /livez for supervisors that restart what hangs, /readyz for rolling restarts,
 * /metrics for Prometheus, /jolokia for monitors of Kafka's JMX, /status for the CLI and for people, and /profile for
 * viewers of CPU profiles. All of these only read. `faults` answers the commands that make a node under test fail.
 * `door` leads to the console, once the node has started; a node without a console has none.
 */
export async function serveHttp(
  address: BindAddress,
  node: () => ClusterNode | null,
  faults: Answerer | null = null,
  access: HttpAccess = openAccess,
  door: (() => ConsoleDoor | null) | null = null,
): Promise<HttpServer> {
  const connections = new ConnectionTable()
  // By default Node looks for late requests only every 30 s. By then they could hold all connections.
  const server = createServer({ connectionsCheckingInterval: 1_000 }, (request, response) => {
    const boundAddress = (server.address() as AddressInfo | null)?.address ?? ''
    const visit = admit(request, access, boundAddress)
    const isForConsole = isConsolePath(visit.path) && visit.path !== '/api/health'
    const console = isForConsole && visit.refusal === null ? (door?.() ?? null) : null
    const isLong = console !== null || (visit.isTrusted && visit.path === '/profile')
    connections.used(request.socket, isLong ? response : null)
    if (visit.refusal !== null) {
      const { status, text, location } = visit.refusal
      if (location !== undefined) response.setHeader('location', location)
      // A browser that was asked for Basic would send the password with the requests of foreign pages, too.
      if (status === 401) response.setHeader('www-authenticate', 'Bearer')
      respond(response, status, textType, `${text}\n`)
    } else if (console !== null)
      console.serve(request, response, access.trustsLoopback && isLoopback(boundAddress))
    else if (isForConsole && door !== null) respond(response, 503, textType, 'starting\n')
    else if (!visit.isTrusted && visit.path.startsWith('/faults/') && faults !== null)
      respond(response, 403, textType, 'faults are for this machine only\n')
    else if (faults?.(request, response) !== true) answer(request, response, node(), visit)
  })
  access.https?.attach(server, connections)
  server.on('connection', socket => connections.add(socket))
  server.requestTimeout = requestTimeoutMs
  server.headersTimeout = requestTimeoutMs
  const extra = await bind(server, address)
  return {
    port: (server.address() as AddressInfo).port,
    warnings: () => access.https?.warnings() ?? [],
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
  const [host = ''] = await bindHostsOf(address)
  await listen(server, host, address)
  const { extraHost = host } = address
  if (extraHost === host) return null
  const { port } = server.address() as AddressInfo
  const options = { allowHalfOpen: true, noDelay: true }
  const extra = new TcpServer(options, socket => server.emit('connection', socket))
  await listen(extra, extraHost, { host: extraHost, port }).catch((error: unknown) => {
    server.close()
    throw error
  })
  return extra
}

function listen(server: TcpServer, host: string, { host: name, port }: BindAddress): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', cause => {
      const text = `http.listener: cannot listen on ${name}:${port}: ${cause.message}`
      reject(new ClusterError('CANNOT_LISTEN', text, { cause }))
    })
    server.listen({ port, ...(host === '' ? {} : { host }) }, resolve)
  })
}

const textType = 'text/plain; charset=utf-8'
const jsonType = 'application/json'
const prometheusType = 'text/plain; version=0.0.4; charset=utf-8'

function respond(response: ServerResponse, code: number, type: string, body: string): void {
  const headers = { 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' }
  response.writeHead(code, { 'content-type': type, ...headers }).end(body)
}

function answer(
  request: IncomingMessage,
  response: ServerResponse,
  node: ClusterNode | null,
  { path, isTrusted, maySeeNames }: Visit,
): void {
  const send = (code: number, type: string, body: string): void =>
    respond(response, code, type, body)
  const isJolokia = isJolokiaPath(path)
  const isRead = request.method === 'GET' || request.method === 'HEAD'
  if (!isRead && !(isJolokia && request.method === 'POST')) {
    send(405, textType, isJolokia ? 'only GET and POST\n' : 'only GET\n')
    return
  }
  if (path === '/healthz') {
    const ill = node === null ? 'starting' : unhealthyReason(node, maySeeNames)
    const peers = maySeeNames ? (node?.unreachable ?? []).map(unreachableText) : []
    if (peers.length > 0) response.setHeader('trimaran-unreachable', asHeader(peers))
    // Scripts compare the body with `ok`. They must not take all nodes for ill because one is down.
    const isVerbose = ill !== null || /[?&]verbose\b/.test(request.url ?? '')
    const lines = [ill ?? 'ok', ...(isVerbose ? peers : [])]
    send(ill === null ? 200 : 503, textType, `${lines.join('\n')}\n`)
  }
  // The answer is false only until the node is ready for the first time, and at its stop.
  else if (path === '/readyz') {
    const waits = node?.waits ?? [{ what: 'its ports and logs to open' }]
    const lines = waits.map(wait => `waits for ${waitText(wait, maySeeNames)}\n`)
    send(waits.length === 0 ? 200 : 503, textType, lines.join('') || 'ok\n')
  } else if (path === '/livez' && node?.isDiskHung === true) send(503, textType, 'disk is hung\n')
  // A restart would not bring a missing quorum back, and would lose the node's memory. So /livez does not look at it.
  else if (path === '/livez') send(200, textType, 'ok\n')
  // This is CMAK's path and word.
  else if (path === '/api/health') send(200, textType, 'healthy')
  else if (path === '/profile') answerProfile(request, response, isTrusted)
  else if (node === null) send(503, textType, 'starting\n')
  else if (path === '/metrics') sendMetrics(response, node)
  else if (isJolokia) answerJolokia(request, response, node)
  else if (path === '/status')
    send(200, jsonType, statusText(node, isTrusted && /[?&]events\b/.test(request.url ?? '')))
  else
    send(404, textType, 'try /healthz, /livez, /readyz, /metrics, /jolokia, /status or /profile\n')
}

/** A header takes only printable ASCII, and clients limit its length. */
const asHeader = (texts: readonly string[]): string =>
  texts
    .join('; ')
    .replaceAll(/[^ -~]/g, '?')
    .slice(0, 2_000)

/** Returns why the node does not serve clients; null if it does. */
function unhealthyReason(node: ClusterNode, maySeeNames: boolean): string | null {
  if (node.isDiskHung) return 'disk is hung'
  const { leaderId, role, asideBecause } = node.raft.status
  if (asideBecause !== null)
    return maySeeNames ? node.status().warnings.join(' ') : 'this node takes no part in the quorum'
  // A node that stands for election still remembers the leader that it has lost, so its role is checked first.
  if (role === 'prospective' || role === 'candidate') {
    return 'no quorum: this node stands for election'
  }
  if (leaderId === null) return 'no leader of the quorum is known'
  const { broker } = node
  if (broker === null) return null
  if (broker.state !== 'running') return `broker is ${broker.state}`
  return broker.status().fenced ? 'broker is fenced' : null
}

const statusText = (node: ClusterNode, withEvents: boolean): string =>
  JSON.stringify({ ...node.status(), ...(withEvents && { events: healthEvents(node.journal) }) })

/** The health rules are loaded by the first scrape. If they fail, the other series still matter. */
function sendMetrics(response: ServerResponse, node: ClusterNode): void {
  const text = metricsText(node)
  void import('../health/health-metrics.ts')
    .then(({ healthMetricsText }) => healthMetricsText(node))
    .catch(
      (error: unknown) =>
        `# The health rules failed: ${JSON.stringify(String(error))}\ntrimaran_health_status{status="unknown"} 1\n`,
    )
    .then(health => respond(response, 200, prometheusType, text + health))
}

function metricsText(node: ClusterNode): string {
  const { broker, controller } = node
  return [
    broker === null ? '' : broker.metrics.registry.prometheusText() + itemMetricsText(broker),
    node.metrics.prometheusText(),
    controller?.metrics.activeControllerCount === 1 ? clusterText(node.image) : '',
    processMetricsText(),
  ].join('')
}

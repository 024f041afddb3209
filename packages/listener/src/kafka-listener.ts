import type { Socket } from 'node:net'
import {
  anonymousPrincipal,
  assert,
  type Clock,
  type LogEvent,
  type ResponsePart,
  type SecurityProtocol,
  usesSasl,
  usesTls,
  configLimits,
} from '@trimaran/common'
import type { NamedAddress } from '@trimaran/config/listeners'
import type { Delta, Image } from '@trimaran/metadata'
import { normalizeIpAddress } from '@trimaran/runtime/addresses'
import type { AcceptQueued } from './accept-queue.ts'
import { BacklogThrottle } from './flow-control/backlog-throttle.ts'
import { RequestBudget } from './flow-control/request-budget.ts'
import { ConnectionLimiter, unlimitedRules } from './flow-control/connection-limiter.ts'
import type { ConnectionRules } from '@trimaran/config/connection-rules'
import { FirstFetchDelayer } from './flow-control/first-fetch-delayer.ts'
import { DelayedConnections } from './delayed-connections.ts'
import { FetchReservation, ResponseBudget } from './flow-control/response-budget.ts'
import { ClosableConnectionContext } from './connection-context.ts'
import { KafkaConnection } from './kafka-connection.ts'
import type { ListenerContext, SendRegions } from './listener-context.ts'
import { repeat, systemClock } from '@trimaran/runtime/clock'
import { eventLoopUtilizationSampler } from '@trimaran/runtime/event-loop'
import { isLoopback } from '@trimaran/security/origin-checks'
import { InterNodePort } from './inter-node-port.ts'
import { ProduceRound } from './produce-round.ts'
import { RateLimitedLogger } from './rate-limited-logger.ts'
import type { SaslListeners } from './authentication/sasl-listeners.ts'
import type { TlsListeners } from './tls/tls-listeners.ts'
import { TcpPorts } from './tcp-ports.ts'
import type { ListenerLimits } from '@trimaran/config/listener-limits'
import type { ConnectionContext, OpenConnection } from '@trimaran/protocol/connection'

export interface KafkaListenerOptions {
  readonly listeners: readonly NamedAddress[]
  /**
   * Keeps the ports closed until `openDeferredPorts`. It does not apply to port 0, whose number is
   * needed earlier.
   */
  readonly defersPorts?: boolean | undefined
  /** By listener name. If omitted, all listeners are PLAINTEXT. */
  readonly securityProtocols?: ReadonlyMap<string, SecurityProtocol>
  /** Covers every SSL and SASL_SSL listener. Closing the `KafkaListener` closes it too. */
  readonly tls?: TlsListeners | null
  /** Like `tls`, for the SASL_PLAINTEXT and SASL_SSL listeners. */
  readonly sasl?: SaslListeners | null
  readonly limits: ListenerLimits
  /** Returns the current connection limits. If omitted, there are no limits. */
  readonly connectionRules?: () => ConnectionRules
  /** While true, new connections wait: dynamic limits and trust stores may be stale. */
  readonly isLoadingMetadata?: () => boolean
  readonly logEvent: LogEvent
  /** Defaults to the system clock. */
  readonly clock?: Pick<Clock, 'monotonicMs'>
  /** Returns the event loop utilization since the last call. Tests override the measurement. */
  readonly loopUtilization?: () => number
  /** The listener whose port is shared with inter-node connections, which are passed to `grpc`. */
  readonly nodes?: { readonly listenerName: string; readonly grpc: (socket: Socket) => void }
  /** Whether a listener serves anonymous clients only on this machine. The default is false. */
  readonly rejectsRemoteAnonymous?: (listenerName: string) => boolean
  /** Enables zero-copy fetch on connections without TLS. */
  readonly sendRegions?: SendRegions
  /** Lets a busy event loop accept several connections per iteration. */
  readonly acceptQueued?: AcceptQueued | undefined
  handle(connection: ConnectionContext, frame: Uint8Array): Promise<readonly ResponsePart[] | null>
  failed(error: unknown): void
}

/** A default port was not configured explicitly, so it is skipped if it is in use. */
const isRequired = ({ isDefaultPort }: NamedAddress): boolean => isDefaultPort !== true

/**
 * The socket server for Kafka clients. It owns the ports and connections of all of a node's
 * listeners, and the memory budgets that they share.
 */
export class KafkaListener {
  readonly #options: KafkaListenerOptions
  readonly #listener: ListenerContext
  readonly #ports: TcpPorts
  readonly #deferredPorts: (() => Promise<unknown>)[] = []
  readonly #interNodePort: InterNodePort | null
  readonly #connections = new Set<KafkaConnection>()
  readonly #handshakes = new Set<Socket>()
  readonly #rateLimitedLogger: RateLimitedLogger
  readonly #limiter: ConnectionLimiter
  readonly #delayedConnections = new DelayedConnections(
    () => this.#options.isLoadingMetadata?.() === true,
    () => this.tls?.whenStoresLoaded(),
  )
  #nextId = 1
  #stopSweeping = (): void => {}
  #isClosed = false
  /** Resolves when the last connection is closed after `close`. */
  readonly #allClosed = Promise.withResolvers<void>()

  constructor(options: KafkaListenerOptions) {
    this.#options = options
    this.#ports = new TcpPorts(options.logEvent, options.acceptQueued)
    const { nodes, logEvent } = options
    this.#interNodePort =
      nodes === undefined
        ? null
        : new InterNodePort({
            logEvent,
            grpc: nodes.grpc,
            clients: socket => this.accept(socket, nodes.listenerName),
          })
    const { limits, clock = systemClock, loopUtilization = eventLoopUtilizationSampler() } = options
    const nowMs = (): number => clock.monotonicMs()
    this.#rateLimitedLogger = new RateLimitedLogger(logEvent, nowMs)
    this.#limiter = new ConnectionLimiter(
      options.connectionRules ?? (() => unlimitedRules),
      nowMs,
      logEvent,
    )
    this.#listener = {
      ...options,
      rateLimitedLogger: this.#rateLimitedLogger,
      produceRound: new ProduceRound(),
      shared: {
        requests: new RequestBudget(limits.queuedMaxBytes),
        responses: new ResponseBudget(limits.unreadResponseMaxBytes),
        backlogThrottle: new BacklogThrottle(nowMs, loopUtilization),
        firstFetchDelayer: new FirstFetchDelayer(),
        pipelinedCount: 0,
      },
      nowMs,
    }
  }

  nowMs(): number {
    return this.#listener.nowMs()
  }

  /**
   * Returns the handler and a memory reservation for in-process requests, which have no socket.
   * They use the same handler and response budget as other requests.
   */
  forInProcessRequest(): Pick<ListenerContext, 'handle' | 'failed'> & {
    readonly reservation: FetchReservation
  } {
    const { handle, failed, shared } = this.#listener
    return { handle, failed, reservation: new FetchReservation(shared.responses) }
  }

  get connectionCount(): number {
    return this.#connections.size + this.#handshakes.size
  }

  *connections(): Iterable<OpenConnection> {
    for (const connection of this.#connections) yield connection.connectionInfo
  }

  onMetadata(delta: Delta, image: Image): void {
    this.sasl?.credentials.onMetadata(delta, image)
  }

  get tls(): TlsListeners | null {
    return this.#options.tls ?? null
  }

  get acceptedCount(): number {
    return this.#nextId - 1
  }

  get rejectedCount(): number {
    return this.#limiter.rejectedCount
  }

  get delayedCount(): number {
    return this.#limiter.delayedCount
  }

  get sasl(): SaslListeners | null {
    return this.#options.sasl ?? null
  }

  get requestBytes(): number {
    return this.#listener.shared.requests.usedBytes
  }

  /** Bytes of responses that are being built, or that clients have not read yet. */
  get unreadBytes(): number {
    return this.#listener.shared.responses.usedBytes
  }

  get backlogDelayMs(): number {
    return this.#listener.shared.backlogThrottle.currentDelayMs
  }

  /**
   * Binds the ports, or checks the deferred ones. Clients get responses once `handle` is ready.
   * Throws CANNOT_LISTEN.
   */
  async listen(): Promise<readonly NamedAddress[]> {
    const { listeners } = this.#options
    const bound = await Promise.all(listeners.filter(isRequired).map(each => this.#listenOn(each)))
    for (const optional of listeners.filter(address => !isRequired(address)))
      await this.#listenOn(optional).catch((err: unknown) => this.#skip(optional, err))
    this.#stopSweeping = repeat(configLimits.timeoutCheckIntervalMs, () => this.#closeStalled())
    return bound
  }

  /** Throws CANNOT_LISTEN if another process has taken a port since `listen`. */
  async openDeferredPorts(): Promise<void> {
    for (const open of this.#deferredPorts.splice(0)) await open()
  }

  #skip({ host, port }: NamedAddress, err: unknown): void {
    this.#options.logEvent('info', 'optional port is in use and was skipped', { host, port, err })
  }

  /** Stops accepting connections and requests. Resolves when the last connection is closed. */
  async close(): Promise<void> {
    this.#stopAccepting()
    for (const connection of this.#connections) connection.finish()
    if (this.#connections.size > 0) await this.#allClosed.promise
  }

  destroyAfter(delayMs: number): void {
    setTimeout(() => this.destroy(), delayMs).unref()
  }

  /** Closes all connections immediately, as if the process had been killed. */
  destroy(): void {
    this.#stopAccepting()
    for (const connection of this.#connections) connection.destroy()
  }

  #stopAccepting(): void {
    this.#isClosed = true
    this.#stopSweeping()
    this.#ports.close()
    this.#delayedConnections.close()
    this.#limiter.close()
    this.#interNodePort?.close()
    this.#options.tls?.close()
    this.#options.sasl?.close()
    for (const socket of this.#handshakes) socket.destroy()
  }

  async #listenOn(address: NamedAddress): Promise<NamedAddress> {
    const { name, host, port } = address
    const description = `on ${name}://${host}:${port}`
    const nodePort = name === this.#options.nodes?.listenerName ? this.#interNodePort : null
    const accept = (socket: Socket): void =>
      nodePort === null ? this.accept(socket, name) : nodePort.accept(socket)
    if (this.#options.defersPorts !== true || port === 0)
      return { ...address, port: await this.#ports.listen(address, description, accept) }
    const open = await this.#ports.prepare(address, description, accept)
    const openOrSkip = (): Promise<unknown> =>
      open().catch((err: unknown) => this.#skip(address, err))
    this.#deferredPorts.push(isRequired(address) ? open : openOrSkip)
    return address
  }

  /**
   * Accepts a connection to a listener, or to the inter-node port. `listenerName` is null if the
   * inter-node port serves no clients.
   */
  accept(socket: Socket, listenerName: string | null): void {
    if (listenerName === null) {
      const hint =
        'connect to a client listener; on a controller, add the controller listener to listeners'
      const fields = { remoteAddress: socket.remoteAddress, hint }
      this.#rateLimitedLogger.warn(
        'rejected a client connection to the inter-node port',
        '',
        fields,
      )
      socket.destroy()
      return
    }
    this.#listener.shared.firstFetchDelayer.onConnectionAccepted()
    if (this.#isClosed) socket.on('error', () => {}).destroy()
    else
      this.#delayedConnections.afterLoad(socket, () =>
        this.#limiter.accept(socket, listenerName, () =>
          this.#onWithinLimits(socket, listenerName),
        ),
      )
  }

  #onWithinLimits(socket: Socket, listenerName: string): void {
    const ip = normalizeIpAddress(socket.remoteAddress ?? '')
    const protocol = this.#options.securityProtocols?.get(listenerName)
    const context = new ClosableConnectionContext(this.#nextId++, listenerName, ip, protocol)
    context.remotePort = socket.remotePort
    const isEncrypted = usesTls(context.securityProtocol)
    context.acceptsFileRegions = !isEncrypted && this.#options.sendRegions !== undefined
    if (isEncrypted) this.#startTlsHandshake(socket, context)
    else this.#serve(socket, context)
  }

  #serve(socket: Socket, context: ClosableConnectionContext): void {
    const { principal, listenerName, remoteAddress } = context
    const isStranger = principal === anonymousPrincipal && !isLoopback(remoteAddress)
    if (isStranger && this.#options.rejectsRemoteAnonymous?.(listenerName) === true) {
      const message = 'rejected an unauthenticated client from another machine'
      const hint =
        'connect to a client listener, or authenticate on this one; controller.listener.allow.anonymous=true accepts such clients'
      this.#rateLimitedLogger.warn(message, listenerName, { remoteAddress, hint })
      socket.destroy()
      return
    }
    const authentication = usesSasl(context.securityProtocol)
      ? this.#options.sasl?.startSession(context, () => connection.revoke())
      : undefined
    const connection: KafkaConnection = new KafkaConnection(
      socket,
      context,
      this.#listener,
      () => this.#removeConnection(connection),
      authentication,
    )
    this.#connections.add(connection)
  }

  #startTlsHandshake(socket: Socket, context: ClosableConnectionContext): void {
    const { tls } = this
    assert(tls !== null, 'a TLS listener has no certificate')
    this.#handshakes.add(socket)
    tls.accept(socket, context.listenerName, secured => {
      this.#handshakes.delete(socket)
      if (secured === null) return
      if (!usesSasl(context.securityProtocol)) context.principal = secured.principal
      this.#serve(secured.socket, context)
    })
  }

  #removeConnection(connection: KafkaConnection): void {
    if (!this.#connections.delete(connection)) return
    if (this.#isClosed && this.#connections.size === 0) this.#allClosed.resolve()
  }

  #closeStalled(): void {
    for (const connection of this.#connections) if (connection.isStalled()) connection.destroy()
    this.#listener.shared.requests.unblock()
  }
}

import {
  backoffMs,
  type BrokerEpoch,
  type Clock,
  ClusterError,
  type LogEvent,
  nextRunMs,
  noEpoch,
  type Random,
  tickMs,
  type Uuid,
} from '@trimaran/common'
import type { ReportProgress } from '@trimaran/common'
import {
  type ControllerRequests,
  type DiskReport,
  type DiskStall,
  type Image,
  isBrokerActive,
  type LogDirState,
  type TopicPartitions,
} from '@trimaran/metadata'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { ControllerChannel } from '@trimaran/replication'
import { TransferProgress } from './transfer-progress.ts'

/**
 * The broker's side of cluster membership: registration, heartbeats, fencing and controlled
 * shutdown.
 *
 * The states advance from `starting` to `recovery` (registered and caught up) to `running`
 * (unfenced). A shutdown leads through `pendingControlledShutdown` to `shuttingDown`.
 *
 * Transitions are driven by responses and metadata updates, so a broker starts serving as early as
 * possible. The heartbeat interval only keeps the session alive.
 */
export type LifecycleState =
  | 'notRunning'
  | 'starting'
  | 'recovery'
  | 'running'
  | 'pendingControlledShutdown'
  | 'shuttingDown'

export type Registration = Omit<
  ControllerRequests['registerBroker']['request'],
  'incarnationId' | 'previousBrokerEpoch' | 'logDirState'
>

export interface LifecycleOptions {
  readonly clock: Clock
  readonly random: Random
  readonly controller: ControllerChannel
  readonly registration: Registration
  /**
   * The previous process's broker epoch if none of its writes can have been lost, and otherwise −1.
   */
  readonly previousBrokerEpoch: BrokerEpoch
  readonly heartbeatIntervalMs: number
  /** The interval of a running broker that has nothing to report, if the controller allows it. */
  readonly idleHeartbeatIntervalMs?: number | undefined
  readonly sessionTimeoutMs: number
  readonly logEvent: LogEvent
  readonly diskReport?: (() => DiskReport | null) | undefined
  readonly logDirState?: () => LogDirState
  /** The replicas that must not win a preferred election. */
  readonly damagedReplicas?: () => TopicPartitions
  /** Returns false while a partition waits for a successor, which it does only if `mayWait`. */
  readonly prepareShutdown?: (mayWait: boolean) => boolean
  /** `stall` is set while disk I/O is not completing. Heartbeats report it to the controller. */
  readonly hungDisk?: { readonly stall: DiskStall | null } | undefined
  /** True while the node cannot serve clients, so that its partitions should fail over. */
  readonly wantsFencing?: (() => boolean) | undefined
  /**
   * Called when the controller assigns a broker epoch, before anything is written in that epoch.
   */
  readonly onRegistered: (brokerEpoch: BrokerEpoch) => void
  /** Called if the controller reports a different cluster id. The broker must stop. */
  readonly onFatal: (error: ClusterError) => void
}

/**
 * Backoff after a rejected or lost request, plus up to 100% jitter. It doubles up to `retryMaxMs`,
 * which bounds how long a quick restart waits after its previous session expires. At the maximum
 * backoff, 1,000 brokers send the controller 1,300 requests per second.
 */
const retryMs = 50
const retryMaxMs = 500
/**
 * A heartbeat times out after this fraction (one third) of the session timeout, so that a lost
 * response leaves time for two retries.
 */
const heartbeatsPerSession = 3
/**
 * Poll quickly during controlled shutdown, because no local event signals that the other brokers
 * have caught up.
 */
const shutdownHeartbeatIntervalMs = 25
/**
 * How long a stopping leader waits for a successor. With a working controller, that leaves half of
 * a container's default grace period of ten seconds for closing the logs.
 */
const successorWaitMaxMs = 5_000
/**
 * After this time without progress, the broker stops even if it still leads partitions, and is
 * fenced. Kafka retries 3 times for 5 s.
 */
const controlledShutdownMaxMs = 15_000

export class BrokerLifecycle {
  /**
   * True if the controller's last response showed that it uses fast failure detection, which may
   * fence a broker before its session times out.
   */
  usesFastFailureDetection = false
  readonly #options: LifecycleOptions
  readonly #incarnationId: Uuid
  #state: LifecycleState = 'notRunning'
  #brokerEpoch: BrokerEpoch = noEpoch
  #fenced = true
  #image: Image | null = null
  /**
   * Another broker is in controlled shutdown, which completes once all other brokers report that
   * they have seen it.
   */
  #isPeerShuttingDown = false
  #isRequestInFlight = false
  /** Something changed while a request was in flight, so the next one is sent immediately. */
  #shouldSendImmediately = false
  #failures = 0
  /**
   * While the disk is hung, the metadata offset that the controller requires this broker to reach.
   */
  #requiredMetadataOffset = 0
  #hasReportedStall = false
  /**
   * The version of the log directory state that the controller has, which need not be sent again.
   */
  #confirmedLogDirVersion = 0
  /** The next heartbeat may wait until this time, unless there is something to report. */
  #idleUntilMs = 0
  #cancelTimer: (() => void) | null = null
  #shutdown: { readonly resolve: () => void; readonly promise: Promise<void> } | null = null
  #cancelDeadline: (() => void) | null = null
  #shutdownStartMs = 0
  #successorWaitMs = 0
  #transfer: TransferProgress | null = null

  constructor(options: LifecycleOptions, incarnationId: Uuid) {
    this.#options = options
    this.#incarnationId = incarnationId
  }

  get state(): LifecycleState {
    return this.#state
  }

  get brokerEpoch(): BrokerEpoch {
    return this.#brokerEpoch
  }

  /**
   * Whether the controller's last response or the metadata reports this broker as fenced. A broker
   * that cannot reach the controller gets only the metadata, from another voter.
   */
  get isFenced(): boolean {
    const registered = this.#image?.brokers.get(this.#options.registration.brokerId)
    return this.#fenced || (registered?.epoch === this.#brokerEpoch && registered.fenced)
  }

  /** How long the controlled shutdown has waited for followers to catch up, or made progress. */
  get shutdownExtensionMs(): number {
    return Math.max(this.#successorWaitMs, this.#transfer?.lastProgressMs ?? 0)
  }

  /** True if the disk is hung and the broker has not applied the controller's latest decisions. */
  get isMetadataStale(): boolean {
    return (this.#image?.endOffset ?? 0) < this.#requiredMetadataOffset
  }

  start(): void {
    if (this.#state !== 'notRunning') return
    this.#transitionTo('starting')
    this.#sendNext()
  }

  /**
   * Sends an immediate heartbeat if the controller may be waiting for one: this broker has caught
   * up, was fenced unexpectedly, has no leaderships left, or has seen that another broker is
   * shutting down.
   */
  onMetadata(image: Image): void {
    const before = this.#image
    this.#image = image
    if (before?.brokers !== image.brokers)
      this.#isPeerShuttingDown = this.#hasOtherBrokerShuttingDown(image)
    if (this.#state === 'notRunning' || this.#state === 'shuttingDown') return
    if (this.#brokerEpoch === noEpoch) return
    this.#transfer?.onMetadata(image, this.#options.clock.monotonicMs() - this.#shutdownStartMs)
    const selfId = this.#options.registration.brokerId
    const changed = before?.brokers.get(selfId) !== image.brokers.get(selfId)
    const waitsForMetadata = this.#fenced || this.#state === 'pendingControlledShutdown'
    if (changed || waitsForMetadata || this.#isPeerShuttingDown) this.#sendNext()
  }

  /**
   * A new controller tracks only the brokers that have contacted it, so send a heartbeat
   * immediately.
   */
  onActiveControllerChange(): void {
    this.#confirmedLogDirVersion = 0
    if (this.#brokerEpoch !== noEpoch) this.#sendNext()
  }

  /** Reports a change of the log directories, or of a replica's health, immediately. */
  onLogDirsChange(): void {
    if (this.#brokerEpoch !== noEpoch) this.#sendNext()
  }

  #hasOtherBrokerShuttingDown({ brokers }: Image): boolean {
    const selfId = this.#options.registration.brokerId
    for (const { id, fenced, inControlledShutdown } of brokers.values()) {
      if (id !== selfId && inControlledShutdown && !fenced) return true
    }
    return false
  }

  /** Resolves when the controller has transferred all leaderships, or on timeout. */
  controlledShutdown(onProgress: ReportProgress = () => {}): Promise<void> {
    if (this.#shutdown !== null) return this.#shutdown.promise
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#shutdown = { promise, resolve }
    const isMember = this.#brokerEpoch !== noEpoch && !this.#fenced
    if (!isMember) {
      this.#finish('not registered, or fenced')
      return promise
    }
    this.#transitionTo('pendingControlledShutdown')
    const { clock, registration } = this.#options
    this.#shutdownStartMs = clock.monotonicMs()
    this.#transfer = new TransferProgress(registration.brokerId, this.#image, onProgress)
    this.#scheduleDeadline(this.#transfer)
    this.#sendNext()
    return promise
  }

  #scheduleDeadline(transfer: TransferProgress): void {
    const { lastProgressMs } = transfer
    const deadlineMs = this.#shutdownStartMs + lastProgressMs + controlledShutdownMaxMs
    this.#cancelDeadline = this.#options.clock.wakeAt(deadlineMs, () => {
      if (transfer.lastProgressMs > lastProgressMs) this.#scheduleDeadline(transfer)
      else this.#finish('timed out')
    })
  }

  stop(): void {
    this.#finish('stopped')
  }

  #finish(reason: string): void {
    if (this.#state === 'shuttingDown') return
    const from = this.#state
    this.#transitionTo('shuttingDown')
    this.#cancelTimer?.()
    this.#cancelDeadline?.()
    if (from === 'pendingControlledShutdown') {
      this.#options.logEvent('info', 'controlled shutdown finished', { why: reason })
    }
    this.#shutdown?.resolve()
  }

  #transitionTo(state: LifecycleState): void {
    if (state === this.#state) return
    this.#options.logEvent('info', 'broker state changed', { from: this.#state, to: state })
    this.#state = state
  }

  #isStopped(): boolean {
    return this.#state === 'shuttingDown' || this.#state === 'notRunning'
  }

  /** Sends the registration or the next heartbeat. One request is in flight at a time. */
  #sendNext(): void {
    if (this.#isStopped()) return
    if (this.#isRequestInFlight) {
      this.#shouldSendImmediately = true
      return
    }
    this.#cancelTimer?.()
    this.#cancelTimer = null
    this.#isRequestInFlight = true
    this.#shouldSendImmediately = false
    const request = this.#brokerEpoch === noEpoch ? this.#register() : this.#heartbeat()
    void request.then(
      succeeded => this.#onResponse(succeeded),
      error => this.#onRequestFailed(error),
    )
  }

  #onResponse(succeeded: boolean): void {
    this.#isRequestInFlight = false
    if (this.#isStopped()) return
    if (!succeeded) {
      this.#retryLater()
      return
    }
    this.#failures = 0
    if (this.#shouldSendImmediately) this.#sendNext()
    else if (this.#isIdle()) this.#idle()
    else this.#scheduleNext(this.#intervalMs())
  }

  #isIdle(): boolean {
    const { clock, diskReport, hungDisk, wantsFencing } = this.#options
    if (this.#hasReportedStall || hungDisk?.stall || wantsFencing?.() === true) return false
    const isHealthy =
      this.#state === 'running' && !this.#fenced && (diskReport?.() ?? null) === null
    return isHealthy && clock.monotonicMs() < this.#idleUntilMs
  }

  #idle(): void {
    const { clock } = this.#options
    this.#cancelTimer = clock.wakeAt(nextRunMs(clock.monotonicMs(), tickMs), () => {
      if (this.#isIdle()) this.#idle()
      else this.#sendNext()
    })
  }

  #onRequestFailed(error: unknown): void {
    this.#isRequestInFlight = false
    if (!(error instanceof ClusterError)) throw error
    if (this.#isStopped()) return
    this.#options.logEvent('debug', 'no response from the controller', { err: error })
    this.#retryLater()
  }

  #retryLater(): void {
    const delayMs = backoffMs(retryMs, this.#failures++, retryMaxMs)
    this.#scheduleNext(delayMs + this.#options.random.between(0, delayMs))
  }

  #scheduleNext(delayMs: number): void {
    const { clock } = this.#options
    this.#cancelTimer = clock.wakeAt(clock.monotonicMs() + delayMs, () => {
      this.#cancelTimer = null
      this.#sendNext()
    })
  }

  #intervalMs(): number {
    return this.#state === 'pendingControlledShutdown'
      ? Math.min(shutdownHeartbeatIntervalMs, this.#options.heartbeatIntervalMs)
      : this.#options.heartbeatIntervalMs
  }

  async #register(): Promise<boolean> {
    const { controller, registration, previousBrokerEpoch, sessionTimeoutMs } = this.#options
    const logDirState = this.#options.logDirState?.() ?? null
    const response = await controller.request(
      'registerBroker',
      { ...registration, incarnationId: this.#incarnationId, previousBrokerEpoch, logDirState },
      sessionTimeoutMs,
    )
    if (this.#isStopped()) return true
    if (response.errorCode !== errorCodes.NONE) {
      this.#onRejected('registration rejected', response)
      return false
    }
    this.#options.onRegistered(response.brokerEpoch)
    this.#brokerEpoch = response.brokerEpoch
    this.#confirmedLogDirVersion = 0
    this.#options.logEvent('info', 'broker registered', { brokerEpoch: response.brokerEpoch })
    // Send the first heartbeat immediately, because it unfences the broker.
    this.#shouldSendImmediately = true
    return true
  }

  /** True if the next heartbeat should request the controlled shutdown. */
  #isReadyToShutDown(): boolean {
    if (this.#state !== 'pendingControlledShutdown') return false
    const { clock, prepareShutdown = () => true, registration } = this.#options
    const elapsedMs = clock.monotonicMs() - this.#shutdownStartMs
    const mayLead = !this.#fenced && isBrokerActive(this.#image?.brokers.get(registration.brokerId))
    if (!mayLead || prepareShutdown(elapsedMs < successorWaitMaxMs)) return true
    this.#successorWaitMs = elapsedMs
    return false
  }

  async #heartbeat(): Promise<boolean> {
    const { controller, registration, sessionTimeoutMs } = this.#options
    const brokerEpoch = this.#brokerEpoch
    const diskStall = this.#options.hungDisk?.stall ?? null
    const logDirState = this.#options.logDirState?.() ?? null
    const damagedReplicas = this.#options.damagedReplicas?.() ?? []
    const response = await controller.request(
      'heartbeat',
      {
        brokerId: registration.brokerId,
        brokerEpoch,
        metadataOffset: this.#image?.endOffset ?? 0,
        wantFence: this.#options.wantsFencing?.() ?? false,
        wantShutDown: this.#isReadyToShutDown(),
        handoverReports: null,
        settings: registration.settings ?? null,
        disk: this.#options.diskReport?.() ?? null,
        diskStall,
        logDirState: logDirState?.version === this.#confirmedLogDirVersion ? null : logDirState,
        damagedReplicas: damagedReplicas.length === 0 ? null : damagedReplicas,
      },
      Math.ceil(sessionTimeoutMs / heartbeatsPerSession),
    )
    if (this.#isStopped()) return true
    if (response.errorCode !== errorCodes.NONE) {
      this.#onRejected('heartbeat rejected', response)
      return false
    }
    this.#fenced = response.isFenced
    this.#confirmedLogDirVersion = response.logDirStateVersion
    // `allowsLongHeartbeatInterval` allows less frequent heartbeats, which implies fast failure
    // detection.
    this.usesFastFailureDetection = response.allowsLongHeartbeatInterval
    this.#hasReportedStall = diskStall !== null
    this.#requiredMetadataOffset = response.requiredMetadataOffset ?? 0
    const { clock, idleHeartbeatIntervalMs = 0 } = this.#options
    this.#idleUntilMs = response.allowsLongHeartbeatInterval
      ? nextRunMs(clock.monotonicMs(), idleHeartbeatIntervalMs)
      : 0
    this.#advanceState(response)
    return true
  }

  #advanceState(response: ControllerRequests['heartbeat']['response']): void {
    switch (this.#state) {
      case 'starting':
        if (response.isCaughtUp) this.#transitionTo(response.isFenced ? 'recovery' : 'running')
        return
      case 'recovery':
        if (!response.isFenced) this.#transitionTo('running')
        return
      case 'pendingControlledShutdown':
        if (response.shouldShutDown) this.#finish('all leaderships transferred')
        return
      case 'running':
      case 'notRunning':
      case 'shuttingDown':
        return
    }
  }

  #onRejected(
    message: string,
    response: { readonly errorCode: number; readonly errorMessage: string | null },
  ): void {
    const error = errorInfo(response.errorCode).name
    const { errorMessage } = response
    switch (response.errorCode) {
      case errorCodes.INCONSISTENT_CLUSTER_ID:
        this.#finish(error)
        this.#options.onFatal(
          new ClusterError('WRONG_DIRECTORY', `${message}: ${errorMessage ?? error}`),
        )
        return
      case errorCodes.STALE_BROKER_EPOCH:
      case errorCodes.BROKER_ID_NOT_REGISTERED:
        // Another incarnation has taken the broker id, or the broker was unregistered. Register
        // again with the same incarnation id, so as not to displace a live incarnation.
        this.#brokerEpoch = noEpoch
        this.#fenced = true
        if (this.#state === 'pendingControlledShutdown') this.#finish(error)
        else this.#transitionTo('starting')
        break
      default:
    }
    this.#options.logEvent('warn', message, { error, errorMessage })
  }
}

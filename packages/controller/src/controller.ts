import {
  assert,
  type BrokerId,
  type Clock,
  ClusterError,
  type ClusterEvent,
  type LogEvent,
  type NodeId,
  type Offset,
  type QuorumEpoch,
  type Random,
  type Steps,
  runToCompletion,
} from '@trimaran/common'
import {
  type BrokerImage,
  type Image,
  isBrokerActive,
  type MetadataRecord,
} from '@trimaran/metadata'
import {
  checkRegistration,
  retireIncarnation,
  fenceBroker,
  heartbeat,
  nextStep,
  registerBroker,
} from './brokers/brokers.ts'
import {
  type Cluster,
  type Command,
  type ControllerConfig,
  type Decision,
  type ChangeStep,
  type UnfinishedChange,
  recordsPerEntryMax,
  recordsPerOperationMax,
} from './cluster.ts'
import { appendStep, type MetadataLog } from './append-step.ts'
import { OperationQueue } from './operation-queue.ts'
import { MutationQuotas } from './topics/mutation-quotas.ts'
import { ClusterIndex } from './cluster-index.ts'
import { requiresTier } from './configs/configs.ts'
import { DeclinedLeaderships } from './partitions/declined-leaderships.ts'
import { rebalanceLeaders } from './partitions/elections.ts'
import { upgradeFormatVersion } from './configs/format-version.ts'
import { bootstrapSecurity } from './security/initial-security.ts'
import { LeaderBalancer } from './partitions/leader-balancer.ts'
import { updateLogDirState } from './brokers/log-dirs.ts'
import { applyDefaults, type MaintenanceContext, sweepTokens } from './maintenance.ts'
import { type ControllerMetrics, computeControllerMetrics, metricsWhenInactive } from './metrics.ts'
import { electLeaderless, electAfterUnfence } from './partitions/partition-changes.ts'
import { decideRequest } from './requests.ts'
import {
  type FenceTrigger,
  type WriteTrigger,
  AuditHeaderBuilder,
  PeerObservations,
} from './events/audit-header-builder.ts'
import { controllerSettingsRecords, initialConfigRecords } from './configs/stored-settings.ts'
import {
  initialTermState,
  type RequestKind,
  type DelayedResponse,
  type RequestOf,
  type ResponseOf,
  type Term,
  notController,
} from './term.ts'
import { newTierRecords } from './tiering.lazy.ts'
import { UnfinishedChanges } from './unfinished-changes.ts'
import { clientRequests, isolateDecision, userOperations } from './user-operations.ts'

export type { MetadataLog }

/** Limits the responses (about 1 kB each) that await a commit. Only a stuck quorum reaches it. */
const delayedResponsesMax = 10_000

/**
 * A timer that fires late by this fraction of the session timeout means that the process stalled.
 * Heartbeats were left unread meanwhile, so no broker may be fenced (KAFKA-15019).
 */
const stallFractionOfSession = 1 / 4

const maintenanceTrigger: WriteTrigger = { kind: 'maintenance' }
const failoverTrigger: WriteTrigger = { kind: 'failover' }

type Responder = Omit<DelayedResponse, 'response'>

/**
 * The controller is active on the quorum leader. Every request goes through the same steps:
 *
 * 1. A handler reads the view (the metadata including this controller's uncommitted writes) and
 *    returns records and a response.
 * 2. The controller replays the records into the view and appends them to the metadata log. Steps 1
 *    and 2 are one operation (operation-queue.ts), so the next request sees their result.
 * 3. The response is delayed until the quorum has committed the records.
 *
 * A controller that loses leadership discards its view and fails the delayed responses; nothing is
 * rolled back. Its successor starts from the committed metadata, which includes all work in
 * progress, such as reassignments and deletions.
 */
export class Controller {
  readonly #clock: Clock
  readonly #random: Random
  readonly #log: MetadataLog
  readonly #config: ControllerConfig
  readonly #logEvent: LogEvent
  /** Standby controllers also track disconnected nodes, so that the set is current at failover. */
  readonly #disconnected = new Set<NodeId>()
  /** Like `#disconnected`, but a heartbeat, which may have been queued, does not clear it. */
  readonly #brokenLinks = new Set<NodeId>()
  readonly #observations = new PeerObservations()
  readonly #mutations: MutationQuotas
  /** Indexes the view while this controller is active, and the committed image otherwise. */
  #index = new ClusterIndex()
  readonly #declinedLeaderships = new DeclinedLeaderships()
  readonly #unfinished: UnfinishedChanges
  #term: Term | null = null
  /** The timer for the next session expiry or leader rebalance. */
  #timer: { readonly atMs: number; readonly cancel: () => void } | null = null

  constructor(options: {
    readonly clock: Clock
    readonly random: Random
    readonly log: MetadataLog
    readonly config: ControllerConfig
    readonly logEvent: LogEvent
  }) {
    this.#clock = options.clock
    this.#mutations = new MutationQuotas(options.clock)
    this.#unfinished = new UnfinishedChanges(
      options.clock,
      operation => this.#term?.operations.run(operation),
      change => this.#writeNextStep(change),
    )
    this.#random = options.random
    this.#log = options.log
    this.#config = options.config
    this.#logEvent = options.logEvent
  }

  get isActive(): boolean {
    return this.#term !== null
  }

  get metrics(): ControllerMetrics {
    const term = this.#term
    return term === null
      ? metricsWhenInactive
      : computeControllerMetrics(term.view, this.#index, term.waiters.count)
  }

  /**
   * Called when this node becomes quorum leader. `image` must include all previously committed
   * entries.
   */
  activate(epoch: QuorumEpoch, image: Image): void {
    this.resign()
    this.#index.updateTo(image)
    const term: Term = {
      ...initialTermState(epoch, image, this.#config, this.#clock.monotonicMs()),
      operations: new OperationQueue(this.#clock, () => term.pendingEnd, this.#unfinished),
      auditHeaders: new AuditHeaderBuilder(this.#clock, this.#log, this.#observations, epoch),
    }
    this.#term = term
    const records = bootstrapSecurity(this.#cluster(term))
    this.#write(term, maintenanceTrigger, { records }, recordsPerOperationMax + 1)
    for (const plan of [controllerSettingsRecords, initialConfigRecords])
      this.#write(term, maintenanceTrigger, { records: plan(this.#cluster(term)) })
    this.#completeFailover(term)
    this.#schedule()
  }

  /**
   * Ends the term. The next leader of the quorum may commit or drop the entries that are still
   * pending.
   */
  resign(): void {
    const term = this.#term
    this.#term = null
    this.#timer?.cancel()
    this.#timer = null
    this.#unfinished.clear()
    if (term === null) return
    term.cancelFailoverTimer?.()
    term.operations.stop()
    term.waiters.failAll()
  }

  stop(): void {
    this.resign()
  }

  /** Called after entries have been committed and applied. */
  committed(image: Image): void {
    this.#observations.committedEvents.forgetCompletedDeletions(image)
    const term = this.#term
    if (term === null) return this.#index.updateTo(image)
    term.committedEnd = Math.max(term.committedEnd, image.endOffset)
    // The image now equals the view. Using it shares memory with the rest of the node.
    if (image.endOffset >= term.pendingEnd) term.view = image
    this.#index.updateTo(term.view)
    term.waiters.advance(term.committedEnd)
  }

  /** Indexes a snapshot's image in steps, so that `committed` has nothing left to do for it. */
  *rebuildIndex(image: Image): Steps {
    assert(this.#term === null, 'an active controller cannot load a snapshot')
    // A standby does not read its index, so release the old one before building another.
    this.#index = new ClusterIndex()
    this.#index = yield* ClusterIndex.build(image)
  }

  /** Records a committed event, so that later events can reference it as their cause. */
  onCommittedEvent(event: ClusterEvent): void {
    this.#observations.committedEvents.add(event)
  }

  /**
   * Resolves once everything that the request wrote or read is committed. Rejects with
   * NOT_CONTROLLER if this node is not active, and with RPC_UNAVAILABLE if it loses leadership
   * meanwhile, in which case the outcome is unknown. Throws AssertionError if the records are
   * inconsistent with the metadata, from a timer if the request had to wait: the node must stop.
   */
  request<K extends RequestKind>(kind: K, request: RequestOf<K>): Promise<ResponseOf<K>> {
    const term = this.#term
    if (term === null) return Promise.reject(notController())
    const isFromClient = clientRequests.has(kind)
    if (term.waiters.count + term.operations.requestsAhead(isFromClient) >= delayedResponsesMax) {
      const error = new ClusterError(
        'RPC_UNAVAILABLE',
        'too many requests are waiting for the quorum',
      )
      return Promise.reject(error)
    }
    const { promise, resolve, reject } = Promise.withResolvers<ResponseOf<RequestKind>>()
    const steps = this.#serve(term, { kind, request } as Command, { resolve, reject })
    term.operations.runRequest(steps, reject, isFromClient)
    return promise as Promise<ResponseOf<K>>
  }

  *#serve(term: Term, command: Command, responder: Responder): Steps {
    const { kind } = command
    const steps = this.#decide(term, command)
    const decision = yield* isolateDecision(kind, this.#logEvent, steps)
    // The first tiered topic also creates `tier`, the cluster's tiered storage state.
    if (term.view.tier === null && decision.records.some(requiresTier))
      this.#write(term, maintenanceTrigger, { records: newTierRecords(this.#cluster(term)) })
    const entryMax = userOperations.has(kind) ? recordsPerOperationMax : recordsPerEntryMax
    if (!(yield* this.#writeInSteps(term, command, decision, entryMax))) throw notController()
    const end = decision.requiredCommitOffset ?? term.pendingEnd
    if (end <= term.committedEnd) responder.resolve(decision.response)
    else term.waiters.add(end, { ...responder, response: decision.response })
  }

  /** Called when a node's connections broke and reconnecting failed. Fences the broker at once. */
  peerDisconnected(nodeId: NodeId): void {
    if (!this.#disconnected.has(nodeId))
      this.#observations.disconnectedAtMs.set(nodeId, this.#clock.monotonicMs())
    this.#disconnected.add(nodeId)
    this.#brokenLinks.add(nodeId)
    this.#term?.operations.run(() => {
      // A heartbeat that was queued earlier may have removed it.
      this.#disconnected.add(nodeId)
      this.#fence(nodeId, 'peerDisconnected')
      if (!this.#brokenLinks.has(nodeId)) this.#disconnected.delete(nodeId)
    })
  }

  /**
   * Replaces the set of nodes that the failure detector suspects, and fences them without waiting
   * for their sessions to expire.
   */
  peersUnresponsive(suspects: PeerObservations['suspects']): void {
    this.#observations.suspects = new Map(suspects)
    this.#term?.operations.run(() => this.#fenceUnreachable())
  }

  #fenceUnreachable(): void {
    if (this.#term?.hasCompletedFailover === false) return this.#completeFailover(this.#term)
    for (const id of this.#disconnected) this.#fence(id, 'peerDisconnected')
    for (const id of this.#observations.suspects.keys()) this.#fence(id, 'peerUnresponsive')
  }

  peerReachable(nodeId: NodeId): void {
    this.#disconnected.delete(nodeId)
    this.#brokenLinks.delete(nodeId)
  }

  #cluster(term: Term): Cluster {
    return {
      image: term.view,
      index: this.#index,
      declinedLeaderships: this.#declinedLeaderships,
      leaderBalancer: new LeaderBalancer(),
      config: this.#config,
      isBootstrapping: term.isBootstrapping,
      random: this.#random,
      wallMs: () => this.#clock.wallMs(),
      nextOffset: this.#log.nextOffset,
      replicaReports: term.replicaReports,
      isUnreachable: id =>
        this.#disconnected.has(id) || this.#observations.suspects.has(id) || term.expired.has(id),
      hasContacted: id => term.sessions.hasContacted(id, term.view.brokers.get(id)?.epoch),
      diskStallOf: id => term.sessions.diskStallOf(id),
      hasFullDisk: id => term.sessions.hasFullDisk(id),
      damagedReplicasOf: id => term.sessions.damagedReplicasOf(id),
      isBeingRemovedFromIsrs: id =>
        this.#unfinished.isBeingRemovedFromIsrs(id, term.view.brokers.get(id)?.epoch),
      isPreviousRelease: id => term.sessions.handoverReportsOf(id) !== undefined,
    }
  }

  *#decide(term: Term, command: Command): Steps<Decision<ResponseOf<RequestKind>>> {
    if (command.kind === 'registerBroker') return yield* this.#register(term, command.request)
    if (command.kind === 'heartbeat') return this.#heartbeat(term, command.request)
    return yield* decideRequest(this.#cluster(term), this.#mutations, command)
  }

  *#writePlan(term: Term, trigger: WriteTrigger, plan: Steps<readonly MetadataRecord[]>): Steps {
    yield* this.#writeInSteps(term, trigger, { records: yield* plan })
  }

  *#register(
    term: Term,
    request: RequestOf<'registerBroker'>,
  ): Steps<Decision<ResponseOf<'registerBroker'>>> {
    const { brokerId } = request
    const response = checkRegistration(this.#cluster(term), term.sessions, request)
    if (response !== null) return { records: [], response }
    const previous = term.view.brokers.get(brokerId)
    if (previous !== undefined) {
      const retirement = retireIncarnation(this.#cluster(term), previous, request)
      // The registration follows these entries. After a failover between them, the new controller
      // has no session for the broker, and so cannot elect it before its retry completes them.
      yield* this.#writePlan(term, { kind: 'registerBroker', request }, retirement)
    }
    const registered = registerBroker(this.#cluster(term), request)
    const { brokerEpoch } = registered.response
    this.#renewSession(term, brokerId, brokerEpoch)
    return registered
  }

  #heartbeat(term: Term, request: RequestOf<'heartbeat'>): Decision<ResponseOf<'heartbeat'>> {
    const { brokerId, brokerEpoch, metadataOffset } = request
    const before = term.view.brokers.get(brokerId)
    if (before?.epoch === brokerEpoch) {
      const isFirst = !term.sessions.hasContacted(brokerId, brokerEpoch)
      this.#renewSession(term, brokerId, brokerEpoch, metadataOffset)
      term.sessions.reportHandovers(request)
      const records = updateLogDirState(this.#cluster(term), before, request.logDirState)
      if (records.length > 0) this.#write(term, { kind: 'logDirState', request }, { records })
      applyDefaults(this.#maintenance(term), before, request.settings)
      // A broker can be elected only after it has contacted this controller, so elections may be
      // waiting for this heartbeat.
      if (isFirst && !term.hasCompletedFailover) this.#completeFailover(term)
      else if (isFirst && isBrokerActive(before)) {
        this.#write(term, failoverTrigger, electAfterUnfence(this.#cluster(term), brokerId))
      }
    }
    this.#write(term, maintenanceTrigger, { records: upgradeFormatVersion(this.#cluster(term)) })
    sweepTokens(this.#maintenance(term))
    return heartbeat(
      this.#cluster(term),
      term.sessions,
      request,
      this.#config.detectsUnresponsiveNodes === true,
    )
  }

  #maintenance(term: Term): MaintenanceContext {
    return {
      term,
      nowMs: this.#clock.monotonicMs(),
      cluster: () => this.#cluster(term),
      write: (trigger, records) => this.#write(term, trigger, { records }),
    }
  }

  #renewSession(term: Term, brokerId: BrokerId, epoch: number, metadataOffset?: Offset): void {
    const nowMs = this.#clock.monotonicMs()
    this.#disconnected.delete(brokerId)
    term.auditHeaders.recordContact(brokerId)
    term.sessions.touch(brokerId, epoch, nowMs, metadataOffset)
    const expiresAtMs = nowMs + this.#config.sessionTimeoutMs
    if (this.#timer === null || this.#timer.atMs > expiresAtMs) this.#armTimer(expiresAtMs)
  }

  #fence(brokerId: BrokerId, fenceTrigger: FenceTrigger): void {
    const term = this.#term
    if (term === null) return
    term.sessions.end(brokerId)
    const step = fenceBroker(this.#cluster(term), brokerId)
    if (step.records.length === 0) return
    this.#write(term, { kind: fenceTrigger, brokerId }, step)
  }

  /**
   * Completes a failover: fences dead brokers and elects leaders for offline partitions. It first
   * waits briefly for a heartbeat from every unfenced broker, which they send immediately.
   */
  #completeFailover(term: Term): void {
    if (this.#term !== term || term.hasCompletedFailover) return
    const { brokers } = term.view
    const isAwaited = ({ id, epoch, fenced }: BrokerImage): boolean =>
      !fenced && !this.#cluster(term).isUnreachable(id) && !term.sessions.hasContacted(id, epoch)
    const nowMs = this.#clock.monotonicMs()
    if (nowMs < term.failoverDeadlineMs && [...brokers.values()].some(isAwaited)) {
      term.cancelFailoverTimer ??= this.#clock.wakeAt(term.failoverDeadlineMs, () =>
        term.operations.run(() => this.#completeFailover(term)),
      )
      return
    }
    term.hasCompletedFailover = true
    term.cancelFailoverTimer?.()
    this.#fenceUnreachable()
    this.#write(term, failoverTrigger, electLeaderless(this.#cluster(term)))
  }

  #writeNextStep(change: UnfinishedChange): void {
    const term = this.#term
    if (term === null) return
    const step = nextStep(this.#cluster(term), term.sessions, change)
    this.#write(term, { kind: 'nextStep', change }, step)
    term.operations.admitClientRequest()
  }

  #write(term: Term, trigger: WriteTrigger, step: ChangeStep, entryMax?: number): void {
    runToCompletion(this.#writeInSteps(term, trigger, step, entryMax))
  }

  /** Writes a step and schedules the rest of its change. Returns false unless this node leads. */
  *#writeInSteps(
    term: Term,
    trigger: WriteTrigger,
    step: ChangeStep,
    entryMax = recordsPerEntryMax,
  ): Steps<boolean> {
    if (this.#term !== term) return false
    const target = { log: this.#log, term, cluster: this.#cluster(term) }
    const isWritten = yield* appendStep(target, trigger, step, entryMax)
    if (!isWritten) this.resign()
    else if (step.unfinished !== undefined) this.#unfinished.add(step.unfinished)
    return isWritten
  }

  #armTimer(atMs: number): void {
    this.#timer?.cancel()
    this.#timer = { atMs, cancel: this.#clock.wakeAt(atMs, () => this.#onTimer(atMs)) }
  }

  /** A check is already queued for the sessions that expired by `checkedMs`. */
  #schedule(checkedMs = -Infinity): void {
    const term = this.#term
    if (term === null) return
    const atMs = Math.min(term.sessions.nextExpiryAfter(checkedMs), term.nextRebalanceMs)
    this.#timer?.cancel()
    this.#timer = null
    if (atMs < Infinity) this.#armTimer(atMs)
  }

  /** Runs outside the operation queue, because a wait in that queue is not a process stall. */
  #onTimer(dueMs: number): void {
    const term = this.#term
    if (term === null) return
    const nowMs = this.#clock.monotonicMs()
    const lateMs = nowMs - dueMs
    if (lateMs > this.#config.sessionTimeoutMs * stallFractionOfSession) {
      this.#logEvent('warn', 'controller stalled', { lateMs })
      term.sessions.renewAll(nowMs)
    }
    // The check follows exactly the heartbeats that have arrived by now, however long it waits.
    term.operations.run(() => this.#fenceExpired(term, nowMs))
    if (nowMs >= term.nextRebalanceMs && this.#term === term) {
      term.nextRebalanceMs = nowMs + this.#config.leaderImbalanceCheckIntervalMs
      const round = term.rebalanceCount++
      term.operations.run(this.#rebalance(term, round))
    }
    this.#schedule(nowMs)
  }

  *#rebalance(term: Term, round: number): Steps {
    yield* this.#writePlan(
      term,
      { kind: 'rebalance' },
      rebalanceLeaders(this.#cluster(term), round),
    )
  }

  #fenceExpired(term: Term, asOfMs: number): void {
    // Mark all expired brokers before fencing any, so that no ISR shrinks to a broker that is also
    // dead.
    for (const brokerId of term.sessions.takeExpired(asOfMs)) term.expired.add(brokerId)
    for (const brokerId of term.expired) this.#fence(brokerId, 'sessionTimeout')
    term.expired.clear()
  }
}

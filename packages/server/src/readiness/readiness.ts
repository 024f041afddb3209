import {
  type Clock,
  ClusterError,
  type LogEvent,
  type NodeId,
  type TopicId,
  scanInSteps,
  schedulerOf,
  type Steps,
} from '@trimaran/common'
import { formatCount } from '@trimaran/common/tool'
import {
  type Broker,
  filterReplicas,
  LeadershipReclaimer,
  type Replica,
  replicasWhere,
} from '@trimaran/broker'
import { isBrokerActive, isInOfflineLogDir, type PartitionImage } from '@trimaran/metadata'
import type { ClusterNode } from '../node.ts'
import {
  mustRejoinIsr,
  unmetQuorumCondition,
  unmetIsrCondition,
  type Wait,
  unmetConditionText,
} from './unmet-conditions.ts'

export interface ReadinessOptions {
  readonly nodeId: NodeId
  readonly node: ClusterNode
  readonly clock: Clock
  readonly logEvent: LogEvent
  /** Returns true if there is a link to the node, and otherwise starts connecting. */
  readonly ensureLink: (nodeId: NodeId) => boolean
  /**
   * Once in sync, the broker requests leadership of the partitions for which it is the preferred
   * leader.
   */
  readonly reclaimsLeadership: boolean
}

/** The check interval is a tenth of the time since startup, within these bounds. */
const checkIntervalMinMs = 25
const checkIntervalMaxMs = 1_000
const reportEveryMs = 10_000
/**
 * How long after unfencing a leaderless partition delays readiness. Once its last replica is back,
 * an election takes milliseconds unless it needs an operator.
 */
const electionsMaxMs = 5_000
/** A voter that has not fetched for this long counts as down. A live one fetches twice a second. */
const voterFetchTimeoutMs = 3_000
const requestTimeoutMs = 5_000

/**
 * Determines when, after a start, it is safe to stop another node: this node is in the quorum, has
 * links to all live nodes and has rejoined its ISRs. Checks stop at that point, so later failures
 * of other nodes do not make it unready.
 */
export class Readiness {
  readonly #options: ReadinessOptions
  readonly #startedMs: number
  readonly #reclaimer: LeadershipReclaimer | null
  /** A `Wait` is an unmet condition. Its `what` completes the phrase "waits for". */
  #unmetConditions: readonly Wait[] = [{ what: 'a leader of the quorum' }]
  #reportedMs: number
  #unfencedMs: number | null = null
  #outOfSync: readonly Replica[] = []
  #outOfSyncCountMax = 0
  #isStopped = false
  #cancelCheck: () => void = () => {}

  constructor(options: ReadinessOptions) {
    this.#options = options
    this.#reclaimer = options.reclaimsLeadership ? new LeadershipReclaimer(options) : null
    this.#startedMs = options.clock.monotonicMs()
    this.#reportedMs = this.#startedMs
    this.#scheduleCheck()
  }

  /** The unmet readiness conditions; empty if the node is ready. */
  get waits(): readonly Wait[] {
    if (this.#isStopped) return [{ what: 'its shutdown to finish' }]
    if (!this.#options.node.raft.isWithdrawn) return this.#unmetConditions
    return [{ what: 'an operator, because it has withdrawn from the quorum' }]
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelCheck()
    this.#reclaimer?.stop()
  }

  #scheduleCheck(): void {
    const { clock } = this.#options
    const nowMs = clock.monotonicMs()
    const intervalMs = Math.min(
      Math.max((nowMs - this.#startedMs) / 10, checkIntervalMinMs),
      checkIntervalMaxMs,
    )
    this.#cancelCheck = clock.wakeAt(nowMs + intervalMs, () => void this.#check())
  }

  async #check(): Promise<void> {
    const { clock, logEvent } = this.#options
    try {
      this.#unmetConditions = await this.#findUnmetConditions()
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#unmetConditions = [{ what: 'a response from the controller' }]
    }
    if (this.#isStopped) return
    const nowMs = clock.monotonicMs()
    const elapsedMs = Math.round(nowMs - this.#startedMs)
    if (this.#unmetConditions.length === 0) return logEvent('info', 'node is ready', { elapsedMs })
    // During a long wait, log at most once every ten minutes.
    const reportIntervalMs = Math.min(Math.max(elapsedMs / 5, reportEveryMs), 60 * reportEveryMs)
    if (nowMs - this.#reportedMs >= reportIntervalMs) {
      this.#reportedMs = nowMs
      const waitsFor = this.#unmetConditions.map(wait => unmetConditionText(wait))
      logEvent('info', 'node is not ready yet', { elapsedMs, waitsFor })
    }
    this.#scheduleCheck()
  }

  async #findUnmetConditions(): Promise<readonly Wait[]> {
    const { node, nodeId } = this.#options
    const { broker } = node
    const quorumCondition = unmetQuorumCondition(node.raft.status, nodeId, node.controller !== null)
    if (quorumCondition !== null) return [quorumCondition]
    if (broker?.isRegisteredAndUnfenced === false) return [{ what: 'the controller to unfence it' }]
    const linksCondition = await this.#unmetLinksCondition()
    const isrCondition = broker && (await this.#scan(this.#unmetIsrCondition(broker)))
    const waits = [linksCondition, isrCondition].filter(wait => wait !== null)
    if (waits.length > 0 || broker === null) return waits
    await this.#reclaimer?.start(count => {
      this.#unmetConditions = [{ what: `the leadership of ${formatCount(count, 'partition')}` }]
    })
    return []
  }

  #scan<Result>(steps: Steps<Result>): Result | Promise<Result> {
    return schedulerOf(this.#options.clock).run({ name: 'readiness check' }, steps)
  }

  async #unmetLinksCondition(): Promise<Wait | null> {
    const { node, nodeId, ensureLink } = this.#options
    const { brokers } = node.image
    const isUnlinked = (id: NodeId): boolean => id !== nodeId && !ensureLink(id)
    const live = [...brokers.values()].filter(isBrokerActive).map(({ id }) => id)
    const controllers = node.raft.status.voters
      .map(voter => voter.nodeId)
      .filter(id => !brokers.has(id) && isUnlinked(id))
    const unlinked = [...live.filter(isUnlinked), ...(await this.#filterLiveVoters(controllers))]
    if (unlinked.length === 0) return null
    const reasons = new Map(node.unreachable.map(peer => [peer.nodeId, peer]))
    const names = unlinked.map(id => {
      const peer = reasons.get(id)
      return peer === undefined ? `node ${id}` : `node ${id} at ${peer.address} (${peer.reason})`
    })
    return { what: `links to ${formatCount(unlinked.length, 'live node')}`, names }
  }

  /**
   * The metadata does not show whether a controller-only voter is alive, so query the quorum
   * leader.
   */
  async #filterLiveVoters(voterIds: readonly NodeId[]): Promise<readonly NodeId[]> {
    if (voterIds.length === 0) return []
    const { controllerChannel } = this.#options.node
    const { voters } = await controllerChannel.request(
      'describeQuorum',
      { isLocal: false },
      requestTimeoutMs,
    )
    // The timestamps are from the leader's clock.
    const latestMs = Math.max(...voters.map(voter => voter.lastFetchTimestampMs))
    return voters
      .filter(
        ({ lastFetchTimestampMs: atMs }) => atMs >= 0 && latestMs - atMs < voterFetchTimeoutMs,
      )
      .map(voter => voter.nodeId)
      .filter(id => voterIds.includes(id))
  }

  /**
   * Returns the condition for replicas that are not in sync yet, or null. It scans all partitions
   * only once the replicas known to be behind have caught up.
   */
  *#unmetIsrCondition({ replicas }: Broker): Steps<Wait | null> {
    const { node, nodeId, clock } = this.#options
    const { image } = node
    const nowMs = clock.monotonicMs()
    this.#unfencedMs ??= nowMs
    const expectsElections = nowMs - this.#unfencedMs < electionsMaxMs
    // An offline log directory needs an operator, and must not keep the others out of service.
    const isOutOfSync = (partition: PartitionImage, topicId: TopicId): boolean =>
      !isInOfflineLogDir(image, nodeId, topicId, partition.partition) &&
      mustRejoinIsr(image, nodeId, partition, expectsElections)
    const stillOutOfSync = yield* filterReplicas(image, this.#outOfSync, isOutOfSync)
    this.#outOfSync =
      stillOutOfSync.length > 0 ? stillOutOfSync : yield* replicasWhere(image, nodeId, isOutOfSync)
    if (this.#outOfSync.length === 0) return null
    this.#outOfSyncCountMax = Math.max(this.#outOfSyncCountMax, this.#outOfSync.length)
    let lag = 0
    let isDiskFull = false
    yield* scanInSteps(this.#outOfSync, ({ topicId, partition }) => {
      lag += replicas.partition(topicId, partition)?.lag ?? 0
      isDiskFull ||= node.isOnFullDisk(topicId, partition)
    })
    return unmetIsrCondition(this.#outOfSync, { total: this.#outOfSyncCountMax, lag, isDiskFull })
  }
}

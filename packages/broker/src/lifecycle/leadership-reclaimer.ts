import {
  type Clock,
  ClusterError,
  type LogEvent,
  type NodeId,
  noLeader,
  schedulerOf,
  type Steps,
  type TopicId,
} from '@trimaran/common'
import type { Image, PartitionImage } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { ControllerChannel } from '@trimaran/replication'
import {
  filterReplicas,
  type Replica,
  replicasWhere,
  toPartitionName,
} from '../metadata/replica-scans.ts'

interface Options {
  readonly nodeId: NodeId
  readonly node: {
    readonly image: Image
    readonly controllerChannel: ControllerChannel
    isOnFullDisk(topicId: TopicId, partition: number): boolean
  }
  readonly clock: Clock
  readonly logEvent: LogEvent
}

/**
 * The partitions per preferred leader election request, as in the controller's own rebalance. Each
 * leader change makes clients refresh their metadata.
 */
const electionsPerRequest = 1_000
const requestTimeoutMs = 5_000
const checkIntervalMs = 1_000
/** A rejected election is repeated only a few times, and not at once. */
const attemptsMax = 3
const retryIntervalMs = 5_000
/** The default interval of the controller's rebalance, which handles whatever remains. */
const durationMaxMs = 300_000

/**
 * Requests the partitions for which a restarted broker is the preferred leader. After a restart of
 * all nodes, some of them stay offline until their last leader returns. Readiness must not wait for
 * that, so the requests continue in the background.
 */
export class LeadershipReclaimer {
  readonly #options: Options
  readonly #attemptCounts = new Map<Replica, number>()
  /** A partition that this broker has led once is not requested again. */
  #pending: readonly Replica[] = []
  #deadlineMs = 0
  #isStopped = false
  #cancelCheck: () => void = () => {}

  constructor(options: Options) {
    this.#options = options
  }

  /** Resolves after one attempt for each partition whose replica is in sync now. */
  async start(onProgress: (remainingCount: number) => void): Promise<void> {
    const { node, nodeId, clock } = this.#options
    this.#deadlineMs = clock.monotonicMs() + durationMaxMs
    this.#pending = await this.#scan(replicasWhere(node.image, nodeId, this.#shouldLead))
    await this.#check(onProgress)
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelCheck()
  }

  readonly #shouldLead = ({ replicas, leader }: PartitionImage): boolean =>
    replicas[0] === this.#options.nodeId && leader !== this.#options.nodeId

  readonly #isElectable = (
    { leader, isr, partition, incompleteReplicas }: PartitionImage,
    topicId: TopicId,
  ): boolean =>
    leader !== noLeader &&
    isr.includes(this.#options.nodeId) &&
    incompleteReplicas?.includes(this.#options.nodeId) !== true &&
    !this.#options.node.isOnFullDisk(topicId, partition)

  #scan<Result>(steps: Steps<Result>): Result | Promise<Result> {
    return schedulerOf(this.#options.clock).run({ name: 'readiness check' }, steps)
  }

  async #check(onProgress?: (remainingCount: number) => void): Promise<void> {
    const { node, clock, logEvent } = this.#options
    const pending = await this.#scan(filterReplicas(node.image, this.#pending, this.#shouldLead))
    const electable = await this.#scan(filterReplicas(node.image, pending, this.#isElectable))
    try {
      for (let at = 0; at < electable.length && !this.#isStopped; at += electionsPerRequest) {
        onProgress?.(electable.length - at)
        await this.#elect(electable.slice(at, at + electionsPerRequest))
      }
    } catch (err) {
      if (!(err instanceof ClusterError)) throw err
      logEvent('info', 'preferred leader election failed', { err })
    }
    this.#pending = pending.filter(each => (this.#attemptCounts.get(each) ?? 0) < attemptsMax)
    const nextMs = clock.monotonicMs() + (electable.length > 0 ? retryIntervalMs : checkIntervalMs)
    if (this.#pending.length > 0 && nextMs < this.#deadlineMs && !this.#isStopped) {
      this.#cancelCheck = clock.wakeAt(nextMs, () => void this.#check())
      return
    }
    this.#pending = []
    this.#attemptCounts.clear()
  }

  async #elect(replicas: readonly Replica[]): Promise<void> {
    const counts = this.#attemptCounts
    for (const replica of replicas) counts.set(replica, (counts.get(replica) ?? 0) + 1)
    const partitions = replicas.map(({ topic, partition }) => ({ topic, partition }))
    const response = await this.#options.node.controllerChannel.request(
      'electLeaders',
      { kind: 'preferred', partitions },
      requestTimeoutMs,
    )
    // An elected broker may decline the leadership before the next check sees that it had it.
    const elected = new Set(
      response.partitions.filter(each => each.errorCode === errorCodes.NONE).map(toPartitionName),
    )
    for (const replica of replicas)
      if (elected.has(toPartitionName(replica))) counts.set(replica, attemptsMax)
  }
}

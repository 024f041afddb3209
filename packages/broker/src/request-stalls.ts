import {
  type BrokerId,
  type Clock,
  LinkedList,
  type ListNode,
  type LogEvent,
  type Offset,
  TopicPartitionMap,
} from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import {
  type AppendResult,
  type PendingProduce,
  ProduceStalls,
  type ReplicaManager,
  type RequestStall,
} from '@trimaran/replication'

interface RequestStallsOptions {
  readonly nodeId: BrokerId
  readonly config: { readonly requestStalledAfterMs: number }
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly image: () => Image
  readonly replicas: Pick<ReplicaManager, 'partition' | 'reads'>
}

/** A partition on which fetch or produce requests keep failing. */
export interface StalledPartition {
  readonly kind: 'fetchStalled' | 'produceStalled'
  readonly topic: string
  readonly partition: number
  /** When the stall began, in Unix milliseconds. */
  readonly timeMs: number
  /** The fetch offset, or −1 if it is unknown or does not apply. */
  readonly offset: Offset
  /** The last error's name. NONE stands for an empty response, REQUEST_TIMED_OUT also for none. */
  readonly error: string
}

/** Bounds a status response. The limit is per kind, like that of other replica problems. */
const reportedPartitionsMax = 1000
const loggedPartitionsMax = 5

const hasFailed = ({ errorCode }: AppendResult): boolean => errorCode !== errorCodes.NONE

/**
 * Reports the symptoms that clients see, so that health does not depend on recognizing their cause.
 * Pending requests are examined only when a report is requested, so they need no timer.
 */
export class RequestStalls {
  readonly #options: RequestStallsOptions
  readonly #pendingProduces = new LinkedList<PendingProduce>()
  /** Created on first use, so that a broker whose writes succeed tracks nothing. */
  #produceStalls: ProduceStalls | null = null
  #wasStalled = false

  constructor(options: RequestStallsOptions) {
    this.#options = options
  }

  beginProduce(acks: number, partitions: PendingProduce['partitions']): ListNode<PendingProduce> {
    const produce = { startMs: this.#options.clock.monotonicMs(), acks, partitions }
    return this.#pendingProduces.push(produce)
  }

  /** `results` is null if the request has only completed its validation. */
  endProduce(produce: ListNode<PendingProduce>, results: readonly AppendResult[] | null): void {
    this.#pendingProduces.remove(produce)
    if (results === null || !(this.#produceStalls?.hasFailures || results.some(hasFailed))) return
    this.#produceStalls ??= new ProduceStalls(this.#options)
    this.#produceStalls.onResults(produce.value, results)
  }

  list(): StalledPartition[] {
    const thresholdMs = this.#options.config.requestStalledAfterMs
    if (this.#pendingProduces.size > 0) this.#produceStalls ??= new ProduceStalls(this.#options)
    const produces = this.#produceStalls?.list(thresholdMs, this.#pendingProduces.toArray()) ?? []
    return [
      ...this.#describe('fetchStalled', this.#options.replicas.reads.listStalls(thresholdMs)),
      ...this.#describe('produceStalled', produces),
    ]
  }

  /** Logs the current stalls. Call it periodically, because listing also drops expired state. */
  check(): void {
    const { logEvent } = this.#options
    const stalls = this.list()
    const first = stalls.slice(0, loggedPartitionsMax)
    if (stalls.length > 0) logEvent('warn', 'requests are stalled', { count: stalls.length, first })
    else if (this.#wasStalled) logEvent('info', 'requests are no longer stalled')
    this.#wasStalled = stalls.length > 0
  }

  #describe(
    kind: StalledPartition['kind'],
    stalls: Iterable<RequestStall>,
  ): Iterable<StalledPartition> {
    const { clock, image } = this.#options
    const described = new TopicPartitionMap<StalledPartition>()
    for (const { topicId, partition, offset, errorCode, forMs } of stalls) {
      if (described.size >= reportedPartitionsMax || described.get(topicId, partition)) continue
      const topic = image().topicsById.get(topicId)?.name
      if (topic === undefined) continue
      const timeMs = Math.floor(clock.wallMs() - forMs)
      const error = errorInfo(errorCode).name
      described.set(topicId, partition, { kind, topic, partition, timeMs, offset, error })
    }
    return described.values()
  }
}

import {
  type BrokerId,
  type Clock,
  type EmitEvent,
  LinkedList,
  type ListNode,
  nextRunMs,
  type Offset,
  TopicPartitionMap,
} from '@trimaran/common'
import { toPartitionRanges } from '@trimaran/journal/partition-ranges'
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
  readonly emit: EmitEvent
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
/** Bounds an event. Further topics are journaled once the stalls of earlier ones have ended. */
const journaledTopicsMax = 20
/** How often stalls are journaled within `request.stalled.after.ms`. */
const checksPerTimeout = 5

const operations = { fetchStalled: 'fetch', produceStalled: 'produce' } as const
const keyOf = ({ kind, topic, partition }: StalledPartition): string =>
  `${kind} ${partition} ${topic}`

/** Stalls that are already journaled come first, so that none is reported as ended too early. */
function selectJournaled(
  stalls: readonly StalledPartition[],
  previous: ReadonlyMap<string, StalledPartition>,
): Map<string, StalledPartition> {
  const topics = { fetchStalled: new Set<string>(), produceStalled: new Set<string>() }
  const selected = new Map<string, StalledPartition>()
  for (const stall of [...stalls.filter(each => previous.has(keyOf(each))), ...stalls]) {
    const names = topics[stall.kind]
    if (names.size < journaledTopicsMax) names.add(stall.topic)
    if (names.has(stall.topic)) selected.set(keyOf(stall), stall)
  }
  return selected
}

const hasFailed = ({ errorCode }: AppendResult): boolean => errorCode !== errorCodes.NONE

/**
 * Reports the symptoms that clients see, so that health does not depend on recognizing their cause.
 * Pending requests are examined only for a report or a periodic check, so they need no timers.
 */
export class RequestStalls {
  readonly #options: RequestStallsOptions
  readonly #pendingProduces = new LinkedList<PendingProduce>()
  /** Created on first use, so that a broker whose writes succeed tracks nothing. */
  #produceStalls: ProduceStalls | null = null
  #journaled = new Map<string, StalledPartition>()
  #cancel: () => void = () => {}

  constructor(options: RequestStallsOptions) {
    this.#options = options
  }

  start(): void {
    const { clock, config } = this.#options
    const dueMs = nextRunMs(clock.monotonicMs(), config.requestStalledAfterMs / checksPerTimeout)
    this.#cancel = clock.wakeAt(dueMs, () => {
      this.#check()
      this.start()
    })
  }

  stop(): void {
    this.#cancel()
  }

  beginProduce(produce: PendingProduce): ListNode<PendingProduce> {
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

  /** Journals the stalls that have begun or ended. Listing them also drops expired state. */
  #check(): void {
    const { clock, emit } = this.#options
    const previous = this.#journaled
    const stalls = this.list()
    const current = selectJournaled(stalls, previous)
    this.#journaled = current
    for (const { about, operation } of this.#changes(previous, current))
      emit({ kind: 'requests.resumed', about, facts: { operation } })
    for (const { about, operation, oldest } of this.#changes(current, previous)) {
      const { error, offset, timeMs } = oldest
      const facts = { operation, error, stalledMs: Math.round(clock.wallMs() - timeMs) }
      const omittedPartitions = stalls.filter(
        each => each.kind === oldest.kind && !current.has(keyOf(each)),
      ).length
      const details = {
        ...(offset >= 0 && { offset }),
        ...(omittedPartitions > 0 && { omittedPartitions }),
      }
      emit({ kind: 'requests.stalled', about, facts, details })
    }
  }

  /** Groups the stalls that `others` lacks by operation, so that one cause makes few events. */
  #changes(stalls: Map<string, StalledPartition>, others: Map<string, StalledPartition>) {
    const changed = [...stalls].flatMap(([key, stall]) => (others.has(key) ? [] : stall))
    return Array.from(
      Map.groupBy(changed, each => each.kind),
      ([kind, same]) => {
        const topics = Array.from(
          Map.groupBy(same, each => each.topic),
          ([name, ofTopic]) => ({
            name,
            partitions: toPartitionRanges(ofTopic.map(each => each.partition)),
          }),
        )
        const oldest = same.reduce((a, b) => (b.timeMs < a.timeMs ? b : a))
        const about = { nodes: [this.#options.nodeId], topics }
        return { about, operation: operations[kind], oldest }
      },
    )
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

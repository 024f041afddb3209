import type { BrokerId, EventId, LocalFacts } from '@trimaran/common'
import { rangesOf } from '@trimaran/journal/partition-ranges'
import { internalTopics } from '../../topics.ts'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'

type EndReason = LocalFacts['writes.resumed']['reason']

/** The partitions of one topic that are rejecting writes for the same reason. */
interface Episode {
  readonly topicName: string
  /** Null if too few replicas are in sync. */
  readonly fullNode: BrokerId | null
  readonly sinceMs: number
  readonly partitions: Set<Partition>
  eventId: EventId | null
  unreportedCount: number
  /** The ISR size and the required minimum at the last rejection. */
  inSync: number
  required: number
}

const checkIntervalMs = 1000

/**
 * Emits events when a leader starts and stops rejecting writes. Individual rejections are only
 * counted, because clients retry at full speed.
 */
export class RejectedWrites {
  readonly #context: ReplicationContext
  readonly #episodes = new Map<string, Episode>()
  #isArmed = false

  constructor(context: ReplicationContext) {
    this.#context = context
  }

  record(partition: Partition, fullNode: BrokerId | null): void {
    const { topicName } = partition
    const key = `${topicName} ${fullNode}`
    const episode = this.#episodes.get(key) ?? {
      topicName,
      fullNode,
      sinceMs: this.#context.clock.monotonicMs(),
      partitions: new Set(),
      eventId: null,
      unreportedCount: 0,
      inSync: 0,
      required: 0,
    }
    this.#episodes.set(key, episode)
    episode.partitions.add(partition)
    episode.unreportedCount++
    episode.inSync = partition.leading?.isrState.isr.size ?? 0
    episode.required = partition.effectiveMinIsr
    // A leader sees its ISR shrink before the metadata delivers the event that should be cited as
    // the cause.
    const isExplained = fullNode !== null || partition.image.isr.length < partition.effectiveMinIsr
    if (episode.eventId === null && isExplained) this.#emitRejections(episode)
    this.#arm()
  }

  #arm(): void {
    if (this.#isArmed || this.#episodes.size === 0) return
    this.#isArmed = true
    const { clock, timers } = this.#context
    timers.at(clock.monotonicMs() + checkIntervalMs, () => {
      this.#isArmed = false
      for (const [key, episode] of this.#episodes) {
        if (episode.unreportedCount > 0) this.#emitRejections(episode)
        this.#emitResumed(episode)
        if (episode.partitions.size === 0) this.#episodes.delete(key)
      }
      this.#arm()
    })
  }

  #emitRejections(episode: Episode): void {
    const { fullNode, eventId, unreportedCount, inSync, required } = episode
    episode.unreportedCount = 0
    episode.eventId = this.#context.emit({
      kind: 'writes.refused',
      ...(eventId !== null && { continues: eventId }),
      about: this.#about(episode, [...episode.partitions]),
      facts: {
        reason: fullNode === null ? 'tooFewInSync' : 'diskFull',
        inSync,
        required,
        fullNode,
      },
      cost: { refusedRequests: unreportedCount },
    })
  }

  #emitResumed(episode: Episode): void {
    const pauseMs = Math.round(this.#context.clock.monotonicMs() - episode.sinceMs)
    const byReason = Map.groupBy(episode.partitions, each => this.#endOf(each, episode))
    for (const [reason, ended] of byReason) {
      if (reason === null) continue
      for (const partition of ended) episode.partitions.delete(partition)
      const about = this.#about(episode, ended)
      this.#context.emit({ kind: 'writes.resumed', about, facts: { reason }, cost: { pauseMs } })
      // Start a new event for the remaining partitions, because the current one lists those that
      // have resumed.
      episode.eventId = null
    }
  }

  #endOf(partition: Partition, { fullNode }: Episode): EndReason | null {
    const { disks, brokerId } = this.#context
    if (!partition.leading) return 'leaderMoved'
    if (fullNode === null) {
      const isKnown = partition.image.isr.length >= partition.effectiveMinIsr
      return isKnown && partition.leading.hasEnoughReplicas ? 'enoughInSync' : null
    }
    const isNeeded = fullNode === brokerId || partition.isr.includes(fullNode)
    if (!isNeeded) return 'enoughInSync'
    return disks.lacksSpace(fullNode, internalTopics.has(partition.topicName)) ? null : 'diskFreed'
  }

  #about({ topicName: name }: Episode, partitions: readonly Partition[]) {
    const ranges = rangesOf(partitions.map(({ partition }) => partition))
    return { nodes: [this.#context.brokerId], topics: [{ name, partitions: ranges }] }
  }
}

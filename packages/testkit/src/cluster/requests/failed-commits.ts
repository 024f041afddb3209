import type { apis, RequestOf } from '@trimaran/protocol'
import { realClock } from '../../support/real-clock.ts'
import type { Exchange } from './exchange.ts'
import { isJoinOrLeave } from './membership.ts'
import { topicNameOf } from './selector.ts'

/** Clients that retry a commit do so within their maximum backoff, which defaults to 1 s. */
const retryMsMax = 1500

/** Offsets by topic and partition. */
export type Offsets = ReadonlyMap<string, ReadonlyMap<number, number>>

/**
 * The offsets of commits that `failNext` rejected with a retriable error. kafkajs repeats such a
 * commit only after its next record, so `until.consumed` would wait forever for a correct consumer.
 */
export class FailedCommits {
  readonly #byGroup = new Map<string, { atMs: number; offsets: Map<string, Map<number, number>> }>()

  get isEmpty(): boolean {
    return this.#byGroup.size === 0
  }

  add({ body, metadata }: Exchange): void {
    const { groupId, topics } = body as RequestOf<typeof apis.offsetCommit>
    const offsets = this.#byGroup.get(groupId)?.offsets ?? new Map<string, Map<number, number>>()
    for (const topic of topics) {
      const name = topicNameOf(topic, metadata)
      const partitions = offsets.get(name) ?? new Map<number, number>()
      for (const each of topic.partitions) partitions.set(each.partitionIndex, each.committedOffset)
      offsets.set(name, partitions)
    }
    this.#byGroup.set(groupId, { atMs: realClock.monotonicMs(), offsets })
  }

  /** A later commit supersedes a failed one, and a rebalance resumes from the stored offsets. */
  onRequest(exchange: Exchange): void {
    const { api, groups, topics } = exchange.entry
    const [group = ''] = groups
    if (isJoinOrLeave(exchange)) this.#byGroup.delete(group)
    if (api !== 'offsetCommit') return
    for (const { topic, partitions } of topics)
      for (const partition of partitions)
        this.#byGroup.get(group)?.offsets.get(topic)?.delete(partition)
  }

  /** Returns the offsets that the group has not tried to commit again. */
  abandonedBy(group: string): Offsets | undefined {
    const failed = this.#byGroup.get(group)
    return failed && realClock.monotonicMs() - failed.atMs > retryMsMax ? failed.offsets : undefined
  }
}

import { Pace, TopicPartitionMap, must, type Steps } from '@trimaran/common'
import type { PartitionName, Requester } from '@trimaran/replication'
import type { ShareContext } from './context.ts'
import { type Delivery, ShareFetch, type ShareFetchLimits } from './share-fetch.ts'
import type { SharePartition } from './share-partition.ts'

const epochMax = 2 ** 31 - 1

export interface SessionPartition extends PartitionName {
  /** Null until the member has fetched the partition from this broker as its leader. */
  joined: SharePartition | null
}

/**
 * The partitions that one share group member fetches from this broker. The member's locks are
 * released when it leaves them.
 */
export class ShareSession {
  readonly groupId: string
  readonly memberId: string
  /** The session epoch expected in the next request. */
  nextEpoch = 1
  /** Stops watching for the session's connection to close. */
  unbind: () => void = () => {}
  readonly #context: ShareContext
  readonly #partitionOf: (name: PartitionName) => SharePartition
  readonly #partitions = new TopicPartitionMap<SessionPartition>()
  /** The member no longer fetches these, but may still have locks in them. */
  readonly #leaving = new Set<SharePartition>()
  #fetch: ShareFetch | null = null
  #rotation = 0
  #generation = 0

  constructor(
    context: ShareContext,
    { groupId, memberId }: { readonly groupId: string; readonly memberId: string },
    partitionOf: (name: PartitionName) => SharePartition,
  ) {
    this.#context = context
    this.groupId = groupId
    this.memberId = memberId
    this.#partitionOf = partitionOf
  }

  get size(): number {
    return this.#partitions.size
  }

  get hasDelayedFetch(): boolean {
    return this.#fetch !== null
  }

  /** Increases with every request, and when the session closes. */
  get generation(): number {
    return this.#generation
  }

  /** The list rotates with each fetch, so that every partition is sometimes served first. */
  get partitions(): SessionPartition[] {
    const all = [...this.#partitions.values()]
    return all.concat(all.splice(0, this.#rotation % all.length))
  }

  /**
   * Advances the session for a request with this epoch, and completes any fetch that is still
   * waiting.
   */
  advance(epoch: number): void {
    this.nextEpoch = epoch === epochMax ? 1 : epoch + 1
    this.#generation++
    this.#fetch?.cancel()
    this.#fetch = null
  }

  add({ topicId, partition }: PartitionName): void {
    if (this.#partitions.get(topicId, partition) !== undefined) return
    this.#partitions.set(topicId, partition, { topicId, partition, joined: null })
  }

  forget({ topicId, partition }: PartitionName): void {
    const joined = this.#partitions.get(topicId, partition)?.joined
    if (joined) this.#leaving.add(joined)
    this.#partitions.delete(topicId, partition)
  }

  /** Leaves the forgotten partitions in which the member no longer holds locks. */
  *leaveForgottenPartitions(): Steps {
    const pace = new Pace(this.#context.clock, this.#leaving.size)
    for (const partition of this.#leaving) {
      if (partition.window?.hasLocksOf(this.memberId) !== true) {
        this.#leaving.delete(partition)
        partition.leave(this.memberId)
      }
      if (pace.endsStep()) yield
    }
  }

  /** Resolves when the partitions may be fetched. */
  async join(partitions: readonly SessionPartition[]): Promise<void> {
    const joining = partitions.filter(({ joined }) => joined === null)
    await Promise.all(
      joining.map(each => {
        each.joined = this.#partitionOf(each)
        this.#leaving.delete(each.joined)
        return each.joined.join(this.memberId)
      }),
    )
  }

  /** Starts a fetch. It resolves with the steps of `ShareFetch.finish`, which must be run. */
  *fetch(
    partitions: readonly SessionPartition[],
    limits: ShareFetchLimits,
    requester: Requester,
  ): Steps<Promise<Steps<(Delivery | undefined)[]>>> {
    const joined = partitions.map(each =>
      must(each.joined, 'cannot fetch from a share partition before joining it'),
    )
    const fetch = new ShareFetch(
      this.#context,
      { memberId: this.memberId, requester },
      joined,
      limits,
    )
    this.#fetch = fetch
    return (yield* fetch.start()).then(() => {
      if (this.#fetch === fetch) this.#fetch = null
      // A wide fetch reads a limited number of partitions, so the next one continues after them.
      this.#rotation += Math.max(fetch.firstSkippedIndex(), 1)
      return fetch.finish()
    })
  }

  /** Returns the partitions that the member has to leave. */
  close(): Set<SharePartition> {
    this.advance(-1)
    this.unbind()
    const remaining = new Set(this.#leaving)
    for (const { joined } of this.#partitions.values()) if (joined) remaining.add(joined)
    this.#partitions.clear()
    this.#leaving.clear()
    return remaining
  }
}

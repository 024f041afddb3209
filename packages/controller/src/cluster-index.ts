import { type BrokerId, noLeader, type TopicId } from '@trimaran/common'
import {
  compareMaps,
  emptyImage,
  type Image,
  type PartitionImage,
  type TopicImage,
} from '@trimaran/metadata'

/** The index has one such object for each partition, which all of its sets share. */
export interface PartitionRef {
  readonly topicId: TopicId
  readonly partition: number
}

export type PartitionSet = ReadonlySet<PartitionRef>

/**
 * A replica leads, or follows in the ISR of a leader, or is passive: out of sync, or in a partition without a leader. A
 * broker that leaves moves its replicas to `passive`, so each turn finds the remaining ones at once.
 */
export type ReplicaRole = 'leading' | 'following' | 'passive'

function roleOf(partition: PartitionImage | undefined, brokerId: BrokerId): ReplicaRole | null {
  if (partition?.replicas.includes(brokerId) !== true) return null
  if (partition.leader === brokerId) return 'leading'
  return partition.leader !== noLeader && partition.isr.includes(brokerId) ? 'following' : 'passive'
}

type State = 'leaderless' | 'imbalanced' | 'returnable' | 'withElr'

const stateRules: readonly (readonly [State, (partition: PartitionImage) => boolean])[] = [
  ['leaderless', ({ leader }) => leader === noLeader],
  ['imbalanced', ({ leader, replicas }) => leader !== replicas[0]],
  ['returnable', partition => roleOf(partition, partition.replicas[0] ?? noLeader) === 'following'],
  ['withElr', ({ elr }) => elr !== undefined],
]

/** `a.b` and `a_b` have the same metric name, so only one of them may exist (as in Kafka). */
export const collisionKey = (topicName: string): string => topicName.replaceAll('.', '_')

/**
 * Finds partitions by broker and by state, deletions, and similar topic names, so that the cost of a broker that comes
 * or goes depends on its own partitions alone. A controller keeps its index also while it is not active, because
 * building one takes seconds for a million partitions.
 *
 * Invariant: its sets have the members of a fresh index of the same image.
 */
export class ClusterIndex {
  #image: Image = emptyImage
  readonly #refs = new Map<TopicId, PartitionRef[]>()
  readonly #byRole = new Map<BrokerId, Record<ReplicaRole, Set<PartitionRef>>>()
  readonly #byState: Record<State, Set<PartitionRef>> = {
    leaderless: new Set(),
    imbalanced: new Set(),
    returnable: new Set(),
    withElr: new Set(),
  }
  readonly #collisions = new Map<string, Set<string>>()
  readonly #deletionsByTopic = new Map<TopicId, Set<BrokerId>>()
  readonly #deletionsByBroker = new Map<BrokerId, Set<TopicId>>()
  #partitionCount = 0

  /** Partitions in which the broker's replica has this role. */
  hosted(brokerId: BrokerId, role: ReplicaRole): PartitionSet {
    return this.#byRole.get(brokerId)?.[role] ?? new Set()
  }
  leadershipCount(brokerId: BrokerId): number {
    return this.hosted(brokerId, 'leading').size
  }
  get leaderless(): PartitionSet {
    return this.#byState.leaderless
  }
  /** Partitions that their first replica does not lead. */
  get imbalanced(): PartitionSet {
    return this.#byState.imbalanced
  }
  /** Partitions whose first replica follows in sync, and so can take the leadership back. */
  get returnable(): PartitionSet {
    return this.#byState.returnable
  }
  get withElr(): PartitionSet {
    return this.#byState.withElr
  }
  get partitionCount(): number {
    return this.#partitionCount
  }
  get deletingTopicCount(): number {
    return this.#deletionsByTopic.size
  }
  ofTopic(topicId: TopicId): readonly PartitionRef[] {
    return this.#refs.get(topicId) ?? []
  }
  /** Brokers whose deletion of the removed topic is not yet forgotten. */
  deletionsOfTopic(topicId: TopicId): ReadonlySet<BrokerId> {
    return this.#deletionsByTopic.get(topicId) ?? new Set()
  }
  deletionsOfBroker(brokerId: BrokerId): ReadonlySet<TopicId> {
    return this.#deletionsByBroker.get(brokerId) ?? new Set()
  }
  /** Existing topics whose name differs from this one in dots and underscores alone, or not at all. */
  colliding(topicName: string): ReadonlySet<string> {
    return this.#collisions.get(collisionKey(topicName)) ?? new Set()
  }

  /**
   * Makes this the index of `image`, at the cost of the topics that differ. The image may lack changes that the last one
   * had, as it does when a controller has resigned with entries that were not committed.
   */
  moveTo(image: Image): void {
    const former = this.#image
    this.#image = image
    compareMaps(former.topicsByName, image.topicsByName, (before, after) => {
      if (before && !after)
        toggleIn(this.#collisions, collisionKey(before.name), before.name, false)
      if (after && !before) toggleIn(this.#collisions, collisionKey(after.name), after.name, true)
    })
    compareMaps(former.topicsById, image.topicsById, (before, after) =>
      this.#indexTopic(before, after),
    )
    compareMaps(former.deletions, image.deletions, (before, after) => {
      const deletion = after ?? before
      if (deletion === undefined) return
      const { topicId, brokerId } = deletion
      toggleIn(this.#deletionsByTopic, topicId, brokerId, after !== undefined)
      toggleIn(this.#deletionsByBroker, brokerId, topicId, after !== undefined)
    })
  }

  #indexTopic(before: TopicImage | undefined, after: TopicImage | undefined): void {
    const topicId = (after ?? before)?.id
    if (topicId === undefined) return
    const [old, now] = [before?.partitions ?? [], after?.partitions ?? []]
    let refs = this.#refs.get(topicId) ?? []
    if (now.length > refs.length) refs = now.map((_, at) => refs[at] ?? { topicId, partition: at })
    for (let at = 0; at < refs.length; at++) {
      if (old[at] !== now[at]) this.#indexPartition(refs[at] as PartitionRef, old[at], now[at])
    }
    refs.length = now.length
    this.#partitionCount += now.length - old.length
    if (after === undefined) this.#refs.delete(topicId)
    else this.#refs.set(topicId, refs)
  }

  #indexPartition(ref: PartitionRef, before?: PartitionImage, after?: PartitionImage): void {
    for (const brokerId of before?.replicas ?? []) {
      const role = roleOf(before, brokerId)
      if (role && role !== roleOf(after, brokerId)) this.#rolesOf(brokerId)[role].delete(ref)
    }
    for (const brokerId of after?.replicas ?? []) {
      const role = roleOf(after, brokerId)
      if (role && role !== roleOf(before, brokerId)) this.#rolesOf(brokerId)[role].add(ref)
    }
    for (const [state, holds] of stateRules) {
      if (after !== undefined && holds(after)) this.#byState[state].add(ref)
      else if (before !== undefined && holds(before)) this.#byState[state].delete(ref)
    }
  }

  #rolesOf(brokerId: BrokerId): Record<ReplicaRole, Set<PartitionRef>> {
    let roles = this.#byRole.get(brokerId)
    if (roles === undefined) {
      roles = { leading: new Set(), following: new Set(), passive: new Set() }
      this.#byRole.set(brokerId, roles)
    }
    return roles
  }
}

function toggleIn<K, V>(sets: Map<K, Set<V>>, key: K, value: V, isMember: boolean): void {
  const set = sets.get(key) ?? new Set<V>()
  if (isMember) set.add(value)
  else set.delete(value)
  if (set.size === 0) sets.delete(key)
  else sets.set(key, set)
}

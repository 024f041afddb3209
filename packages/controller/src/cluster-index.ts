import { type BrokerId, noLeader, type Steps, type TopicId, type Uuid } from '@trimaran/common'
import {
  compareMaps,
  emptyImage,
  type Image,
  type PartitionImage,
  type ReplicaDeletionImage,
  type TopicImage,
} from '@trimaran/metadata'
import { fullReplicationFactor } from '@trimaran/metadata/min-isr'
import { AssignmentCounts } from './topics/assignment-counts.ts'
import { canGainReplicas, isReassigning } from './reassignments/replica-assignment.ts'

/** The index keeps one instance per partition, so its sets can compare by identity. */
export interface PartitionRef {
  readonly topicId: TopicId
  readonly partition: number
}

export type PartitionSet = ReadonlySet<PartitionRef>

/**
 * `following` means an in-sync follower. `passive` means out of sync, or in an offline partition.
 * The replicas of a broker that is being fenced become `passive`, so each step finds the remaining
 * ones without a scan.
 */
export type ReplicaRole = 'leading' | 'following' | 'passive'

function roleOf(partition: PartitionImage | undefined, brokerId: BrokerId): ReplicaRole | null {
  if (partition?.replicas.includes(brokerId) !== true) return null
  if (partition.leader === brokerId) return 'leading'
  return partition.leader !== noLeader && partition.isr.includes(brokerId) ? 'following' : 'passive'
}

type PartitionCategory =
  | 'leaderless'
  | 'imbalanced'
  | 'preferredElectable'
  | 'withElr'
  | 'reassigning'

const categoryPredicates: readonly (readonly [
  PartitionCategory,
  (partition: PartitionImage) => boolean,
])[] = [
  ['leaderless', ({ leader }) => leader === noLeader],
  ['imbalanced', ({ leader, replicas }) => leader !== replicas[0]],
  [
    'preferredElectable',
    partition => roleOf(partition, partition.replicas[0] ?? noLeader) === 'following',
  ],
  ['withElr', ({ elr }) => elr !== undefined],
  ['reassigning', isReassigning],
]

/** `a.b` and `a_b` have the same metric name, so only one of them may exist (as in Kafka). */
export const collisionKey = (topicName: string): string => topicName.replaceAll('.', '_')

/**
 * Indexes partitions by broker and by state, along with pending deletions, ACLs and colliding topic
 * names, so that fencing or unfencing a broker costs time proportional to its own partitions.
 * Standby controllers also maintain the index, because building it takes seconds for a million
 * partitions.
 *
 * Invariant: the index always equals one built from scratch for the same image.
 */
export class ClusterIndex {
  readonly assignments: AssignmentCounts = new AssignmentCounts()
  #image: Image = emptyImage
  readonly #refs = new Map<TopicId, PartitionRef[]>()
  readonly #byRole = new Map<BrokerId, Record<ReplicaRole, Set<PartitionRef>>>()
  readonly #byCategory: Record<PartitionCategory, Set<PartitionRef>> = {
    leaderless: new Set(),
    imbalanced: new Set(),
    preferredElectable: new Set(),
    withElr: new Set(),
    reassigning: new Set(),
  }
  readonly #defaultedByFactor = new Map<number, Set<PartitionRef>>()
  readonly #collisions = new Map<string, Set<string>>()
  readonly #deletionsByTopic = new Map<TopicId, Set<BrokerId>>()
  readonly #deletionsByBroker = new Map<BrokerId, Set<TopicId>>()
  readonly #aclIdsByName = new Map<string, Set<Uuid>>()
  #partitionCount = 0;

  /** Builds the index of `image`, with one step per topic, partition, deletion and ACL. */
  static *build(image: Image): Steps<ClusterIndex> {
    const index = new ClusterIndex()
    index.#image = image
    for (const topic of image.topicsById.values()) {
      const { id: topicId, name, partitions } = topic
      yield index.#indexName(name, true)
      const refs = partitions.map(({ partition }) => ({ topicId, partition }))
      for (const ref of refs) yield index.#indexPartition(ref, undefined, topic)
      index.#refs.set(topicId, refs)
      index.#partitionCount += refs.length
    }
    for (const deletion of image.deletions.values()) yield index.#indexDeletion(deletion, true)
    for (const [id, { resourceName }] of image.acls)
      yield setMembership(index.#aclIdsByName, resourceName, id, true)
    return index
  }

  /** Partitions in which the broker's replica has this role. */
  partitionsWithRole(brokerId: BrokerId, role: ReplicaRole): PartitionSet {
    return this.#byRole.get(brokerId)?.[role] ?? new Set()
  }
  leadershipCount(brokerId: BrokerId): number {
    return this.partitionsWithRole(brokerId, 'leading').size
  }
  replicaCount(brokerId: BrokerId): number {
    const roles = this.#byRole.get(brokerId)
    return roles === undefined ? 0 : roles.leading.size + roles.following.size + roles.passive.size
  }
  /** Partitions of topics with a defaulted factor that have `factor` replicas and can gain more. */
  defaultedWithFactor(factor: number): PartitionSet {
    return this.#defaultedByFactor.get(factor) ?? new Set()
  }
  get reassigning(): PartitionSet {
    return this.#byCategory.reassigning
  }
  get leaderless(): PartitionSet {
    return this.#byCategory.leaderless
  }
  /** Partitions that are not led by their preferred leader. */
  get imbalanced(): PartitionSet {
    return this.#byCategory.imbalanced
  }
  /** Partitions whose preferred leader is an in-sync follower, and so can be elected. */
  get preferredElectable(): PartitionSet {
    return this.#byCategory.preferredElectable
  }
  get withElr(): PartitionSet {
    return this.#byCategory.withElr
  }
  get partitionCount(): number {
    return this.#partitionCount
  }
  get deletingTopicCount(): number {
    return this.#deletionsByTopic.size
  }
  partitionsOfTopic(topicId: TopicId): readonly PartitionRef[] {
    return this.#refs.get(topicId) ?? []
  }
  /** Brokers that still have a deletion entry for the removed topic. */
  deletionsOfTopic(topicId: TopicId): ReadonlySet<BrokerId> {
    return this.#deletionsByTopic.get(topicId) ?? new Set()
  }
  deletionsOfBroker(brokerId: BrokerId): ReadonlySet<TopicId> {
    return this.#deletionsByBroker.get(brokerId) ?? new Set()
  }
  /** Existing topics whose names equal this one when dots and underscores are treated alike. */
  collidingTopics(topicName: string): ReadonlySet<string> {
    return this.#collisions.get(collisionKey(topicName)) ?? new Set()
  }
  /** The ACLs whose pattern has exactly this name, of any resource type and pattern type. */
  aclIdsNamed(resourceName: string): ReadonlySet<Uuid> {
    return this.#aclIdsByName.get(resourceName) ?? new Set()
  }

  /**
   * Updates the index to `image`, in time proportional to what differs. `image` may be
   * older than the previous one, for example after a controller resigned with uncommitted entries.
   */
  updateTo(image: Image): void {
    const previous = this.#image
    this.#image = image
    compareMaps(previous.topicsByName, image.topicsByName, (before, after) => {
      if (before && !after) this.#indexName(before.name, false)
      if (after && !before) this.#indexName(after.name, true)
    })
    compareMaps(previous.topicsById, image.topicsById, (before, after) =>
      this.#indexTopic(before, after),
    )
    compareMaps(previous.deletions, image.deletions, (before, after) => {
      const deletion = after ?? before
      if (deletion !== undefined) this.#indexDeletion(deletion, after !== undefined)
    })
    compareMaps(previous.acls, image.acls, (before, after, id) => {
      // A request may be iterating over the set while its view is replaced by an equal image.
      if (before?.resourceName === after?.resourceName) return
      if (before) setMembership(this.#aclIdsByName, before.resourceName, id, false)
      if (after) setMembership(this.#aclIdsByName, after.resourceName, id, true)
    })
  }

  #indexName(name: string, exists: boolean): void {
    setMembership(this.#collisions, collisionKey(name), name, exists)
  }

  #indexDeletion({ topicId, brokerId }: ReplicaDeletionImage, exists: boolean): void {
    setMembership(this.#deletionsByTopic, topicId, brokerId, exists)
    setMembership(this.#deletionsByBroker, brokerId, topicId, exists)
  }

  #indexTopic(before: TopicImage | undefined, after: TopicImage | undefined): void {
    const topicId = (after ?? before)?.id
    if (topicId === undefined) return
    const [old, now] = [before?.partitions ?? [], after?.partitions ?? []]
    let refs = this.#refs.get(topicId) ?? []
    if (now.length > refs.length)
      refs = now.map((_, position) => refs[position] ?? { topicId, partition: position })
    for (let position = 0; position < refs.length; position++) {
      if (old[position] !== now[position])
        this.#indexPartition(refs[position] as PartitionRef, old[position], after)
    }
    refs.length = now.length
    this.#partitionCount += now.length - old.length
    if (after === undefined) this.#refs.delete(topicId)
    else this.#refs.set(topicId, refs)
  }

  #indexPartition(ref: PartitionRef, before?: PartitionImage, topic?: TopicImage): void {
    const after = topic?.partitions[ref.partition]
    if (before !== undefined && before.replicas.length < fullReplicationFactor)
      setMembership(this.#defaultedByFactor, before.replicas.length, ref, false)
    const isDefaulted = topic?.hasDefaultFactor === true && after !== undefined
    if (isDefaulted && after.replicas.length < fullReplicationFactor && canGainReplicas(after))
      setMembership(this.#defaultedByFactor, after.replicas.length, ref, true)
    for (const brokerId of before?.replicas ?? []) {
      const role = roleOf(before, brokerId)
      if (role && role !== roleOf(after, brokerId)) this.#rolesOf(brokerId)[role].delete(ref)
    }
    for (const brokerId of after?.replicas ?? []) {
      const role = roleOf(after, brokerId)
      if (role && role !== roleOf(before, brokerId)) this.#rolesOf(brokerId)[role].add(ref)
    }
    if (before?.replicas !== after?.replicas) {
      if (before !== undefined) this.assignments.add(before.replicas, -1)
      if (after !== undefined) this.assignments.add(after.replicas)
    }
    for (const [state, matches] of categoryPredicates) {
      if (after !== undefined && matches(after)) this.#byCategory[state].add(ref)
      else if (before !== undefined && matches(before)) this.#byCategory[state].delete(ref)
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

function setMembership<K, V>(sets: Map<K, Set<V>>, key: K, value: V, isMember: boolean): void {
  const set = sets.get(key) ?? new Set<V>()
  if (isMember) set.add(value)
  else set.delete(value)
  if (set.size === 0) sets.delete(key)
  else sets.set(key, set)
}

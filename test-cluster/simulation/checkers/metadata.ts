import type { NodeId, Offset } from '@trimaran/common'
import { isBrokerActive } from '@trimaran/metadata'
import { encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import type { Image, PartitionImage, TopicImage } from '@trimaran/metadata'
import { effectiveMinIsr } from '@trimaran/metadata/min-isr'
import type { NodeView } from './cluster-view.ts'
import { violated } from './violation.ts'

/**
 * Images are compared only at offsets that are multiples of this, because encoding an image is
 * expensive.
 */
const comparedEvery = 8

const fnv = (bytes: Uint8Array): number => {
  let hash = 2166136261
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 16777619) >>> 0
  return hash
}

/**
 * Checks the metadata images of all nodes.
 *
 * - M1: images at the same offset are equal.
 * - M2: a running node's image offset never decreases.
 * - M3: partition and broker epochs never decrease, and topic IDs are never reused.
 * - M4: a topic exists with all its partitions or not at all.
 * - P2: the leader is in the ISR, and is not shutting down while another replica could lead. The
 *   ISR is a subset of the replicas and disjoint from the ELR, and the ELR is empty while the ISR
 *   is large enough. A reassignment completes as soon as all target replicas are in sync and one
 *   of them can lead. The leader is never recorded as incomplete.
 */
export class MetadataChecker {
  /** The newest image that any node has. */
  latest: Image
  readonly counts = {
    images: 0,
    leaderChanges: 0,
    isrChanges: 0,
    electionsFromElr: 0,
    electionsFromLastKnownElr: 0,
    reassignmentsBegun: 0,
    /** Reassignments that reached their target and were not cancelled. */
    reassignmentsDone: 0,
  }
  /** The coverage points of incomplete replicas. */
  readonly incompleteMarks: Record<string, number> = {}
  readonly #minIsr: (image: Image, topic: TopicImage) => number
  readonly #hashes = new Map<Offset, number>()
  readonly #offsets = new Map<NodeId, { incarnation: number; endOffset: Offset }>()
  readonly #topics = new Map<string, TopicImage>()
  readonly #gone = new Set<string>()
  readonly #brokerEpochs = new Map<NodeId, number>()

  constructor(empty: Image, minIsr: (image: Image, topic: TopicImage) => number) {
    this.latest = empty
    this.#minIsr = minIsr
  }

  /** True if the cluster's newest image changed. */
  look(node: NodeView): boolean {
    const { image, incarnation } = node
    const before = this.#offsets.get(node.id)
    if (before?.incarnation === incarnation) {
      if (before.endOffset === image.endOffset) return false
      if (before.endOffset > image.endOffset) {
        violated(
          'M2',
          `the image offset of node ${node.id} decreased from ${before.endOffset} to ${image.endOffset}`,
        )
      }
    }
    this.#offsets.set(node.id, { incarnation, endOffset: image.endOffset })
    if (image.endOffset % comparedEvery === 0) this.#compare(node)
    if (image.endOffset <= this.latest.endOffset) return false
    this.#checkLatest(image)
    this.latest = image
    this.counts.images++
    return true
  }

  #compare({ id, image }: NodeView): void {
    const hash = fnv(encodeSnapshot(image))
    const known = this.#hashes.get(image.endOffset)
    if (known === undefined) this.#hashes.set(image.endOffset, hash)
    else if (known !== hash)
      violated('M1', `node ${id} has a divergent image at offset ${image.endOffset}`)
  }

  #checkLatest(image: Image): void {
    const former = this.latest.brokers
    for (const { id, epoch, inControlledShutdown } of image.brokers.values()) {
      // A controlled shutdown need not change a topic, so `#checkTopic` may not see it.
      if (inControlledShutdown && former.get(id)?.inControlledShutdown !== true) checkLeaders(image)
      const before = this.#brokerEpochs.get(id) ?? -1
      if (epoch < before)
        violated('M3', `the epoch of broker ${id} decreased from ${before} to ${epoch}`)
      this.#brokerEpochs.set(id, epoch)
    }
    for (const topic of image.topicsById.values()) {
      const before = this.#topics.get(topic.id)
      if (before === topic) continue
      if (this.#gone.has(topic.id)) violated('M3', `topic id ${topic.id} is used again`)
      this.#checkTopic(image, topic, before)
      this.#topics.set(topic.id, topic)
    }
    if (this.#topics.size === image.topicsById.size) return
    for (const id of this.#topics.keys()) {
      if (image.topicsById.has(id)) continue
      this.#gone.add(id)
      this.#topics.delete(id)
    }
  }

  #count(former: PartitionImage, after: PartitionImage): void {
    const { leader, isr } = after
    if (leader !== former.leader) this.counts.leaderChanges++
    if (isr.join() !== former.isr.join()) this.counts.isrChanges++
    const isFromElr = leader !== former.leader && (former.elr ?? []).includes(leader)
    if (isFromElr) this.counts.electionsFromElr++
    const isOfLastKnown = leader !== former.leader && former.lastKnownElr?.includes(leader) === true
    if (isOfLastKnown) this.counts.electionsFromLastKnownElr++
    this.#countReassignment(former, after)
  }

  #countIncomplete(image: Image, former: PartitionImage, after: PartitionImage): void {
    const [was, is] = [former.incompleteReplicas ?? [], after.incompleteReplicas ?? []]
    const count = (what: string, isReached: boolean): void => {
      const name = `incomplete replica: ${what}`
      if (isReached) this.incompleteMarks[name] = (this.incompleteMarks[name] ?? 0) + 1
    }
    const added = is.filter(id => !was.includes(id))
    const removed = was.filter(id => !is.includes(id))
    const joined = after.isr.filter(id => !former.isr.includes(id))
    const isSameLeader = after.leader === former.leader
    const isOffline = after.leader < 0 && !isSameLeader && completeReplicas(after).length > 0
    count(
      'recorded in the ISR',
      added.some(id => after.isr.includes(id)),
    )
    count(
      'recorded in the ELR',
      added.some(id => after.elr?.includes(id)),
    )
    count('withdrawn', isSameLeader && removed.some(id => after.isr.includes(id)))
    count(
      'joined the ISR',
      joined.some(id => is.includes(id)),
    )
    count('passed over in an election', after.leader >= 0 && !isSameLeader && is.length > 0)
    count(
      'waits for the only complete copy',
      isOffline && is.some(id => isBrokerActive(image.brokers.get(id))),
    )
  }

  #countReassignment(former: PartitionImage, after: PartitionImage): void {
    const wasMoving = isMoving(former)
    if (!wasMoving && isMoving(after)) this.counts.reassignmentsBegun++
    const target = former.replicas.filter(id => !former.removingReplicas.includes(id))
    const isDone = wasMoving && !isMoving(after) && after.replicas.join() === target.join()
    if (isDone) this.counts.reassignmentsDone++
  }

  #checkTopic(image: Image, topic: TopicImage, before: TopicImage | undefined): void {
    if (topic.partitions.length === 0) violated('M4', `${topic.name} has no partitions`)
    if (topic.partitions.length < (before?.partitions.length ?? 0)) {
      violated('M4', `${topic.name} has fewer partitions than before`)
    }
    const minIsr = this.#minIsr(image, topic)
    for (const [at, partition] of topic.partitions.entries()) {
      const name = `${topic.name}-${at}`
      if (partition?.partition !== at) violated('M4', `${name} is missing`)
      checkPartition(name, partition, minIsr)
      checkLeader(name, partition, image)
      const former = before?.partitions[at]
      if (former === undefined || former === partition) continue
      this.#count(former, partition)
      this.#countIncomplete(image, former, partition)
      if (partition.leaderEpoch < former.leaderEpoch)
        violated('M3', `${name}: the leader epoch decreased`)
      // Every node has its own objects, so only their contents can be compared.
      const isChanged = !isSame(partition, former)
      if (isChanged && partition.partitionEpoch <= former.partitionEpoch) {
        violated('M3', `${name} changes within partition epoch ${partition.partitionEpoch}`)
      }
      if (partition.leader !== former.leader && partition.leader >= 0) {
        if (partition.leaderEpoch === former.leaderEpoch) {
          violated('M3', `${name} has two leaders in epoch ${partition.leaderEpoch}`)
        }
      }
    }
  }
}

/** The replicas that have every acknowledged record, according to the metadata. */
export function completeReplicas(partition: PartitionImage): NodeId[] {
  const { isr, elr = [], lastKnownElr = [], incompleteReplicas = [] } = partition
  return [...isr, ...elr].filter(
    id => !lastKnownElr.includes(id) && !incompleteReplicas.includes(id),
  )
}

const isMoving = ({ addingReplicas, removingReplicas }: PartitionImage): boolean =>
  addingReplicas.length + removingReplicas.length > 0

const isSame = (a: PartitionImage, b: PartitionImage): boolean =>
  a.partitionEpoch === b.partitionEpoch &&
  a.leaderEpoch === b.leaderEpoch &&
  a.leader === b.leader &&
  a.recovering === b.recovering &&
  a.isr.join() === b.isr.join() &&
  (a.elr ?? []).join() === (b.elr ?? []).join() &&
  (a.lastKnownElr ?? []).join() === (b.lastKnownElr ?? []).join() &&
  (a.incompleteReplicas ?? []).join() === (b.incompleteReplicas ?? []).join() &&
  a.replicas.join() === b.replicas.join() &&
  a.addingReplicas.join() === b.addingReplicas.join() &&
  a.removingReplicas.join() === b.removingReplicas.join()

function checkPartition(name: string, partition: PartitionImage, minIsr: number): void {
  const { leader, isr, replicas, elr = [], incompleteReplicas = [] } = partition
  if (incompleteReplicas.includes(leader))
    violated('P2', `${name}: leader ${leader} is recorded as incomplete`)
  if (!incompleteReplicas.every(id => replicas.includes(id)))
    violated('P2', `${name}: a broker without a replica is recorded as incomplete`)
  if (leader >= 0 && !isr.includes(leader))
    violated('P2', `${name}: leader ${leader} is not in sync`)
  if (isr.length === 0) violated('P2', `${name}: the ISR is empty`)
  if (!isr.every(id => replicas.includes(id)))
    violated('P2', `${name}: the ISR is not a subset of the replicas`)
  if (elr.some(id => isr.includes(id))) violated('P2', `${name}: ISR and ELR overlap`)
  const target = replicas.filter(id => !partition.removingReplicas.includes(id))
  // A reassignment waits until a target replica can lead. P16 checks that it ends.
  const hasSuccessor = target.some(id => !incompleteReplicas.includes(id))
  if (isMoving(partition) && hasSuccessor && target.every(id => isr.includes(id))) {
    violated(
      'P2',
      `${name}: ${target.join(' ')} are in sync, but the reassignment has not completed`,
    )
  }
  if (isr.length >= effectiveMinIsr(minIsr, partition) && elr.length > 0) {
    violated(
      'P2',
      `${name}: the ELR (${elr.join(' ')}) is not empty although the ISR (${isr.join(' ')}) is large enough`,
    )
  }
}

function checkLeaders(image: Image): void {
  for (const { name, partitions } of image.topicsById.values()) {
    for (const partition of partitions)
      checkLeader(`${name}-${partition.partition}`, partition, image)
  }
}

function checkLeader(name: string, { leader, isr }: PartitionImage, image: Image): void {
  if (leader < 0) return
  const broker = image.brokers.get(leader)
  if (broker === undefined || broker.fenced) violated('P2', `${name}: leader ${leader} is fenced`)
  const heir = isr.find(id => id !== leader && isBrokerActive(image.brokers.get(id)))
  if (broker?.inControlledShutdown === true && heir !== undefined) {
    violated(
      'P2',
      `${name}: ${leader} is still the leader during shutdown although ${heir} is in sync`,
    )
  }
  for (const id of isr) {
    const member = image.brokers.get(id)
    if (member === undefined || member.fenced)
      violated('P2', `${name}: ${id} is fenced and in sync`)
  }
}

import type { NodeId, Prng, TopicId } from '@trimaran/common'
import type { SimDisk } from '@trimaran/log/testing'
import type { Image, PartitionImage } from '@trimaran/metadata'
import { intactBatches } from '../checkers/last-copies.ts'
import { type BitFlip, flipAnywhere, flipInBatch, flipInText } from './bit-flips.ts'
import { replicaNameOf } from './disk.ts'
import type { SimNode } from './node-host.ts'

export interface RotOptions {
  readonly nodes: readonly SimNode[]
  /** The newest metadata that any node has. */
  readonly image: () => Image
  readonly trace: (what: string) => void
  readonly mark: (what: string) => void
  /** See `ReplicatedLogs.erasePrefix`. */
  readonly erasePrefix: (
    nodeId: NodeId,
    topicId: TopicId,
    partition: number,
    offset: number,
  ) => boolean
  /** Called when a replica's records are corrupted. */
  readonly rotten: (nodeId: NodeId, topicId: TopicId, partition: number) => void
}

export type FileKind = 'segment' | 'index' | 'epochs' | 'snapshot' | 'checkpoint'
/** Files that are derived from records. */
export const derivedKinds: readonly FileKind[] = ['index', 'epochs', 'snapshot', 'checkpoint']

/** With fewer replicas, a corrupt one cannot be replaced: see `replicasKept` in workload.ts. */
const replicasMin = 3

/**
 * Injects bit rot into a node's files.
 *
 * A replica's records may be corrupted repeatedly, but only while a complete in-sync replica exists
 * that has never been corrupt. Derived files may be corrupted on any node.
 */
export class Rot {
  readonly #options: RotOptions
  /**
   * The nodes whose replica has been corrupt, by topic ID and partition. A rebuild does not remove
   * a node, because a power loss or a backup can bring its old files back.
   */
  readonly #badCopies = new Map<string, readonly NodeId[]>()

  constructor(options: RotOptions) {
    this.#options = options
  }

  get isAnywhere(): boolean {
    return this.#badCopies.size > 0
  }

  /**
   * False if the victim may have a partition's last intact replica, and so must not lose writes or
   * stay down.
   */
  leavesGoodCopies(victim: NodeId): boolean {
    for (const [key, bad] of this.#badCopies) {
      const partition = this.#partition(key)
      if (partition === undefined || !partition.replicas.includes(victim)) continue
      if (!bad.includes(victim) && !this.#isHeldElsewhere(partition, [victim, ...bad])) return false
    }
    return true
  }

  /** False if this replica is corrupt. */
  isGood(topicId: TopicId, partition: number, nodeId: NodeId): boolean {
    return this.#badCopies.get(toPartitionKey(topicId, partition))?.includes(nodeId) !== true
  }

  /** Returns true if a bit has flipped. */
  strike(victim: SimNode, random: Prng, kinds: readonly FileKind[]): boolean {
    const kind = random.pick(kinds)
    const paths = this.#paths(victim, kind)
    if (paths.length === 0) return false
    const path = random.pick(paths)
    const flip = pickFlip(kind, victim.disks.diskAt(path), path, random)
    if (flip === null) return false
    const { bit, part } = flip
    if (kind === 'segment') this.#noteRecords(victim, path)
    victim.disks.diskAt(path).flipBit(path, bit)
    if (kind === 'checkpoint') victim.disks.deviceAt(path).hadCorruptCheckpoint = true
    else victim.disks.replicaFaults.corruption.add(replicaNameOf(path))
    this.#options.trace(`rot on ${victim.id}: bit ${bit} of ${path} (${part})`)
    this.#options.mark(`rot: ${kind}`)
    this.#options.mark(`rot in ${kind}: ${part}`)
    return true
  }

  /**
   * Records that an operator corrupts this replica. Returns false if too few would remain intact.
   */
  corrupts(victim: SimNode, path: string, topicId: TopicId, image: PartitionImage): boolean {
    const key = toPartitionKey(topicId, image.partition)
    if (image.replicas.length < replicasMin || this.#badCopies.has(key)) return false
    this.#addBadCopy(victim, topicId, image)
    this.#options.rotten(victim.id, topicId, image.partition)
    victim.disks.replicaFaults.corruption.add(replicaNameOf(path))
    return true
  }

  /**
   * Picks a replica that may become unreadable and returns its directory, or null if there is none.
   */
  claimReplica(victim: SimNode, random: Prng): string | null {
    const candidates = [...this.#replicas(victim)].filter(
      ({ topicId, image }) =>
        image.replicas.length >= replicasMin && this.#mayRot(victim, topicId, image),
    )
    if (candidates.length === 0) return null
    const { directory, topicId, image } = random.pick(candidates)
    this.#addBadCopy(victim, topicId, image)
    return directory
  }

  #paths(victim: SimNode, kind: FileKind): string[] {
    const { disks } = victim
    if (kind === 'checkpoint') return disks.folders.filter(path => path.endsWith('-checkpoint'))
    const paths: string[] = []
    for (const { directory, topicId, image } of this.#replicas(victim)) {
      if (kind === 'segment' && !this.#mayRot(victim, topicId, image)) continue
      for (const name of disks.diskAt(directory).list(directory)) {
        if (isOfKind(kind, name)) paths.push(`${directory}/${name}`)
      }
    }
    return paths
  }

  /** True if another node runs that is known to have all records of the partition. */
  #mayRot(victim: SimNode, topicId: TopicId, image: PartitionImage): boolean {
    // A lost disk that the controller has not noticed still counts toward the minimum ISR, so the
    // only intact replica could leave the ISR without entering the ELR.
    const hasLostDisk = ({ id, isWiped, diedUncleanly }: SimNode): boolean =>
      isWiped && diedUncleanly && image.isr.includes(id)
    if (this.#options.nodes.some(hasLostDisk)) return false
    return image.isr.some(
      id =>
        id !== victim.id &&
        image.incompleteReplicas?.includes(id) !== true &&
        this.#isSound(id) &&
        this.isGood(topicId, image.partition, id),
    )
  }

  #addBadCopy({ id }: SimNode, topicId: TopicId, { partition }: PartitionImage): void {
    const key = toPartitionKey(topicId, partition)
    const bad = this.#badCopies.get(key) ?? []
    if (bad.length > 0)
      this.#options.mark(`rot: ${bad.includes(id) ? 'same' : 'another'} replica again`)
    if (!bad.includes(id)) this.#badCopies.set(key, [...bad, id])
  }

  #isHeldElsewhere({ isr, elr = [] }: PartitionImage, those: readonly NodeId[]): boolean {
    return [...isr, ...elr].some(id => !those.includes(id) && this.#isSound(id))
  }

  #isSound(id: NodeId): boolean {
    return this.#options.nodes[id - 1]?.isSound === true
  }

  *#replicas(victim: SimNode) {
    for (const topic of this.#options.image().topicsById.values()) {
      for (const image of topic.partitions) {
        if (!image.replicas.includes(victim.id)) continue
        const directory = victim.disks.folderOf(topic, image.partition)
        if (directory !== null) yield { directory, topicId: topic.id, image }
      }
    }
  }

  #noteRecords(victim: SimNode, path: string): void {
    for (const { directory, topicId, image } of this.#replicas(victim)) {
      if (!path.startsWith(`${directory}/`)) continue
      this.#addBadCopy(victim, topicId, image)
      this.#options.rotten(victim.id, topicId, image.partition)
    }
  }

  #partition(key: string): PartitionImage | undefined {
    const [topicId = '', partition] = key.split('/')
    return this.#options.image().topicsById.get(topicId)?.partitions[Number(partition)]
  }
}

const toPartitionKey = (topicId: TopicId, partition: number): string => `${topicId}/${partition}`

function isOfKind(kind: FileKind, name: string): boolean {
  switch (kind) {
    case 'segment':
      return name.endsWith('.log')
    case 'index':
      return name.endsWith('index')
    case 'snapshot':
      return name.endsWith('.snapshot')
    default:
      return name === 'leader-epoch-checkpoint'
  }
}

/** Returns null if there is no bit to flip. */
function pickFlip(kind: FileKind, disk: SimDisk, path: string, random: Prng): BitFlip | null {
  const content = disk.content(path)
  if (kind === 'epochs' || kind === 'checkpoint') return flipInText(content, random)
  if (kind !== 'segment') return flipAnywhere(content, random)
  const batches = [...intactBatches(content)]
  if (batches.length === 0) return null
  const [{ sizeBytes }, position] = random.pick(batches)
  return flipInBatch(position, sizeBytes, random)
}

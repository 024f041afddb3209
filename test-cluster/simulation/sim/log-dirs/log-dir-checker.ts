import { TopicPartitionMap, type NodeId, type Offset } from '@trimaran/common'
import { placementFileName } from '@trimaran/log'
import { parsePlacementFile, type StoredPlacement } from '@trimaran/log/placement-file'
import { type Image, partitionOf } from '@trimaran/metadata'
import type { NodeView, ReplicaView } from '../../checkers/cluster-view.ts'
import type { Mirror } from '../../checkers/committed-log.ts'
import { batchEndsIn, isOperatorCopy } from '../../checkers/last-copies.ts'
import { violated } from '../../checkers/violation.ts'
import type { Device } from '../device.ts'
import type { SimNode } from '../node-host.ts'
import type { Oracle } from '../oracle.ts'
import type { Swarm } from '../swarm.ts'

type Placements = TopicPartitionMap<StoredPlacement>

/** Checks S1 to S3 against the placement files and folders on the disks. */
export class LogDirChecker {
  readonly #nodes: readonly SimNode[]
  readonly #oracle: Pick<Oracle, 'logs' | 'views' | 'metadata'>
  readonly #swarm: Swarm
  /** Caches each node's placement file until it is written or the node restarts. */
  readonly #placements = new Map<SimNode, Placements | null>()
  readonly #missingAtStart = new Map<SimNode, readonly StoredPlacement[]>()
  readonly #observed = new Set<SimNode>()
  /** The disk on which each replica's records were found, and up to which offset. */
  readonly #verified = new WeakMap<ReplicaView, { device: Device; end: Offset }>()
  readonly #opened = new WeakMap<ReplicaView, { path: string; end: Offset }>()
  /** The replicas that have been on a disk with a fault. */
  readonly #affected = new Set<Mirror>()
  #image: Image | null = null
  #checksIsolation = false

  constructor(
    nodes: readonly SimNode[],
    oracle: Pick<Oracle, 'logs' | 'views' | 'metadata'>,
    swarm: Swarm,
  ) {
    this.#nodes = nodes
    this.#oracle = oracle
    this.#swarm = swarm
  }

  started(node: SimNode): void {
    this.#placements.delete(node)
    const missing = node.disks.secondaries.filter(({ state }) => state === 'missing')
    const stored = [...(this.#placementsOf(node)?.values() ?? [])]
    const offline = stored.filter(({ directoryId }) => missing.some(({ id }) => id === directoryId))
    // A replica that is reassigned away and back is a new one.
    if (!this.#swarm.hasReassignments) this.#missingAtStart.set(node, offline)
    if (this.#observed.has(node)) return
    this.#observed.add(node)
    node.disks.observers.add((_, path) => {
      if (path.endsWith(placementFileName)) this.#placements.delete(node)
    })
  }

  /** S2 applies from the first fault until the operator restarts nodes to repair their disks. */
  setFaultsActive(areActive: boolean): void {
    this.#checksIsolation = areActive && this.#swarm.logDirs?.checksIsolation === true
  }

  look(node: SimNode, view: NodeView): void {
    if (this.#checksIsolation) this.#checkIsolation()
    for (const { topicId, partition } of this.#missingAtStart.get(node) ?? []) {
      const folder = view.replica(topicId, partition)?.log.directory
      if (folder !== undefined)
        violated('S1', `node ${node.id} serves ${folder}, but the replica's directory is missing`)
    }
    const placements = this.#placementsOf(node)
    if (placements === null) return
    for (const replica of view.replicas()) {
      const id = placements.get(replica.topicId, replica.partition)?.directoryId
      const secondary = node.disks.secondaries.find(each => each.id === id)
      const assigned = secondary ?? node.disks
      this.#checkAssignedFolder(
        view,
        replica,
        this.#adoptedDevice(node, replica, assigned) ?? assigned,
      )
    }
  }

  /**
   * Startup adopts a folder that an operator has moved, even if recording that must wait. This
   * excuses only the records that the replica had when it was opened there.
   */
  #adoptedDevice(node: SimNode, replica: ReplicaView, assigned: Device): Device | undefined {
    const { topicId, partition, log } = replica
    const opened = this.#opened.get(replica) ?? {
      path: log.logDirectory,
      end: replica.logEndOffset,
    }
    this.#opened.set(replica, opened)
    const committedEnd = this.#oracle.logs.mirror(node.id, topicId, partition)?.log.end ?? 0
    if (opened.path !== log.logDirectory || committedEnd > opened.end) return undefined
    const name = `${replica.topicName}-${partition}`
    const hasFolder = ({ logs, path }: Device): boolean =>
      logs.exists(`${path}/${name}`) || logs.exists(`${path}/${name}.${topicId}-alias`)
    if (hasFolder(assigned)) return undefined
    return node.disks.all.find(each => each.path === opened.path && hasFolder(each))
  }

  #placementsOf(node: SimNode): Placements | null {
    const known = this.#placements.get(node)
    if (known !== undefined) return known
    const { logs } = node.disks
    const path = `${node.disks.path}/${placementFileName}`
    const file = logs.exists(path)
      ? parsePlacementFile(logs.content(path), node.directoryId, path)
      : null
    const placements: Placements | null = file && new TopicPartitionMap()
    for (const each of file?.replicas ?? []) placements?.set(each.topicId, each.partition, each)
    this.#placements.set(node, placements)
    return placements
  }

  /**
   * S1: a restart at this instant would find every committed record of an electable replica. If
   * it syncs before it acknowledges, so would a restart after a power loss.
   */
  #checkAssignedFolder(view: NodeView, replica: ReplicaView, device: Device): void {
    const { topicId, partition, logStartOffset } = replica.log
    const mirror = this.#oracle.logs.mirror(view.id, topicId, partition)
    if (mirror === undefined || mirror.isRotten) return
    const { log } = mirror
    const verified = this.#verified.get(replica)
    const from = Math.max(logStartOffset, verified?.device === device ? verified.end : 0)
    if (from >= log.end) return
    const image = this.#oracle.metadata.latest
    const { isr = [], elr = [], lastKnownElr = [] } = partitionOf(image, topicId, partition) ?? {}
    if (![...isr, ...elr].includes(view.id) || lastKnownElr.includes(view.id)) return
    const { logs } = device
    const alias = `${device.path}/${log.name}.${topicId}-alias`
    const folder = logs.exists(alias) ? alias : `${device.path}/${log.name}`
    const content = (path: string): Uint8Array =>
      logs.content(path, replica.log.config.flushMessages === 1 ? 'durable' : 'cache')
    const ends = batchEndsIn({ list: path => logs.list(path), content }, folder, from)
    for (const { lastOffset, leaderEpoch } of log.batches.slice(log.indexOf(from))) {
      if (ends.has(`${lastOffset}/${leaderEpoch}`) || log.mayLack(lastOffset)) continue
      violated(
        'S1',
        `node ${view.id} is electable, but its assigned folder ${folder} lacks the committed offset ${lastOffset}`,
      )
    }
    this.#verified.set(replica, { device, end: log.end })
  }

  /** S2: a replica keeps its role unless its own disk or its leader's has had a fault. */
  #checkIsolation(): void {
    const { logs, metadata } = this.#oracle
    for (const { id, disks } of this.#nodes) {
      for (const device of disks.secondaries) {
        if (device.state === 'online' && !device.wasHung && !device.wasFull) continue
        for (const log of logs.logs.values()) {
          const mirror = log.mirrors.get(id)
          if (mirror?.logDirectory === device.path) this.#affected.add(mirror)
        }
      }
    }
    const [former, image] = [this.#image, metadata.latest]
    this.#image = image
    if (former === null || former === image) return
    for (const { topicId, partition, name, mirrors, disabledTieredEnd } of logs.logs.values()) {
      const [before, after] = [former, image].map(each => partitionOf(each, topicId, partition))
      const isHealthy = (id: NodeId): boolean => {
        const mirror = mirrors.get(id)
        return mirror !== undefined && !this.#affected.has(mirror)
      }
      if (!before || !after || !isHealthy(before.leader)) continue
      // After tiering is disabled, the leader leaves the ISR for a replica with a longer log.
      const isYielding = disabledTieredEnd > 0 && !after.isr.includes(before.leader)
      if (after.leader !== before.leader && !isYielding)
        violated('S2', `node ${before.leader} lost the leadership of ${name} on a healthy disk`)
      for (const id of before.isr.filter(isHealthy))
        if (!after.isr.includes(id) && !(isYielding && id === before.leader))
          violated('S2', `node ${id} left the ISR of ${name} on a healthy disk`)
    }
  }

  /** P25: describes a partition that is led from a failed, missing or hung secondary directory. */
  missingFailover(): string | null {
    const image = this.#oracle.metadata.latest
    for (const { topicId, partition, name, mirrors } of this.#oracle.logs.logs.values()) {
      const leader = partitionOf(image, topicId, partition)?.leader ?? -1
      const node = this.#nodes[leader - 1]
      if (node === undefined) continue
      const mirror = mirrors.get(leader)
      const id = this.#placementsOf(node)?.get(topicId, partition)?.directoryId
      const device = node.disks.secondaries.find(each =>
        mirror?.incarnation === node.owner.incarnation
          ? each.path === mirror.logDirectory
          : each.id === id,
      )
      if (device === undefined) continue
      // Writes that wait for free space have no timeout.
      const isHung = device.holdsIo && !device.wasFull
      if (isHung || device.state === 'failed' || device.state === 'missing')
        return `node ${leader} leads ${name} from the offline ${device.path}`
    }
    return null
  }

  /** S3: describes a move that has not ended, or something that one has left behind. */
  readonly unfinishedMove = (): string | null => {
    for (const node of this.#nodes) {
      const pending = [...(this.#placementsOf(node)?.values() ?? [])].find(each => each.targetId)
      if (pending) return `node ${node.id} has not moved ${pending.topicId}-${pending.partition}`
      const replicas = [...(this.#oracle.views.get(node.id)?.replicas() ?? [])]
      const paused = replicas.find(({ log }) => log.fileState?.segments.isMoving)
      if (paused) return `node ${node.id} does not compact ${paused.log.directory}`
      const unused = node.disks.folders
        .filter(path => !isOperatorCopy(path))
        .find(
          path =>
            /-(\d+|future)$/.test(path) && replicas.every(({ log }) => log.directory !== path),
        )
      if (unused !== undefined) return `node ${node.id} has the unused folder ${unused}`
    }
    return null
  }
}

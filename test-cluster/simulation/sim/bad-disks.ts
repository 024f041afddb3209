import type { Prng } from '@trimaran/common'
import type { IoKind } from './device.ts'
import { replicaNameOf } from './disk.ts'
import type { SimNode } from './node-host.ts'
import type { Rot, RotOptions } from './rot.ts'

const hangs: readonly (readonly IoKind[])[] = [
  ['write', 'sync', 'read', 'metadata'],
  ['write', 'sync', 'metadata'],
  ['write', 'sync'],
  ['sync'],
  ['read'],
  ['metadata'],
]

interface Options extends RotOptions {
  readonly rot: Rot
  /** Runs an action later, unless the fault phase has ended by then. */
  readonly after: (delayMs: number, run: () => void) => void
}

/**
 * Injects hung I/O and read errors. Both outlast the other faults, so that only a failover lets the
 * seed pass: P25 for a hung disk, and P16 and the final reads for unreadable records.
 */
export class BadDisks {
  readonly #options: Options

  constructor(options: Options) {
    this.#options = options
  }

  hang(victim: SimNode, random: Prng): boolean {
    const { trace, after } = this.#options
    if (!victim.isUp || victim.disks.isHung) return false
    const kinds = random.pick(hangs)
    const forMs = random.between(500, 12_000)
    trace(`disk of ${victim.id} hangs for ${forMs} ms: ${kinds.join(' ')}`)
    victim.disks.hang(kinds)
    after(forMs, () => victim.disks.resume())
    return true
  }

  /** Makes some files of one replica unreadable, temporarily or until it is repaired. */
  failReads(victim: SimNode, random: Prng): boolean {
    const { rot, trace, after } = this.#options
    const directory = victim.isUp ? rot.claimReplica(victim, random) : null
    if (directory === null) return false
    const logs = victim.disks.diskAt(directory)
    const code = random.pick(['EIO', 'EIO', 'EIO', 'EMFILE'])
    const names = logs.list(directory).filter(() => random.chance(3, 4))
    trace(`reads on ${victim.id} fail with ${code} in ${directory}: ${names.join(' ')}`)
    for (const name of names) logs.failReads(`${directory}/${name}`, code)
    victim.disks.replicaFaults.readErrors.add(replicaNameOf(directory))
    if (code === 'EIO' && random.chance(1, 2)) this.#failStartupReads(victim, directory)
    if (code === 'EMFILE' || random.chance(1, 4))
      after(random.between(100, 4_000), () => logs.endReadErrors(code))
    return true
  }

  /** Recovery reads synchronously. So do the checkers, but only while the node is up. */
  #failStartupReads(victim: SimNode, directory: string): void {
    const { logs, observers } = victim.disks.deviceAt(directory)
    observers.add((operation, path) => {
      if (victim.isUp || operation !== 'read' || !path.startsWith(`${directory}/`)) return
      // A new process has not run out of descriptors.
      logs.endReadErrors('EMFILE')
      if (logs.exists(path)) logs.checkReadable(path)
    })
  }

  /** Leaves at most one data disk hung. The quorum may need that node, so its store resumes. */
  heal(): void {
    const { nodes } = this.#options
    const kept = nodes.find(({ disks }) => disks.isHung)
    for (const node of nodes) {
      const codes = this.#hasUnreadableLastCopy(node) ? ['EMFILE', 'EIO'] : ['EMFILE']
      for (const { logs } of node.disks.all) for (const code of codes) logs.endReadErrors(code)
      node.disks.resume(node === kept ? ['metadata'] : undefined)
    }
  }

  /**
   * Disabling tiering deletes the bucket's copy, which can leave the oldest records on one replica.
   * If that one is unreadable, no failover can serve them.
   */
  #hasUnreadableLastCopy(victim: SimNode): boolean {
    const replicasOf = ({ node }: SimNode) => [...(node?.broker?.partitions() ?? [])]
    const others = this.#options.nodes.filter(each => each !== victim).flatMap(replicasOf)
    return replicasOf(victim).some(({ topicId, topicName, partition, logStartOffset }) => {
      if (!victim.disks.replicaFaults.readErrors.has(`${topicName}-${partition}`)) return false
      const configs = this.#options.image().configs.get(`topic:${topicName}`)
      if (configs?.has('remote.storage.enable') !== true) return false
      const copies = others.filter(each => each.topicId === topicId && each.partition === partition)
      return copies.length > 0 && copies.every(each => each.logStartOffset > logStartOffset)
    })
  }

  /**
   * P25: describes a partition whose leader has a hung disk although an in-sync replica could lead.
   */
  readonly missingFailover = (): string | null => {
    const { nodes, image } = this.#options
    // Writes that wait for free space have no timeout.
    const hung = nodes.find(({ disks, node }) => disks.holdsIo && node?.diskState !== 'exhausted')
    if (hung === undefined) return null
    for (const { name, partitions } of image().topicsById.values()) {
      const led = partitions.find(
        ({ leader, isr, incompleteReplicas = [] }) =>
          leader === hung.id && isr.some(id => id !== leader && !incompleteReplicas.includes(id)),
      )
      if (led) return `node ${hung.id} leads ${name}-${led.partition} with a hung disk`
    }
    return null
  }

  endHangs(): void {
    for (const { disks } of this.#options.nodes) disks.resume()
  }

  endReadErrors(): void {
    for (const { logs } of this.#options.nodes.flatMap(({ disks }) => disks.all))
      logs.endReadErrors()
  }
}

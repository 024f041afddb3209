import { ClusterError, type Prng } from '@trimaran/common'
import type { SimNode } from './node-host.ts'

/** The reserve is an eighth of this, which holds what coordinators and checkpoints write in some seconds. */
const capacityBytes = 8 * 1024 * 1024
const reserveBytes = capacityBytes / 8

export interface VolumeStrike {
  readonly victim: SimNode
  readonly nodes: readonly SimNode[]
  readonly random: Prng
  readonly after: (delayMs: number, run: () => void) => void
  readonly trace: (what: string) => void
}

/** The volume of one node, or of each, has so little above its reserve that the producers soon fill it. */
export function shrinkVolume({ victim, nodes, ...strike }: VolumeStrike): boolean {
  const victims = strike.random.chance(1, 2) ? nodes : [victim]
  const struck = victims.filter(node =>
    leaveFree(node, reserveBytes + strike.random.between(0, 10_000), strike),
  )
  return struck.length > 0
}

/** Another program takes the volume to its last bytes, so that a write is cut short and has to wait. */
export function crowdVolume({ victim, ...strike }: VolumeStrike): boolean {
  if (!victim.isUp || victim.isStopping) return false
  return leaveFree(victim, strike.random.between(0, 300), strike)
}

function leaveFree(
  node: SimNode,
  freeBytes: number,
  { random, after, trace }: Omit<VolumeStrike, 'victim' | 'nodes'>,
): boolean {
  const { logs } = node.disks
  if (logs.capacityBytes !== Infinity || logs.usedBytes > capacityBytes / 2) return false
  trace(`volume of ${node.id} has ${freeBytes} bytes free`)
  node.hadSmallVolume = true
  logs.capacityBytes = capacityBytes
  logs.foreignBytes = capacityBytes - logs.usedBytes - freeBytes
  after(random.between(300, 5_000), () => growVolume(node))
  return true
}

export function growVolume({ disks: { logs } }: SimNode): void {
  logs.capacityBytes = Infinity
  logs.foreignBytes = 0
}

/** Stands in for the ballast, with which a real node stops and starts. The volume stays full. */
export function freeBallast({ disks: { logs } }: SimNode): void {
  const foreignBytesMax = Math.max(0, capacityBytes - logs.usedBytes - reserveBytes * 0.75)
  logs.foreignBytes = Math.min(logs.foreignBytes, foreignBytesMax)
}

/** Returns true if the node has halted because it was stopped, and its last writes did not fit even so. */
export const gaveUpAtStop = (node: SimNode, error: unknown): boolean =>
  node.isStopping &&
  node.hadSmallVolume &&
  error instanceof ClusterError &&
  error.code === 'DISK_FULL'

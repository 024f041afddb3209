import { ClusterError, type Prng } from '@trimaran/common'
import type { Device } from './device.ts'
import type { SimNode } from './node-host.ts'

/**
 * The reserve is an eighth of this, enough for several seconds of coordinator and checkpoint
 * writes.
 */
const capacityBytes = 8 * 1024 * 1024
const reserveBytes = capacityBytes / 8

export interface VolumeStrike {
  readonly victim: SimNode
  readonly nodes: readonly SimNode[]
  readonly random: Prng
  readonly after: (delayMs: number, run: () => void) => void
  readonly trace: (what: string) => void
}

/** Leaves one or all volumes so little space above the reserve that producers soon fill it. */
export function shrinkVolume({ victim, nodes, ...strike }: VolumeStrike): boolean {
  const victims = strike.random.chance(1, 2) ? nodes : [victim]
  const struck = victims.filter(node =>
    leaveFree(node, reserveBytes + strike.random.between(0, 10_000), strike),
  )
  return struck.length > 0
}

/**
 * Simulates another program filling the volume completely, so that a write is partial and must
 * wait.
 */
export function crowdVolume({ victim, ...strike }: VolumeStrike): boolean {
  if (!victim.isUp || victim.isStopping) return false
  return leaveFree(victim, strike.random.between(0, 300), strike)
}

/** Does either of the above to a secondary disk. */
export function fillSecondaryVolume(device: Device, { victim, ...strike }: VolumeStrike): boolean {
  const { random } = strike
  const freeBytes = random.pick([random.between(0, 300), reserveBytes + random.between(0, 3_000)])
  return leaveFree(victim, freeBytes, strike, device)
}

function leaveFree(
  node: SimNode,
  freeBytes: number,
  { random, after, trace }: Omit<VolumeStrike, 'victim' | 'nodes'>,
  device: Device = node.disks,
): boolean {
  const { logs } = device
  if (logs.capacityBytes !== Infinity || logs.usedBytes > capacityBytes / 2) return false
  trace(`${device.path} of ${node.id} has ${freeBytes} bytes free`)
  device.wasFull = true
  logs.capacityBytes = capacityBytes
  logs.externallyUsedBytes = capacityBytes - logs.usedBytes - freeBytes
  after(random.between(300, 5_000), () => growVolume(device))
  return true
}

export function growVolume({ logs }: Device): void {
  logs.capacityBytes = Infinity
  logs.externallyUsedBytes = 0
}

/** Simulates releasing the ballast file, which lets a real node stop and start on a full volume. */
export function freeBallast({ disks }: SimNode): void {
  for (const { logs } of disks.all) {
    const foreignBytesMax = Math.max(0, capacityBytes - logs.usedBytes - reserveBytes * 0.75)
    logs.externallyUsedBytes = Math.min(logs.externallyUsedBytes, foreignBytesMax)
  }
}

/**
 * True if the node halted during shutdown because its final writes did not fit, despite the
 * ballast.
 */
export const gaveUpAtStop = (node: SimNode, error: unknown, device: Device = node.disks): boolean =>
  node.isStopping && device.wasFull && error instanceof ClusterError && error.code === 'DISK_FULL'

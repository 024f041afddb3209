/**
 * The focus `maintenance`: an operator restarts nodes under acks=1 load, while others elect
 * preferred leaders and reassign partitions. Nothing fails, so nothing may be lost (P29).
 */
import type { Prng } from '@trimaran/common'
import { awaitElections } from './availability.ts'
import type { SimNode } from './node-host.ts'
import type { Stage } from './operators/stage.ts'
import type { Swarm } from './swarm.ts'
import type { World } from './world.ts'

/** The longest stalls outlast a stopping leader's wait for a successor. */
const stallsMaxMs = [1_500, 3_000, 9_000]

/** Varies the settings that decide when acks=1 is acknowledged, and who may be elected. */
export function withMaintenance(swarm: Swarm, random: Prng): Swarm {
  const properties = new Map(swarm.properties)
  properties.set('silence.detection.enable', String(random.chance(2, 3)))
  properties.set('min.insync.replicas', String(random.pick([1, 2, 2])))
  properties.set('leader.imbalance.check.interval.seconds', '1')
  // Small responses make a backlog last.
  properties.set('replica.fetch.max.bytes', String(random.pick([1_000, 1_048_576])))
  return {
    ...swarm,
    hasMaintenance: true,
    faults: [],
    properties,
    network: { ...swarm.network, roundTripUs: random.pick([1_000, 20_000]) },
    hasReassignments: random.chance(1, 2),
  }
}

/**
 * Restarts one node after another, without waiting for the previous one to catch up. Meanwhile,
 * the disk of another node can be slow.
 */
export function runMaintenance(stage: Stage, world: World, random: Prng, forMs: number): void {
  for (const endMs = world.nowMs + forMs; world.nowMs < endMs;) {
    const node = random.pick(stage.nodes.filter(({ disks }) => !disks.isHung))
    const other = random.pick(stage.nodes.filter(each => each !== node))
    if (random.chance(2, 3) && !stage.nodes.some(({ disks }) => disks.isHung)) {
      const stallMs = random.between(500, random.pick(stallsMaxMs))
      stage.trace(`writes of ${other.id} stall for ${stallMs} ms`)
      other.disks.hang(['write'])
      world.after(stallMs * 1000, world.outside, () => other.disks.resume())
      stage.runFor(random.between(300, 1_000))
    }
    stage.stop(node)
    stage.runFor(random.between(0, 1_500))
    awaitElections(stage)
    node.start()
    stage.runUntil(`start of node ${node.id}`, 60_000, () => hasRejoined(node))
    stage.runFor(random.between(0, 500))
  }
}

/** The quorum needs the node again before the next one stops. Its replicas may still lag. */
const hasRejoined = ({ node }: SimNode): boolean =>
  node?.raft.status.hasCaughtUp === true && node.broker?.isRegisteredAndUnfenced !== false

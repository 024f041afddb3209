/**
 * The focus `machines`: nodes share machines, and any one machine loses power. No flush setting is
 * configured, and no acknowledged record, offset or transaction may be lost (P31).
 */
import type { Prng } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type { SimNode } from './node-host.ts'
import { SimNodeView } from './node-view.ts'
import type { Swarm } from './swarm.ts'

export function withMachines(swarm: Swarm, random: Prng): Swarm {
  const properties = new Map(swarm.properties)
  properties.delete('log.flush.interval.messages')
  const machineCount = random.pick([1, 1, 2, 2, swarm.nodeCount])
  const isSingle = machineCount === 1
  return {
    ...swarm,
    properties,
    fsyncs: false,
    machines: Array.from({ length: swarm.nodeCount }, (_, index) => index % machineCount),
    topics: swarm.topics.map(topic => ({ ...topic, replicationFactor: random.pick([1, 2, 3, 3]) })),
    // Plain producers also use acks=1, whose records a power loss may take.
    plainProducers: 0,
    members: swarm.transactions === null ? 2 : 0,
    // Nodes return one at a time, so that elections begin before all logs are reported.
    downMaxMs: random.pick([100, 1_500]),
    hasReassignments: isSingle && swarm.hasReassignments,
    faults: [
      { stream: 'commonFaults', kinds: ['blackout'], gapMinMs: 1_200, gapMaxMs: 3_000 },
      {
        stream: 'storageFaults',
        // An election does not wait for an out-of-sync replica on another machine that is cut off.
        kinds: isSingle ? ['kill', 'stop', 'pause', 'cut'] : ['kill', 'stop'],
        gapMinMs: 500,
        gapMaxMs: 3_000,
      },
    ],
  }
}

/**
 * True if the power loss would be the only failure. If there are other machines, the nodes must
 * have recovered from the previous fault, which includes the sync that follows an ISR change.
 */
export function mayLosePower(
  onMachine: readonly SimNode[],
  nodes: readonly SimNode[],
  image: Image,
): boolean {
  if (onMachine.length === nodes.length) return true
  if (nodes.some(node => !node.isSound || node.isStopping)) return false
  const views = nodes.map(node => new SimNodeView(node))
  for (const { id, partitions } of image.topicsById.values()) {
    for (const { partition, leader, partitionEpoch, isr } of partitions) {
      const leading = views[leader - 1]?.replica(id, partition)
      if (leading?.leading?.partitionEpoch !== partitionEpoch) return false
      if (leading.highWatermark < leading.leading.epochStartOffset) return false
      const dueOffset = Math.min(leading.syncEndOffset, leading.highWatermark)
      const syncedEnd = (nodeId: number): number =>
        views[nodeId - 1]?.replica(id, partition)?.log.syncedEndOffset ?? 0
      if (isr.some(nodeId => syncedEnd(nodeId) < dueOffset)) return false
    }
  }
  return true
}

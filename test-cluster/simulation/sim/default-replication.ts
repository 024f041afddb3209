/** Seeds that configure no replication factor and no minimum ISR, and that lose disks (P32). */
import type { Prng } from '@trimaran/common'
import { type Swarm, withFaults } from './swarm.ts'

const replicationKeys = [
  'default.replication.factor',
  'min.insync.replicas',
  'offsets.topic.replication.factor',
]

/** Leaves everything to the defaults, except for the topics that are meant to be unreplicated. */
export function withDefaultReplication(swarm: Swarm, random: Prng): Swarm {
  const properties = new Map(
    [...swarm.properties].filter(([key]) => !replicationKeys.includes(key)),
  )
  const topics = swarm.topics.map(topic =>
    topic.replicationFactor === 3 ? { ...topic, replicationFactor: -1 } : topic,
  )
  // A narrow link cannot copy a partition within the warm-up.
  const startsWithOneBroker = random.chance(1, 2) && swarm.network.bytesPerMs === undefined
  const losesDisks = swarm.faults.some(({ stream }) => stream === 'quorumFaults')
  // The loss of a voter's disk is within the budget only while the voters do not change.
  const faulty =
    losesDisks || swarm.hasVoterChanges ? swarm : withFaults(swarm, 'quorumFaults', [500, 5_000])
  return { ...faulty, properties, topics, defaultReplication: { startsWithOneBroker } }
}

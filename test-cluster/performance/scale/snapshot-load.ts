/**
 * Prints the CPU time that an empty controller needs to fetch and load a snapshot
 * (docs/reference/limits.md). The topics exist only in the leader's snapshot, so the heap holds one
 * image, as in a real process.
 */
import { assert, type BrokerId, must, randomUuid } from '@trimaran/common'
import { encodeRecords, type MetadataRecord, snapshotRecords } from '@trimaran/metadata'
import { LargeCluster } from './large-cluster.ts'
import { voterIds } from './voters.ts'

const partitionsPerTopic = 10
const brokersPerRack = 33
const topicCount = Number(process.argv[2] ?? 1_000_000) / partitionsPerTopic
assert(
  Number.isInteger(topicCount) && topicCount > 0,
  'the partition count must be a multiple of 10',
)
const cluster = new LargeCluster()
const { voters } = cluster

const pickBroker = (rack: number): BrokerId =>
  rack + 3 * voters.random.between(0, brokersPerRack - 1)

function buildSnapshot(): Uint8Array {
  const records: MetadataRecord[] = [...snapshotRecords(cluster.image)]
  for (let at = 0; at < topicCount; at++) {
    const topicId = randomUuid(voters.random)
    records.push({ kind: 'topic', topicId, name: `topic-${at}` })
    for (let partition = 0; partition < partitionsPerTopic; partition++) {
      const replicas = [pickBroker(1), pickBroker(2), pickBroker(3)] as const
      records.push({
        kind: 'partition',
        topicId,
        partition,
        replicas,
        isr: replicas,
        addingReplicas: [],
        removingReplicas: [],
        leader: replicas[0],
        leaderEpoch: 0,
        partitionEpoch: 0,
        recovering: false,
      })
    }
  }
  return encodeRecords(records)
}

await cluster.found(3 * brokersPerRack)
await cluster.settle()
cluster.active.raft.saveSnapshot(buildSnapshot(), cluster.image.endOffset)
const nodeId = must(
  voterIds.find(id => id !== cluster.activeId),
  'the quorum has a follower',
)
voters.kill(nodeId)
globalThis.gc?.()
voters.usage.clear()
voters.start(nodeId)
await voters.runUntil(
  'the snapshot is loaded',
  () => voters.nodes.get(nodeId)?.image.topicsById.size === topicCount,
)
const { totalMs, longestTurnMs } = must(voters.usage.get(nodeId), 'the node has run')
console.log(`total ${Math.round(totalMs)} ms, longest stall ${Math.round(longestTurnMs)} ms`)

/** Properties that hold for every planner that places replicas. */
import { planDrain, planRebalance } from '../src/balance/planner.ts'
import { proposeAssignments } from '../src/reassignments/reassign-plan.ts'
import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { placePartitions } from '../../controller/src/topics/placement.ts'
import { imageOf } from '@trimaran/test-support/controller/broker-image'

/** Racks differ in size, and the current assignment ignores them. */
function randomCluster(random) {
  const rackCount = random.between(1, 4)
  const brokers = Array.from({ length: random.between(2, 9) }, (_, at) => ({
    id: at + 1,
    rack: `rack-${random.between(1, rackCount)}`,
    isUp: true,
    availableBytes: Infinity,
  }))
  const replicationFactor = random.between(1, Math.min(5, brokers.length - 1))
  const partitions = Array.from({ length: random.between(1, 40) }, (_, partition) => {
    const free = brokers.map(({ id }) => id)
    const take = () => free.splice(random.between(0, free.length - 1), 1)[0]
    const replicas = Array.from({ length: replicationFactor }, take)
    return { topic: 'orders', partition, replicas, sizeBytes: random.between(0, 1000) }
  })
  return { brokers, replicationFactor, partitions, random }
}

function created({ brokers, replicationFactor, partitions, random }, existing = []) {
  const request = { partitionCount: partitions.length, replicationFactor, existing }
  return placePartitions(imageOf(brokers), random, request).assignments
}

const planInput = (targets, partitions) => ({ targets, partitions, otherRacks: new Map() })

const afterMoves = (partitions, moves) =>
  partitions.map(each => (moves.find(move => move.partition === each.partition) ?? each).replicas)

const planners = {
  'topic creation': cluster => ({ assignments: created(cluster) }),
  'adding partitions': cluster => ({
    assignments: created(cluster, afterMoves(cluster.partitions, [])),
  }),
  'reassign --generate': ({ brokers, partitions }) => {
    const usable = brokers.slice(1)
    const ids = usable.map(({ id }) => id)
    const metadata = { brokers: brokers.map(({ id, rack }) => ({ nodeId: id, rack })) }
    return {
      usable,
      assignments: afterMoves(partitions, proposeAssignments(partitions, ids, metadata)),
    }
  },
  rebalance: ({ brokers, partitions }) => ({
    assignments: afterMoves(partitions, planRebalance(planInput(brokers, partitions))),
  }),
  // A drain moves only the replicas of the leaving broker, so it starts from a rack-aware layout.
  'draining a broker': cluster => {
    const placed = created(cluster)
    const partitions = cluster.partitions.map((each, at) => ({ ...each, replicas: placed[at] }))
    const moves = planDrain(planInput(cluster.brokers, partitions), [1], false)
    return { usable: cluster.brokers.slice(1), assignments: afterMoves(partitions, moves) }
  },
}

test.each(Object.keys(planners))('%s spreads each partition evenly over the racks', name => {
  for (let seed = 1; seed <= 300; seed++) {
    const cluster = randomCluster(new Prng(seed))
    const { usable = cluster.brokers, assignments } = planners[name](cluster)
    expect(assignments).toHaveLength(cluster.partitions.length)
    const isMisplaced = replicas => {
      const holders = usable.filter(({ id }) => replicas.includes(id))
      const inRack = broker => holders.filter(({ rack }) => rack === broker.rack).length
      const most = Math.max(...holders.map(inRack))
      const hasBetterBroker = usable.some(
        each => !holders.includes(each) && inRack(each) < most - 1,
      )
      return holders.length !== cluster.replicationFactor || hasBetterBroker
    }
    expect({ seed, misplaced: assignments.filter(isMisplaced) }).toEqual({ seed, misplaced: [] })
  }
})

const brokersUpTo = count =>
  Array.from({ length: count }, (_, at) => ({
    id: at + 1,
    rack: null,
    isUp: true,
    availableBytes: Infinity,
  }))

test.each([
  ['rebalance', 3, partitions => planRebalance(planInput(brokersUpTo(5), partitions))],
  [
    'draining a broker',
    6,
    partitions => planDrain(planInput(brokersUpTo(6), partitions), [6], false),
  ],
])('%s gives each leader of two-replica partitions all followers evenly', (_name, count, plan) => {
  const topic = { brokers: brokersUpTo(count), replicationFactor: 2, random: new Prng(1) }
  const partitions = created({ ...topic, partitions: Array.from({ length: 120 }) }).map(
    (replicas, partition) => ({ topic: 'orders', partition, replicas, sizeBytes: 1000 }),
  )
  const pairs = Map.groupBy(afterMoves(partitions, plan(partitions)), String)
  const counts = [...pairs.values()].map(each => each.length)
  // Five brokers form 20 pairs, so each pair's share is six partitions.
  expect(counts).toHaveLength(20)
  expect(counts.filter(each => Math.abs(each - 6) > 1)).toEqual([])
})

import {
  addedReplicas,
  planDrain,
  planRebalance,
  type PlanInput,
  type PlannedMove,
} from '../src/balance/planner.ts'
import { toPartitionName } from '@trimaran/client/partition-name'
import { Prng } from '@trimaran/common'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { progressFormatter } from '../../cli/src/commands/reassignment-progress.ts'

const upTo = (length: number) => Array.from({ length }, (_, at) => at)

/** Stripes the partitions over the first `used` brokers. */
function layout(brokers: number, used: number, sizes: number[], { factor = 3, racks = 1 } = {}) {
  return {
    targets: upTo(brokers).map(id => ({ id, rack: `r${id % racks}`, availableBytes: Infinity })),
    otherRacks: new Map(),
    partitions: sizes.map((sizeBytes, at) => ({
      topic: `t${Math.floor(at / 50)}`,
      partition: at % 50,
      sizeBytes,
      replicas: upTo(factor).map(nth => (at + nth) % used),
    })),
  }
}

function after(input: PlanInput, moves: readonly PlannedMove[]): PlanInput {
  const moved = new Map(moves.map(move => [toPartitionName(move), move]))
  return {
    ...input,
    partitions: input.partitions.map(each => moved.get(toPartitionName(each)) ?? each),
  }
}

function loadsOf({ targets, partitions }: PlanInput, weight = (_size: number, _nth: number) => 1) {
  const loads = targets.map(() => 0)
  for (const { replicas, sizeBytes } of partitions)
    for (const [nth, id] of replicas.entries()) loads[id] += weight(sizeBytes, nth)
  return loads
}
const leadersOf = (input: PlanInput) => loadsOf(input, (_, nth) => Number(nth === 0))
const ratio = (loads: number[]) => Math.max(...loads) / Math.min(...loads)

const layouts = fc.array(fc.constantFrom('a', 'b', 'c', null), { minLength: 2 }).chain(racks =>
  fc
    .array(
      fc.record({
        replicas: fc.shuffledSubarray(upTo(racks.length), { minLength: 1 }),
        sizeBytes: fc.oneof(fc.constant(0), fc.nat(1e4), fc.nat(2e9)),
      }),
      { maxLength: 40, size: 'max' },
    )
    .map(partitions => ({
      targets: racks.map((rack, id) => ({ id, rack, availableBytes: Infinity })),
      otherRacks: new Map(),
      partitions: partitions.map((each, at) => ({ ...each, topic: `t${at % 3}`, partition: at })),
    })),
)

test('a rebalance keeps the number of replicas, uses all the racks that it can, and leaves nothing for a second one', async () => {
  await fc.assert(
    fc.property(layouts, input => {
      const result = after(input, planRebalance(input))
      const racksOf = (ids: readonly number[]) =>
        new Set(ids.map(id => input.targets[id].rack)).size
      for (const [at, { replicas }] of result.partitions.entries()) {
        const factor = input.partitions[at].replicas.length
        expect([replicas.length, new Set(replicas).size]).toEqual([factor, factor])
        expect(racksOf(replicas)).toBe(Math.min(factor, racksOf(upTo(input.targets.length))))
      }
      expect(planRebalance(result)).toEqual([])
    }),
  )
})

test('a rebalance respects free space, and leaves brokers alone that are not targets', async () => {
  await fc.assert(
    fc.property(layouts, fc.integer({ min: -1, max: 2e9 }), (input, availableBytes) => {
      const targets = input.targets.slice(1).map(each => ({ ...each, availableBytes }))
      const moves = planRebalance({ ...input, targets })
      for (const { id } of targets) {
        const coming = moves.filter(move => addedReplicas(move).includes(id))
        const bytes = coming.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
        expect(coming.length === 0 || bytes <= availableBytes).toBe(true)
      }
      for (const { from, replicas } of moves) expect(replicas.includes(0)).toBe(from.includes(0))
    }),
  )
})

test('a drain moves every replica of the leaving broker, and no other', async () => {
  await fc.assert(
    fc.property(layouts, input => {
      const moves = planDrain(input, [0], true)
      expect(moves.length).toBe(loadsOf(input)[0])
      for (const { from, replicas } of moves) {
        expect(from.filter(id => !replicas.includes(id))).toEqual([0])
        expect(new Set(replicas).size).toBe(Math.min(from.length, input.targets.length - 1))
      }
    }),
  )
})

test.each([5, 10, 100])(
  'from 3 to 5 brokers, %i partitions copy only what the new ones must get',
  length => {
    const input = layout(5, 3, Array(length).fill(0))
    const moves = planRebalance(input)
    expect(loadsOf(after(input, moves))).toEqual(Array(5).fill((length * 3) / 5))
    expect(leadersOf(after(input, moves))).toEqual(Array(5).fill(length / 5))
    expect(moves.flatMap(addedReplicas)).toHaveLength((length * 6) / 5)
  },
)

test('brokers with equal replica counts swap large replicas for small ones', () => {
  const sizes = upTo(40).map(at => (at % 2 === 0 ? 1e9 : 1e6))
  const input = layout(2, 2, sizes, { factor: 1 })
  const result = after(input, planRebalance(input))
  expect(ratio(loadsOf(result, size => size))).toBeLessThan(1.25)
  expect(ratio(loadsOf(result))).toBe(1)
})

test('a drain keeps racks apart, and rejects fewer replicas, a full disk and the loss of the last replica', () => {
  const input = layout(6, 6, Array(12).fill(100), { racks: 3 })
  expect(new Set(planDrain(input, [0], false).flatMap(addedReplicas))).toEqual(new Set([3]))
  expect(() => planDrain(input, [0, 1, 2, 3], false)).toThrow('--reduce-replication-factor')
  expect(() => planDrain(input, upTo(6), true)).toThrow('No other node can host')
  const targets = input.targets.map(each => ({ ...each, availableBytes: 99 }))
  expect(() => planDrain({ ...input, targets }, [0], true)).toThrow(
    'There is not enough free space for',
  )
})

test('100 brokers with 100,000 partitions are balanced with little extra copying', () => {
  const random = new Prng(1)
  const sizes = upTo(100_000).map(() => random.between(0, 1000) ** 3)
  const input = layout(100, 90, sizes, { racks: 3 })
  const moves = planRebalance(input)
  const result = after(input, moves)
  for (const loads of [loadsOf(result), loadsOf(result, size => size), leadersOf(result)])
    expect(ratio(loads)).toBeLessThan(1.15)
  const added = moves.flatMap(addedReplicas)
  expect(added.filter(id => id < 90).length).toBeLessThan(added.length / 10)
}, 120_000)

const varied = { variesFollowers: true }

/** Returns how often each broker of another rack follows the leader. */
function followerCounts({ targets, partitions }: PlanInput, leader: number, hasRacks: boolean) {
  const led = partitions.filter(({ replicas }) => replicas[0] === leader)
  return targets
    .filter(({ id, rack }) => id !== leader && !(hasRacks && rack === targets[leader].rack))
    .map(({ id }) => led.filter(({ replicas }) => replicas.includes(id)).length)
}

test.each([
  [4, 2, 1],
  [6, 3, 1],
  [6, 3, 3],
  [12, 3, 3],
])('%i brokers with %i replicas in %i racks can vary their followers', (brokers, factor, racks) => {
  const random = new Prng(1)
  const sizes = upTo(brokers * 200).map(() => random.between(0, 1000) ** 3)
  const striped = layout(brokers, brokers, sizes, { factor, racks })
  const input = after(striped, planRebalance(striped))
  const result = after(input, planRebalance(input, varied))
  for (const leader of upTo(brokers)) {
    expect(ratio(followerCounts(input, leader, racks > 1))).toBeGreaterThan(2)
    expect(ratio(followerCounts(result, leader, racks > 1))).toBeLessThan(1.25)
  }
  for (const loads of [loadsOf(result), leadersOf(result)]) expect(ratio(loads)).toBeLessThan(1.03)
  expect(ratio(loadsOf(result, size => size))).toBeLessThan(1.15)
  expect(planRebalance(result, varied)).toEqual([])
})

test('varying followers keeps the replica counts and the racks, and respects free space', async () => {
  await fc.assert(
    fc.property(layouts, fc.integer({ min: -1, max: 2e10 }), (few, availableBytes) => {
      const partitions = upTo(6).flatMap(copy =>
        few.partitions.map(each => ({ ...each, topic: `${each.topic}-${copy}` })),
      )
      const targets = few.targets.map(each => ({ ...each, availableBytes }))
      const input = { ...few, partitions, targets }
      const moves = planRebalance(input, varied)
      const [plain, result] = [after(input, planRebalance(input)), after(input, moves)]
      const rackCount = (ids: readonly number[]) => new Set(ids.map(id => targets[id].rack)).size
      for (const [at, { replicas }] of result.partitions.entries()) {
        const before = plain.partitions[at].replicas
        expect(new Set(replicas).size).toBe(before.length)
        expect(rackCount(replicas)).toBeGreaterThanOrEqual(rackCount(before))
      }
      for (const { id } of targets) {
        const coming = moves.filter(move => addedReplicas(move).includes(id))
        const bytes = coming.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
        expect(coming.length === 0 || bytes <= availableBytes).toBe(true)
      }
    }),
    { numRuns: 40 },
  )
})

test('progress shows the remaining time, the nodes it is waiting for, and when it is not catching up', () => {
  const text = progressFormatter(0)
  const at = { doneCount: 1, totalCount: 4, copiedBytes: 0, totalBytes: 4e9, down: [] }
  expect(text(at, 0)).toBe('1 of 4 partitions · 0 B of 4 GB')
  expect(text({ ...at, copiedBytes: 1e9 }, 10_000)).toContain('1 GB of 4 GB · about 30 s left')
  expect(text({ ...at, down: [5] }, 20_000)).toContain('waiting for node 5')
  expect(text({ ...at, down: [5, 6] }, 20_000)).toContain('waiting for nodes 5 and 6')
  expect(text({ ...at, copiedBytes: 2e9, totalBytes: 6e9 }, 80_000)).toContain('not catching up')
})

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { consumerAssignors } from '../../src/assignors/index.ts'
import { range } from '../../src/assignors/range.ts'
import { uniform } from '../../src/assignors/uniform.ts'
import {
  anyMembers,
  assign,
  counts,
  equalMembers,
  keysOf,
  loadsOf,
  lossOf,
  member,
  plain,
  seeded,
  spreadOf,
  upTo,
  withTargets,
} from './support.ts'

describe.each([...consumerAssignors])('%s', (_, assignor) => {
  test('gives each subscribed partition to one subscriber, whatever the previous target was', async () => {
    const property = fc.property(anyMembers, counts, (members, topics) => {
      const targets = assign(assignor, members, topics)
      const subscribed = Object.entries(topics)
        .filter(([topic]) => members.some(each => each.topics.has(topic)))
        .map(([topic, count]) => [topic, upTo(count)])
      expect([...targets.values()].flatMap(keysOf).sort()).toEqual(keysOf(subscribed).sort())
      for (const each of members)
        for (const [topic, partitions] of targets.get(each.memberId)) {
          expect(each.topics.has(topic) && partitions.length > 0).toBe(true)
          expect(partitions).toEqual(partitions.toSorted((a, b) => a - b))
        }
    })
    await fc.assert(property, seeded)
  })

  test('depends on no order, and leaves its own result as it is', async () => {
    const property = fc.property(anyMembers, counts, (members, topics) => {
      const targets = assign(assignor, members, topics)
      const reversed = members.toReversed().map(each => ({
        ...each,
        topics: new Set([...each.topics].reverse()),
        target: new Map([...each.target].reverse()),
      }))
      expect(assign(assignor, reversed, topics)).toEqual(targets)
      const again = assign(assignor, withTargets(members, targets), topics)
      for (const [id, target] of targets) expect(again.get(id)).toBe(target)
    })
    await fc.assert(property, seeded)
  })

  test('has nothing to do for no members', () => {
    expect(assign(assignor, [], { a: 3 }).size).toBe(0)
  })

  test.each([1, 2])('works in slices for a large group with %i subscriptions', kinds => {
    const subscriptions = [new Set('ab'), new Set('bc')]
    const members = upTo(1000).map(at => member(`m${at}`, subscriptions[at % kinds]))
    const slices = [...assignor(members, new Map(Object.entries({ a: 9000, b: 9000, c: 2000 })))]
    expect(slices.length).toBeGreaterThan(5)
    // A step for each pair of a member and a partition would take 5,000 slices.
    expect(slices.length).toBeLessThan(150)
  })
})

describe('range', () => {
  test('co-partitions topics of equal size, and gives the remainder to the first members', () => {
    const members = [member('y', 'ab'), member('x', 'ab'), member('Z', 'abc')]
    expect(plain(assign(range, members, { a: 5, b: 5, c: 2 }))).toEqual({
      Z: { a: [0, 1], b: [0, 1], c: [0, 1] },
      x: { a: [2, 3], b: [2, 3] },
      y: { a: [4], b: [4] },
    })
  })

  test('orders static members by their instance ids, before the others', () => {
    const members = [member('1', 'a'), member('2', 'a', {}, 'j'), member('3', 'a', {}, 'i')]
    expect(plain(assign(range, members, { a: 2 }))).toEqual({ 3: { a: [0] }, 2: { a: [1] }, 1: {} })
  })
})

describe('uniform', () => {
  test('balances equal subscriptions with the fewest moves', async () => {
    const property = fc.property(equalMembers, counts, fc.nat(), (drawn, topics, cut) => {
      // Some of the members had everything, unevenly.
      const members = withTargets(drawn, assign(range, drawn.slice(cut % drawn.length), topics))
      const targets = assign(uniform, members, topics)
      const loads = loadsOf(targets).sort((a, b) => a - b)
      expect(spreadOf(loads)).toBeLessThanOrEqual(1)
      const before = members.map(({ target }) => keysOf(target).length).sort((a, b) => a - b)
      const fewest = before.reduce((sum, load, at) => sum + Math.max(0, load - loads[at]), 0)
      expect(lossOf(members, targets)).toBe(fewest)
    })
    await fc.assert(property, seeded)
  })

  test('leaves no partition that a subscriber with two fewer could take', async () => {
    const property = fc.property(anyMembers, counts, (members, topics) => {
      const targets = assign(uniform, members, topics)
      const loadOf = ({ memberId }) => keysOf(targets.get(memberId)).length
      for (const owner of members)
        for (const topic of targets.get(owner.memberId).keys()) {
          const least = Math.min(...members.filter(each => each.topics.has(topic)).map(loadOf))
          expect(loadOf(owner) - least).toBeLessThanOrEqual(1)
        }
    })
    await fc.assert(property, seeded)
  })

  test('takes nothing from a balanced group for a new partition, then a new topic (KAFKA-18688)', async () => {
    const property = fc.property(equalMembers, counts, (members, topics) => {
      const steps = [
        { ...topics, b: topics.b + 1 },
        { ...topics, b: topics.b + 1, gone: 3 },
      ]
      let before = withTargets(members, assign(uniform, members, topics))
      for (const grown of steps) {
        const targets = assign(uniform, before, grown)
        expect(lossOf(before, targets)).toBe(0)
        before = withTargets(members, targets)
      }
    })
    await fc.assert(property, seeded)
  })

  test.each([
    ['equal', 'a'],
    ['different', 'ab'],
  ])(
    'moves 9 of 1,000 partitions when one member joins 100, with %s subscriptions',
    (_, topics) => {
      const members = upTo(100).map(at => member(`m${at}`, 'a'))
      const formed = assign(uniform, members, { a: 1000 })
      const joined = withTargets([...members, member('new', topics)], formed)
      expect(lossOf(joined, assign(uniform, joined, { a: 1000 }))).toBe(9)
    },
  )

  test('spreads each topic over the members, also when one gives up half', () => {
    const members = [member('x', 'ab', { a: upTo(4), b: upTo(4) }), member('y', 'ab')]
    expect(plain(assign(uniform, members, { a: 4, b: 4 }))).toEqual({
      x: { a: [0, 2], b: [0, 2] },
      y: { a: [1, 3], b: [1, 3] },
    })
  })
})

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { simple } from '../../src/assignors/index.ts'
import {
  anyMembers,
  assign,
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

const some = fc.subarray(upTo(5))
const initialized = fc.record({ a: some, b: some, c: fc.subarray([0]) })

function expectShared(targets, partitions: string[]) {
  const sharing = Math.ceil(targets.size / partitions.length)
  const all = [...targets.values()].flatMap(target => [...new Set(keysOf(target))])
  expect(all.sort()).toEqual(partitions.flatMap(each => Array(sharing).fill(each)).sort())
}

test('each initialized partition gets ⌈M/P⌉ members, and each member an equal share', async () => {
  const property = fc.property(equalMembers, initialized, (members, topics) => {
    const subscribed = Object.entries(topics).filter(([topic]) => members[0].topics.has(topic))
    const targets = assign(simple, members, topics)
    expectShared(targets, keysOf(subscribed))
    expect(spreadOf(loadsOf(targets))).toBeLessThanOrEqual(1)
  })
  await fc.assert(property, seeded)
})

test('where subscriptions differ, each topic is shared among its own subscribers', () => {
  const members = [member('x', 'ab'), member('y', 'a'), member('z', 'ac')]
  expect(plain(assign(simple, members, { a: [3], b: [0, 1] }))).toEqual({
    x: { a: [3], b: [0, 1] },
    y: { a: [3] },
    z: { a: [3] },
  })
})

test('no subscriber is idle, the order plays no part, and a result stays as it is', async () => {
  const property = fc.property(anyMembers, initialized, (members, topics) => {
    const targets = assign(simple, members, topics)
    for (const each of members) {
      const hasWork = [...each.topics].some(topic => topics[topic]?.length > 0)
      expect(targets.get(each.memberId).size > 0).toBe(hasWork)
    }
    expect(assign(simple, members.toReversed(), topics)).toEqual(targets)
    const again = assign(simple, withTargets(members, targets), topics)
    for (const [id, target] of targets) expect(again.get(id)).toBe(target)
  })
  await fc.assert(property, seeded)
})

test.each([1, 2, 7, 20])(
  'a group that grows over %i partitions loses no more than the new member gets',
  count => {
    let members = []
    for (const at of upTo(50)) {
      members.push(member(`m${at}`, 'a'))
      const targets = assign(simple, members, { a: upTo(count) })
      expectShared(
        targets,
        upTo(count).map(each => `a/${each}`),
      )
      expect(lossOf(members, targets)).toBeLessThanOrEqual(at < count ? count / (at + 1) : 1)
      members = withTargets(members, targets)
    }
  },
)

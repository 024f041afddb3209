import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { assign } from '../src/groups/assignors.ts'
import { toPartitionName } from '../src/partition-name.ts'

const member = (memberId, topics, owned = []) => ({ memberId, topics, owned })
const drawn = shares => [...shares.values()].map(share => share.map(toPartitionName).join(' '))
const counts = new Map(Object.entries({ a: 3, b: 3 }))

test.each([
  ['range', ['a-0 a-1 b-0 b-1', 'a-2 b-2']],
  ['roundrobin', ['a-0 a-2 b-1', 'a-1 b-0 b-2']],
])('%s produces the same assignment as Kafka', (name, shares) => {
  const members = [member('2', ['a', 'b']), member('1', ['a', 'b'])]
  expect(drawn(assign(name, members, counts))).toEqual(shares)
})

test('a cooperative group never assigns a partition twice, and is balanced after two rounds', () => {
  for (let seed = 0; seed < 200; seed++) {
    const random = new Prng(seed)
    const sizes = new Map(['a', 'b', 'c'].map(topic => [topic, random.between(1, 12)]))
    const all = [...sizes.values()].reduce((sum, size) => sum + size)
    let members = []
    const round = () => {
      const shares = assign('cooperative-sticky', members, sizes)
      for (const { memberId, owned } of members) {
        const others = [...shares].flatMap(([id, share]) => (id === memberId ? [] : share))
        expect(
          others.filter(each => owned.map(toPartitionName).includes(toPartitionName(each))),
        ).toEqual([])
      }
      members = members.map(each => ({ ...each, owned: shares.get(each.memberId) }))
    }
    for (let step = 0; step < 5; step++) {
      members = members.filter(() => random.between(0, 5) > 0)
      members.push(member(`m${step}`, [...sizes.keys()]))
      round()
      round()
      const lengths = members.map(({ owned }) => owned.length)
      expect(new Set(members.flatMap(({ owned }) => owned.map(toPartitionName))).size).toBe(all)
      expect(Math.max(...lengths) - Math.min(...lengths)).toBeLessThanOrEqual(1)
    }
  }
})

test.each(['range', 'roundrobin', 'sticky'])('%s assigns only subscribed topics', name => {
  const members = [member('1', ['b', 'gone']), member('2', [])]
  expect(drawn(assign(name, members, counts))).toEqual(['b-0 b-1 b-2', ''])
})

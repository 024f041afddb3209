import { expect, test } from 'vitest'
import { buildIncidents } from '../src/incidents.ts'
import { journal, of } from './support/events.ts'

const both = { topics: [...of('orders').topics, ...of('clicks', 0, 1).topics] }

function describeFor(about, kind, facts, partitions = both) {
  const [{ steps }] = buildIncidents([journal()('m', 0, kind, partitions, facts)], { about })
  return [steps[0].sentence, steps[0].detail]
}

const moved = { from: [1, 3], to: [1, 2, 3], reason: 'preferredElection', rule: 'isr' }

test('a filtered leader change does not claim the nodes of the other partitions', () => {
  const sentence = (about, facts) => describeFor(about, 'partition.leader', facts)[0]
  expect(sentence({ topic: 'orders' }, moved)).toBe(
    'The leadership of orders-0 moved from node 1 or 3 to node 1, 2 or 3',
  )
  expect(sentence({ topic: 'clicks', partition: 1 }, { ...moved, from: [3], to: [1, 2] })).toBe(
    'The leadership of clicks-1 moved from node 3 to node 1 or 2',
  )
  expect(sentence({ topic: 'orders' }, { ...moved, from: [], to: [1, 2] })).toBe(
    'orders-0 has a leader again: node 1 or 2',
  )
})

test('a filter that removes no partition leaves the description unchanged', () => {
  expect(describeFor({ topic: 'clicks' }, 'partition.leader', moved, of('clicks', 0, 2))[0]).toBe(
    'The leadership of clicks 0, 1 and 2 moved from nodes 1 and 3 to nodes 1, 2 and 3',
  )
})

test('a filtered offline partition does not wait for the replicas of the others', () => {
  const detail = waitsFor =>
    describeFor({ topic: 'orders' }, 'partition.offline', {
      from: [1],
      waitsFor,
      rule: 'eligibleReplicasDown',
    })[1]
  expect(detail([1, 2])).toBe('waiting for one or more of nodes 1 and 2')
  expect(detail([1])).toBe('waiting for node 1')
})

test('the smallest ISR of an event is only a lower bound for a filtered partition', () => {
  const facts = { removed: [2], reason: 'fenced', inSync: 1 }
  expect(describeFor({ topic: 'orders' }, 'isr.shrunk', facts)[1]).toBe('at least 1 in sync')
  expect(describeFor(undefined, 'isr.shrunk', facts)[1]).toBe('1 in sync')
})

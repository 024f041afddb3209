import { internalTopic, subtopology } from '@trimaran/test-support/streams-member'
import { expect, test } from 'vitest'
import { inKafkaOrder } from '../../src/streams/repartition-counts.ts'
import { resolveTopology, tasksMax } from '../../src/streams/topic-resolution.ts'
import { createTopology } from '../../src/streams/topology.ts'
import { SimTopics } from '../world.ts'

/** Returns the partition counts of the topics to create, or the problem. */
function resolve(existing, ...definitions) {
  const topics = new SimTopics()
  for (const [name, count] of Object.entries(existing)) topics.set(name, count)
  const subtopologies = definitions.map((fields, id) => subtopology(`${id}`, fields))
  const { problem, missingTopics } = resolveTopology(
    createTopology({ epoch: 0, subtopologies }),
    topics.view,
  )
  return missingTopics.length > 0
    ? Object.fromEntries(missingTopics.map(({ name, partitions }) => [name, partitions]))
    : (problem?.detail ?? 'ready')
}

const writes = (source, sink) => ({ sourceTopics: [source], repartitionSinkTopics: [sink] })
const reads = (...topics) => ({
  repartitionSourceTopics: topics.map(([name, partitions = 0]) =>
    internalTopic(name, { partitions }),
  ),
})
const copartitioned = (sourceTopics, repartitionSourceTopics) => ({
  copartitionGroups: [{ sourceTopics, sourceTopicRegex: [], repartitionSourceTopics }],
})
const store = { stateChangelogTopics: [internalTopic('log')] }

test('counts follow a chain of repartitions in any order, unless one is fixed', () => {
  const chain = fixed => [
    { ...reads(['r2']), ...store },
    { ...reads(['r1', fixed]), repartitionSinkTopics: ['r2'] },
    writes('a', 'r1'),
  ]
  expect(resolve({ a: 5 }, ...chain(0))).toEqual({ r1: 5, r2: 5, log: 5 })
  expect(resolve({ a: 5 }, ...chain(2))).toEqual({ r1: 2, r2: 2, log: 2 })
})

test('a joined repartition topic gets the count of the source, else the fixed one, else the highest', () => {
  const join = { sourceTopics: ['b'], ...reads(['r']), ...copartitioned([0], [0]), ...store }
  expect(resolve({ a: 5, b: 3 }, writes('a', 'r'), join)).toEqual({ r: 3, log: 3 })
  const both = fixed => [
    writes('a', 'r'),
    writes('b', 's'),
    { ...reads(['r'], ['s', fixed]), ...copartitioned([], [0, 1]) },
  ]
  expect(resolve({ a: 5, b: 3 }, ...both(0))).toEqual({ r: 5, s: 5 })
  expect(resolve({ a: 5, b: 3 }, ...both(2))).toEqual({ r: 2, s: 2 })
})

test('contradicting counts name the topics', () => {
  expect(resolve({ a: 1, b: 2 }, { sourceTopics: ['b', 'a'], ...copartitioned([0, 1], []) })).toBe(
    'Following topics do not have the same number of partitions: [{a=1, b=2}]',
  )
  const join = { sourceTopics: ['a'], ...reads(['r', 4]), ...copartitioned([0], [0]) }
  expect(resolve({ a: 1 }, join)).toContain('[4] of repartition topic [r]')
  expect(resolve({ a: 2, log: 1 }, { sourceTopics: ['a'], ...store })).toContain(
    'log has different number of partitions: expected 2, found 1',
  )
})

test('a group has a limited number of tasks (bound: tasks of a streams group)', () => {
  expect(resolve({ a: tasksMax }, { sourceTopics: ['a'] })).toBe('ready')
  expect(resolve({ a: tasksMax + 1 }, { sourceTopics: ['a'] })).toContain('at most 100000')
})

test('subtopologies are visited in the order of a Java HashMap', () => {
  const order = count =>
    inKafkaOrder(Array.from({ length: count }, (_, id) => subtopology(`${id}`)))
      .map(each => each.subtopologyId)
      .join(' ')
  expect(order(12)).toBe('0 11 1 2 3 4 5 6 7 8 9 10')
  expect(order(14)).toBe('11 12 13 0 1 2 3 4 5 6 7 8 9 10')
})

import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { readSpec } from '../src/checker/spec/read-spec.ts'
import { checkOutputs } from '../src/checker/spec/check-outputs.ts'
import { Caller } from '../src/checker/spec/caller.ts'
import type { Seed } from '../src/cluster/records/record.ts'
import { type LocalCluster, startCluster } from '../src/local-cluster.ts'

let cluster: LocalCluster
let topicCount = 0
beforeAll(async () => void (cluster = await startCluster({ nodes: 1 })))
afterAll(() => cluster.stop())

const now = { timeoutMs: 0 }
const totals = (key: string, ...values: (number | null)[]): Seed[] =>
  values.map(value => ({ key, value: value === null ? null : String(value) }))

async function topicWith(...records: Seed[]): Promise<string> {
  const name = `totals-${++topicCount}`
  await cluster.createTopic({ name, partitions: 2, records })
  return name
}

test('only the last value of each key counts', async () => {
  const topic = await topicWith(...totals('a', 1, 4, 7, 4), ...totals('b', 4, 7))
  await cluster.assert.finalValues(topic, [...totals('a', 4), ...totals('b', 7)])
  await expect(
    cluster.assert.finalValues(topic, [...totals('a', 4), ...totals('b', 4)], now),
  ).rejects.toThrow(/Wrong final value \(1\):\n.*key: 'b', value: '4' }, but got .*value: '7'/)
})

test('a value that changes while the assertion settles fails', async () => {
  const rows = [{ account: 'a', total: 4 }]
  setTimeout(() => rows.push({ account: 'a', total: 7 }), 20)
  await expect(
    cluster.assert.finalValues(rows, [...rows], { key: 'account', timeoutMs: 500 }),
  ).rejects.toThrow(/total: 4 }, but got .*total: 7/)
})

test('a deleted key is absent, and other keys need allowOthers', async () => {
  const topic = await topicWith(...totals('a', 1), ...totals('b', 1, null), ...totals('c', 1, null))
  await cluster.assert.finalValues(topic, [...totals('a', 1), ...totals('b', null)])
  await cluster.assert.finalValues(topic, [...totals('a', 1), ...totals('never', null)])
  await expect(cluster.assert.finalValues(topic, totals('a', null), now)).rejects.toThrow('Wrong')
  await expect(cluster.assert.finalValues(topic, totals('b', null), now)).rejects.toThrow(
    /Unexpected \(1\):\n.*key: 'a'/,
  )
  await cluster.assert.finalValues(topic, totals('b', null), { allowOthers: true })
  await expect(
    cluster.assert.finalValues(await topicWith(), totals('a', null), now),
  ).rejects.toThrow('Missing')
})

test('a key in several partitions has no final value', async () => {
  const topic = await topicWith(...[0, 1].map(partition => ({ key: 'a', value: '4', partition })))
  await expect(cluster.assert.finalValues(topic, totals('a', 4))).rejects.toThrow(
    'is in partitions 0, 1',
  )
})

test('an uncertain key may have another value, with a warning', async () => {
  const warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const topic = await topicWith(...totals('a', 5))
  await cluster.assert.finalValues(topic, totals('a', 4), { uncertain: [{ key: 'a' }] })
  expect(String(warning.mock.calls[0]?.[0])).toMatch(/'4' }, but got .*'5'/)
  warning.mockRestore()
})

test.each([
  [totals('a', 1, 2), /key 'a' has several final values/],
  [[{ value: '1' }], /has no key/],
])('the expected items %j are rejected', async (expected, message) => {
  await expect(cluster.assert.finalValues('totals', expected)).rejects.toThrow(message)
})

test.each([
  ['{ key: a, value: 4 }', '', [1, 4, 5, 4], null],
  ['{ key: a, value: 4 }', '', [4, 7], /Wrong final value/],
  ['{ key: a, value: 4 }', '', [4, 4], /Repeated/],
  ['{ key: a }', '', [4, 7], /Repeated/],
  ['{ key: a, value: 4 }, { key: a, value: 7 }', '', [4, 7], null],
  ['{ key: a, value: 4 }', 'allowOthers: true', [4, 7], null],
])('exactly-once of [%s] %s in a compacted topic with %j', async (list, more, values, error) => {
  const topic = await topicWith(...totals('a', ...values))
  const spec = readSpec(
    'spec.yaml',
    `topics: { ${topic}: { configs: { cleanup.policy: compact } } }
expect: { topic: ${topic}, guarantee: exactly-once, timeoutMs: 200, records: [${list}], ${more} }`,
  )
  const context = { cluster, variables: {}, signal: new AbortController().signal, onStep() {} }
  const checking = checkOutputs(spec, cluster, new Caller(context, { mayGiveUp: false }), context)
  expect(await checking.then(() => 'passed', String)).toMatch(error ?? /^passed$/)
})

const updates = (keys: string[]): string => `input:
  topic: updates
  records: [${keys.map((key, n) => `{ key: ${key}, value: { id: 1, n: ${n} } }`).join()}]
expect: { command: rows, guarantee: final-values, key: id, match: { id: value.id, n: value.n } }`

test('with match, the last input record of a key gives its final value', () => {
  expect(readSpec('spec.yaml', updates(['a', 'a'])).expectations[0].items).toEqual([
    { item: { id: 1, n: 1 }, source: null },
  ])
  expect(() => readSpec('spec.yaml', updates(['a', 'b']))).toThrow(/spec.yaml:4:.*have no order/)
})

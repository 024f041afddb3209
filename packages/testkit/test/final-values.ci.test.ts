import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { readSpec } from '../src/checker/spec/read-spec.ts'
import { checkOutputs } from '../src/checker/spec/check-outputs.ts'
import { Caller } from '../src/checker/spec/caller.ts'
import type { NewRecord } from '../src/cluster/records/record.ts'
import { type LocalCluster, startCluster } from '../src/local-cluster.ts'
import { startService, stop, sweep } from './support/sweeps.ts'

let cluster: LocalCluster
let topicCount = 0
beforeAll(async () => void (cluster = await startCluster({ nodes: 1 })))
afterAll(() => cluster.stop())

const now = { timeoutMs: 0 }
const totals = (key: string, ...values: (number | null)[]): NewRecord[] =>
  values.map(value => ({ key, value: value === null ? null : String(value) }))

async function topicWith(...records: NewRecord[]): Promise<string> {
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
  [[{ key: 'a' }], /has only its key/],
])('the expected items %j are rejected', async (expected, message) => {
  await expect(cluster.assert.finalValues('totals', expected)).rejects.toThrow(message)
})

test('a tombstone deletes a row whose key is in the value', async () => {
  const rows = [1, 2].map(id => ({ key: `row-${id}`, value: { id, n: 4 } }))
  const topic = await topicWith(...rows, ...totals('row-2', null), ...totals('never', null))
  const options = { ...now, key: 'value.id' }
  await cluster.assert.finalValues(topic, rows.slice(0, 1), options)
  await expect(
    cluster.assert.finalValues(topic, rows, { ...options, allowOthers: true }),
  ).rejects.toThrow(/Wrong final value \(1\):\n.*row-2.*value: null/)
})

test.each(['orderedByKey', 'finalValues'])('%s finds a key in nested headers', async kind => {
  const effects = [{ headers: { a: { b: 1 } }, n: 1 }]
  await expect(
    cluster.assert[kind](effects, effects, { ...now, key: 'headers.a.b' }),
  ).resolves.toBeUndefined()
})

const contextOf = () => ({
  cluster,
  variables: {},
  signal: new AbortController().signal,
  onStep() {},
})

/** The calls at the positions `retried` had an unknown result. */
function check(text: string, ...retried: number[]): Promise<string> {
  const spec = readSpec('spec.yaml', text)
  const caller = new Caller(contextOf(), { mayGiveUp: false })
  for (const at of retried) caller.allowCopy(spec.inputs[0].records[at])
  return checkOutputs(spec, cluster, caller, contextOf()).then(() => 'passed', String)
}

const calls = `input:
  url: http://127.0.0.1:$PORT
  records: [{ value: { to: a } }, { value: { to: b } }]`
const withDeleted = '{ key: a, value: 4 }, { key: b, value: null }'

test.each([
  ['{ key: a, value: 4 }', totals('a', 1, 5, 4), null],
  ['{ key: a, value: 4 }', totals('a', 4, 7), /Wrong final value/],
  ['{ key: a, value: 4 }', totals('a', 4, 4), /Repeated/],
  ['{ key: a, value: 4 }', totals('a', 4, 5, 4), /Repeated/],
  ['{ key: a, value: 4 }', [...totals('a', 4), ...totals('z', null)], /Unexpected/],
  [withDeleted, totals('a', 4), /Missing/],
  [withDeleted, [...totals('a', 4), ...totals('b', 1, null)], null],
  ['{ key: a }', totals('a', 4, 7), /Repeated/],
  ['{ key: a, value: 4 }, { key: a, value: 7 }', totals('a', 4, 7), null],
])('exactly-once of [%s] in a compacted topic with %j', async (list, records, error) => {
  const topic = await topicWith(...records)
  const text = `topics: { ${topic}: { configs: { cleanup.policy: compact } } }
expect: { topic: ${topic}, guarantee: exactly-once, timeoutMs: 200, records: [${list}] }`
  expect(await check(text)).toMatch(error ?? /^passed$/)
})

test('allowOthers is rejected where it would accept a wrong total', () => {
  const text = `topics: { totals: { configs: { cleanup.policy: compact } } }
expect: { topic: totals, guarantee: exactly-once, allowOthers: true, records: { key: a, value: 4 } }`
  expect(() => readSpec('spec.yaml', text)).toThrow('Use guarantee: final-values')
})

test.each([
  ['final-values', [2, 1, 3], /^passed$/],
  ['final-values', [1, 0, 2], /Wrong final value \(1\):\n.*key: 'b'/],
  ['exactly-once', [2, 1, 2], /Wrong final value \(1\):\n.*key: 'a'/],
])('a retried call for key a with %s and the totals %j', async (guarantee, [a, b, sum], result) => {
  const topic = await topicWith(...totals('a', a), ...totals('b', b), ...totals('sum', sum))
  const text = `${calls}
topics: { ${topic}: { configs: { cleanup.policy: compact } } }
expect:
  topic: ${topic}
  guarantee: ${guarantee}
  timeoutMs: 200
  records: [{ key: a, value: 1 }, { key: b, value: 1 }, { key: sum, value: 2 }]`
  expect(await check(text, 0)).toMatch(result)
})

test('a retried call may affect a key in a field that other calls lack', async () => {
  const topic = await topicWith(...totals('a', 3), ...totals('b', 1))
  const text = `input:
  url: http://127.0.0.1:$PORT
  records: [{ value: { to: a } }, { value: { from: a, to: b } }]
expect:
  topic: ${topic}
  guarantee: final-values
  timeoutMs: 200
  records: [{ key: a, value: 4 }, { key: b, value: 1 }]`
  expect(await check(text)).toMatch(/Wrong final value/)
  expect(await check(text, 1)).toBe('passed')
})

test.each([
  ['', /Several rows.*history: true/s],
  ['history: true', /^passed$/],
])('two rows of a command for one key, with "%s"', async (more, result) => {
  const rows = JSON.stringify([7, 4].map(n => ({ id: 1, n })))
  const command = JSON.stringify([process.execPath, '-p', `'${rows}'`])
  expect(
    await check(
      `expect: { command: ${command}, guarantee: final-values, key: id, items: { id: 1, n: 4 }, ${more} }`,
    ),
  ).toMatch(result)
})

const updates = (keys: string[]): string => `input:
  topic: updates
  records: [${keys.map((key, n) => `{ key: ${key}, value: { id: 1, n: ${n} } }`).join()}]
expect: { command: rows, guarantee: final-values, key: id, match: { id: value.id, n: value.n } }`

test('with match, the last input record of a key gives its final value', () => {
  expect(readSpec('spec.yaml', updates(['a', 'a'])).expectations[0].items).toEqual([
    { item: { id: 1, n: 1 }, source: null },
  ])
  const inTwoTopics = updates(['a']).replace(
    /input:.*\]\n/s,
    `input: [${['x', 'y'].map(topic => `{ topic: ${topic}, records: { key: a, value: { id: 1, n: 1 } } }`).join()}]\n`,
  )
  for (const text of [
    updates(['a', 'b']),
    updates(['a, partition: 0', 'a, partition: 1']),
    inTwoTopics,
  ])
    expect(() => readSpec('spec.yaml', text)).toThrow(/spec.yaml:\d:.*have no order/)
})

const counting =
  (handlers, timeoutMs?: number) =>
  async ({ cluster: own, run }) => {
    const records = [...totals('a', 1, 1), ...totals('b', 1, 1)]
    await own.createTopic({ name: 'orders', records, partitions: 1 })
    await own.createTopic({ name: 'totals' })
    await run({ start: () => startService(own, handlers), stop })
    await own.assert.finalValues('totals', [...totals('a', 2), ...totals('b', 2)], { timeoutMs })
  }

test.each([
  ['its own key', 'a', /untested.*added record.*exceptScenarios: \['tombstone\//s],
  ['another key', 'b', /failed.*Wrong final value \(1\):.*key: 'b'/s],
])('an added record that is counted for %s', { timeout: 60_000 }, async (_, charged, result) => {
  const body = counting(({ send }) => {
    const counts = { a: 0, b: 0 }
    return {
      eachMessage: ({ message }) => {
        const key = message.value === null ? charged : String(message.key)
        return send('totals', { key, value: String(++counts[key]) })
      },
    }
  }, 3000)
  const { outcome, message } = await sweep('tombstone', body, { include: ['tombstone'] })
  expect(`${outcome} ${message}`).toMatch(result)
})

test('the run without faults checks again after a slow commit', { timeout: 60_000 }, async () => {
  const body = counting(
    ({ send }) => ({
      eachBatch: async ({ heartbeat }) => {
        for (const key of 'ab') await send('totals', { key, value: '2' })
        for (let second = 0; second < 12; second++) await sleep(1000).then(heartbeat)
        await send('totals', { key: 'a', value: '4' })
      },
    }),
    16_000,
  )
  await expect(sweep('redelivery', body)).rejects.toThrow('Wrong final value')
})

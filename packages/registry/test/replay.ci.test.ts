import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { routes } from '../src/api/routes.ts'
import {
  compacted,
  failure,
  memoryRegistry,
  nth,
  record,
  stored,
} from '@trimaran/test-support/schema/memory-registry'

const runs = { seed: 56, numRuns: Number(process.env.TRIMARAN_FUZZ_RUNS ?? 200) }
const subjectRecord = (keytype, subject, value) =>
  record({ keytype, subject, magic: 0 }, { subject, ...value })

test("records have Confluent's keys and values", async () => {
  const { add, call, log } = memoryRegistry()
  await add('a', { schema: '"int"' })
  await call('PUT /config', { compatibility: 'FULL' })
  await call('PUT /mode/b', { mode: 'IMPORT' })
  await call('DELETE /subjects/a')
  expect(log.flatMap(({ key, value }) => [key, value])).toEqual([
    '{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}',
    '{"subject":"a","version":1,"id":1,"schemaType":"AVRO","schema":"\\"int\\"","deleted":false}',
    '{"keytype":"CONFIG","magic":0}',
    '{"compatibilityLevel":"FULL"}',
    '{"keytype":"MODE","subject":"b","magic":0}',
    '{"subject":"b","mode":"IMPORT"}',
    '{"keytype":"DELETE_SUBJECT","subject":"a","magic":0}',
    '{"subject":"a","version":1}',
  ])
})

test('deleted schemas do not return after compaction (schema-registry#2961, #4420)', async () => {
  const { call, log } = memoryRegistry([
    stored('a', 3, 3),
    subjectRecord('DELETE_SUBJECT', 'a', { version: 3 }),
    subjectRecord('CLEAR_SUBJECT', 'a', {}),
    stored('a', 1, 1, {}, { magic: 0 }),
    stored('a', 2, 2, {}, { seq: 4, node: 1 }),
  ])
  expect(await call('DELETE /subjects/a')).toEqual([1, 2])
  expect(await memoryRegistry(compacted(log)).call('GET /subjects')).toEqual([])
  await call('DELETE /subjects/a?permanent=true')
  expect(await memoryRegistry(compacted(log)).call('GET /subjects?deleted=true')).toEqual([])
})

test('the deletion of missing versions is replayed (schema-registry#843)', async () => {
  const deletions = ['a', 'b'].map(subject =>
    subjectRecord('DELETE_SUBJECT', subject, { version: 5 }),
  )
  const { call, warnings } = memoryRegistry([stored('a', 3, 1), stored('a', 6, 2), ...deletions])
  expect([await call('GET /subjects/a/versions'), warnings]).toEqual([[6], []])
})

test('a stored schema that cannot be parsed is still served (karapace#913)', async () => {
  const broken = { schemaType: 'PROTOBUF', schema: 'message {' }
  const { add, call } = memoryRegistry([stored('a', 1, 1, broken)])
  expect(await call('GET /schemas/ids/1')).toMatchObject(broken)
  expect(await add('a', broken)).toMatchObject({ id: 1 })
  expect(await add('a', { ...broken, schema: 'message A {}' })).toEqual(
    failure(40901, /Cannot compare with version 1.*NONE/),
  )
})

test('an unreadable record is reported, and its ID is not reused', async () => {
  const { key, value } = stored('a', 1, 40)
  const deep = stored('a', 2, 41, { metadata: { tags: 'DEEP' } })
  const { add, warnings } = memoryRegistry([
    { key, value: value.slice(0, -9) },
    { ...deep, value: deep.value.replace('"DEEP"', '['.repeat(50_000) + ']'.repeat(50_000)) },
    { key: '', value: null },
    record({ keytype: 'ASSOC' }, 'unknown types are not errors'),
  ])
  expect(warnings).toHaveLength(3)
  expect(await add('b', nth(1))).toMatchObject({ id: 42 })
})

test('of two stored schemas with one ID, the second gets a new ID when registered', async () => {
  const { add, call, warnings } = memoryRegistry([
    stored(':.other:a', 1, 1, nth(9)),
    stored('a', 1, 1),
    stored('b', 1, 1, nth(2)),
  ])
  expect(warnings).toEqual([expect.stringMatching(/contexts/), expect.stringMatching(/ID 1/)])
  expect(await call('GET /schemas/ids/1')).toMatchObject(nth(1))
  expect(await call('GET /subjects/b/versions/latest')).toEqual(failure(50001, /Register/))
  expect(await call('GET /subjects/b/versions/1')).toMatchObject(nth(2))
  expect(await add('b', nth(2))).toMatchObject({ id: 2 })
  expect(await call('GET /subjects/b/versions/latest')).toMatchObject({ id: 2 })
})

test.for([0, 100])(
  "Redpanda's losing writes are skipped with offsets shifted by %i",
  async shift => {
    const { call } = memoryRegistry([
      stored('a', 1, 1, {}, { seq: shift, node: 1 }),
      stored('a', 1, 1, nth(2), { seq: shift, node: 2 }),
      stored('a', 2, 2, {}, { seq: shift + 2, node: 2 }),
    ])
    expect(await call('GET /schemas')).toMatchObject([nth(1), nth(2)])
  },
)

test('compacting any prefix of the log does not change the state', async () => {
  const small = fc.integer({ min: 1, max: 3 })
  const step = fc
    .tuple(fc.constantFrom('a', 'b'), small, small)
    .chain(([subject, n, version]) =>
      fc.constantFrom(
        [`POST /subjects/${subject}/versions`, nth(n)],
        [`POST /subjects/${subject}/versions`, { ...nth(n), id: 100 * n, version }],
        [`DELETE /subjects/${subject}?permanent=${n === 1}`],
        [`DELETE /subjects/${subject}/versions/${version}?permanent=${n === 1}`],
        [`PUT /mode/${subject}?force=true`, { mode: n === 1 ? 'IMPORT' : 'READWRITE' }],
        [`PUT /config/${subject}`, { compatibility: n === 1 ? 'NONE' : 'FULL' }],
      ),
    )
  const snapshot = async ({ call, state }) => [
    await call('GET /schemas?deleted=true'),
    state.highestId,
    state.configs,
    state.modes,
  ]
  await fc.assert(
    fc.property(
      fc.array(step, { minLength: 30, maxLength: 60 }),
      fc.nat(60),
      async (steps, end) => {
        const registry = memoryRegistry()
        for (const [line, body] of steps) await registry.call(line, body)
        const log = [...compacted(registry.log.slice(0, end)), ...registry.log.slice(end)]
        expect(await snapshot(memoryRegistry(log))).toEqual(await snapshot(registry))
      },
    ),
    runs,
  )
})

test('arbitrary records and request bodies cause no internal error', async () => {
  const mutated = valid =>
    fc
      .dictionary(fc.constantFrom(...Object.keys(valid)), fc.jsonValue({ maxDepth: 3 }), {
        maxKeys: 2,
      })
      .map(changes => ({ ...valid, ...changes }))
  const keytype = fc.constantFrom(
    'SCHEMA',
    'SCHEMA',
    'CONFIG',
    'MODE',
    'DELETE_SUBJECT',
    'CLEAR_SUBJECT',
  )
  const key = keytype.chain(type => mutated({ keytype: type, subject: '1', version: 1, seq: 0 }))
  const value = fc
    .tuple(mutated({ tags: {}, properties: {}, sensitive: [] }), mutated({ domainRules: [{}] }))
    .chain(([metadata, ruleSet]) =>
      mutated({
        ...nth(1),
        id: 1,
        version: 1,
        schemaType: 'AVRO',
        references: [],
        metadata,
        ruleSet,
        mode: 'IMPORT',
        compatibilityLevel: 'FULL',
      }),
    )
  const lines = Object.keys(routes).map(signature => signature.replaceAll(/:\w+\??/g, '1'))
  await fc.assert(
    fc.property(fc.array(fc.tuple(key, fc.option(value))), value, async (records, body) => {
      const { call } = memoryRegistry(records.map(each => record(...each)))
      for (const line of lines.filter(each => !each.endsWith('/schema')))
        await expect(call(line, body)).resolves.toBeDefined()
    }),
    runs,
  )
})

test("a deletion and compaction do not let another registry's conflicting record win", async () => {
  const duplicate = memoryRegistry([stored('a', 1, 1), stored('b', 1, 1, nth(2))])
  await duplicate.call('DELETE /subjects/a/versions/1')
  expect(await memoryRegistry(compacted(duplicate.log)).call('GET /schemas/ids/1')).toMatchObject(
    nth(1),
  )
  const loser = memoryRegistry([
    stored('a', 1, 1, { deleted: true }, { seq: 0 }),
    stored('b', 1, 1, nth(2), { seq: 0 }),
  ])
  await loser.call('DELETE /subjects/a?permanent=true')
  expect(await memoryRegistry(compacted(loser.log)).call('GET /subjects')).toEqual([])
})

test('a schema that another registry printed differently keeps its ID', async () => {
  const [foreign, own] = [{ schema: '{ "type": "int" }' }, { schema: '"int"' }]
  const { add, call } = memoryRegistry([stored('a', 1, 50, { ...foreign, deleted: true })])
  await call('PUT /mode/c', { mode: 'IMPORT' })
  for (const [subject, body] of Object.entries({ a: own, b: foreign, c: { ...own, id: 50 } }))
    expect(await add(subject, body)).toMatchObject({ ...foreign, id: 50 })
})

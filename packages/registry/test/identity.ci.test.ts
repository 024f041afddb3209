import { expect, test } from 'vitest'
import { deleteEverything } from '../src/core/deletes.ts'
import {
  avro,
  compacted,
  failure,
  memoryRegistry,
  nth,
  stored,
} from '@trimaran/test-support/schema/memory-registry'

async function afterDeletion() {
  const { add, call, log } = memoryRegistry()
  await add('a', nth(1))
  await call('DELETE /subjects/a')
  await call('DELETE /subjects/a?permanent=true')
  return memoryRegistry(compacted(log))
}

test('the topic alone preserves the highest deleted ID (E1)', async () => {
  expect(await (await afterDeletion()).add('a', nth(2))).toMatchObject({ id: 2 })
})

test('an import gives a deleted ID only to its original schema (E1)', async () => {
  const { add, call } = await afterDeletion()
  await call('PUT /mode', { mode: 'IMPORT' })
  expect(await add('a', { ...nth(2), id: 1 })).toEqual(failure(42205, /force=true/))
  expect(await add('a', { ...nth(1), id: 1 })).toMatchObject({ id: 1 })
})

test('after a reset, an ID and its references resolve until an import replaces it', async () => {
  const { add, call, write, warnings } = memoryRegistry()
  await add('a', nth(1))
  const references = [{ name: 'Order', subject: 'a', version: 1 }]
  await add('b', { ...avro([{ name: 'order', type: 'Order' }], 'Outer'), references })
  await write(({ state }) => deleteEverything(state))
  expect([await call('GET /subjects?deleted=true'), warnings]).toEqual([[], []])
  expect(await add('a', nth(3))).toMatchObject({ id: 3, version: 1 })
  const [{ subject, version }] = (await call('GET /schemas/ids/2')).references
  expect(await call(`GET /subjects/${subject}/versions/${version}`)).toMatchObject(nth(1))
  await call('PUT /mode/c', { mode: 'IMPORT' })
  await add('c', { ...nth(4), id: 2 })
  expect(await call('GET /schemas/ids/2')).toMatchObject(nth(4))
})

test('after a reset, the GUID of a schema with references resolves until it is reused', async () => {
  const { add, call, write, log, state } = memoryRegistry()
  const references = [{ name: 'Order', subject: 'a', version: 1 }]
  const outer = { ...avro([{ name: 'order', type: 'Order' }], 'Outer'), references }
  for (const n of [1, 2]) {
    await add('a', nth(n))
    const { removalCount } = state
    const { id, guid } = await add('b', outer)
    // A GUID covers the names of the references, but not their content, so both rounds share one.
    const path = `GET /schemas/guids/${guid}`
    expect(await call(path)).toMatchObject({ guid, references })
    expect(state.removalCount > removalCount, 'invalidates cached responses').toBe(n === 2)
    await write(() => deleteEverything(state))
    const reloaded = memoryRegistry(compacted(log)).call
    const archived = [{ name: 'Order', subject: '__trimaran_reset', version: id - 1 }]
    expect(await reloaded(path)).toMatchObject({ guid, references: archived })
    expect(await reloaded(`${path}/ids`)).toEqual([{ context: '.', id }])
  }
})

test('Protobuf schemas match only if their messages have the same indexes', async () => {
  const { add, call } = memoryRegistry()
  const file = body => ({
    schemaType: 'PROTOBUF',
    schema: `syntax = "proto3"; message A { ${body} }`,
  })
  const entry = `repeated .A.MEntry m = 1;
    message MEntry { option map_entry = true; string key = 1; string value = 2; }`
  await add('a', file('map<string, string> m = 1; message B {}'))
  const shifted = file(`${entry} message B {}`)
  expect(await call('POST /subjects/a', shifted)).toEqual(failure(40403))
  expect(await call('POST /subjects/a', file(`message B {} ${entry}`))).toMatchObject({ id: 1 })
  await call('PUT /config', { normalize: true })
  const expected = { id: 2, version: 2, schema: expect.stringContaining('message MEntry') }
  expect([await add('a', shifted), await add('a', shifted)]).toMatchObject([expected, expected])
})

test('validateNewSchemas=false accepts a namespace with a hyphen', async () => {
  const { add, call } = memoryRegistry()
  expect(await add('a', avro([], 'shop-db.Value'))).toEqual(failure(42201))
  await call('PUT /config/a', { validateNewSchemas: false })
  expect(await add('a', avro([], 'shop-db.Value'))).toMatchObject({ id: 1 })
})

test.for([
  { type: 'string', default: null },
  { type: ['null', 'int'], default: 'null' },
  { type: { type: 'array', items: 'string' }, default: null },
])('an invalid Avro default is rejected only when normalizing: %j', async field => {
  const { add, call } = memoryRegistry()
  const schema = avro([{ name: 'note', ...field }])
  const rejected = failure(42201, /default of field \w+\.note/)
  expect(await call('POST /subjects/a/versions?normalize=true', schema)).toEqual(rejected)
  expect(await call('POST /compatibility/subjects/a/versions?normalize=true', schema)).toEqual(
    rejected,
  )
  expect(await call('POST /compatibility/subjects/a/versions', schema)).toEqual({
    is_compatible: true,
  })
  expect(await add('a', schema)).toMatchObject({ id: 1 })
  await call('PUT /config', { normalize: true })
  expect(await add('a', schema)).toMatchObject({ id: 1 })
  expect(await add('b', schema)).toEqual(rejected)
  await call('PUT /config/b', { validateNewSchemas: false })
  expect(await add('b', schema)).toMatchObject({ version: 1 })
})

const padded = (n: number) => ({
  schema: JSON.stringify({ type: 'int', pad: String(n).padEnd(500_000) }),
})
const large = (length: number) =>
  Array.from({ length }, (_, at) => stored('a', at + 1, at + 1, padded(at)))

test('the first registration after a restart succeeds in a very large subject', async () => {
  expect(await memoryRegistry(large(70)).add('a', padded(99))).toMatchObject({ version: 71 })
})

test('the memory limit rejects new schemas, but stored ones remain usable', async () => {
  const { add, call } = memoryRegistry(large(3), 8_000_000)
  expect(await add('b', nth(1))).toEqual(failure(42209, /stored schemas .*memory.limit.bytes/))
  expect(await add('b', padded(9))).toEqual(failure(42209, /Parsing .*memory.limit.bytes/))
  expect(await add('a', { schema: ` ${padded(1).schema}` })).toMatchObject({ id: 2 })
  expect(await call('GET /schemas/ids/3?format=resolved')).toHaveProperty('schema')
})

test('a new schema does not replace a lost version that another one references (E1)', async () => {
  const references = [{ name: 'Order', subject: 'a', version: 1 }]
  const outer = { ...avro([{ name: 'order', type: 'Order' }], 'Outer'), references }
  const { add, call } = memoryRegistry([stored('b', 1, 2, outer)])
  expect(await add('a', nth(3))).toMatchObject({ id: 3, version: 2 })
  expect(await call('GET /subjects/a/versions/1')).toEqual(failure(40402))
  await call('PUT /mode/a?force=true', { mode: 'IMPORT' })
  await add('a', { ...nth(1), id: 1, version: 1 })
  expect((await call('GET /schemas/ids/2?format=resolved')).schema).toContain('f1')
})

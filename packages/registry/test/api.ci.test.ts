import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { routes } from '../src/api/routes.ts'
import { requiredOperation } from '../src/exchange.ts'
import {
  avro,
  failure,
  memoryRegistry,
  nth,
  record,
  stored,
} from '@trimaran/test-support/schema/memory-registry'

const reference = { name: 'Order', subject: 'order', version: 1 }
const outer = { ...avro([{ name: 'order', type: 'Order' }], 'Outer'), references: [reference] }

test('a schema has one ID in all subjects, which it lists (kafka-ui#1701)', async () => {
  const { add, call } = memoryRegistry()
  expect(await add('a', nth(1))).toMatchObject({ id: 1, version: 1 })
  expect(await add('a', nth(2))).toMatchObject({ id: 2, version: 2 })
  expect(await add('a', nth(1))).toMatchObject({ id: 1, version: 1 })
  expect(await add('b%2Fc', nth(2))).toMatchObject({ id: 2, version: 1 })
  expect(await call('GET /schemas/ids/2/subjects')).toEqual(['a', 'b/c'])
  expect(await call('GET /schemas/ids/2?subject=b%2Fc')).toMatchObject({
    subject: 'b/c',
    version: 1,
  })
  expect(await call('GET /subjects/?offset=1&limit=-1')).toEqual(['b/c'])
  expect(await call('GET /schemas?latestOnly=True')).toMatchObject([{ id: 2 }, { id: 2 }])
})

test.for([
  ['GET /nothing', 404, /no route/],
  ['PUT /subjects/a', 405, /POST, DELETE/],
  ['GET /subjects/%E0/versions', 400, /percent-encoded/],
  ['GET /subjects?limit=x', 400, /limit/],
  ['GET /subjects/b/versions', 40401, /'b'/],
  ['GET /subjects/a/versions/2', 40402, /2/],
  ['GET /subjects/a/versions/0', 42202, /latest/],
  ['GET /schemas/ids/0x1', 40403, /not found/],
  ['GET /config/a', 40408, /'a'/],
  ['GET /mode/a', 40409, /'a'/],
  ['PUT /config', 42203, /compatibility/],
  ['PUT /mode', 42204, /READWRITE/],
  ['POST /subjects/a/versions', 42201, /"schema"/],
  ['POST /subjects/a%0A/versions', 42208, /control characters/],
  ['POST /subjects/:.test:a/versions', 42208, /contexts are not supported/],
  ['GET /schemas/ids/1?subject=:.test:a', 42208, /contexts are not supported/],
  ['POST /topics/orders', 404, /REST Proxy.*rest\.proxy\.listener/],
])('%s has an error body with code %i (karapace#1273)', async ([line, code, message]) => {
  expect(await memoryRegistry([stored('a', 1, 1)]).call(line)).toEqual(failure(code, message))
})

test('unknown request fields and nulls are ignored (karapace#916)', async () => {
  const body = { ...nth(1), id: -1, version: 0, metadata: null, references: null, future: 1 }
  expect(await memoryRegistry().add('a', `\uFEFF${JSON.stringify(body)}`)).toMatchObject({ id: 1 })
})

test("responses have only fields that Confluent's have (karapace#435)", async () => {
  const { add, call } = memoryRegistry()
  const fields = ['guid', 'schemaType', 'schema']
  expect(Object.keys(await add('a', nth(1)))).toEqual(['id', 'version', ...fields])
  expect(Object.keys(await call('GET /schemas/ids/1'))).toEqual(fields)
  await call('PUT /config/a', { compatibility: 'full' })
  expect(Object.keys(await call('GET /subjects/a/versions/1'))).toEqual([
    'subject',
    'version',
    'id',
    ...fields,
  ])
  expect(await call('POST /compatibility/subjects/a/versions', nth(2))).toEqual({
    is_compatible: true,
  })
})

test('a lookup by ID returns the references, with pinned versions (redpanda#11194)', async () => {
  const { add, call } = memoryRegistry([stored('order', 1, 1)])
  await add('outer', { ...outer, references: [{ ...reference, version: -1 }] })
  expect(await call('GET /schemas/ids/2')).toMatchObject({ references: [reference] })
  const inlined = avro([{ name: 'order', type: JSON.parse(nth(1).schema) }], 'Outer')
  expect(await add('outer', inlined)).toMatchObject({ id: 2 })
})

test('a referenced version stays until every ID that needs it is gone', async () => {
  const { add, call } = memoryRegistry([stored('order', 1, 1), stored('outer', 1, 2, outer)])
  expect(await call('DELETE /subjects/order')).toEqual(failure(42206, /'outer'/))
  await call('DELETE /subjects/outer')
  expect(await call('DELETE /subjects/order')).toEqual([1])
  expect(await add('other', outer)).toEqual(failure(42201, /is deleted/))
  expect(await call('DELETE /subjects/order?permanent=true')).toEqual(failure(42206))
  await call('DELETE /subjects/outer?permanent=true')
  expect(await call('DELETE /subjects/order?permanent=true')).toEqual([1])
})

test('an incompatible schema is rejected with the field, the version and a fix', async () => {
  const { add, call } = memoryRegistry([stored('a', 1, 1), stored('a', 2, 2)])
  const required = avro([{ name: 'f2', type: 'int' }])
  await call('PUT /config', { compatibility: 'BACKWARD_TRANSITIVE' })
  expect(await add('a', required)).toEqual(failure(40901, /version 1 at Order\.f2.*Fix: .*default/))
  expect(await add('a', { schemaType: 'JSON', schema: '{}' })).toEqual(
    failure(40901, /AVRO to JSON/),
  )
  await call('PUT /config/a', { compatibility: 'BACKWARD' })
  expect(await add('a', required)).toMatchObject({ version: 3 })
})

test('a permanent deletion needs a soft one, and resets versions and settings but not IDs', async () => {
  const { add, call } = memoryRegistry([stored('a', 1, 1)])
  await call('PUT /config/a', { compatibility: 'NONE' })
  expect(await call('DELETE /subjects/a?permanent=true')).toEqual(failure(40405))
  expect(await call('DELETE /subjects/a/versions/1?permanent=true')).toEqual(failure(40407))
  await call('DELETE /subjects/a')
  expect(await call('DELETE /subjects/a')).toEqual(failure(40404))
  expect(await call('DELETE /subjects/a/versions/1')).toEqual(failure(40406))
  expect(await call('GET /subjects?deletedOnly=true')).toEqual(['a'])
  expect(await call('GET /schemas/ids/1')).toMatchObject(nth(1))
  expect(await add('a', nth(1))).toMatchObject({ id: 1, version: 2 })
  await call('DELETE /subjects/a')
  expect(await call('DELETE /subjects/a?permanent=true')).toEqual([1, 2])
  expect(await call('GET /config/a')).toEqual(failure(40408))
  expect(await add('a', nth(1))).toMatchObject({ id: 2, version: 1 })
})

test('read-only mode rejects changes, but producers still find their schema', async () => {
  const { add, call } = memoryRegistry([stored('a', 1, 1)])
  await call('PUT /mode/a', { mode: 'READWRITE' })
  await call('PUT /mode', { mode: 'READONLY_OVERRIDE' })
  expect(await add('a', nth(1))).toMatchObject({ id: 1 })
  expect(await add('a', nth(2))).toEqual(failure(42205, /the global mode/))
  expect(await call('DELETE /subjects/a')).toEqual(failure(42205))
  expect(await call('PUT /config', { compatibility: 'NONE' })).toEqual(failure(42205))
})

test('an import keeps the ID, version and text, and overwrites nothing', async () => {
  const { add, call } = memoryRegistry([stored('a', 1, 1)])
  const imported = { schema: '{ "type": "string" }', id: 50, version: 7 }
  expect(await add('a', imported)).toEqual(failure(42205, /not in import mode/))
  expect(await call('PUT /mode', { mode: 'IMPORT' })).toEqual(failure(42205, /force/))
  await call('PUT /mode?force=true', { mode: 'IMPORT' })
  for (const _ of ['first', 'retry']) expect(await add('a', imported)).toMatchObject(imported)
  expect(await add('a', { ...imported, id: 1 })).toEqual(failure(42205, /different schema/))
  expect(await add('a', { ...imported, version: 1 })).toEqual(failure(42205, /overwrite/))
  await call('DELETE /mode')
  expect(await add('a', { schema: '"string"' })).toMatchObject(imported)
  expect(await add('b', nth(2))).toMatchObject({ id: 51 })
})

test('normalization can be requested or configured, and always applies to lookups', async () => {
  const { add, call } = memoryRegistry()
  const [first, second] = ['{"type":"object","title":"T"}', '{"title":"T","type":"object"}'].map(
    schema => ({ schemaType: 'JSON', schema }),
  )
  await add('a', first)
  expect(await call('POST /subjects/a', second)).toMatchObject({ id: 1 })
  expect(await call('POST /subjects/a/versions?normalize=true', second)).toMatchObject({ id: 1 })
  expect(await add('a', second)).toMatchObject({ id: 2 })
  await call('PUT /config', { normalize: true })
  expect(await add('b', first)).toMatchObject({ id: 2 })
})

test('metadata and rules are stored, inherited and hashed into the GUID', async () => {
  const { add, call } = memoryRegistry([stored('order', 1, 1)])
  const metadata = { properties: { b: '2', a: '1' } }
  const ruleSet = { domainRules: [{ name: 'r', kind: 'CONDITION', mode: 'WRITE', type: 'CEL' }] }
  const { guid, schema } = await add('a', { ...outer, metadata, ruleSet })
  const hashed = `${schema}Orderorder\0\0\0\x01\x01a1b2\x01rCONDITIONWRITECEL`
  expect(guid.replaceAll('-', '')).toBe(createHash('md5').update(hashed).digest('hex'))
  expect(await add('a', outer)).toMatchObject({ version: 1 })
  expect(await add('a', { metadata: { properties: { a: '3' } } })).toMatchObject({
    version: 2,
    schema,
    ruleSet,
  })
  expect(await call('GET /subjects/a/metadata?key=a&value=1')).toMatchObject({ version: 1 })
  expect(await call('POST /subjects/a', outer)).toMatchObject({ version: 2 })
})

test('version −1 makes an earlier schema the latest again', async () => {
  const { add } = memoryRegistry([stored('a', 1, 1), stored('a', 2, 2)])
  expect(await add('a', { ...nth(3), version: 5 })).toEqual(failure(42201, /next version is 3/))
  for (const _ of ['first', 'retry'])
    expect(await add('a', { ...nth(1), version: -1 })).toMatchObject({ version: 3 })
})

test('a setting that would have no effect is rejected', async () => {
  const body = { compatibility: 'FULL', alias: 'b' }
  expect(await memoryRegistry().call('PUT /config/a', body)).toEqual(failure(422, /alias/))
})

test('exactly the routes that write need more than READ', () => {
  for (const [signature, { kind }] of Object.entries(routes)) {
    const [method, path] = signature.split(' ')
    expect([signature, requiredOperation(method, path) !== 'read']).toEqual([
      signature,
      kind === 'write' || kind === 'acceptLoss',
    ])
  }
})

const padded = length => ({ schema: JSON.stringify({ type: 'string', pad: 'x'.repeat(length) }) })
const referring = subjects => ({
  schema: '"int"',
  references: subjects.map(subject => ({ name: subject, subject, version: 1 })),
})
const times = (length, create) => Array.from({ length }, (_, at) => create(at + 1))

test('the size of a subject, a version and the registry, and the range of IDs, are limited', async () => {
  const { add, call } = memoryRegistry(times(64, n => stored(`s${n}`, 1, n, padded(999_000))))
  expect(await add('x'.repeat(1000), nth(1))).toMatchObject({ version: 1 })
  expect(await add('x'.repeat(1001), nth(1))).toEqual(failure(42208))
  expect(await add('a', padded(1_000_000))).toEqual(failure(42209, /limit is 1000000/))
  expect(await add('a', padded(998_000))).toEqual(failure(42209, /limit of 64000000/))
  expect(await add('a', referring(times(5, n => `s${n}`)))).toEqual(failure(42201, /4000000 bytes/))
  expect(await call('GET /schemas')).toEqual(failure(42209, /in pages/))
  await call('DELETE /subjects/s1')
  await call('DELETE /subjects/s1?permanent=true')
  expect(await add('a', padded(998_000))).toMatchObject({ version: 1 })
  expect(await memoryRegistry([stored('a', 1, 2 ** 31 - 1)]).add('a', nth(1))).toEqual(
    failure(42205),
  )
})

test('references are limited to 1,000 and must not form a cycle', async () => {
  const chain = times(1001, n => stored(`s${n}`, 1, n, referring(n > 1 ? [`s${n - 1}`] : [])))
  const { add } = memoryRegistry([...chain, stored('loop', 1, 2000, referring(['loop']))])
  expect(await add('a', referring(['s1000']))).toMatchObject({ version: 1 })
  expect(await add('b', referring(['s1001']))).toEqual(failure(42201, /more than 1000/))
  expect(await add('b', referring(['loop']))).toEqual(failure(42201, /cycle/))
})

test('at most 50,000 subjects have their own mode', async () => {
  const mode = { mode: 'READONLY' }
  const { call } = memoryRegistry(
    times(50_000, n => record({ keytype: 'MODE', subject: `s${n}`, magic: 0 }, mode)),
  )
  expect(await call('PUT /mode/s1', mode)).toEqual(mode)
  expect(await call('PUT /mode/new', mode)).toEqual(failure(42209))
})

test('one request parses at most 32 MB of stored schemas', async () => {
  const referrers = times(40, n => stored('a', n, n + 1, referring(['large'])))
  const { call } = memoryRegistry([stored('large', 1, 1, padded(900_000)), ...referrers])
  expect(await call('GET /schemas?format=resolved')).toEqual(failure(42209, /32000000/))
  expect(await call('GET /schemas?format=resolved&limit=2')).toHaveLength(2)
})

test('a verbose compatibility check reports an invalid schema as incompatible', async () => {
  const check = query =>
    memoryRegistry().call(`POST /compatibility/subjects/a/versions${query}`, { schema: '{' })
  expect(await check('')).toEqual(failure(42201))
  expect(await check('?verbose=true')).toEqual({
    is_compatible: false,
    messages: [expect.stringMatching(/^Invalid schema/)],
  })
})

import { afterAll, beforeAll, expect, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { isolatedEnvironment } from '../../support/run.ts'

let cluster
beforeAll(async () => {
  // The flag also caps the heap of the registry's worker.
  const env = isolatedEnvironment({ NODE_OPTIONS: '--max-old-space-size=192' })
  cluster = await CliCluster.up({ port: await allocatePorts(), nodes: 1, hasRegistry: true, env })
}, 120_000)
afterAll(() => cluster.destroy())

const nested = (open, close, inner = '') => open.repeat(20_000) + inner + close.repeat(20_000)
const joined = (length, create, separator = ',') =>
  Array.from({ length }, (_, at) => create(at)).join(separator)

test.for([
  ['deep', 'AVRO', nested('{"type":"array","items":', '}', '"int"'), 42201],
  ['deep', 'JSON', nested('{"not":', '}', '{}'), 42201],
  ['deep', 'PROTOBUF', nested('message A {', '}'), 42201],
  ['deep option', 'PROTOBUF', `option (x) = ${nested('{a:', '}', '1')};`, 42201],
  ['dense', 'AVRO', `{"type":"int","x":[${joined(650_000, () => '{}')}]}`, 422],
  ['dense', 'JSON', `{"anyOf":[${joined(650_000, () => '{}')}]}`, 422],
  ['dense', 'PROTOBUF', joined(120_000, n => `message M${n}{}`, ''), 422],
  ['oversized', 'AVRO', JSON.stringify({ type: 'int', doc: 'x'.repeat(20_000_000) }), 42209],
  ['remote reference', 'JSON', '{"$ref":"http://schemas.invalid/a.json"}', 42201],
  ['missing import', 'PROTOBUF', 'import "a.proto"; message A { B b = 1; }', 42201],
])('a %s %s schema is rejected with a 192 MiB heap', async ([, schemaType, schema, code]) => {
  const response = await fetch(`${cluster.registryUrls[0]}/subjects/a/versions`, {
    method: 'POST',
    body: JSON.stringify({ schemaType, schema }),
  })
  expect(await response.text()).toContain(`{"error_code":${code}`)
  expect(cluster.complaints()).toEqual([])
})

test('concurrent large responses do not exhaust the heap', { timeout: 180_000 }, async () => {
  const statusOf = async (path: string, options = {}) => {
    const response = await fetch(cluster.registryUrls[0] + path, options)
    await response.body.cancel()
    return response.status
  }
  const schema = JSON.stringify({ type: 'int', note: '€'.padEnd(900_000) })
  const registration = { method: 'POST', body: JSON.stringify({ schema }) }
  for (let count = 0; count < 8; count++)
    expect(await statusOf(`/subjects/large-${count}/versions`, registration)).toBe(200)
  const statuses = await Promise.all(Array.from({ length: 40 }, () => statusOf('/schemas')))
  // Status 503 is the limit on unread responses.
  expect(new Set(statuses.filter(status => status !== 503))).toEqual(new Set([200]))
  expect(cluster.complaints()).toEqual([])
})

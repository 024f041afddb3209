import { readFileSync } from 'node:fs'
import { Kafka, logLevel } from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'
import { Guarantee } from '../src/checker/assertions/guarantees.ts'
import { advanceLogStart } from '../src/checker/input/input-admin.ts'
import { recordBytesMax } from '../src/checker/input/input-scenario.ts'
import { parseEffects } from '../src/checker/spec/effects.ts'
import { openContext } from '../src/checker/spec/open-context.ts'
import { readSpec } from '../src/checker/spec/read-spec.ts'
import type { EffectsCommand } from '../src/checker/spec/spec-types.ts'
import { encodeRecord } from '../src/cluster/records/record.ts'
import { startCluster } from '../src/local-cluster.ts'

const long = '9223372036854775807'
/** It is the same double as `long`. */
const neighbor = '9223372036854775806'
const copier = 'input: { topic: in, count: 2 }\nexpect: { topic: out, guarantee: at-least-once }\n'
const read = (text: string) => readSpec('spec.yaml', text)

test('the variables authenticate the first user, and configs reach the broker exactly', async () => {
  const spec = read(`${copier}
config: { log.retention.bytes: ${neighbor}, message.max.bytes: 5000 }
topics: { in: { partitions: 1, replicationFactor: 1, configs: { retention.ms: ${neighbor} } } }
security: { mechanism: SCRAM-SHA-256, users: { billing: { password: 0123 } } }`)
  expect(recordBytesMax(spec)).toBe(5000)
  await using cluster = await startCluster({ ...spec.cluster, nodes: 1 })
  const { variables } = await openContext(spec, cluster, {
    signal: new AbortController().signal,
    onStep() {},
    defer: step => onTestFinished(async () => void (await step())),
  })
  await cluster.createTopic(spec.topics[0])
  await advanceLogStart({ cluster, topic: 'in' }, [0])
  expect(variables).toMatchObject({ KAFKA_SASL_USERNAME: 'billing', KAFKA_SASL_PASSWORD: '0123' })
  const admin = new Kafka({
    brokers: cluster.brokers,
    logLevel: logLevel.NOTHING,
    ssl: { ca: readFileSync(variables['KAFKA_SSL_CA_FILE']) },
    sasl: { mechanism: 'scram-sha-256', username: 'billing', password: '0123' },
  }).admin()
  await admin.connect()
  const { resources } = await admin.describeConfigs({
    includeSynonyms: false,
    resources: [{ type: 2, name: 'in', configNames: ['retention.ms', 'retention.bytes'] }],
  })
  await admin.disconnect()
  expect(resources[0].configEntries.map(each => each.configValue)).toEqual([neighbor, neighbor])
})

test.each([
  ['config:\n  num.partition: 3', /:4:3: unknown broker config.*"num.partitions"/],
  ['config:\n  num.partitions: many', /:4:3: .*num.partitions/],
  ['config:\n  listeners: SSL://:9093', /:4:3: the test cluster sets listeners/],
  ...[
    'inter.broker.listener.name',
    'listener.security.protocol.map',
    'security.inter.broker.protocol',
  ].map(key => [`config:\n  ${key}: SSL`, /:4:3: the test cluster sets/]),
  ['config:\n  log.retention.ms: 9223372036854775808', /:4:3: .*9223372036854775808/],
  ['topics: { in: { configs: { retention.ms: 9223372036854775808 } } }', /:3:.*775808/],
  ['config:\n  sasl.enabled.mechanisms: PLAIN', /:4:3: .*Use security instead/],
  [
    'security: true\nconfig: { listener.name.sasl_ssl.sasl.enabled.mechanisms: X }',
    /:4:.*cannot offer X/,
  ],
  ['security:\n  protocol: TLS', /:4:3: .*must be one of SASL_SSL/],
  ['security:\n  protocol: SSL\n  mechanism: PLAIN', /:5:3: .*by certificate/],
  ['security:\n  users:\n    a:\n    b: { pasword: x }', /:6:5: .*use 'password'/],
  ['timeoutMs: 1000.00000000000000001', /:3:1: timeoutMs must be a whole number/],
])('%j is rejected with its position', (text, message) => {
  expect(() => read(copier + text)).toThrow(message)
})

test.each([
  'a:hunter2',
  '{ users: a:hunter2 }',
  '{ users: { a: hunter2 } }',
  '{ users: { a:hunter2 } }',
  '{ users: { a: { password:hunter2 } } }',
  '{ users: { a: { password: x,hunter2 } } }',
  '{ users: { a: { password: *hunter2 } } }',
  '{ users: { a: { password: !hunter2 } } }',
  '\n  users:\n    a:\n      password: |hunter2',
])('the error for security: %j omits the password', text => {
  expect(() => read(`${copier}security: ${text}`)).toThrow(/^spec.yaml:\d(?!.*unter2)/s)
})

test.each([long, '9007199254740993', '1700000000000.00000001'])(
  'the timestamp %s is not rounded',
  timestamp => {
    const text = copier.replace('count: 2', `records: { key: a, timestamp: ${timestamp} }`)
    expect(() => read(text)).toThrow(`an integer up to ±(2^53 − 1), got ${timestamp}`)
  },
)

test.each([
  [`where: { value.id: ${long} }, match: { id: value.id }`, '{"id":N}'],
  [`where: { key: ${long} }, match: { line: key }`, 'N'],
  [`where: { headers.h: ${long} }, match: { line: value.id }`, '[N]'],
  [`items: { id: ${long} }`, '[{"id":N}]'],
  [`items: [${long}]`, 'N'],
])('64-bit numbers are exact in %s', (fields, printed) => {
  const record = (id: string) => `{ key: ${id}, value: { id: ${id} }, headers: { h: ${id} } }`
  const { inputs, expectations, env } = read(`env: { ID: ${long} }
input: { topic: in, records: [${record(long)}, ${record(neighbor)}] }
expect: { command: rows, guarantee: exactly-once, ${fields} }`)
  const { key, value, headers } = encodeRecord(inputs[0].records[0])
  expect([env['ID'], key, headers[0].value, value].join()).toBe(
    `${long},${long},${long},{"id":${long}}`,
  )
  const [{ items, output }] = expectations
  const guarantee = new Guarantee(
    'exactlyOnce',
    items.map(({ item }) => item),
    {},
  )
  const problemsWith = (id: string) =>
    guarantee.compare(parseEffects(printed.replace('N', id), output as EffectsCommand)).problems
  expect(problemsWith(long)).toEqual([])
  expect(problemsWith(neighbor).join()).toMatch(new RegExp(`${neighbor}.*Missing.*${long}`, 's'))
})

import { readFileSync } from 'node:fs'
import { brokerConfigDef, brokerConfigs } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { TestCluster } from '@trimaran/test-support/controller/harness'

/**
 * The output of Kafka's `DynamicBrokerConfig.dynamicConfigUpdateModes()`. Other keys are read-only.
 */
const file = new URL('../../metadata/testdata/kafka-4.4.0-broker-update-modes.txt', import.meta.url)
const kafkaModes = new Map(
  readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map(line => line.split('=')),
)

async function accepts(cluster, resourceName, name, value) {
  const changes = [{ name, operation: value === null ? 'delete' : 'set', value }]
  const { resources } = await cluster.request('alterConfigs', {
    resources: [{ resourceType: 'broker', resourceName, changes }],
    validateOnly: true,
  })
  return resources[0].errorCode === 0
}

async function modeOf(cluster, name) {
  const sample = name === 'advertised.listeners' ? 'PLAINTEXT://host:9092' : '1000'
  const value = brokerConfigDef(name).defaultValue ?? sample
  if (await accepts(cluster, '', name, value)) return 'cluster-wide'
  return (await accepts(cluster, '1', name, value)) ? 'per-broker' : 'read-only'
}

test("every broker key has Kafka's update mode, except for the documented differences", async () => {
  const cluster = await TestCluster.of([1])
  const differences = {}
  for (const name of new Set([...brokerConfigs.keys(), ...kafkaModes.keys()])) {
    const mode = await modeOf(cluster, name)
    if (mode !== (kafkaModes.get(name) ?? 'read-only')) differences[name] = mode
  }
  expect(differences).toEqual({
    'advertised.listeners': 'per-broker',
    'ssl.allow.dn.changes': 'per-broker',
    'ssl.allow.san.changes': 'per-broker',
    'listener.security.protocol.map': 'read-only',
    listeners: 'read-only',
    'principal.builder.class': 'read-only',
    'sasl.jaas.config': 'read-only',
    'ssl.engine.factory.class': 'read-only',
  })
})

test.each([
  'super.users',
  'allow.everyone.if.no.acl.found',
  'node.link.secret',
  'http.token',
  'console.read.only',
  'initial.acls',
])('a dynamic %s is rejected, because access would not change, but can be deleted', async name => {
  const cluster = await TestCluster.of([1])
  for (const broker of ['', '1']) {
    expect(await accepts(cluster, broker, name, 'true')).toBe(false)
    expect(await accepts(cluster, broker, name, null)).toBe(true)
  }
})

// AlterConfigs replaces all overrides, so a client that changes one must repeat the others.
test('an access key that is already stored can be repeated, but not changed', async () => {
  const first = await TestCluster.of([1])
  const stored = { kind: 'config', resourceType: 'broker', resourceName: '' }
  const origin = { time: 0, node: 1, epoch: 1 }
  first.log.append([{ ...stored, key: 'super.users', value: 'User:old' }], origin)
  const cluster = new TestCluster({ after: first })
  cluster.activate()
  expect(await accepts(cluster, '', 'super.users', 'User:old')).toBe(true)
  expect(await accepts(cluster, '', 'super.users', 'User:new')).toBe(false)
  expect(await accepts(cluster, '1', 'super.users', 'User:old')).toBe(false)
})

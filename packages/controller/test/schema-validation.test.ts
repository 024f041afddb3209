import { errorCodes } from '@trimaran/protocol'
import { TestCluster } from '@trimaran/test-support/controller/harness'
import { expect, test } from 'vitest'

const enableKey = 'confluent.value.schema.validation'
const upgraded = { settings: [] }
const withRegistry = { ...upgraded, schemasTopic: '_schemas' }

async function setUp(second = withRegistry) {
  const cluster = await TestCluster.of([])
  await cluster.start(1, withRegistry)
  await cluster.start(2, second)
  for (const name of ['orders', '_schemas']) await cluster.topic(name, [[1, 2]])
  async function alter(values, resourceName = 'orders') {
    const changes = Object.entries(values).map(([name, value]) => ({
      name,
      operation: value === null ? 'delete' : 'set',
      value,
    }))
    const resources = [{ resourceType: 'topic', resourceName, changes }]
    const response = await cluster.request('alterConfigs', { resources, validateOnly: false })
    return response.resources[0].errorMessage
  }
  return { cluster, alter }
}

test.each([
  [{ settings: null }, 'until these brokers are upgraded: 2.'],
  [upgraded, 'Set schema.registry.listener on these brokers, and restart them: 2.'],
])('validation cannot be enabled while a broker has registered with %j', async (second, fix) => {
  const { alter } = await setUp(second)
  expect(await alter({ [enableKey]: ' TRUE' })).toContain(fix)
  expect(await alter({ [enableKey]: 'false' })).toBeNull()
})

test("the registry's own topic cannot be validated", async () => {
  const { alter } = await setUp()
  expect(await alter({ [enableKey]: 'true' }, '_schemas')).toContain('the cluster writes itself')
})

test('the two names of a setting must agree, in any spelling', async () => {
  const { alter } = await setUp()
  const strategies = (redpanda: string) => ({
    'confluent.key.subject.name.strategy':
      'io.confluent.kafka.serializers.subject.RecordNameStrategy',
    'redpanda.key.subject.name.strategy': redpanda,
  })
  expect(await alter(strategies('RecordNameStrategy'))).toBeNull()
  expect(await alter(strategies('TopicNameStrategy'))).toContain('are the same setting')
  expect(await alter(strategies('com.example.Custom'))).toContain('must be one of')
})

test('a broker of 0.7.0 cannot register while a topic has validation', async () => {
  const { cluster, alter } = await setUp()
  const { formatVersion } = cluster.image
  expect(await alter({ [enableKey]: 'true' })).toBeNull()
  expect(await cluster.register(2, { settings: null })).toMatchObject({
    errorCode: errorCodes.UNSUPPORTED_VERSION,
    errorMessage: expect.stringContaining('schema ID validation of topic orders'),
  })
  expect(await alter({ [enableKey]: null })).toBeNull()
  expect(await cluster.register(2, { settings: null })).toMatchObject({
    errorCode: errorCodes.NONE,
  })
  expect(cluster.image.formatVersion).toBe(formatVersion)
})

test('a broker that has lost its registry does not block other config changes', async () => {
  const { cluster, alter } = await setUp()
  await alter({ [enableKey]: 'true' })
  await cluster.start(2, upgraded)
  expect(await alter({ 'retention.ms': '1000' })).toBeNull()
})

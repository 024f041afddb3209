/** The registry's topic is listed, and code that deletes every listed topic costs no schema. */
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { kafkaScript } from '@trimaran/test-support/kafka-scripts/kafka-script'
import { startCluster } from '@trimaran/testkit'
import kafkajs, { Kafka, logLevel } from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'

const { ConfigResourceTypes } = kafkajs

async function start(options = {}) {
  const cluster = await startCluster({ nodes: 1, registry: true, ...options })
  onTestFinished(() => cluster.stop())
  await cluster.createTopic({ name: 'orders' })
  await cluster.createTopic({ name: '_schemas', configs: { 'cleanup.policy': 'compact' } })
  async function admin(config = {}) {
    const brokers = cluster.bootstrapServers.split(',')
    const client = new Kafka({ brokers, logLevel: logLevel.NOTHING, ...config }).admin()
    await client.connect()
    onTestFinished(() => client.disconnect())
    return client
  }
  return { cluster, admin }
}

test('kafkajs, the CLI and kafka-topics delete what they list, and the schemas stay', async () => {
  const { cluster, admin } = await start()
  const call = async (path: string, schema?: string) => {
    const request = schema ? { method: 'POST', body: JSON.stringify({ schema }) } : {}
    return (await fetch(cluster.registryUrl + path, request)).json()
  }
  const { id } = await call('/subjects/a/versions', '"int"')

  const client = await admin()
  expect((await client.listTopics()).toSorted()).toEqual(['_schemas', 'orders'])
  await expect(client.deleteTopics({ topics: await client.listTopics() })).rejects.toThrow('policy')
  expect(await client.listTopics()).toEqual(['_schemas'])

  // The other ways of emptying a topic.
  const partitions = [{ partition: 0, offset: '-1' }]
  await expect(client.deleteTopicRecords({ topic: '_schemas', partitions })).rejects.toThrow(
    'records',
  )
  const configEntries = [{ name: 'retention.ms', value: '1' }]
  const resources = [{ type: ConfigResourceTypes.TOPIC, name: '_schemas', configEntries }]
  await expect(client.alterConfigs({ validateOnly: false, resources })).rejects.toMatchObject({
    type: 'INVALID_REQUEST',
  })

  const cli = (line: string) => command(`${line} -b ${cluster.bootstrapServers}`)
  await cluster.createTopic({ name: 'orders' })
  expect((await cli('topics list --exclude-internal')).stdout).toBe('orders\n')
  expect((await cli('topics list')).stdout).toBe('_schemas\norders\n')
  expect((await cli('topics truncate _schemas --yes')).stderr).toContain('through the registry')

  const script = (line: string) =>
    kafkaScript('kafka-topics', `--bootstrap-server ${cluster.bootstrapServers} ${line}`.split(' '))
  expect((await script('--list')).stdout).toBe('_schemas\norders\n')
  expect((await script('--list --exclude-internal')).stdout).toBe('orders\n')
  expect((await script('--describe')).stdout).toContain('_schemas')
  expect((await script('--delete --topic .*')).code).toBe(0)
  expect((await script('--delete --topic _schemas')).stdout).toContain('schema.registry.listener')

  expect(cluster.topicNames()).toEqual([])
  await cluster.restart(1)
  expect(await call(`/schemas/ids/${id}`)).toMatchObject({ schema: '"int"' })
  expect(await call('/subjects/b/versions', '"long"')).toMatchObject({ id: id + 1 })
})

/** kafkajs does not return the internal flag, so this reads it from the client's metadata. */
async function isListedAsInternal(bootstrapServers: string, config = {}): Promise<boolean> {
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING, ...config })
  const createCluster = Object.getOwnPropertySymbols(kafka).find(
    ({ description }) => description === 'private:Kafka:createCluster',
  )
  const connection = kafka[createCluster]({})
  await connection.connect()
  onTestFinished(() => connection.disconnect())
  const { topicMetadata } = await connection.metadata({ topics: [] })
  return topicMetadata.find(({ topic }) => topic === '_schemas').isInternal
}

test('it is internal, but not for MirrorMaker 2, which would skip it', async () => {
  const { bootstrapServers } = (await start()).cluster
  expect(await isListedAsInternal(bootstrapServers)).toBe(true)
  const clientId = 'a->b|MirrorSourceConnector|replication-source-admin'
  expect(await isListedAsInternal(bootstrapServers, { clientId })).toBe(false)
})

test('schema.registry.topic.listed makes it ordinary for other replicators', async () => {
  const { cluster } = await start({ config: { 'schema.registry.topic.listed': 'true' } })
  expect(await isListedAsInternal(cluster.bootstrapServers)).toBe(false)
})

test('it is ordinary for a user who may not delete it, such as a backup', async () => {
  const { cluster } = await start({ security: { protocol: 'SASL_PLAINTEXT' } })
  const flags = Object.entries(cluster.credentials('admin').librdkafka).flatMap(([key, value]) => [
    '-X',
    `${key}=${value}`,
  ])
  const line = `acls deny alice delete --topic _schemas -b ${cluster.bootstrapServers}`
  expect(await command([...line.split(' '), ...flags])).toMatchObject({ code: 0 })
  const isInternalFor = (user: string) =>
    isListedAsInternal(cluster.bootstrapServers, cluster.credentials(user).kafkajs)
  expect(await isInternalFor('alice')).toBe(false)
  expect(await isInternalFor('admin')).toBe(true)
})

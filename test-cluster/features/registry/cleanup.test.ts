/** Code that deletes every listed topic works beside a registry, and costs no schema. */
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { kafkaScript } from '@trimaran/test-support/kafka-scripts/kafka-script'
import { startCluster } from '@trimaran/testkit'
import { Kafka, logLevel } from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'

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
  await client.deleteTopics({ topics: await client.listTopics() })
  expect(await client.listTopics()).toEqual([])
  await expect(client.deleteTopics({ topics: ['_schemas'] })).rejects.toThrow('policy')

  const cli = (line: string) => command(`${line} -b ${cluster.bootstrapServers}`)
  await cluster.createTopic({ name: 'orders' })
  expect((await cli('topics list --exclude-internal')).stdout).toBe('orders\n')
  expect((await cli('topics list')).stdout).toBe('_schemas\norders\n')
  expect((await cli('topics truncate _schemas --yes')).stderr).toContain('through the registry')

  const script = (line: string) =>
    kafkaScript('kafka-topics', `--bootstrap-server ${cluster.bootstrapServers} ${line}`.split(' '))
  expect((await script('--list')).stdout).toBe('orders\n')
  expect((await script('--describe')).stdout).toContain('_schemas')
  expect((await script('--delete --topic .*')).code).toBe(0)
  expect((await script('--delete --topic _schemas')).stdout).toContain('schema.registry.listener')

  expect(cluster.topicNames()).toEqual([])
  await cluster.restart(1)
  expect(await call(`/schemas/ids/${id}`)).toMatchObject({ schema: '"int"' })
  expect(await call('/subjects/b/versions', '"long"')).toMatchObject({ id: id + 1 })
})

test('MirrorMaker 2 still finds the topic, and so does any client that names it', async () => {
  const { admin } = await start()
  const mirror = await admin({ clientId: 'a->b|MirrorSourceConnector|replication-source-admin' })
  expect(await mirror.listTopics()).toContain('_schemas')
  const { topics } = await (await admin()).fetchTopicMetadata({ topics: ['_schemas'] })
  expect(topics).toMatchObject([{ name: '_schemas' }])
})

test('schema.registry.topic.listed lists it for other replicators', async () => {
  const { admin } = await start({ config: { 'schema.registry.topic.listed': 'true' } })
  expect(await (await admin()).listTopics()).toContain('_schemas')
})

test('it is listed for a user who may not delete it', async () => {
  const { cluster, admin } = await start({ security: { protocol: 'SASL_PLAINTEXT' } })
  const flags = Object.entries(cluster.credentials('admin').librdkafka).flatMap(([key, value]) => [
    '-X',
    `${key}=${value}`,
  ])
  const line = `acls deny alice delete --topic _schemas -b ${cluster.bootstrapServers}`
  expect(await command([...line.split(' '), ...flags])).toMatchObject({ code: 0 })
  const list = async (user: string) => (await admin(cluster.credentials(user).kafkajs)).listTopics()
  expect(await list('alice')).toContain('_schemas')
  expect(await list('admin')).toEqual(['orders'])
})

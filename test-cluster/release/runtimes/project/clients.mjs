// The first test of docs/testing/test-clusters.md with each client that the page names, and default
// timeouts.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { test } from 'node:test'
import { startCluster } from 'trimaran'
import { ShareConsumer } from 'trimaran/client'

// NODE_PATH names the directories of the clients, and only `require` searches it.
const require = createRequire(import.meta.url)
const { KafkaJS } = require('@confluentinc/kafka-javascript')
const platformatic = require('@platformatic/kafka')
const { Kafka } = require('kafkajs')
const groupId = 'billing'

async function forward(kafka, consumer, subscription) {
  const producer = kafka.producer()
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders', ...subscription })
  await consumer.run({
    eachMessage: ({ message: { key, value } }) =>
      producer.send({ topic: 'invoices', messages: [{ key, value }] }),
  })
}

const withConfluent = protocol => cluster => {
  const kafka = cluster.connect(KafkaJS.Kafka)
  const options = { 'group.protocol': protocol, kafkaJS: { groupId, fromBeginning: true } }
  return forward(kafka, kafka.consumer(options))
}

const withPlatformatic = groupProtocol => async cluster => {
  const producer = cluster.connect(platformatic.Producer)
  const consumer = cluster.connect(platformatic.Consumer, { groupId, groupProtocol })
  const stream = await consumer.consume({ topics: ['orders'], mode: 'earliest' })
  stream.on('data', ({ key }) => producer.send({ messages: [{ topic: 'invoices', key }] }))
}

const services = {
  kafkajs(cluster) {
    const kafka = cluster.connect(Kafka)
    return forward(kafka, kafka.consumer({ groupId }), { fromBeginning: true })
  },
  'Confluent, classic protocol': withConfluent('classic'),
  'Confluent, consumer protocol': withConfluent('consumer'),
  'Platformatic, classic protocol': withPlatformatic('classic'),
  'Platformatic, consumer protocol': withPlatformatic('consumer'),
  async ShareConsumer(cluster) {
    await cluster.configureGroup(groupId, { 'share.auto.offset.reset': 'earliest' })
    const consumer = cluster.connect(ShareConsumer, { groupId, topics: ['orders'] })
    const work = async () => {
      while (!consumer.isClosed)
        for (const record of await consumer.poll()) {
          await cluster.produce('invoices', { key: record.key })
          consumer.acknowledge(record)
        }
    }
    void work()
  },
}

const scenarios = [
  { name: 'coordinator failover', options: {}, killsCoordinator: true },
  { name: 'SCRAM over TLS', options: { nodes: 1, security: true } },
]
for (const { name, options, killsCoordinator } of scenarios)
  for (const [client, startBilling] of Object.entries(services))
    await test(`${client}: ${name}`, async () => {
      // The fixture for node:test would allow much longer waits.
      await using cluster = await startCluster(options)
      const records = [{ key: 'a', value: { total: 10 } }]
      await cluster.createTopic({ name: 'orders', partitions: 6, records })
      await cluster.createTopic({ name: 'invoices' })
      await startBilling(cluster)
      await cluster.until.members(groupId, 1)
      if (killsCoordinator) await cluster.kill(cluster.coordinatorOf(groupId))
      await cluster.until.consumed(groupId)
      assert.equal((await cluster.until.stored('invoices', 1))[0].key, 'a')
    })

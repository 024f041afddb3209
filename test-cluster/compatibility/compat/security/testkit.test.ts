/**
 * `connect` and `credentials` get real clients into each kind of secured cluster, as the user that
 * was named.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Producer, stringSerializers } from '@platformatic/kafka'
import { Kafka } from 'kafkajs'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test } from 'vitest'
import { hasKcat } from '../../../support/kcat.ts'
import { runOk } from '../../../support/run.ts'

async function send(kafka: Kafka): Promise<void> {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'kafkajs' }] })
}

test.for([
  true,
  { mechanism: 'PLAIN' },
  { mechanism: 'OAUTHBEARER' },
  { protocol: 'SASL_PLAINTEXT', mechanism: 'SCRAM-SHA-256' },
  { protocol: 'SSL' },
])('with security: %j alice writes, and bob may only read', async (security, { skip }) => {
  await using cluster = await startCluster({ security })
  await cluster.createTopic({ name: 'orders', records: [{ value: 'kit' }] })
  await send(cluster.connect(Kafka, { as: 'alice' }))
  await expect(send(cluster.connect(Kafka, { as: 'bob' }))).rejects.toThrow(/authorized/)
  const producer = cluster.connect(Producer, { as: 'alice', serializers: stringSerializers })
  await producer.send({ messages: [{ topic: 'orders', value: 'platformatic' }] })
  expect(await cluster.until.stored('orders', 3)).toHaveLength(3)
  expect(cluster.explain().refusals).toMatchObject([{ principal: 'User:bob', operation: 'WRITE' }])
  skip(!hasKcat, 'the last step needs kcat')
  const settings = Object.entries(cluster.credentials('bob').librdkafka)
  const { stdout } = await runOk('kcat', [
    ...`-C -e -q -t orders -X fetch.wait.max.ms=10 -b ${cluster.bootstrapServers}`.split(' '),
    ...settings.flatMap(([key, value]) => ['-X', `${key}=${value}`]),
  ])
  expect(stdout).toBe('kit\nkafkajs\nplatformatic\n')
})

test.each(['2020-01-01', '2050-01-01'])('tokens are valid after a jump to %s', async date => {
  await using cluster = await startCluster({ nodes: 1, security: { mechanism: 'OAUTHBEARER' } })
  await cluster.clock.jump(new Date(date))
  await cluster.createTopic({ name: 'orders', records: [{ value: 'kit' }] })
  expect(await cluster.connect(Kafka, { as: 'bob' }).admin().listTopics()).toEqual(['orders'])
})

test('a cluster on disk has the passwords and rights of its latest start', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-secured-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const options = { nodes: 1, inMemory: false, directory }
  const first = await startCluster({ ...options, security: true })
  await first.createTopic({ name: 'orders' })
  await first.stop()
  const users = { alice: { acls: [] }, bob: {} }
  await using second = await startCluster({ ...options, security: { users } })
  await send(second.connect(Kafka, { as: 'bob' }))
  await expect(send(second.connect(Kafka, { as: 'alice' }))).rejects.toThrow(/authorized/)
})

test("a user's quota slows its producer, also where the nodes authenticate each other", async () => {
  const users = { shop: { quotas: { producer_byte_rate: 50_000 } } }
  const config = { 'node.link.security': 'require' }
  await using cluster = await startCluster({ security: { users }, config })
  await cluster.createTopic({ name: 'orders' })
  const producer = cluster.connect(Kafka, { as: 'shop' }).producer()
  await producer.connect()
  // A request of this size gives its buffer to the log.
  await producer.send({ topic: 'orders', messages: [{ value: Buffer.alloc(600_000) }] })
  const beganMs = performance.now()
  await producer.send({ topic: 'orders', messages: [{ value: 'one' }] })
  expect(performance.now() - beganMs).toBeGreaterThan(300)
})

import { SchemaRegistry, SchemaType } from '@kafkajs/confluent-schema-registry'
import { Kafka } from 'kafkajs'
import { expect, testWith } from 'trimaran/vitest'

const test = testWith({ registry: true })

const total = { name: 'total', type: 'int' }
const currency = { name: 'currency', type: 'string' }

function registerOrder(registry: SchemaRegistry, fields: readonly object[]) {
  const schema = JSON.stringify({ type: 'record', name: 'Order', namespace: 'shop', fields })
  return registry.register({ type: SchemaType.AVRO, schema }, { subject: 'orders-value' })
}

test('a reader decodes an order with the schema that the producer registered', async ({
  cluster,
}) => {
  await cluster.createTopic({ name: 'orders' })
  const registry = new SchemaRegistry({ host: cluster.registryUrl })
  const { id } = await registerOrder(registry, [total])
  const producer = cluster.connect(Kafka).producer()
  await producer.connect()
  const value = await registry.encode(id, { total: 10 })
  await producer.send({ topic: 'orders', messages: [{ value }] })

  // A new client has an empty cache, so it must fetch the schema.
  const reader = new SchemaRegistry({ host: cluster.registryUrl })
  const [record] = await cluster.records('orders')
  expect(await reader.decode(Buffer.from(record!.bytes.value!))).toEqual({ total: 10 })
})

test('a new field is backward compatible only with a default', async ({ cluster }) => {
  const registry = new SchemaRegistry({ host: cluster.registryUrl })
  const first = await registerOrder(registry, [total])
  await expect(registerOrder(registry, [total, currency])).rejects.toThrow('currency')
  const second = await registerOrder(registry, [total, { ...currency, default: 'EUR' }])
  expect(second.id).not.toBe(first.id)
})

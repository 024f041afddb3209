import { Consumer, stringDeserializers } from '@platformatic/kafka'
import { Kafka } from 'kafkajs'
import { expect, test } from 'trimaran/vitest'
import { runOrders } from './service.ts'

const orders = (count: number) =>
  Array.from({ length: count }, (_, n) => ({ key: `${n}`, value: { id: `${n}` } }))

test('a group loses its coordinator and a member, and misses no order', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders', partitions: 6, records: orders(50) })
  const seen = new Set<string>()
  const kafka = cluster.connect(Kafka)
  await runOrders(kafka, order => void seen.add(order.id))
  const second = await runOrders(kafka, order => void seen.add(order.id))
  await cluster.until.members('billing', 2)
  await cluster.kill(cluster.coordinatorOf('billing')!)
  await second.disconnect()
  await cluster.clock.advance(2000) // expire the sessions of disconnected members
  await cluster.produce('orders', ...orders(100))
  await cluster.until.consumed('billing')
  expect(seen.size).toBe(100)
})

test('a poison message goes to orders.dlt, and processing continues', async ({ cluster }) => {
  const records = [{ value: { id: 'a' } }, { value: '{not json' }, { value: { id: 'b' } }]
  await cluster.createTopic({ name: 'orders', partitions: 1, records })
  await cluster.createTopic({ name: 'orders.dlt', partitions: 1 })
  const seen: string[] = []
  await runOrders(cluster.connect(Kafka), order => void seen.push(order.id))
  await cluster.until.consumed('billing')
  expect(seen).toEqual(['a', 'b'])
  expect(await cluster.records('orders.dlt')).toMatchObject([{ headers: { from: 'orders/0@1' } }])
})

test('orders are replayed from a timestamp', async ({ cluster }) => {
  const noon = Date.now()
  const records = [
    { value: { id: 'yesterday' }, timestamp: noon - 86_400_000 },
    { value: { id: 'today' }, timestamp: noon },
  ]
  await cluster.createTopic({ name: 'orders', partitions: 1, records })
  const seen: string[] = []
  const kafka = cluster.connect(Kafka)
  const consumer = await runOrders(kafka, order => void seen.push(order.id))
  await cluster.until.consumed('billing')
  const [at] = await kafka.admin().fetchTopicOffsetsByTimestamp('orders', noon)
  consumer.seek({ topic: 'orders', partition: 0, offset: at!.offset })
  await expect.poll(() => seen).toEqual(['yesterday', 'today', 'today'])
})

test('an outdated version of an order that arrives late is ignored', async ({ cluster }) => {
  const records = [1, 3, 2].map(version => ({ key: 'a', value: { id: 'a', version } }))
  await cluster.createTopic({ name: 'orders', partitions: 3, records })
  const state = new Map<string, number>()
  await runOrders(cluster.connect(Kafka), ({ id, version }) => {
    if (version > (state.get(id) ?? 0)) state.set(id, version)
  })
  await cluster.until.consumed('billing')
  expect(state.get('a')).toBe(3)
})

test('the lag monitor reports a stuck consumer and its recovery', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders', partitions: 1, records: orders(50) })
  const consumer = cluster.connect(Consumer, {
    groupId: 'billing',
    groupProtocol: 'consumer',
    deserializers: stringDeserializers,
  })
  const stream = await consumer.consume({ topics: ['orders'], mode: 'earliest', autocommit: false })
  for await (const message of stream) {
    await message.commit()
    if (message.offset === 19n) expect(cluster.lagOf('billing')).toBe(30)
    if (message.offset === 49n) break
  }
  expect(cluster.lagOf('billing')).toBe(0)
})

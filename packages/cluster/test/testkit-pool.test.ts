import { Kafka } from 'kafkajs'
import { afterEach, expect, test } from 'vitest'
import { ClusterPool } from '../src/testkit/pool.ts'

let pool = new ClusterPool()
afterEach(async () => {
  await pool.stop()
  pool = new ClusterPool()
})

const options = { nodes: 1 }

test('a cluster that is given back is lent again, as new', async () => {
  const first = await pool.acquire(options)
  await first.createTopic({ name: 'orders' })
  await first.clock.advance(5000)
  pool.release(first)
  const again = await pool.acquire(options)
  expect(again).toBe(first)
  expect(again.topicNames()).toEqual([])
  expect(again.clock.nowMs()).toBeLessThan(Date.now() + 1000)
})

test('a test that asks for other options gets another cluster', async () => {
  const first = await pool.acquire(options)
  pool.release(first)
  const other = await pool.acquire({ nodes: 1, config: { 'num.partitions': 3 } })
  expect(other).not.toBe(first)
})

test('a cluster that cannot be reset is replaced', async () => {
  const first = await pool.acquire(options)
  await first.addNode()
  pool.release(first)
  const second = await pool.acquire(options)
  expect(second).not.toBe(first)
  await second.stop()
  pool.release(second)
  const third = await pool.acquire(options)
  expect(third).not.toBe(second)
  expect(third.controller()).toBe(1)
})

test('a client that a test has left behind does not meet the next one', async () => {
  const first = await pool.acquire(options)
  const producer = new Kafka({ brokers: first.brokers, logLevel: 0 }).producer()
  await producer.connect()
  pool.release(first)
  expect(await pool.acquire(options)).not.toBe(first)
  await producer.disconnect()
})

test('with a maximum, the next one waits until a cluster is given back', async () => {
  pool = new ClusterPool(1)
  const first = await pool.acquire(options)
  const waiting = pool.acquire(options)
  const other = pool.acquire({ nodes: 1, config: { 'num.partitions': 3 } })
  expect(await Promise.race([waiting, first.createTopic({ name: 'orders' })])).toBe(undefined)
  pool.release(first)
  expect(await waiting).toBe(first)
  pool.release(first)
  expect(await other).not.toBe(first)
  expect(() => new ClusterPool(0)).toThrow('clusters: 0 is no number of clusters')
})

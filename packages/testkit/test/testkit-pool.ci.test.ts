import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Kafka } from 'kafkajs'
import { afterEach, expect, onTestFinished, test } from 'vitest'
import { ClusterPool } from '../src/runners/pool.ts'
import { startFailingConsumer } from './support/failing-consumer.ts'

let pool = new ClusterPool()
afterEach(async () => {
  await pool.stop()
  pool = new ClusterPool()
})

const options = { nodes: 1 }

test('a released cluster is reset and reused', async () => {
  const first = await pool.acquire(options)
  await first.createTopic({ name: 'orders' })
  await first.clock.advance(5000)
  pool.release(first)
  const again = await pool.acquire(options)
  expect(again).toBe(first)
  expect(again.topicNames()).toEqual([])
  expect(again.clock.nowMs()).toBeLessThan(Date.now() + 1000)
})

test('a test that requests other options gets another cluster', async () => {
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

test('a client leaked by one test does not affect the next', async () => {
  const first = await pool.acquire(options)
  const producer = new Kafka({ brokers: first.brokers, logLevel: 0 }).producer()
  await producer.connect()
  pool.release(first)
  expect(await pool.acquire(options)).not.toBe(first)
  await producer.disconnect()
})

test('with a maximum, the next test waits until a cluster is released', async () => {
  pool = new ClusterPool(1)
  const first = await pool.acquire(options)
  const waiting = pool.acquire(options)
  const other = pool.acquire({ nodes: 1, config: { 'num.partitions': 3 } })
  expect(await Promise.race([waiting, first.createTopic({ name: 'orders' })])).toBe(undefined)
  pool.release(first)
  expect(await waiting).toBe(first)
  pool.release(first)
  expect(await other).not.toBe(first)
  expect(() => new ClusterPool(0)).toThrow('clusters must be at least 1, got 0')
})

test('a finished test cannot use its cluster once the next test has it', async () => {
  const lease = await pool.lease(options)
  const cluster = lease.begin(10_000)
  const { clock, until, logDirs, consoleLink, clusterId } = cluster
  await lease.end(false)
  const next = (await pool.lease(options)).begin(10_000)
  expect(next.clusterId).toBe(clusterId)
  await expect(cluster.createTopic({ name: 'late' })).rejects.toThrow(
    'createTopic: the test has ended',
  )
  await expect(clock.advance(1)).rejects.toThrow('clock.advance: the test has ended')
  await expect(until.members('billing', 0)).rejects.toThrow('the test has ended')
  await expect(logDirs.fail(1, 'a')).rejects.toThrow('logDirs.fail: the test has ended')
  for (const call of [() => logDirs.paths(1), consoleLink])
    expect(call).toThrow('the test has ended')
  for (const call of [() => cluster.pause(1), () => cluster.brokers, () => cluster.connect(Kafka)])
    expect(call).toThrow('the test has ended')
  expect(next.topicNames()).toEqual([])
})

test('the cluster of a failed test is replaced, and the test gets its handler error', async () => {
  const lease = await pool.lease(options)
  const cluster = lease.begin(10_000)
  await cluster.createTopic({ name: 'orders', records: [{ key: 'a' }] })
  await startFailingConsumer(cluster)
  expect(await lease.end(true)).toEqual([
    expect.stringMatching(/threw TypeError: my bug, in .*failing-consumer/),
  ])
  expect((await pool.acquire(options)).clusterId).not.toBe(cluster.clusterId)
})

test('a call that a test has not awaited does not reach the next test', async () => {
  const lease = await pool.lease(options)
  const cluster = lease.begin(10_000)
  const forgotten = cluster.clock.advance(20_000).catch((error: Error) => error.message)
  await lease.end(false)
  expect((await pool.acquire(options)).clusterId).not.toBe(cluster.clusterId)
  expect(await forgotten).toContain('the cluster was stopped')
})

test('a cluster on disk that is replaced has no topic of the last test', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-pool-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const onDisk = { nodes: 1, inMemory: false, directory }
  const first = await pool.acquire(onDisk)
  await first.createTopic({ name: 'orders' })
  pool.release(first, { hasFailed: true })
  expect((await pool.acquire(onDisk)).topicNames()).toEqual([])
})

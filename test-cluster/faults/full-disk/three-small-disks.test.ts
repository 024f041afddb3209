import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { afterAll, expect, test } from 'vitest'
import { ChildCluster } from '../../support/child-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured } from '../../support/run.ts'
import { cannotMount, mountSmallDisk } from '../../support/small-disk.ts'

const place = mkdtempSync(join(tmpdir(), 'trimaran-small-'))
const cleanUps = [() => rmSync(place, { recursive: true, force: true })]
const waitOptions = { timeout: 90_000, interval: 200 }
const numPartitions = 3
const value = Buffer.alloc(100_000, 'x')

afterAll(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp()
}, 60_000)

/** Sends until stopped, ignoring errors. Records the acknowledged keys and the last error. */
function flood(producer, topic) {
  const state = { keys: new Set(), errorType: null, isStopped: false, done: null }
  let sendCount = 0
  const send = async () => {
    while (!state.isStopped) {
      // If a send spans partitions, kafkajs can drop records when a full node transfers leadership.
      const partition = sendCount++ % numPartitions
      const messages = [1, 2, 3, 4, 5].map(at => ({ key: `${sendCount}.${at}`, value, partition }))
      try {
        await producer.send({ topic, acks: -1, messages })
        for (const { key } of messages) state.keys.add(key)
      } catch (error) {
        const cause = error.cause ?? error
        if (cause.retriable) state.errorType = cause.type
        await sleep(200)
      }
    }
  }
  state.done = Promise.all([send(), send()])
  cleanUps.push(() => ((state.isStopped = true), state.done))
  return state
}

/** Reads as a new group, which has to join and to commit on the full disks. */
async function expectReadable(kafka, groupId, topic, keys) {
  const missing = new Set(keys)
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 200, retry: { retries: 10 } })
  cleanUps.push(() => consumer.disconnect())
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    eachBatch: async ({ batch }) => {
      for (const { key } of batch.messages) missing.delete(String(key))
    },
  })
  await expect.poll(() => missing.size, waitOptions).toBe(0)
  await consumer.disconnect()
}

test(
  'three nodes on 200 MB each outlive a producer that does not stop (F15)',
  { timeout: 400_000 },
  async context => {
    const disks = []
    for (const nodeId of [1, 2, 3]) {
      const disk = await mountSmallDisk(join(place, String(nodeId)), '200m')
      if (disk === null) return context.skip(cannotMount)
      cleanUps.push(disk.unmount)
      disks.push(disk)
    }
    const settingsOf = nodeId => ({ 'log.dirs': join(disks[nodeId - 1].directory, 'data') })
    const cluster = new ChildCluster({ port: await allocatePorts(), settingsOf })
    cleanUps.push(() => cluster.down())
    await cluster.launch()
    const brokers = cluster.nodes.map(({ ports }) => `127.0.0.1:${ports.client}`)
    const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING })
    const admin = kafka.admin()
    const producer = kafka.producer({
      createPartitioner: Partitioners.DefaultPartitioner,
      retry: { retries: 2 },
    })
    cleanUps.push(() => Promise.all([admin.disconnect(), producer.disconnect()]))
    await producer.connect()
    const configEntries = [{ name: 'min.insync.replicas', value: '2' }]
    const topics = ['old', 'new'].map(topic => ({
      topic,
      numPartitions,
      replicationFactor: 3,
      configEntries,
    }))
    await admin.createTopics({ topics })

    const old = flood(producer, 'old')
    await expect.poll(() => old.keys.size, waitOptions).toBeGreaterThan(1000)
    old.isStopped = true
    const endless = flood(producer, 'new')
    const untilFull = async () => {
      const fullCount = async () =>
        (await cluster.statuses()).filter(({ warnings }) => /is full/.test(warnings.join())).length
      endless.errorType = null
      await expect.poll(fullCount, waitOptions).toBeGreaterThanOrEqual(2)
      await expect.poll(() => endless.errorType, waitOptions).toBe('KAFKA_STORAGE_ERROR')
    }
    await untilFull()
    await expectReadable(kafka, 'first', 'old', old.keys)
    await expectReadable(kafka, 'first', 'new', endless.keys)
    const [{ partitions }] = await admin.fetchOffsets({ groupId: 'first', topics: ['old'] })
    expect(partitions.every(({ offset }) => Number(offset) > 0)).toBe(true)

    const countWhenFull = endless.keys.size
    await admin.deleteTopics({ topics: ['old'] })
    await expect.poll(() => endless.keys.size, waitOptions).toBeGreaterThan(countWhenFull + 500)
    await untilFull()
    expect(cluster.nodes.map(node => node.isAlive)).toEqual([true, true, true])
    measured(`${old.keys.size} and ${endless.keys.size} records of 100 kB were acknowledged`)

    // Another program also consumes the reserve, while all nodes are down.
    await Promise.all(cluster.nodes.map(node => node.kill()))
    for (const disk of disks) disk.fill()
    for (const node of cluster.nodes) node.start()
    await expect.poll(() => admin.listTopics().catch(() => []), waitOptions).toContain('new')
    await expectReadable(kafka, 'second', 'new', endless.keys)
    endless.isStopped = true
    await endless.done
    await admin.deleteTopics({ topics: ['new'] })
    await expect
      .poll(async () => (await cluster.statuses()).flatMap(({ warnings }) => warnings), waitOptions)
      .toEqual([])
    expect(cluster.nodes.map(node => node.isAlive)).toEqual([true, true, true])
  },
)

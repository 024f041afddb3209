/** A consumer that outlives its test joins the groups of the next one, and hides a dead member. */
import { Kafka } from 'kafkajs'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { type LocalCluster, startCluster } from '../src/local-cluster.ts'

let cluster: LocalCluster

beforeAll(async () => void (cluster = await startCluster({ nodes: 1 })))
afterAll(() => cluster.stop())
beforeEach(async () => {
  await cluster.reset()
  await cluster.createTopic({ name: 'orders', records: [{ value: 'a' }] })
})

async function subscribe(options = {}) {
  const consumer = cluster.connect(Kafka).consumer({ groupId: 'billing', ...options })
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  return consumer
}

/** Resolves with `stopped` if the consumer ends for good, or `running` once it has fetched. */
const outcomeOf = consumer =>
  new Promise(resolve => {
    consumer.on(consumer.events.FETCH, () => resolve('running'))
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || resolve('stopped'))
  })

const eachMessage = async () => {}

test('a kafkajs consumer that is joining its group does not outlive a reset', async () => {
  const consumer = await subscribe()
  const outcome = outcomeOf(consumer)
  const hold = cluster.holdNext({ api: 'joinGroup' })
  const running = consumer.run({ eachMessage })
  await hold.arrived
  const resetting = cluster.reset()
  hold.release()
  await Promise.all([resetting, running])
  expect(await outcome).toBe('stopped')
  expect(cluster.groupIds()).toEqual([])
})

test('a kafkajs consumer that is about to restart does not outlive a reset', async () => {
  const crashed = Promise.withResolvers<void>()
  const restart = Promise.withResolvers<boolean>()
  const restartOnFailure = () => {
    crashed.resolve()
    return restart.promise
  }
  const consumer = await subscribe({ retry: { retries: 0, restartOnFailure } })
  const outcome = outcomeOf(consumer)
  cluster.failNext({ api: 'joinGroup', error: 'REBALANCE_IN_PROGRESS' })
  const running = consumer.run({ eachMessage })
  await crashed.promise
  await cluster.reset()
  await cluster.createTopic({ name: 'orders' })
  restart.resolve(true)
  await running
  expect(await outcome).toBe('stopped')
  expect(cluster.groupIds()).toEqual([])
})

test('a closed kafkajs consumer can run again', async () => {
  const consumer = await subscribe()
  await consumer.run({ eachMessage })
  await cluster.disconnect()
  const outcome = outcomeOf(consumer)
  await consumer.connect()
  await consumer.run({ eachMessage })
  expect(await outcome).toBe('running')
  await consumer.disconnect()
})

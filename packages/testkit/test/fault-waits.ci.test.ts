/** A scenario does not wait for what cannot change its result. */
import { Kafka, logLevel } from 'kafkajs'
import { describe, expect, test } from 'vitest'
import { rebalanceAt } from '../src/checker/faults/rounds.ts'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { startCluster } from '../src/local-cluster.ts'
import { relaying, startService, stop } from './support/sweeps.ts'

/** Resolves with the duration of the application's first fetch from an empty topic. */
async function emptyFetchMs(config, clusterOptions = {}): Promise<number> {
  const fetched = Promise.withResolvers<number>()
  const handlers = service => {
    const { consumer } = service
    consumer.on(consumer.events.REQUEST, ({ payload: { apiName, duration } }) => {
      if (apiName === 'Fetch') fetched.resolve(duration)
    })
    return relaying(service)
  }
  const body = async ({ cluster, run }) => {
    await cluster.createTopic({ name: 'orders' })
    const start = () => {
      const kafka = new Kafka({ brokers: cluster.brokers, logLevel: logLevel.NOTHING })
      return startService(cluster, handlers, { kafka, ...config })
    }
    await run({ start, stop })
    await fetched.promise
  }
  await using cluster = await startCluster({ nodes: 1, ...clusterOptions })
  const [baseline] = faultTests(['a', { repeat: true }, body], clusterOptions, String)
  await baseline.run(cluster)
  return await fetched.promise
}

describe.concurrent('a fetch without records', () => {
  test('returns early, because kafkajs cannot stop or rejoin before that', async () => {
    expect(await emptyFetchMs({ maxWaitTimeInMs: 15_000 })).toBeLessThan(10_000)
  })

  test('keeps its wait if the application uses it to fill a batch', async () => {
    expect(await emptyFetchMs({ maxWaitTimeInMs: 1200, minBytes: 100 })).toBeGreaterThan(1100)
  })

  test("keeps its wait with Kafka's timing", async () => {
    expect(await emptyFetchMs({ maxWaitTimeInMs: 1200 }, { timing: 'kafka' })).toBeGreaterThan(1100)
  })
})

test('a rebalance stops awaiting a heartbeat once a whole instance has lived without one', () => {
  const [first, second] = [{ isFenced: false }, { isFenced: false }]
  const all = [first]
  let isOver: () => boolean
  const until = (condition: () => boolean) => void (isOver = condition)
  void rebalanceAt({ host: { instances: { all } }, until }, ['heartbeat'], 6000)
  // The first instance may have sent its heartbeats before the rebalance began.
  first.isFenced = true
  all.push(second)
  expect(isOver()).toBe(false)
  second.isFenced = true
  expect(isOver()).toBe(true)
})

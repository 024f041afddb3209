import { expect, test } from 'vitest'
import { Cluster, replicaConfig } from '@trimaran/test-support/replication/replica-cluster'

/**
 * Brokers 1 and 2 follow each other. Broker 1 is writing records of broker 2 when it gets one of
 * its own.
 */
async function crossing({ config = {}, held = 'writes', records = 1 } = {}) {
  const cluster = new Cluster(replicaConfig(config))
  await cluster.start([
    [1, 2, 3],
    [2, 1, 3],
  ])
  // A log's first record waits for its files.
  for (const partition of [0, 1]) await cluster.appendWithin(100, partition + 1, { partition })
  const release = cluster.node(1).disk.hold(held)
  await cluster.appendWithin(1, 2, { partition: 1, records })
  await cluster.appendWithin(1, 1)
  const ends = () => [2, 3].map(id => cluster.log(id).logEndOffset)
  return { cluster, release, ends }
}

test('a response waits only for an outgoing fetch to the same broker', async () => {
  const { cluster, release, ends } = await crossing()
  expect(ends()).toEqual([1, 2])
  release()
  await cluster.clock.run(0)
  expect(ends()).toEqual([2, 2])
})

test('a hung disk delays the response by 20 ms', async () => {
  const { cluster, ends } = await crossing()
  await cluster.clock.run(17)
  expect(ends()).toEqual([1, 2])
  await cluster.clock.run(2)
  expect(ends()).toEqual([2, 2])
})

test.each([
  ['an fsync', { config: { flushMessages: 1 }, held: 'syncs' }],
  ['a large write', { records: 2_000 }],
])('no response waits for %s', async (_, options) => {
  const { ends } = await crossing(options)
  expect(ends()).toEqual([2, 2])
})

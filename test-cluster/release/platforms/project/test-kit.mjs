import assert from 'node:assert/strict'
import { testWith } from 'trimaran/node-test'
import { globalSetup, globalTeardown } from 'trimaran/node-test/setup'
import { startCluster } from 'trimaran'
import { after, test } from 'node:test'

async function failOver(cluster) {
  await cluster.createTopic({ name: 'orders', partitions: 1, records: [{ key: 'before' }] })
  await cluster.kill(cluster.leaderOf('orders', 0))
  await cluster.produce('orders', { key: 'after' })
  const records = await cluster.records('orders')
  assert.deepEqual(
    records.map(({ key }) => key),
    ['before', 'after'],
  )
}

await globalSetup()
after(globalTeardown)

void testWith({})('a cluster in the host process fails over', ({ cluster }) => failOver(cluster))

void test('a cluster on disk fails over', async context => {
  const cluster = await startCluster({ inMemory: false, directory: 'kit data' })
  context.after(() => cluster.stop())
  await failOver(cluster)
})

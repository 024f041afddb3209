import { decodeSnapshot, encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { expect, test } from 'vitest'
import { TestCluster } from '@trimaran/test-support/controller/harness'

const current = { hasUncompactedDefault: true }

async function start(configs = {}) {
  const cluster = await TestCluster.of([])
  for (const id of [1, 2]) await cluster.start(id, current)
  await cluster.topic('orders', [[1, 2]], configs)
  return cluster
}

async function alter(cluster, resourceType, resourceName, name, value) {
  const changes = [{ name, value, operation: value === null ? 'delete' : 'set' }]
  const resources = [{ resourceType, resourceName, changes }]
  const response = await cluster.request('alterConfigs', { validateOnly: false, resources })
  expect(response.resources[0].errorCode).toBe(0)
}

/** Returns the flagged topics, which a node that loads a snapshot must agree on. */
function neverCompacted({ image }) {
  const [names, loaded] = [image, decodeSnapshot(encodeSnapshot(image), image.endOffset)].map(
    each => [...each.topicsById.values()].filter(it => it.isNeverCompacted).map(it => it.name),
  )
  expect(loaded).toEqual(names)
  return names
}

test('a new topic stays never compacted through restarts and other config changes', async () => {
  const cluster = await start({ 'cleanup.policy': 'delete' })
  await cluster.topic('prices', [[1, 2]], { 'cleanup.policy': 'delete,compact' })
  await alter(cluster, 'topic', 'orders', 'cleanup.policy', null)
  await alter(cluster, 'broker', '', 'log.cleanup.policy', 'delete')
  cluster.kill(1)
  await cluster.start(1, current)
  expect(neverCompacted(cluster)).toEqual(['orders'])
})

test.each([
  ['topic', 'orders', 'cleanup.policy', ['during', 'after']],
  ['broker', '', 'log.cleanup.policy', ['after']],
  ['broker', '2', 'log.cleanup.policy', ['after']],
])('compaction on %s "%s" clears the flag for good', async (type, name, key, expected) => {
  const cluster = await start()
  await alter(cluster, type, name, key, 'compact')
  await cluster.topic('during', [[1, 2]])
  await alter(cluster, type, name, key, null)
  await cluster.topic('after', [[1, 2]])
  expect(new Set(neverCompacted(cluster))).toEqual(new Set(expected))
})

// The field is absent with a compacting static default, or a broker or controller before 0.6.0.
test('a broker with an unknown static policy clears the flag for good', async () => {
  const cluster = await start()
  cluster.kill(2)
  await cluster.start(2)
  await cluster.topic('during', [[1, 2]])
  cluster.kill(2)
  await cluster.start(2, current)
  await cluster.topic('after', [[1, 2]])
  expect(neverCompacted(cluster)).toEqual(['after'])
})

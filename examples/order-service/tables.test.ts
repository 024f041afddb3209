import { expect, test } from 'trimaran/vitest'

test('a compacted topic keeps the latest state of each customer', async ({ cluster }) => {
  const records = ['v0', 'v1', 'v2'].map(value => ({ key: 'ada', value }))
  const configs = { 'cleanup.policy': 'compact' }
  await cluster.createTopic({ name: 'customers', partitions: 1, configs, records })
  await cluster.compact('customers')
  expect(await cluster.records('customers')).toMatchObject([{ key: 'ada', value: 'v2' }])
})

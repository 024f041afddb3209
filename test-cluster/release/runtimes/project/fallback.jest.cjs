// Runs with Jest's private state disabled.
const { beforeEach, expect, testWith } = require('trimaran/jest')

const test = testWith({ nodes: 1 })

test('a test gets its cluster, and unavailable functions explain why', async ({ cluster }) => {
  await cluster.createTopic({ name: 'orders', records: [{ key: 'a' }] })
  expect(await cluster.records('orders')).toMatchObject([{ key: 'a' }])
  expect(beforeEach).toThrow('TRIMARAN_DISABLE_PRIVATE_APIS')
}, 30_000)

import { spanSeconds, runToCompletion } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { brokerConfig } from '@trimaran/broker'
import { loadConfig } from '@trimaran/config/server-config'
import { emptyImage, Settings } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { ResponseBudget } from '../../listener/src/flow-control/response-budget.ts'
import { QuorumMetadataLog } from '../src/node/quorum/metadata-log.ts'
import { Nodes } from './support/nodes.ts'

const MiB = 1024 * 1024

async function started(overrides) {
  const nodes = new Nodes()
  const { properties } = loadConfig({ overrides })
  const node = nodes.start(1, [1], { properties })
  await nodes.run(1_000)
  return { nodes, node, properties }
}

test('a session timeout below the default heartbeat interval fences no healthy broker', async () => {
  const { nodes, node } = await started({ 'broker.session.timeout.ms': '400' })
  const before = node.image.brokers.get(1)
  await nodes.run(3_000)
  expect(before.fenced).toBe(false)
  expect(node.image.brokers.get(1)).toBe(before)
})

test.each([
  ['offsets.topic.segment.bytes', 'consumerOffsetsTopic'],
  ['transaction.state.log.segment.bytes', 'transactionStateTopic'],
  ['share.coordinator.state.topic.segment.bytes', 'shareGroupStateTopic'],
])('a small %s is reported, and its topic can be created', async (key, field) => {
  const { nodes, properties } = await started({ [key]: '1000' })
  const topic = brokerConfig(properties, {})[field]
  const topics = [{ ...topic, replicationFactor: 1, assignments: [] }]
  const response = await nodes.callController(1, 'createTopics', { validateOnly: true, topics })
  expect(response.topics[0].errorCode).toBe(0)
  expect(nodes.logged.filter(each => each.key === key)).toMatchObject([{ limit: MiB }])
})

test.each([
  [10 * MiB, 50_000],
  [20 * MiB, 50_000],
  [200 * MiB, 500_000],
])('with %d bytes between snapshots, one is taken after %d small entries', (bytes, expected) => {
  const key = 'metadata.log.max.record.bytes.between.snapshots'
  let hasSnapshot = false
  const raft = { saveSnapshot: () => (hasSnapshot = true) }
  const loader = { applyInSteps: () => [], image: emptyImage }
  const settings = new Settings(new Map([[key, String(bytes)]]))
  const log = new QuorumMetadataLog(raft, loader, {}, settings, new SimClock())
  const payload = new Uint8Array(100)
  const commit = offset => runToCompletion(log.committed([{ offset, payload }], offset + 1))
  for (let offset = 1; offset < expected; offset++) commit(offset)
  expect(hasSnapshot).toBe(false)
  commit(expected)
  expect(hasSnapshot).toBe(true)
})

test('under a memory limit, the reported fetch size is what the listener grants', async () => {
  const overrides = { 'fetch.max.bytes': String(2 * MiB), 'memory.limit.bytes': String(192 * MiB) }
  const { nodes } = await started(overrides)
  const budget = new ResponseBudget(loadConfig({ overrides }).limits.unreadResponseMaxBytes)
  const logged = nodes.logged.filter(({ key }) => key === 'fetch.max.bytes')
  expect(logged).toMatchObject([{ limit: budget.grantableBytes(2 * MiB) }])
})

test('a node reports a segment size above 1/32 of its volume', async () => {
  const nodes = new Nodes()
  const size = { totalBytes: 3200 * MiB, usableBytes: 3000 * MiB }
  nodes.machine(1).disk.volume = () => Promise.resolve(size)
  const { properties } = loadConfig({ overrides: { 'log.segment.bytes': String(200 * MiB) } })
  nodes.start(1, [1], { properties })
  await nodes.run(2_000)
  const logged = nodes.logged.filter(({ key }) => key === 'log.segment.bytes')
  expect(logged).toMatchObject([{ limit: 100 * MiB }])
})

test('the request budget and the quota windows have their documented minimums', () => {
  const { limits } = loadConfig({ overrides: { 'queued.max.request.bytes': '1000' } })
  expect(limits.queuedMaxBytes).toBe(MiB)
  expect([1, 2, 3].map(count => spanSeconds(count, 5))).toEqual([5, 5, 10])
})

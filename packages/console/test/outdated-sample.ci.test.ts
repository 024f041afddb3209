import { ConnectionError } from '@trimaran/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { AuthorizedView } from '../src/authorized-view.ts'
import { buildNodeRows } from '../src/nodes/rows.ts'
import { createSampler } from '../src/sampler.ts'

const broker = { nodeId: 1, host: 'node1', port: 9092, rack: null, isFenced: false }
const facts = {
  brokerState: 'RUNNING',
  disk: { state: 'hasRoom', totalBytes: -1 },
  logDirs: [],
  unreachable: [],
  quorum: {
    role: 'leader',
    epoch: 1,
    leaderId: 1,
    voters: [{ nodeId: 1 }, { nodeId: 2 }],
    followers: [{ nodeId: 2, logEndOffset: 9, fetchedAgoMs: 100 }],
  },
}

test.each([
  [1000, [1, 2]],
  [20_000, [1]],
])("if a busy node's report is %i ms old, the nodes %j are up", (ageMs, upIds) => {
  const node = { facts, isUnresponsive: false, requestedMs: 0, rates: {}, topics: new Map() }
  const nodes = new Map([[1, node]])
  const sample = { timeMs: ageMs, brokers: [broker], nodes, unresponsive: [], busy: [1], stale: [] }
  const view = new AuthorizedView(
    { nodeHistory: () => undefined },
    { ...sample, quorum: null },
    { metadata: { topics: [] }, seesCluster: true, seesConfigs: true },
    new Map(),
  )
  const rows = buildNodeRows(view).filter(({ state }) => state.health === 'up')
  expect(rows.map(({ nodeId }) => nodeId)).toEqual(upIds)
})

test.each([
  ['is unknown if the sample predates a failover', false, [2], null],
  ['is known once the sample includes the failover', true, [2], 78],
  ['is known if only a follower is unresponsive', false, [], 78],
])('a record count %s', (_, isFenced, offlineReplicas, records) => {
  const reported = { topicId: 'id', leaderRecords: 78, underMinIsr: [], addingReplicas: [] }
  const node = {
    isUnresponsive: false,
    rates: { topics: new Map([['orders', {}]]) },
    topics: new Map([['orders', reported]]),
  }
  const brokers = [broker, { ...broker, nodeId: 2, isFenced }]
  const view = new AuthorizedView(
    {},
    { brokers, nodes: new Map([[1, node]]), unresponsive: [2] },
    { metadata: { topics: [] } },
    new Map(),
  )
  const partitions = [{ leaderId: 1, replicaNodes: [2, 1], isrNodes: [1], offlineReplicas }]
  expect(view.statsOf({ name: 'orders', topicId: 'id', partitions }).records).toBe(records)
})

test.each([
  ['busy', async () => {}],
  ['unresponsive', () => Promise.reject(new ConnectionError('the probe timed out'))],
])('a probe decides that a node is %s when its request times out', async (state, probe) => {
  const timeOut = () => Promise.reject(new ConnectionError('the request timed out'))
  const page = { errorCode: 0, node: facts, traffic: null, topics: [], nextCursor: null }
  const request = vi.fn<() => Promise<object>>(timeOut).mockResolvedValueOnce(page)
  const connection = { versionOf: () => 0, request, probe, close: vi.fn<() => void>() }
  const withoutApis = async () => ({ versionOf: () => null })
  const client = {
    quickestBroker: withoutApis,
    broker: withoutApis,
    metadata: async () => ({ brokers: [broker] }),
    nodeAt: async () => connection,
    learn() {},
    doubt() {},
  }
  const stopped = new AbortController()
  onTestFinished(() => stopped.abort())
  const sampler = createSampler({ client, signal: stopped.signal })
  const first = await sampler.latest()
  expect(first.nodes.get(1)).toMatchObject({ isUnresponsive: false })
  await expect.poll(() => sampler.latest(), { timeout: 5000 }).not.toBe(first)
  const sample = await sampler.latest()
  expect(sample).toMatchObject({ busy: [], unresponsive: [], [state]: [1] })
  // The previous response is at least as old as the timeout, and must not count as live.
  expect([...sample.nodes.values()].filter(node => !node.isUnresponsive)).toEqual([])
  expect(connection.close).toHaveBeenCalled()
})

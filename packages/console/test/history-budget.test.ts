import { expect, onTestFinished, test } from 'vitest'
import { AuthorizedView } from '../src/authorized-view.ts'
import { startGroupMonitor } from '../src/groups/group-monitor.ts'
import { createSampler } from '../src/sampler.ts'

const MiB = 1024 * 1024
/** The console's share of the smallest recommended memory limit, 192 MiB. */
const smallShareBytes = 9.6 * MiB

function scopeOf(client: object, memoryBytes: number) {
  const stopped = new AbortController()
  onTestFinished(() => stopped.abort())
  return { client, memoryBytes, signal: stopped.signal }
}

/** Samples a node on which every topic has traffic, and returns the record rates of each. */
async function chartsOf(topicCount: number, memoryBytes: number) {
  const meter = { count: 1, rates: [7] }
  const traffic = { messagesIn: meter, bytesIn: meter, bytesOut: meter }
  const topics = Array.from({ length: topicCount }, (_, at) => ({
    name: `topic-${at}`,
    topicId: `id-${at}`,
    traffic,
  }))
  const page = { errorCode: 0, node: null, traffic, topics, nextCursor: null }
  const withoutApis = async () => ({ versionOf: () => null })
  const client = {
    quickestBroker: withoutApis,
    broker: withoutApis,
    metadata: async () => ({ brokers: [{ nodeId: 1, host: 'node1', port: 9092 }] }),
    nodeAt: async () => ({ versionOf: () => 0, request: async () => page }),
    learn() {},
  }
  const sampler = createSampler(scopeOf(client, memoryBytes))
  const view = new AuthorizedView(sampler, await sampler.latest(), { metadata: { topics } })
  return topics.map(topic => view.topicRateSeries(topic, 60_000, 12).records)
}

test('charts use a fraction of a small memory share, and the other topics are unknown', async () => {
  const charts = await chartsOf(2000, smallShareBytes)
  const keptCount = charts.filter(points => points.at(-1) === 7).length
  expect(keptCount).toBeGreaterThan(100)
  expect(keptCount * 3 * 720 * Float32Array.BYTES_PER_ELEMENT).toBeLessThan(smallShareBytes / 8)
  // An empty series would mean that the topic has had no traffic.
  expect(charts.slice(keptCount)).toEqual(Array(2000 - keptCount).fill([null, null]))
})

test('the largest share has room for the charts of 2,000 topics', async () => {
  const charts = await chartsOf(2001, 256 * MiB)
  expect(charts.map(points => points.at(-1))).toEqual([...Array(2000).fill(7), null])
})

test('a small share lowers the resolution of the lag history, but keeps every group', () => {
  const { history } = startGroupMonitor(scopeOf({}, smallShareBytes))
  const groupsAt = (end: number) =>
    Array.from({ length: 3000 }, (_, at) => ({
      groupId: `group-${at}`,
      members: [],
      partitions: [{ topic: 'orders', partition: 0, offset: 0, start: 0, stable: end, end }],
    }))
  for (let round = 1; round <= 12; round++) history.record(groupsAt(3 * round), 3000 * round)
  expect(history.pointCount * 60).toBeLessThan(smallShareBytes / 8)
  expect(history.trend('group-2999', ['orders'], 36_000).lagPerSecond).toBeCloseTo(1, 1)
  expect(history.stalledMs('group-2999', groupsAt(36)[0].partitions[0], 36_000)).toBe(33_000)
})

import { setImmediate } from 'node:timers/promises'
import { ConnectionError } from '@trimaran/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { collectGarbage } from '../../runtime/src/heap-memory.ts'
import { AuthorizedView } from '../src/authorized-view.ts'
import { rateSpanMs } from '../src/rates.ts'
import { createSampler, sampleAgeMaxMs } from '../src/sampler.ts'
import { seriesStepMs } from '../src/time-series.ts'
import { buildMeterRows } from '../src/traffic.ts'

const brokers = [1, 2].map(nodeId => ({ nodeId, host: `node${nodeId}`, port: 9092 }))
const topics = Object.entries({ local: [1], idle: [1], spread: [1, 2] }).map(([name, leaders]) => ({
  name,
  topicId: name,
  errorCode: 0,
  partitions: leaders.map(leaderId => ({
    leaderId,
    replicaNodes: [1, 2],
    isrNodes: [1, 2],
    offlineReplicas: [],
  })),
}))

const [local, idle, spread] = topics
const none = { count: 0, rates: [] }
const endMs = 6 * seriesStepMs

/** Samples a cluster in which each leader gets ten records per second, and node 2 has an outage. */
async function sampleOutage({
  fromMs = 2 * seriesStepMs,
  toMs = Infinity,
  untilMs = endMs,
  listTopics = async (): Promise<object> => ({ topics }),
}) {
  vi.useFakeTimers({ toFake: ['Date'], now: 0 })
  const stopped = new AbortController()
  onTestFinished(() => {
    stopped.abort()
    vi.useRealTimers()
  })
  const describeNode = (nodeId: number) => ({
    errorCode: 0,
    node: null,
    traffic: null,
    nextCursor: null,
    topics: topics.map(({ name, topicId, partitions }) => {
      const activeMs = name === 'idle' ? Math.min(Date.now(), Math.max(0, fromMs)) : Date.now()
      const isLeader = partitions.some(({ leaderId }) => leaderId === nodeId)
      const meter = { count: isLeader ? activeMs / 100 : 0, rates: [] }
      const errors = { bytesRejected: none, failedProduceRequests: none, failedFetchRequests: none }
      const traffic = { messagesIn: meter, bytesIn: meter, bytesOut: meter, ...errors }
      return { name, topicId, traffic, underMinIsr: [], addingReplicas: [] }
    }),
  })
  const withoutApis = async () => ({ versionOf: () => null })
  const client = {
    quickestBroker: withoutApis,
    broker: withoutApis,
    metadata: async names => (names === null ? listTopics() : { brokers }),
    async nodeAt({ nodeId }) {
      if (nodeId === 2 && Date.now() > fromMs && Date.now() < toMs)
        throw new ConnectionError('refused')
      return { versionOf: () => 0, request: async () => describeNode(nodeId) }
    },
    learn() {},
    doubt() {},
  }
  const sampler = createSampler({ client, signal: stopped.signal })
  let sample = await sampler.latest()
  while (Date.now() < untilMs) {
    vi.setSystemTime(Date.now() + sampleAgeMaxMs)
    sample = await sampler.latest()
  }
  const view = new AuthorizedView(sampler, sample, { metadata: { topics } }, new Map())
  const charts = topics.map(topic => view.topicRateSeries(topic, 60_000, 100).records)
  return {
    view,
    sample,
    charts,
    before: charts.map(points => points[1]),
    after: charts.map(points => points.at(-1)),
    rates: topics.map(topic => view.statsOf(topic).rates.records),
  }
}

test('only the topics of an unresponsive leader have unknown rates, and a gap', async () => {
  const { view, before, after, rates } = await sampleOutage({})
  expect(before).toEqual([10, 10, 20])
  expect(after).toEqual([10, 0, null])
  expect(rates).toEqual([10, 0, null])
  expect(view.totalRates([local, idle]).records).toBe(10)
  expect(view.totalRates(topics).records).toBeNull()
  expect(view.totalRecordSeries([local, idle], endMs).at(-1)).toBe(10)
  expect(view.totalRecordSeries(topics, endMs).at(-1)).toBeNull()
  // The preview of a deletion must still warn about them.
  expect(topics.map(topic => view.statsOf(topic).hasWrites)).toEqual([true, false, true])
})

test('the average rates and totals of a topic with an unresponsive leader are unknown', async () => {
  const { view } = await sampleOutage({})
  const [known, unknown] = [local, spread].map(topic => {
    const { traffic, isTrafficKnown } = view.statsOf(topic)
    return buildMeterRows(traffic, isTrafficKnown)
  })
  expect(known[0]).toMatchObject({ name: 'messagesIn', count: endMs / 100 })
  expect(new Set(unknown.flatMap(({ count, rates }) => [count, ...rates]))).toEqual(new Set([null]))
})

test('a total has a gap if the console starts during the outage of a leader', async () => {
  const { view } = await sampleOutage({ fromMs: -1 })
  expect(view.totalRecordSeries([local], endMs).at(-1)).toBe(10)
  expect(new Set(view.totalRecordSeries([local, spread], endMs))).toEqual(new Set([null]))
})

test('a chart that begins after an outage does not show the topic as idle during it', async () => {
  const { charts } = await sampleOutage({ fromMs: -1, toMs: 3 * seriesStepMs })
  expect(charts[2].slice(0, 3)).toEqual([null, null, null])
  expect(charts[2].at(-1)).toBe(20)
})

test("after a failover, rates are unknown while they lack the former leader's", async () => {
  const { sample } = await sampleOutage({ fromMs: endMs - 1 })
  const partitions = spread.partitions.map(each => ({ ...each, leaderId: 1 }))
  const failedOver = [local, { ...spread, partitions }]
  const ratesAt = (timeMs: number) => {
    const metadata = { topics: failedOver }
    const view = new AuthorizedView({}, { ...sample, timeMs }, { metadata }, new Map())
    return failedOver.map(topic => view.statsOf(topic).rates.records)
  }
  expect(ratesAt(endMs)).toEqual([10, null])
  expect(ratesAt(endMs + rateSpanMs)).toEqual([10, 10])
})

test('the rates of a busy leader that has not responded yet are unknown', async () => {
  const { sample } = await sampleOutage({ fromMs: -1 })
  const busy = { ...sample, unresponsive: [], busy: [2] }
  const view = new AuthorizedView({}, busy, { metadata: { topics } }, new Map())
  expect(topics.map(topic => view.statsOf(topic).rates.records)).toEqual([10, 0, null])
})

test.for([
  ['fails', () => Promise.reject(new ConnectionError('timed out'))],
  ['hangs', () => new Promise(() => {})],
])('every chart has a gap if the request for the leaders %s', async ([, listTopics]) => {
  expect((await sampleOutage({ listTopics })).after).toEqual([null, null, null])
})

test('the listing of all partitions is released after the outage', async () => {
  const listings: WeakRef<object>[] = []
  const listTopics = async () => {
    const listing = [...topics]
    listings.push(new WeakRef(listing))
    return { topics: listing }
  }
  const { view } = await sampleOutage({ toMs: endMs, untilMs: 2 * endMs, listTopics })
  const retainedCount = async () => {
    await setImmediate()
    await collectGarbage('regular')
    return listings.filter(each => each.deref() !== undefined).length
  }
  expect(listings).not.toEqual([])
  await expect.poll(retainedCount, { timeout: 5000 }).toBe(0)
  // The sampler is still in use.
  expect(view.statsOf(spread).rates.records).toBe(20)
})

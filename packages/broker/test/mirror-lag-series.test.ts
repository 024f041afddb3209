import { collectText } from '@trimaran/common/metrics'
import { itemSeriesMax } from '@trimaran/common/metrics/item-series'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { consumerOffsetsTopic } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { writeMirrorMetrics } from '../src/mirror/lag-series.ts'

const nowMs = 1_000_000

const topic = (name: string, partitionCount = 1, state = 'mirroring', details = '') => ({
  name,
  partitions: Array.from({ length: partitionCount }),
  mirror: { state, details },
})

const observed = (lag: number, ageSeconds: number, more = {}) => ({
  sourceEndOffset: 10 + lag,
  copiedOffset: 10,
  observedAtMs: nowMs - ageSeconds * 1000,
  groupOffsetsAtMs: nowMs - (ageSeconds + 1) * 1000,
  ...more,
})

/** `read` returns a partition's observation, or an error code. */
function scrape(topics, read, internalTopics = [consumerOffsetsTopic]) {
  const fetchOffsets = ({ topics: [{ name, partitions }] }) => {
    const found = read(name, partitions[0])
    if (typeof found === 'number') return { errorCode: found, topics: [] }
    return { errorCode: 0, topics: [{ partitions: [{ metadata: JSON.stringify(found) ?? '' }] }] }
  }
  const sources = { image: { topicsByName: new Set(internalTopics) }, groups: { fetchOffsets } }
  const text = collectText(write => writeMirrorMetrics(write, sources, topics, nowMs))
  return Object.fromEntries(
    Array.from(readPrometheusText(text), ([name, { samples }]) => [
      name.replace('trimaran_mirror_', ''),
      Object.fromEntries(samples.map(each => [[...each.labels.values()].join('-'), each.value])),
    ]),
  )
}

test('a topic has the ages of its oldest partition', () => {
  const observations = [observed(5, 300, { stop: 'corrupt' }), observed(0, 2)]
  expect(scrape([topic('a', 2)], (_, partition) => observations[partition])).toEqual({
    lag_offsets: { 'a-0': 5, 'a-1': 0 },
    source_end_offset: { 'a-0': 15, 'a-1': 10 },
    copied_offset: { 'a-0': 10, 'a-1': 10 },
    lag_age_seconds: { a: 300 },
    group_offsets_age_seconds: { a: 301 },
    stopped_partitions: { a: 1 },
  })
})

test('a copier that has never reported causes an infinite age, and no lag of 0', () => {
  const topics = [topic('a'), topic('b', 1, 'preparing')]
  const withoutCoordinator = scrape(topics, () => errorCodes.NOT_COORDINATOR, [])
  for (const series of [scrape(topics, () => undefined), withoutCoordinator]) {
    expect(series.lag_age_seconds).toEqual({ a: Infinity, b: Infinity })
    expect(series.lag_offsets).toEqual({})
  }
})

test('topics that need no copier have no series', () => {
  const states = ['none', 'promoted', 'frozen', 'returned', 'unconfirmed', 'suspended']
  const topics = states.map(state => topic(state, 1, state))
  topics.push(topic('promoting', 1, 'mirroring', '{"step":"promoting"}'))
  expect(scrape(topics, () => observed(5, 300))).toEqual({})
})

test('a broker reports nothing unless it is the coordinator for the whole scan', () => {
  const read = name => (name === 'a' ? observed(1, 1) : errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
  expect(scrape([topic('a'), topic('b')], read)).toEqual({})
})

test('above the series limit, offsets are summed and the oldest age remains', () => {
  const count = itemSeriesMax + 1
  const read = (name, partition) => observed(2, name === 't7' || partition === 7 ? 300 : 1)
  expect(scrape([topic('a', count)], read)).toMatchObject({
    lag_offsets: { a: 2 * count },
    lag_age_seconds: { a: 300 },
  })
  const topics = Array.from({ length: count }, (_, index) => topic(`t${index}`))
  const { lag_offsets: lags, lag_age_seconds: ages } = scrape(topics, read)
  expect([lags, ages]).toEqual([{ '': 2 * count }, { '': 300 }])
})

test('a topic that the source has deleted is stopped, but does not fall behind', () => {
  expect(scrape([topic('a')], () => observed(5, 300, { stop: 'deleted' }))).toMatchObject({
    lag_age_seconds: { a: 0 },
    group_offsets_age_seconds: { a: 0 },
    stopped_partitions: { a: 1 },
  })
})

import { collectText, SeriesLimit, writeFamilies } from '@trimaran/common/metrics'
import { itemSeriesMax } from '@trimaran/common/metrics/item-series'
import { expect, test } from 'vitest'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { writeGroupMetrics } from '../src/metrics/group-series.ts'
import { BrokerMetrics } from '../src/metrics/metrics.ts'
import { writePartitionMetrics } from '../src/metrics/partition-series.ts'
import type { HostedPartition } from '../../replication/src/types.ts'

const partitionMetricsText = (...args) =>
  collectText(write => writePartitionMetrics(write, ...args))

const groupMetricsText = (...args) => collectText(write => writeGroupMetrics(write, ...args))

const hosted = (topicName: string, partition: number, isLeader = true): HostedPartition => ({
  topicId: topicName,
  topicName,
  partition,
  role: isLeader ? 'leader' : 'follower',
  leader: isLeader ? 1 : 2,
  leaderEpoch: 0,
  isr: [1, 2],
  isrState: 'committed',
  replicas: [1, 2, 3],
  effectiveMinIsr: 2,
  highWatermark: 10,
  lastStableOffset: 10,
  logStartOffset: 3,
  logEndOffset: 12,
  sizeBytes: 100,
  producer: () => undefined,
  openTransactions: () => [],
})

const valuesIn = (text: string, name: string): readonly (readonly [string, number])[] =>
  (readPrometheusText(text).get(name)?.samples ?? []).map(({ labels, value }) => [
    [...labels.values()].join(' '),
    value,
  ])

test('a partition is reported by its leader, and its log by every replica', () => {
  const text = partitionMetricsText([hosted('orders', 0), hosted('orders', 1, false)])
  expect(valuesIn(text, 'kafka_log_log_size')).toEqual([
    ['orders 0', 100],
    ['orders 1', 100],
  ])
  const reported = (name: string) => valuesIn(text, name)
  expect(reported('kafka_topic_partition_current_offset')).toEqual([['orders 0', 10]])
  expect(reported('kafka_topic_partition_oldest_offset')).toEqual([['orders 0', 3]])
  expect(reported('kafka_topic_partition_leader_is_preferred')).toEqual([['orders 0', 1]])
  expect(reported('kafka_cluster_partition_underreplicated')).toEqual([['orders 0', 1]])
  expect(reported('kafka_cluster_partition_underminisr')).toEqual([['orders 0', 0]])
  expect(reported('kafka_cluster_partition_atminisr')).toEqual([['orders 0', 1]])
})

test('ten thousand partitions are added up by topic, and those of too many topics all together', () => {
  const ofTopics = (count: number): string =>
    partitionMetricsText(
      Array.from({ length: 10_000 }, (_, at) => hosted(`topic-${at % count}`, at)),
    )
  const some = ofTopics(100)
  expect(valuesIn(some, 'kafka_log_log_size')).toHaveLength(100)
  expect(valuesIn(some, 'kafka_log_log_size')[7]).toEqual(['topic-7', 10_000])
  expect(valuesIn(some, 'kafka_topic_partition_leader')).toEqual([])
  expect(some.length).toBeLessThan(100_000)
  expect(valuesIn(ofTopics(10_000), 'kafka_topic_partition_replicas')).toEqual([['', 30_000]])
})

test('an unknown lag is NaN and has no sum, and a deleted topic has no lag', () => {
  const committed = (offset: number) => ({
    offset,
    leaderEpoch: 0,
    metadata: '',
    commitTimestampMs: 0,
    expireTimestampMs: -1,
  })
  const offsets = new Map([
    ['orders', new Map([0, 1].map(partition => [partition, committed(4)]))],
    ['words', new Map([[0, committed(30)]])],
    ['deleted', new Map([[0, committed(1)]])],
  ])
  const ends = new Map([
    ['orders 0', 10],
    ['orders 1', Number.NaN],
    ['words 0', 25],
  ])
  const text = groupMetricsText(
    [{ groupId: 'b"g', memberCount: 2, offsets }],
    (topic, partition) => ends.get(`${topic} ${partition}`) ?? null,
  )
  expect(valuesIn(text, 'kafka_consumergroup_lag')).toEqual([
    ['b\\"g orders 0', 6],
    ['b\\"g orders 1', Number.NaN],
    ['b\\"g words 0', 0],
  ])
  expect(valuesIn(text, 'kafka_consumergroup_lag_sum')).toEqual([['b\\"g words', 0]])
  expect(valuesIn(text, 'kafka_consumergroup_current_offset_sum')).toEqual([
    ['b\\"g orders', 8],
    ['b\\"g words', 30],
    ['b\\"g deleted', 1],
  ])
  expect(valuesIn(text, 'trimaran_consumergroup_unknown_lags')).toEqual([['', 1]])
  expect(valuesIn(text, 'kafka_consumergroup_members')).toEqual([['b\\"g', 2]])
})

test('counters have their other names per topic while the topics are not too many', () => {
  const metrics = new BrokerMetrics()
  const other = 'kafka_server_brokertopicmetrics_messagesinpersec'
  for (let topic = 0; topic < itemSeriesMax - 1; topic++) metrics.forTopic(`t${topic}`)
  metrics.allTopics.messagesIn.add(7)
  expect(valuesIn(metrics.registry.prometheusText(), other)).toHaveLength(itemSeriesMax)
  metrics.forTopic('one more')
  expect(valuesIn(metrics.registry.prometheusText(), other)).toEqual([['', 7]])
})

const range = (length: number) => Array.from({ length }, (_, at) => at)
const groupsOf = (groups: number, topics: number, partitions: number) => {
  const committed = new Map(range(partitions).map(at => [at, { offset: 4 }]))
  const offsets = new Map(range(topics).map(at => [`t${at}`, committed]))
  return range(groups).map(at => ({ groupId: `g${at}`, memberCount: 1, offsets }))
}

test.each([
  [[10, 10, 10], 1000, ['g9 t9 9', 6]],
  [[7, 11, 13], 77, ['g6 t10', 78]],
  [[100, 10, 2], 1000, ['g99 t9', 12]],
  [[1000, 2, 2], 2000, ['g999 t1', 12]],
  [[1001, 1, 2], 1001, ['g1000 t0', 12]],
])('the lag of %j groups, topics and partitions has %i series', (sizes, count, last) => {
  const lags = valuesIn(
    groupMetricsText(groupsOf(...sizes), () => 10),
    'kafka_consumergroup_lag',
  )
  expect([lags.length, lags.at(-1)]).toEqual([count, last])
})

test.each([
  [2000, 2000, []],
  [
    1999,
    1,
    ['kafka_log_log_size', 'kafka_cluster_partition_replicascount', 'kafka_consumergroup_lag'],
  ],
])('a limit of %i leaves %i series, and records the metrics above it', (max, count, exceededBy) => {
  const limit = new SeriesLimit(max)
  const text =
    partitionMetricsText(
      range(2000).map(at => hosted('orders', at)),
      limit,
    ) + groupMetricsText(groupsOf(1, 1, 2000), () => 10, limit)
  expect(valuesIn(text, 'kafka_log_log_size')).toHaveLength(count)
  expect(valuesIn(text, 'kafka_consumergroup_lag')).toHaveLength(count)
  expect(limit).toMatchObject({ needed: 2000, exceededBy })
})

test.each([
  [5000, 2, 2],
  [1, 20_000, 1],
  [1, 1, 20_000],
])('a step reads few offsets of %i groups, %i topics and %i partitions', (...sizes) => {
  const counts = [0]
  for (const _ of writeGroupMetrics(
    () => {},
    groupsOf(...sizes),
    () => counts[counts.length - 1]++,
  ))
    counts.push(0)
  expect(counts.reduce((sum, count) => sum + count)).toBe(20_000)
  expect(Math.max(...counts)).toBeLessThanOrEqual(256)
})

test('a topic that is recreated during a scrape has no duplicate series', () => {
  const metrics = new BrokerMetrics()
  for (const at of range(200)) metrics.forTopic(`t${at}`)
  let text = ''
  for (const _ of writeFamilies(part => (text += part), metrics.registry.families)) {
    metrics.topicDeleted('t0')
    metrics.forTopic('t0')
  }
  expect(valuesIn(text, 'kafka_server_brokertopicmetrics_messagesin_total')).toHaveLength(201)
})

/**
 * Presents the broker's metrics as JMX beans, with the object names and attributes that Kafka uses.
 */
import type { Steps } from '@trimaran/common'
import {
  type Family,
  Histogram,
  type MetricsRegistry,
  quantiles,
  type Series,
  MetricReader,
} from '@trimaran/common/metrics'
import type { PerItemGauge } from '@trimaran/common/metrics/item-series'
import type { HostedPartition } from '@trimaran/replication'
import type { Broker } from '../broker.ts'
import { leaderFamilies, logFamilies, toLeaderPartition } from './partition-series.ts'

export type BeanValue = number | string | { readonly [item: string]: number }

/** A metric in Kafka's JMX form: the parts of its object name, and lazily computed attributes. */
export interface Bean {
  readonly domain: string
  readonly properties: readonly (readonly [key: string, value: string])[]
  /** Runs the scans that `attributes` needs. */
  readonly prepare?: () => Steps
  readonly attributes: () => Readonly<Record<string, BeanValue>>
}

export function* registryBeans(
  registry: Pick<MetricsRegistry, 'families'>,
  reader = new MetricReader(),
): Generator<Bean> {
  const kafkaMetricsByType = new Map<string, Family[]>()
  for (const family of registry.families) {
    const { domain, type, name } = family.name
    if (type.includes('-')) {
      const key = `${domain}:${type}`
      kafkaMetricsByType.set(key, [...(kafkaMetricsByType.get(key) ?? []), family])
      continue
    }
    for (const series of Array.from(family.series.values())) {
      const labels = Object.entries(series.labels).map(([label, value]): [string, string] => [
        label === 'clientid' ? 'clientId' : label,
        value,
      ])
      yield {
        domain,
        properties: [['type', type], ['name', name], ...labels],
        prepare: () => reader.prepare(series.metric),
        attributes: () => toBeanAttributes(name, series, reader),
      }
    }
  }
  // Kafka has two metrics libraries. With Yammer, each metric is a bean. With Kafka Metrics
  // (hyphenated type names), each type is one bean, with an attribute for each metric.
  for (const families of kafkaMetricsByType.values()) {
    const [first] = families
    if (first === undefined) continue
    const { domain, type } = first.name
    yield {
      domain,
      properties: [['type', type]],
      *prepare() {
        for (const { series } of families)
          for (const { metric } of series.values()) yield* reader.prepare(metric)
      },
      attributes: () => kafkaMetricsAttributes(families, reader),
    }
  }
}

function kafkaMetricsAttributes(
  families: readonly Family[],
  reader: MetricReader,
): Record<string, BeanValue> {
  const attributes: Record<string, BeanValue> = {}
  for (const { name, series } of families) {
    for (const { labels, metric } of series.values()) {
      if (metric instanceof Histogram) continue
      const value = reader.read(metric)
      // A state is a label in Prometheus, but the attribute value in JMX.
      if (!Number.isNaN(value)) attributes[name.name] = Object.values(labels)[0] ?? value
    }
  }
  return attributes
}

function toBeanAttributes(
  name: string,
  { metric, meter, recent }: Series,
  reader: MetricReader,
): Record<string, BeanValue> {
  if (metric instanceof Histogram) {
    const { count, sum } = metric
    const percentiles = quantiles.map(([text, share]): [string, number] => [
      `${text.slice('0.'.length)}thPercentile`,
      recent?.quantile(share) ?? 0,
    ])
    return { Count: count, Mean: count === 0 ? 0 : sum / count, ...Object.fromEntries(percentiles) }
  }
  const value = reader.read(metric)
  // Kafka exposes this metric as a meter, so tools read its `OneMinuteRate`.
  if (name === 'RequestHandlerAvgIdlePercent') return { OneMinuteRate: value }
  if (!name.endsWith('PerSec')) return { Value: value }
  return {
    Count: value,
    EventType: eventTypes.find(([part]) => name.includes(part))?.[1] ?? 'events',
    RateUnit: 'SECONDS',
    MeanRate: meter?.meanRate ?? 0,
    OneMinuteRate: meter?.oneMinuteRate ?? 0,
    FiveMinuteRate: meter?.fiveMinuteRate ?? 0,
    FifteenMinuteRate: meter?.fifteenMinuteRate ?? 0,
  }
}

const eventTypes = [
  ['Bytes', 'bytes'],
  ['Messages', 'messages'],
  ['Requests', 'requests'],
  ['Shrinks', 'shrinks'],
  ['Expands', 'expands'],
  ['IsrUpdates', 'failedUpdates'],
] as const

/**
 * Per-partition beans of one type and name. They are created lazily, because there may be ten
 * thousand.
 */
export interface PartitionBeans {
  readonly domain: string
  readonly type: string
  readonly name: string
  readonly beans: () => Iterable<Bean>
  readonly beanOf: (topic: string, partition: number) => Bean | undefined
}

/**
 * Returns the `kafka.log:type=Log` beans of every replica, and the `kafka.cluster:type=Partition`
 * beans of every partition that this broker leads.
 */
export function partitionBeans(broker: Broker): readonly PartitionBeans[] {
  return [
    ...familyBeans(broker, ['kafka.log', 'Log'], logFamilies, partition => partition),
    ...familyBeans(broker, ['kafka.cluster', 'Partition'], leaderFamilies, toLeaderPartition),
  ]
}

function familyBeans<T>(
  broker: Broker,
  [domain, type]: readonly [domain: string, type: string],
  families: readonly PerItemGauge<T>[],
  toItem: (partition: HostedPartition) => T | null,
): readonly PartitionBeans[] {
  return families.flatMap(({ beanName: name, value }) => {
    if (name === undefined) return []
    const toBean = (partition: HostedPartition): Bean | undefined => {
      const item = toItem(partition)
      if (item === null) return undefined
      return {
        domain,
        properties: [
          ['type', type],
          ['name', name],
          ['topic', partition.topicName],
          ['partition', String(partition.partition)],
        ],
        attributes: () => ({ Value: value(item) ?? 0 }),
      }
    }
    function* beans(): Generator<Bean> {
      for (const partition of broker.partitions()) {
        const bean = toBean(partition)
        if (bean !== undefined) yield bean
      }
    }
    const beanOf = (topic: string, partition: number): Bean | undefined => {
      const topicId = broker.image.topicsByName.get(topic)?.id ?? ''
      const hosted = broker.replicas.partition(topicId, partition)
      return hosted && toBean(hosted)
    }
    return [{ domain, type, name, beans, beanOf }]
  })
}

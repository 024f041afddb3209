/**
 * Presents the broker's metrics as JMX beans, with the object names and attributes that Kafka uses.
 */
import {
  type Family,
  Histogram,
  type MetricsRegistry,
  quantiles,
  type Series,
  readMetricValue,
} from '@trimaran/common/metrics'
import type { PerItemGauge } from '@trimaran/common/metrics/item-series'
import type { HostedPartition } from '@trimaran/replication'
import type { Broker } from './broker.ts'
import { leaderFamilies, leaderPartitions, logFamilies } from './partition-series.ts'

export type BeanValue = number | string | { readonly [item: string]: number }

/** A metric in Kafka's JMX form: the parts of its object name, and lazily computed attributes. */
export interface Bean {
  readonly domain: string
  readonly properties: readonly (readonly [key: string, value: string])[]
  readonly attributes: () => Readonly<Record<string, BeanValue>>
}

export function* registryBeans(registry: MetricsRegistry): Generator<Bean> {
  const kafkaMetricsByType = new Map<string, Family[]>()
  for (const family of registry.families) {
    const { domain, type, name } = family.name
    if (type.includes('-')) {
      const key = `${domain}:${type}`
      kafkaMetricsByType.set(key, [...(kafkaMetricsByType.get(key) ?? []), family])
      continue
    }
    for (const series of family.series.values()) {
      const labels = Object.entries(series.labels).map(([label, value]): [string, string] => [
        label === 'clientid' ? 'clientId' : label,
        value,
      ])
      yield {
        domain,
        properties: [['type', type], ['name', name], ...labels],
        attributes: () => toBeanAttributes(name, series),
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
      attributes: () => kafkaMetricsAttributes(families),
    }
  }
}

function kafkaMetricsAttributes(families: readonly Family[]): Record<string, BeanValue> {
  const attributes: Record<string, BeanValue> = {}
  for (const { name, series } of families) {
    for (const { labels, metric } of series.values()) {
      if (metric instanceof Histogram) continue
      const value = readMetricValue(metric)
      // A state is a label in Prometheus, but the attribute value in JMX.
      if (!Number.isNaN(value)) attributes[name.name] = Object.values(labels)[0] ?? value
    }
  }
  return attributes
}

function toBeanAttributes(
  name: string,
  { metric, meter, recent }: Series,
): Record<string, BeanValue> {
  if (metric instanceof Histogram) {
    const { count, sum } = metric
    const percentiles = quantiles.map(([text, share]): [string, number] => [
      `${text.slice('0.'.length)}thPercentile`,
      recent?.quantile(share) ?? 0,
    ])
    return { Count: count, Mean: count === 0 ? 0 : sum / count, ...Object.fromEntries(percentiles) }
  }
  const value = readMetricValue(metric)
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
}

/**
 * Returns the `kafka.log:type=Log` beans of every replica, and the `kafka.cluster:type=Partition`
 * beans of every partition that this broker leads.
 */
export function partitionBeans(broker: Broker): readonly PartitionBeans[] {
  const replicas = (): readonly HostedPartition[] => [...broker.partitions()]
  return [
    ...familyBeans('kafka.log', 'Log', logFamilies, () =>
      replicas().map(partition => ({ partition, item: partition })),
    ),
    ...familyBeans('kafka.cluster', 'Partition', leaderFamilies, () =>
      leaderPartitions(replicas()).map(item => ({ partition: item.partition, item })),
    ),
  ]
}

function familyBeans<T>(
  domain: string,
  type: string,
  families: readonly PerItemGauge<T>[],
  items: () => readonly { readonly partition: HostedPartition; readonly item: T }[],
): readonly PartitionBeans[] {
  return families.flatMap(({ beanName: name, value }) => {
    if (name === undefined) return []
    const toPartitionBean = ({ partition, item }: ReturnType<typeof items>[number]): Bean => ({
      domain,
      properties: [
        ['type', type],
        ['name', name],
        ['topic', partition.topicName],
        ['partition', String(partition.partition)],
      ],
      attributes: () => ({ Value: value(item) ?? 0 }),
    })
    return [{ domain, type, name, beans: () => items().map(toPartitionBean) }]
  })
}

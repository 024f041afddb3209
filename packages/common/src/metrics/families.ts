/** The data model of the metrics registry: metric names, families and series. */
import type { Histogram } from './histogram.ts'
import type { Meter, DecayingHistogram } from './rates.ts'

export type MetricKind = 'counter' | 'gauge' | 'histogram'
export type MetricLabels = Readonly<Record<string, string>>

/** Identifies a metric by the name of the equivalent JMX MBean (bean) in Kafka. */
export interface MetricName {
  /** The bean's domain, such as `kafka.server`, `kafka.network` or `kafka.controller`. */
  readonly domain: string
  readonly type: string
  /** The bean's `name`. A counter's name ends in `PerSec`. */
  readonly name: string
  /** Describes the metric and its unit. A family uses the text of its first series. */
  readonly help: string
}

export const bean = (domain: string, type: string, name: string, help = ''): MetricName => ({
  domain,
  type,
  name,
  help,
})

export class Counter {
  value = 0

  add(count = 1): void {
    this.value += count
  }
}

/** A Prometheus metric family: all series of one metric, keyed by their formatted labels. */
export interface Family {
  readonly name: MetricName
  readonly kind: MetricKind
  readonly series: Map<string, Series>
}
export interface Series {
  readonly labels: MetricLabels
  readonly metric: Counter | Histogram | (() => number)
  /** The rates of a counter. Null until the first sample after the counter became nonzero. */
  meter: Meter | null
  /** The recent distribution of a histogram. Null until the first sample that finds a value. */
  recent: DecayingHistogram | null
}

export const readMetricValue = (metric: Counter | (() => number)): number =>
  metric instanceof Counter ? metric.value : metric()

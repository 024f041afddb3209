/**
 * Metrics are named like Kafka's beans (`kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec`)
 * and exported by the JMX exporter's usual rules, so that Kafka dashboards work:
 * `kafka_server_brokertopicmetrics_bytesin_total{topic="orders"}`.
 *
 * Callers keep the counter object, so the hot path is one addition with no lookup.
 */
import { Histogram, type BucketBounds } from './histogram.ts'
import { Counter, readMetricValue } from './families.ts'
import type { Family, MetricKind, MetricLabels, MetricName, Series } from './families.ts'
import { collectText, labelText, writeFamilies } from './prometheus-text.ts'
import { Meter, DecayingHistogram } from './rates.ts'
import { type Steps, scanInSteps } from '../scheduling/steps.ts'
import { itemSeriesMax } from './series-limit.ts'

/** Limits cardinality, because label values may come from clients. */
const seriesPerFamilyMax = 10_000

export class MetricsRegistry {
  /** The series limit for scrapes of this registry's node. */
  itemSeriesMax = itemSeriesMax
  readonly #families = new Map<string, Family>()
  #sampledAtMs: number | null = null

  counter(name: MetricName, labels: MetricLabels = {}): Counter {
    const family = this.#family(name, 'counter')
    const key = labelText(labels)
    const existing = family.series.get(key)
    if (existing !== undefined) return existing.metric as Counter
    const counter = new Counter()
    this.#register(family, key, labels, counter)
    return counter
  }

  /** All series of a family must be given the same `bounds`. */
  histogram(name: MetricName, bounds: BucketBounds, labels: MetricLabels = {}): Histogram {
    const family = this.#family(name, 'histogram')
    const key = labelText(labels)
    const existing = family.series.get(key)
    if (existing !== undefined) return existing.metric as Histogram
    const histogram = new Histogram(bounds)
    this.#register(family, key, labels, histogram)
    return histogram
  }

  gauge(name: MetricName, read: () => number, labels: MetricLabels = {}): void {
    this.#register(this.#family(name, 'gauge'), labelText(labels), labels, read)
  }

  /** Returns a view that adds labels to each series registered through it. */
  withLabels(added: MetricLabels): MetricsScope {
    return {
      counter: (name, labels) => this.counter(name, { ...labels, ...added }),
      histogram: (name, bounds, labels) => this.histogram(name, bounds, { ...labels, ...added }),
      gauge: (name, read, labels) => this.gauge(name, read, { ...labels, ...added }),
      withLabels: labels => this.withLabels({ ...labels, ...added }),
    }
  }

  /** Registers a counter whose value is kept elsewhere. */
  functionCounter(name: MetricName, read: () => number, labels: MetricLabels = {}): void {
    this.#register(this.#family(name, 'counter'), labelText(labels), labels, read)
  }

  remove({ domain, type, name }: MetricName, labels: MetricLabels): void {
    this.#families.get(`${domain}:${type}:${name}`)?.series.delete(labelText(labels))
  }

  /** Removes every series with this label value, for example after a topic is deleted. */
  removeByLabel(label: string, value: string): void {
    for (const family of this.#families.values()) {
      for (const [key, series] of family.series) {
        if (series.labels[label] === value) family.series.delete(key)
      }
    }
  }

  /** Returns the rates of a counter, or null if nothing was counted yet. */
  meterOf({ domain, type, name }: MetricName, labels: MetricLabels = {}): Meter | null {
    return (
      this.#families.get(`${domain}:${type}:${name}`)?.series.get(labelText(labels))?.meter ?? null
    )
  }

  get families(): Iterable<Family> {
    return this.#families.values()
  }

  /**
   * Updates the rates of all counters and the recent quantiles of all histograms. The node calls
   * this every few seconds, so that counting itself stays cheap.
   */
  *sampleInSteps(monotonicMs: () => number): Steps {
    const sinceMs = this.#sampledAtMs
    this.#sampledAtMs = monotonicMs()
    for (const { kind, series } of this.#families.values()) {
      if (kind === 'gauge') continue
      const nowMs = monotonicMs()
      // The first sample covers no time, so its events count toward the second.
      yield* scanInSteps(series.values(), each => sampleSeries(each, sinceMs ?? nowMs, nowMs))
    }
  }

  /**
   * Returns the metrics in Prometheus's text format, with families and series in the order of their
   * creation.
   */
  prometheusText(): string {
    return collectText(write => writeFamilies(write, this.families))
  }

  #family(name: MetricName, kind: MetricKind): Family {
    const key = `${name.domain}:${name.type}:${name.name}`
    let family = this.#families.get(key)
    if (family === undefined) {
      family = { name, kind, series: new Map() }
      this.#families.set(key, family)
    }
    return family
  }

  #register(family: Family, key: string, labels: MetricLabels, metric: Series['metric']): void {
    if (family.series.size >= seriesPerFamilyMax && !family.series.has(key)) return
    family.series.set(key, { labels, metric, meter: null, recent: null })
  }
}

function sampleSeries(series: Series, sinceMs: number, nowMs: number): void {
  if (series.metric instanceof Histogram) {
    if (series.metric.count === 0) return
    series.recent ??= new DecayingHistogram(series.metric, sinceMs)
    return series.recent.sample(nowMs)
  }
  const count = readMetricValue(series.metric)
  if (count === 0) return
  series.meter ??= new Meter(sinceMs)
  series.meter.sample(nowMs, count)
}

export type MetricsScope = Pick<MetricsRegistry, 'counter' | 'histogram' | 'gauge' | 'withLabels'>

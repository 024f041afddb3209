/** Formats metric families in the Prometheus text exposition format. */
import { readMetricValue } from './families.ts'
import type { Family, MetricKind, MetricLabels, Series } from './families.ts'
import type { Histogram } from './histogram.ts'
import { aliasNames, prometheusName } from './published-names.ts'

/**
 * Some metrics are also exported under the alias names that common Kafka dashboards use. If one has
 * more series than this, repeating them all would slow down scrapes, so the aliases get only the
 * series without labels (the total over all topics).
 */
const aliasedSeriesMax = 1_000

/**
 * The quantile labels that the JMX exporter derives from a bean's percentiles: `999thPercentile`
 * becomes `0.999`.
 */
export const quantiles = [
  ['0.50', 0.5],
  ['0.75', 0.75],
  ['0.95', 0.95],
  ['0.98', 0.98],
  ['0.99', 0.99],
  ['0.999', 0.999],
] as const

export function familiesText(families: Iterable<Family>): string {
  const lines: string[] = []
  for (const family of families) {
    if (family.series.size === 0) continue
    const name = prometheusName(family.name, family.kind)
    pushHeader(lines, name, family.kind, family.name.help)
    if (family.kind === 'histogram') {
      for (const [key, { labels, metric, recent }] of family.series) {
        pushHistogram(lines, name, labels, metric as Histogram)
        if (recent === null) continue
        const labelPrefix = key === '' ? '' : `${key},`
        for (const [text, fraction] of quantiles)
          lines.push(
            `${name}{${labelPrefix}quantile="${text}"} ${roundQuantile(recent.quantile(fraction))}`,
          )
      }
      continue
    }
    const samples: string[] = []
    for (const [key, { metric }] of family.series) {
      const value = readMetricValue(metric as Exclude<Series['metric'], Histogram>)
      // A metric without a value has no line.
      if (!Number.isNaN(value)) samples.push(`${withBraces(key)} ${value}`)
    }
    for (const sample of samples) lines.push(name + sample)
    pushAliases(lines, family, name, samples)
  }
  return lines.length === 0 ? '' : `${lines.join('\n')}\n`
}

/** Quantiles are estimates, so more digits would be noise. */
const roundQuantile = (value: number): number => Number(value.toPrecision(4))

function pushAliases(
  lines: string[],
  { name, kind }: Family,
  canonicalName: string,
  samples: readonly string[],
): void {
  // A sample without labels starts with the space before its value.
  const aliasedSamples =
    samples.length > aliasedSeriesMax ? samples.filter(text => text.startsWith(' ')) : samples
  if (aliasedSamples.length === 0) return
  // Kafka also counts consumer fetches as FetchConsumer. Here every Fetch is from a consumer,
  // because followers use the inter-node link.
  const fetchSamples = aliasedSamples.filter(text => text.startsWith(fetchLabels))
  const consumerSamples = fetchSamples.map(text => text.replace('"Fetch"', '"FetchConsumer"'))
  for (const alias of aliasNames(name, kind)) {
    const isTyped = kind === 'gauge' || alias.endsWith('_total')
    pushHeader(lines, alias, isTyped ? kind : 'untyped', `Alias of ${canonicalName}`)
    for (const sample of aliasedSamples) lines.push(alias + sample)
    for (const sample of consumerSamples) lines.push(alias + sample)
  }
}

const fetchLabels = '{request="Fetch"'

export function pushHeader(
  lines: string[],
  name: string,
  kind: MetricKind | 'untyped',
  help: string,
): void {
  if (help !== '') lines.push(`# HELP ${name} ${help}`)
  lines.push(`# TYPE ${name} ${kind}`)
}

/** Returns the Prometheus text of a histogram that has no Kafka bean name. */
export function histogramText(name: string, help: string, histogram: Histogram): string {
  const lines: string[] = []
  pushHeader(lines, name, 'histogram', help)
  pushHistogram(lines, name, {}, histogram)
  return `${lines.join('\n')}\n`
}

function pushHistogram(
  lines: string[],
  name: string,
  labels: MetricLabels,
  histogram: Histogram,
): void {
  const text = labelText(labels)
  const labelPrefix = text === '' ? '' : `${text},`
  let cumulativeCount = 0
  for (let bucket = 0; bucket < histogram.bounds.count; bucket++) {
    cumulativeCount += histogram.counts[bucket] as number
    lines.push(
      `${name}_bucket{${labelPrefix}le="${histogram.upperBoundOf(bucket)}"} ${cumulativeCount}`,
    )
  }
  lines.push(
    `${name}_bucket{${labelPrefix}le="+Inf"} ${histogram.count}`,
    `${name}_sum${withBraces(text)} ${histogram.sum}`,
    `${name}_count${withBraces(text)} ${histogram.count}`,
  )
}

export const withBraces = (text: string): string => (text === '' ? '' : `{${text}}`)

export function labelText(labels: MetricLabels): string {
  let text = ''
  for (const [label, value] of Object.entries(labels)) {
    const escaped = value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
    text += `${text === '' ? '' : ','}${label}="${escaped}"`
  }
  return text
}

/** Formats metric families in the Prometheus text exposition format. */
import { runToCompletion, scanInSteps, type Steps } from '../scheduling/steps.ts'
import type { Family, MetricKind, MetricLabels, Series } from './families.ts'
import type { Histogram } from './histogram.ts'
import { aliasNames, prometheusName } from './published-names.ts'
import { MetricReader } from './scanned-gauges.ts'
import { SeriesLimit } from './series-limit.ts'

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

/** Appends text to a response. */
export type WriteText = (text: string) => void

/** Runs a writer without yielding, and returns its text. */
export function collectText(writer: (write: WriteText) => Steps): string {
  let all = ''
  runToCompletion(writer(text => void (all += text)))
  return all
}

interface FamilyNames {
  readonly name: string
  readonly header: string
  readonly aliases: readonly { readonly name: string; readonly header: string }[]
}

const familyNames = new WeakMap<Family, FamilyNames>()

function namesOf(family: Family): FamilyNames {
  const cached = familyNames.get(family)
  if (cached !== undefined) return cached
  const { kind } = family
  const name = prometheusName(family.name, kind)
  const aliases = aliasNames(family.name, kind).map(alias => {
    const isTyped = kind === 'gauge' || alias.endsWith('_total')
    return {
      name: alias,
      header: headerText(alias, isTyped ? kind : 'untyped', `Alias of ${name}`),
    }
  })
  const header = headerText(name, kind === 'histogram' ? 'summary' : kind, family.name.help)
  const names = { name, header, aliases }
  familyNames.set(family, names)
  return names
}

export function* writeFamilies(
  write: WriteText,
  families: Iterable<Family>,
  limit = new SeriesLimit(),
): Steps {
  const reader = new MetricReader()
  for (const family of families) {
    if (family.series.size === 0) continue
    write(namesOf(family).header)
    if (family.kind === 'histogram') yield* writeHistograms(write, family)
    else yield* writeSamples(write, family, reader, limit)
    yield
  }
}

/**
 * Kafka's dashboards query quantiles under Kafka's name. Only a summary may have them, so the
 * buckets are a second family.
 */
function* writeHistograms(write: WriteText, family: Family): Steps {
  const { name } = namesOf(family)
  const series = Array.from(family.series)
  for (const [key, { metric, recent }] of series) {
    yield
    write(totalsText(name, key, metric as Histogram))
    if (recent === null) continue
    const labelPrefix = key === '' ? '' : `${key},`
    for (const [text, fraction] of quantiles)
      write(
        `${name}{${labelPrefix}quantile="${text}"} ${roundQuantile(recent.quantile(fraction))}\n`,
      )
  }
  const histogramName = `${name}_distribution`
  write(headerText(histogramName, 'histogram', `Buckets of ${name}`))
  for (const [key, { metric }] of series) {
    yield
    write(bucketsText(histogramName, key, metric as Histogram))
  }
}

/** Quantiles are estimates, so more digits would be noise. */
const roundQuantile = (value: number): number => Number(value.toPrecision(4))

/**
 * Some metrics are also exported under the alias names that common Kafka dashboards use. Above the
 * series limit, repeating them all would slow down scrapes, so the aliases get only the series
 * without labels (the total over all topics).
 */
function* writeSamples(
  write: WriteText,
  family: Family,
  reader: MetricReader,
  limit: SeriesLimit,
): Steps {
  const { name, aliases } = namesOf(family)
  // A live iterator would repeat a series that is removed and registered again meanwhile.
  const keys = [...family.series.keys()]
  const series = [...family.series.values()]
  if (family.kind === 'gauge') for (const { metric } of series) yield* reader.prepare(metric)
  const samples: string[] = []
  const totals: string[] = []
  // Kafka also counts consumer fetches as FetchConsumer. Here every Fetch is from a consumer,
  // because followers use the inter-node link.
  const consumerSamples: string[] = []
  let index = 0
  let sampleCount = 0
  yield* scanInSteps(series, ({ metric }) => {
    const key = keys[index++] as string
    const value = reader.read(metric as Exclude<Series['metric'], Histogram>)
    // A metric without a value has no line.
    if (Number.isNaN(value)) return
    const sample = `${withBraces(key)} ${value}\n`
    write(name + sample)
    if (key === '') totals.push(sample)
    if (++sampleCount > limit.max) return
    samples.push(sample)
    if (key.startsWith('request="Fetch"'))
      consumerSamples.push(sample.replace('"Fetch"', '"FetchConsumer"'))
  })
  if (aliases[0] === undefined) return
  const isComplete = limit.admits(aliases[0].name, sampleCount)
  const aliased = isComplete ? samples.concat(consumerSamples) : totals
  if (aliased.length === 0) return
  for (const alias of aliases) {
    write(alias.header + alias.name + aliased.join(alias.name))
    yield
  }
}

export const headerText = (
  name: string,
  kind: MetricKind | 'summary' | 'untyped',
  help: string,
): string => `${help === '' ? '' : `# HELP ${name} ${help}\n`}# TYPE ${name} ${kind}\n`

/** Returns the Prometheus text of a histogram that has no Kafka bean name. */
export const histogramText = (name: string, help: string, histogram: Histogram): string =>
  headerText(name, 'histogram', help) + bucketsText(name, '', histogram)

function bucketsText(name: string, labels: string, histogram: Histogram): string {
  const prefix = `${name}_bucket{${labels === '' ? '' : `${labels},`}le="`
  let text = ''
  let cumulativeCount = 0
  for (let bucket = 0; bucket < histogram.bounds.count; bucket++) {
    cumulativeCount += histogram.counts[bucket] as number
    text += `${prefix}${histogram.upperBoundOf(bucket)}"} ${cumulativeCount}\n`
  }
  return `${text}${prefix}+Inf"} ${histogram.count}\n${totalsText(name, labels, histogram)}`
}

const totalsText = (name: string, labels: string, { sum, count }: Histogram): string =>
  `${name}_sum${withBraces(labels)} ${sum}\n${name}_count${withBraces(labels)} ${count}\n`

export const withBraces = (text: string): string => (text === '' ? '' : `{${text}}`)

export function labelText(labels: MetricLabels): string {
  let text = ''
  for (const [label, value] of Object.entries(labels)) {
    const escaped = value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
    text += `${text === '' ? '' : ','}${label}="${escaped}"`
  }
  return text
}

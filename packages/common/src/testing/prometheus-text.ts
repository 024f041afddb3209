export interface Sample {
  readonly name: string
  readonly labels: ReadonlyMap<string, string>
  readonly value: number
}
export interface PrometheusFamily {
  readonly name: string
  readonly kind: 'counter' | 'gauge' | 'histogram' | 'summary' | 'untyped'
  readonly help: string
  readonly samples: readonly Sample[]
}

/**
 * Parses the Prometheus text format (0.0.4), more strictly than the specification: each family has
 * one HELP and one TYPE before its samples, counters end in `_total`, and histogram buckets are
 * cumulative and end at the count. Throws an error that quotes the invalid line.
 */
export function readPrometheusText(text: string): Map<string, PrometheusFamily> {
  const families = new Map<string, PrometheusFamily & { readonly samples: Sample[] }>()
  if (text !== '' && !text.endsWith('\n')) throw new Error('the last line has no newline')
  const seen = new Set<string>()
  let help: readonly [name: string, text: string] | null = null
  let family: (PrometheusFamily & { readonly samples: Sample[] }) | null = null
  for (const line of text.split('\n').slice(0, -1)) {
    const invalid = (problem: string): Error => new Error(`${problem}: ${line}`)
    const [, helpName, helpText] = /^# HELP ([a-z_][a-z0-9_]*) (\S.*)$/.exec(line) ?? []
    const [, typeName, kind] =
      /^# TYPE (\S+) (counter|gauge|histogram|summary|untyped)$/.exec(line) ?? []
    if (helpName !== undefined) {
      help = [helpName, helpText as string]
    } else if (typeName !== undefined) {
      if (help?.[0] !== typeName) throw invalid('TYPE without its HELP')
      if (families.has(typeName)) throw invalid('a family in two places')
      family = { name: typeName, kind: kind as 'gauge', help: help[1], samples: [] }
      families.set(typeName, family)
      if (kind === 'counter' && !typeName.endsWith('_total')) throw invalid('a counter not _total')
    } else {
      const sample = readSample(line)
      if (sample === null) throw invalid('not a sample')
      if (family === null || !belongsTo(family, sample)) throw invalid('outside of its family')
      const key = line.slice(0, line.lastIndexOf(' '))
      if (seen.has(key)) throw invalid('a series twice')
      seen.add(key)
      family.samples.push(sample)
    }
  }
  for (const each of families.values()) if (each.kind === 'histogram') checkHistogram(each)
  return families
}

function belongsTo(family: PrometheusFamily, { name, labels }: Sample): boolean {
  const hasSuffix = (...suffixes: string[]): boolean =>
    suffixes.some(suffix => name === family.name + suffix)
  if (family.kind === 'histogram') return hasSuffix('_bucket', '_sum', '_count')
  if (family.kind === 'summary' && !labels.has('quantile')) return hasSuffix('_sum', '_count')
  return name === family.name
}

function readSample(line: string): Sample | null {
  const [, name, , inner, valueText] =
    /^([a-z_][a-z0-9_]*)(\{(.*)\})? (-?\d+(?:\.\d+)?(?:e[+-]?\d+)?|NaN|[+-]Inf)$/.exec(line) ?? []
  if (name === undefined || valueText === undefined) return null
  const labels = new Map<string, string>()
  let rest = inner ?? ''
  while (rest !== '') {
    const match = /^([a-zA-Z_]\w*)="((?:[^"\\\n]|\\["\\n])*)"(?:,|$)/.exec(rest)
    if (match === null || labels.has(match[1] as string)) return null
    labels.set(match[1] as string, match[2] as string)
    rest = rest.slice(match[0].length)
  }
  return { name, labels, value: Number(valueText.replace('Inf', 'Infinity')) }
}

/**
 * Checks that each series has a sum and ordered, cumulative buckets, ending in +Inf with the count.
 */
function checkHistogram({ name, samples }: PrometheusFamily): void {
  const series = new Map<string, Sample[]>()
  for (const sample of samples) {
    const others = [...sample.labels].filter(([label]) => label !== 'le')
    const key = JSON.stringify(others)
    series.set(key, [...(series.get(key) ?? []), sample])
  }
  for (const [key, parts] of series) {
    const invalid = (problem: string): Error => new Error(`${problem}: ${name}${key}`)
    let [end, cumulativeCount] = [Number.NEGATIVE_INFINITY, 0]
    for (const { labels, value } of parts.filter(part => part.name === `${name}_bucket`)) {
      const le = Number(labels.get('le')?.replace('Inf', 'Infinity'))
      if (!(le > end)) throw invalid('buckets out of order')
      if (value < cumulativeCount) throw invalid('buckets are not cumulative')
      end = le
      cumulativeCount = value
    }
    const count = parts.find(part => part.name === `${name}_count`)?.value
    const sum = parts.find(part => part.name === `${name}_sum`)?.value
    if (end !== Number.POSITIVE_INFINITY || cumulativeCount !== count || sum === undefined)
      throw invalid('the last bucket is not the count')
  }
}

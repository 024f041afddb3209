/** Turns two samples of a node into rates. */
import type { Traffic } from '@trimaran/admin/nodes'
import { sum, type NodeSample, type TopicSample } from './node-sample.ts'

/** Per-second rates. A rate is null if the broker does not report it, or only one sample exists. */
export interface Rates {
  readonly records: number | null
  readonly bytesIn: number | null
  readonly bytesOut: number | null
}

export interface NodeRates {
  readonly all: Rates
  readonly topics: ReadonlyMap<string, Rates>
}

/** Rates are averaged over up to this long. */
export const rateSpanMs = 5500

export const hasTraffic = (rates: Rates): boolean =>
  Object.values(rates).some(rate => rate !== null && rate > 0)

export const unknownRates: Rates = { records: null, bytesIn: null, bytesOut: null }
const zeroRates: Rates = { records: 0, bytesIn: 0, bytesOut: 0 }

export function sumRates(all: readonly Rates[]): Rates {
  const total = (key: keyof Rates): number | null => {
    const known = all.map(each => each[key]).filter(rate => rate !== null)
    return known.length === 0 ? null : sum(known)
  }
  return { records: total('records'), bytesIn: total('bytesIn'), bytesOut: total('bytesOut') }
}

export function computeRates(now: NodeSample, before: NodeSample | undefined): NodeRates {
  const elapsedMs = before === undefined ? 0 : now.timeMs - before.timeMs
  const hasRestarted =
    now.facts !== null && now.facts.uptimeMs < Math.max(elapsedMs, before?.facts?.uptimeMs ?? 0)
  const seconds = hasRestarted ? 0 : elapsedMs / 1000
  const topics = new Map<string, Rates>()
  for (const [name, topic] of now.topics) {
    const earlier = before?.topics.get(name)
    const previous = earlier?.topicId === topic.topicId ? earlier : undefined
    topics.set(
      name,
      topic.highWatermarks
        ? ratesFromOffsets(topic, previous, seconds)
        : ratesFromCounters(topic.traffic, previous?.traffic, seconds),
    )
  }
  const all =
    now.traffic === null
      ? sumRates([...topics.values()])
      : ratesFromCounters(now.traffic, before?.traffic, seconds)
  return { all, topics }
}

/** Until there are two samples, falls back to the node's own one-minute average. */
function ratesFromCounters(
  now: Traffic | null,
  before: Traffic | null | undefined,
  seconds: number,
): Rates {
  if (now === null) return zeroRates
  const rate = (key: keyof Traffic): number | null => {
    const { count, rates } = now[key]
    if (seconds > 0) return Math.max(0, count - (before?.[key].count ?? 0)) / seconds
    return count === 0 ? 0 : (rates[0] ?? null)
  }
  return { records: rate('messagesIn'), bytesIn: rate('bytesIn'), bytesOut: rate('bytesOut') }
}

/** A partition whose leadership has just moved to this node is counted from the next sample. */
function ratesFromOffsets(
  now: TopicSample,
  before: TopicSample | undefined,
  seconds: number,
): Rates {
  if (seconds <= 0) return unknownRates
  const deltas = [...(now.highWatermarks ?? [])].map(([partition, end]) =>
    Math.max(0, end - (before?.highWatermarks?.get(partition) ?? end)),
  )
  return { ...unknownRates, records: sum(deltas) / seconds }
}

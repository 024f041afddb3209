/** Measures the nodes' event loop stalls during a load, using their metrics. */
import { httpPortOffset } from '@trimaran/local-cluster/processes/state'
import type { Address } from './client.ts'

/**
 * The nodes remember their longest delay for a minute, so a longer load needs readings in between.
 */
const readEveryMs = 55_000

const recentMax = /^nodejs_eventloop_lag_recent_max_seconds (\S+)$/m
const buckets = /^nodejs_eventloop_delay_seconds_bucket\{le="([^"]+)"\} (\d+)$/gm

/** The stall time is null if no node has event loop metrics. */
export async function withEventLoopStall<T>(
  addresses: readonly Address[],
  work: () => Promise<T>,
): Promise<{ readonly result: T; readonly standstillMs: number | null }> {
  const read = (): Promise<string[]> => Promise.all(addresses.map(metricsOf))
  const before = await read()
  const readings: Promise<string[]>[] = []
  const timer = setInterval(() => void readings.push(read()), readEveryMs)
  const result = await work().finally(() => clearInterval(timer))
  const delaysMs = (await Promise.all([...readings, read()])).flatMap(texts =>
    texts.flatMap((text, node) => longestDelayMs(before[node] ?? '', text) ?? []),
  )
  return { result, standstillMs: delaysMs.length === 0 ? null : Math.max(...delaysMs) }
}

const metricsOf = ({ host, port }: Address): Promise<string> =>
  fetch(`http://${host}:${port + httpPortOffset}/metrics`).then(
    response => response.text(),
    () => '',
  )

/**
 * Returns the longest delay between two readings of a node's metrics, or more. The gauge is exact,
 * but its minute may begin before the first reading. Then the highest bucket of the histogram that
 * has grown bounds the delay.
 */
export function longestDelayMs(before: string, after: string): number | null {
  const recent = recentMax.exec(after)?.[1]
  if (recent === undefined) return null
  const earlier = new Map(countsOf(before))
  const grown = countsOf(after).map(([edge, count]) => [edge, count - (earlier.get(edge) ?? 0)])
  // The counts are cumulative, so the first bucket that has all new delays holds the longest.
  const [edge = Infinity] = grown.find(([, count]) => count === grown.at(-1)?.[1]) ?? []
  return Math.min(Number(recent), edge) * 1000
}

const countsOf = (text: string): [edge: number, count: number][] =>
  Array.from(text.matchAll(buckets), ([, edge, count]) => [
    edge === '+Inf' ? Infinity : Number(edge),
    Number(count),
  ])

/** Reports the lag, the time remaining, and whatever holds up the copy. */
import { formatDuration } from '@trimaran/common/duration'
import { formatBytes } from '@trimaran/common/format'
import { formatCount } from '@trimaran/common/tool'
import type { MirrorContext } from '../context.ts'
import { listNames } from '../rejection.ts'
import type { Copier } from './copier.ts'
import { describeMissed, sumMissed } from './missed-offsets.ts'
import type { PartitionCopy } from './partition-copy.ts'
import type { Position } from './positions.ts'

export const lagOf = ({ source, offset }: Position): number => Math.max(0, source.end - offset)

export const isBlocked = ({ source, offset }: Position): boolean =>
  offset >= source.stable && offset < source.end

interface LagSample {
  readonly atMs: number
  readonly lag: number
  /** The part of the lag in partitions that wait for an open transaction. */
  readonly blockedLag?: number
}

/** The lag then ends with a commit, however fast the rest is copied. */
export const isMostlyBlocked = ({ lag, blockedLag = 0 }: Omit<LagSample, 'atMs'>): boolean =>
  blockedLag > lag / 2

/** Uses the net decrease of the lag, which accounts for new writes. Null if there is none. */
export function estimateRemainingMs(first: LagSample, last: LagSample): number | null {
  if (last.lag === 0) return 0
  if (last.lag >= first.lag || isMostlyBlocked(last)) return null
  return Math.ceil((last.lag * (last.atMs - first.atMs)) / (first.lag - last.lag))
}

export const formatLag = (lag: number, remainingMs: number | null): string =>
  `Lag: ${formatCount(lag, 'offset')}` +
  (remainingMs ? `, about ${formatDuration(Math.max(1000, remainingMs))} remaining.` : '.')

const reportIntervalMs = 1000
const samplesMax = 30
/** An ordinary failover ends sooner, and needs no warning. */
const warnAfterMs = 5000

/** Returns a function to poll, which reports once per interval. */
export function progressReporter({ clock, onEvent }: MirrorContext, copier: Copier): () => void {
  let samples: (LagSample & { readonly bytes: number; readonly count: number })[] = []
  let reported = new Map<string, string>()
  const topicsWithGaps = new Set<string>()
  let reportedAtMs = clock.monotonicMs()
  return () => {
    const atMs = clock.monotonicMs()
    if (atMs - reportedAtMs < reportIntervalMs) return
    reportedAtMs = atMs
    const active = copier.partitions.filter(each => each.stop === null)
    const failing = active.filter(({ problem }) => problem && atMs - problem.sinceMs >= warnAfterMs)
    const warnings = warningsByCause(copier, failing)
    for (const [cause, message] of warnings)
      if (!reported.has(cause)) onEvent({ kind: 'warning', message })
    if (warnings.size === 0 && reported.size > 0)
      onEvent({ kind: 'info', message: 'No partition is stopped or unavailable now.' })
    reported = warnings
    // Kafka Streams causes gaps all the time, so later ones only update the progress line.
    const { missed } = copier
    for (const message of describeMissed(missed.filter(each => !topicsWithGaps.has(each.topic))))
      onEvent({ kind: 'info', message })
    for (const { topic } of missed) topicsWithGaps.add(topic)
    const positions = active.flatMap(each => each.position ?? [])
    if (positions.length === 0) return
    const lag = positions.reduce((sum, each) => sum + lagOf(each), 0)
    const blocked = positions.filter(isBlocked)
    const blockedLag = blocked.reduce((sum, each) => sum + lagOf(each), 0)
    const last = { atMs, lag, blockedLag, bytes: copier.copiedBytes, count: positions.length }
    // Lags are comparable only if they cover the same partitions.
    samples = [...samples, last].filter(each => each.count === last.count).slice(-samplesMax)
    const [first = last] = samples
    const bytesPerSecond = ((last.bytes - first.bytes) * 1000) / (atMs - first.atMs)
    const rate = first === last ? '' : ` at ${formatBytes(bytesPerSecond)}/s`
    let message = `Copied ${formatBytes(last.bytes)}${rate}. `
    // The other partitions say nothing about when a stopped or unavailable one will catch up.
    const isHealthy = failing.length === 0 && active.length === copier.partitions.length
    // The time spent waiting for a transaction says nothing about the rate afterwards.
    const firstAfterWait = samples[samples.findLastIndex(isMostlyBlocked) + 1] ?? last
    message += formatLag(lag, isHealthy ? estimateRemainingMs(firstAfterWait, last) : null)
    for (const [{ length }, state] of [
      [failing, 'unavailable'],
      [copier.stopped, 'stopped'],
      [blocked, 'waiting for a transaction'],
    ] as const)
      if (length > 0) message += ` ${formatCount(length, 'partition')} ${state}.`
    if (missed.length > 0)
      message += ` ${formatCount(sumMissed(missed), 'deleted offset')} skipped.`
    onEvent({ kind: 'progress', message })
  }
}

/** Each cause is reported once, however many partitions it affects. */
function warningsByCause(copier: Copier, failing: readonly PartitionCopy[]) {
  const { stopped, problem, syncProblems } = copier
  const messages = stopped.map(each => each.message).concat(problem ?? [], syncProblems)
  const warnings = new Map(messages.map(message => [message, message]))
  for (const [cause, copies] of Map.groupBy(failing, each => each.problem?.message ?? ''))
    warnings.set(cause, `Retrying ${listNames(copies.map(each => each.route.name))}. ${cause}`)
  return warnings
}

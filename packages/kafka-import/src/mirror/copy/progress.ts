/** Reports the lag, the time remaining, and whatever holds up the copy. */
import { describeProducers } from '@trimaran/admin/partition-producers'
import { listTransactions } from '@trimaran/admin/transactions'
import type { AssignedPartition, ClusterClient } from '@trimaran/client'
import { formatDuration } from '@trimaran/common/duration'
import { formatBytes } from '@trimaran/common/format'
import { formatCount } from '@trimaran/common/tool'
import type { MirrorContext } from '../context.ts'
import type { Copier } from './copier.ts'
import type { PartitionCopy } from './partition-copy.ts'
import type { Position } from './positions.ts'
import { failureMessage } from './requests.ts'

export const lagOf = ({ source, offset }: Position): number =>
  Math.max(0, source.highWatermark - offset)

export const isBlocked = ({ source, offset }: Position): boolean =>
  offset >= source.lastStableOffset && offset < source.highWatermark

interface LagSample {
  readonly atMs: number
  readonly lag: number
}

/** Uses the net decrease of the lag, which accounts for new writes. Null if there is none. */
export function estimateRemainingMs(first: LagSample, last: LagSample): number | null {
  if (last.lag === 0) return 0
  if (last.lag >= first.lag) return null
  return Math.ceil((last.lag * (last.atMs - first.atMs)) / (first.lag - last.lag))
}

export const formatLag = (lag: number, remainingMs: number | null): string =>
  `Lag: ${formatCount(lag, 'offset')}` +
  (remainingMs ? `, about ${formatDuration(Math.max(1000, remainingMs))} remaining.` : '.')

/** Each lookup takes several requests, and one transaction often blocks many partitions. */
export const transactionLookupsMax = 10

export const blockedMessage = (offset: number): string =>
  `Waiting for the open transaction at offset ${offset}`

/** Names the oldest open transaction, as far as the source's version and ACLs allow. */
export async function describeBlocker(
  source: ClusterClient,
  at: AssignedPartition,
  offset: number,
): Promise<string> {
  const facts: string[] = []
  try {
    const [oldest] = (await describeProducers(source, at)).filter(
      each => each.startOffset !== null && each.startOffset <= offset,
    )
    if (oldest === undefined) return `${blockedMessage(offset)}.`
    facts.push(`producer ID ${oldest.producerId}`)
    const { transactions } = await listTransactions(source, {
      producerIdFilters: [oldest.producerId],
    })
    for (const each of transactions)
      facts.push(`transactional ID ${JSON.stringify(each.transactionalId)}`)
  } catch (error) {
    facts.push(`lookup failed: ${failureMessage(error)}`)
  }
  return `${blockedMessage(offset)} (${facts.join(', ')}).`
}

export function summarizeNames([first = '', ...rest]: readonly string[]): string {
  return rest.length === 0 ? first : `${first} and ${formatCount(rest.length, 'other partition')}`
}

const reportIntervalMs = 1000
const samplesMax = 30
/** An ordinary failover or transaction ends sooner, and needs no warning. */
const warnAfterMs = 5000

export class ProgressReporter {
  readonly #context: MirrorContext
  readonly #copier: Copier
  #samples: (LagSample & { readonly bytes: number; readonly partitionCount: number })[] = []
  #warnings = new Set<string>()
  readonly #blocked = new WeakMap<PartitionCopy, { offset: number; reportAtMs: number }>()
  #reportedAtMs: number

  constructor(context: MirrorContext, copier: Copier) {
    this.#context = context
    this.#copier = copier
    this.#reportedAtMs = context.clock.monotonicMs()
  }

  poll(): void {
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs - this.#reportedAtMs < reportIntervalMs) return
    this.#reportedAtMs = nowMs
    const active = this.#copier.partitions.filter(each => each.stop === null)
    const failing = active.filter(
      ({ problem }) => problem !== null && nowMs - problem.sinceMs >= warnAfterMs,
    )
    this.#reportWarnings(failing)
    this.#copier.startTask('transactions', context =>
      this.#reportTransactions(context, active, nowMs),
    )
    const positions = active.flatMap(each => each.position ?? [])
    if (positions.length === 0) return
    const lag = positions.reduce((sum, each) => sum + lagOf(each), 0)
    const last = {
      atMs: nowMs,
      lag,
      bytes: this.#copier.copiedBytes,
      partitionCount: positions.length,
    }
    this.#samples = [...this.#samples, last]
      .filter(each => each.partitionCount === last.partitionCount)
      .slice(-samplesMax)
    const [first = last] = this.#samples
    const bytesPerSecond = ((last.bytes - first.bytes) * 1000) / (nowMs - first.atMs)
    const rate = first === last ? '' : ` at ${formatBytes(bytesPerSecond, 'prose')}/s`
    const parts = [
      `Copied ${formatBytes(last.bytes, 'prose')}${rate}.`,
      formatLag(lag, estimateRemainingMs(first, last)),
    ]
    const stoppedCount = this.#copier.partitions.length - active.length
    if (failing.length > 0) parts.push(`${formatCount(failing.length, 'partition')} unavailable.`)
    if (stoppedCount > 0) parts.push(`${formatCount(stoppedCount, 'partition')} stopped.`)
    this.#context.onEvent({ kind: 'progress', message: parts.join(' ') })
  }

  /** Reports each cause once, however many partitions it affects. */
  #reportWarnings(failing: readonly PartitionCopy[]): void {
    const { stopped, problem } = this.#copier
    const byCause = new Map(stopped.map(({ message }) => [message, message]))
    if (problem !== null) byCause.set(problem, problem)
    for (const [cause, copies] of Map.groupBy(failing, each => each.problem?.message ?? ''))
      byCause.set(
        cause,
        `Retrying ${summarizeNames(copies.map(each => each.route.name))}. ${cause}`,
      )
    for (const [cause, message] of byCause)
      if (!this.#warnings.has(cause)) this.#context.onEvent({ kind: 'warning', message })
    if (byCause.size === 0 && this.#warnings.size > 0)
      this.#context.onEvent({
        kind: 'info',
        message: 'No partition is stopped or unavailable now.',
      })
    this.#warnings = new Set(byCause.keys())
  }

  async #reportTransactions(
    context: MirrorContext,
    copies: readonly PartitionCopy[],
    nowMs: number,
  ): Promise<void> {
    let lookups = 0
    for (const copy of copies) {
      if (copy.position === null || copy.problem !== null || !isBlocked(copy.position)) continue
      const offset = copy.position.source.lastStableOffset
      const known = this.#blocked.get(copy)
      if (known?.offset !== offset)
        this.#blocked.set(copy, { offset, reportAtMs: nowMs + warnAfterMs })
      else if (known.reportAtMs <= nowMs) {
        known.reportAtMs = Infinity
        if (++lookups > transactionLookupsMax) continue
        const blocker = await describeBlocker(context.source, copy.route, offset)
        context.onEvent({ kind: 'info', message: `${copy.route.name}: ${blocker}` })
      }
    }
  }
}

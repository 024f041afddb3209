/** Checks a promotion without the source against the source's logs, after it has returned. */
import type { Offset } from '@trimaran/common'
import type { PartitionLoss } from '@trimaran/mirror/standby/failover'
import { violated } from '../violation.ts'
import type { Dump, Transaction } from './history.ts'

/** The offsets that a pipeline sent in one transaction. */
export interface PipelineCommit {
  /** Identifies the commit. */
  readonly metadata: string
  readonly offsets: ReadonlyMap<string, Offset>
  readonly transaction: Transaction
  /** When the source acknowledged the end of the transaction. */
  committedAtMs?: number
}

/** Checks X9 for one partition of a topic that the pipeline reads. */
export function checkResumedOffset(
  name: string,
  commits: readonly PipelineCommit[],
  { committedOffset, metadata }: { readonly committedOffset: Offset; metadata: string | null },
  target: Dump,
): void {
  const what = `the pipeline resumes ${name} at ${committedOffset}`
  const commit = commits.find(each => each.metadata === metadata)
  if (commit?.transaction.outcome === 'aborted') violated('X9', `${what}, which was aborted`)
  const processed = commit?.offsets.get(name) ?? 0
  // Without a valid offset, a consumer starts at the end by default.
  const isValid = committedOffset >= target.startOffset
  const skipped = target.records.find(
    ({ offset }) => offset >= processed && (offset < committedOffset || !isValid),
  )
  if (skipped !== undefined) violated('X9', `${what}, and skips the copied ${skipped.offset}`)
  if (committedOffset > target.endOffset || !isValid)
    violated('X9', `${what}, and skips new records from ${target.endOffset} on`)
}

/** Checks that the target has every commit that had taken effect at the reported time (X10). */
export function checkOffsetsAge(
  name: string,
  commits: readonly PipelineCommit[],
  metadata: string | null,
  copiedAtMs: number,
): void {
  const due = commits.findLastIndex(({ committedAtMs = Infinity }) => committedAtMs < copiedAtMs)
  if (commits.findIndex(each => each.metadata === metadata) < due)
    violated('X10', `${name} has ${metadata}, which is older than the reported age`)
}

/** The source's committed records that the target lacked at the promotion. */
export function findMissing(source: Dump, target: Dump, isCompacted: boolean): Offset[] {
  const copied = new Set(target.records.map(each => each.offset))
  // The clusters compact on their own schedules.
  const from = isCompacted ? target.endOffset : 0
  return source.records.map(each => each.offset).filter(at => at >= from && !copied.has(at))
}

/** Checks X10. `acknowledgedEnd` is the end of the source at the reported time of the lag. */
export function checkReportedLoss(
  name: string,
  { copiedOffset, sourceEndOffset, lag }: PartitionLoss,
  { source, missing }: { readonly source: Dump; readonly missing: readonly Offset[] },
  acknowledgedEnd: Offset,
): void {
  const what = `${name} is reported as copied to ${copiedOffset}, with a lag of ${lag}`
  if ((missing[0] ?? Infinity) < copiedOffset) violated('X10', `${what}, but lacks ${missing[0]}`)
  if (lag === null) return
  if ((sourceEndOffset ?? Infinity) > source.endOffset || copiedOffset + lag > source.endOffset)
    violated('X10', `${what}, but the source ends at ${source.endOffset}`)
  if (copiedOffset + lag < acknowledgedEnd)
    violated('X10', `${what}, but the source had acknowledged ${acknowledgedEnd - 1} by then`)
}

/** Checks X10 for the first offset from which the source is reported to differ, if any. */
export function checkDivergence(name: string, expected?: Offset, reported?: Offset): void {
  if (reported !== expected)
    violated('X10', `${name} has diverged at ${expected}, but is reported as at ${reported}`)
}

/** Checks that `salvage` has appended exactly the missing records, in their order (X10). */
export function checkSalvaged(
  name: string,
  missing: readonly Offset[],
  source: Dump,
  target: Dump,
): void {
  const valuesOf = (records: Dump['records']): string =>
    records.map(({ value }) => value && Buffer.from(value).toString()).join()
  const expected = valuesOf(source.records.filter(each => missing.includes(each.offset)))
  const salvaged = valuesOf(
    target.records.filter(each => each.headers.some(({ key }) => key.startsWith('trimaran.'))),
  )
  if (salvaged !== expected) violated('X10', `${name} has salvaged ${salvaged}, not ${expected}`)
}

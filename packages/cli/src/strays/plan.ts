/**
 * Plans `strays restore`: compares quarantined records (those in `*-stray` directories) with the
 * partition that they are to be restored into.
 */
import {
  compareWithPartition,
  emptyCounts,
  type RecordCounts,
  type LogComparison,
} from './comparison.ts'
import type { QuarantinedLog } from './quarantined-log.ts'
import type { OffsetRange, TargetTopic, TargetReader } from './target-topic.ts'

export interface PlanOptions {
  readonly withOpenTransactions?: boolean
  readonly withDeleted?: boolean
}

/** The restore plan for one partition. */
export interface RestorePlan {
  readonly target: TargetTopic
  readonly partition: number
  readonly range: OffsetRange
  readonly comparisons: readonly LogComparison[]
}

/** Called once per processed record. */
export type ProgressCallback = () => void

export async function planPartitionRestore(
  reader: TargetReader,
  {
    partition,
    range,
    logs,
  }: { partition: number; range: OffsetRange; logs: readonly QuarantinedLog[] },
  options: PlanOptions,
  onRecord: ProgressCallback,
): Promise<RestorePlan> {
  const { target } = reader
  // Quarantined offsets are meaningless in another topic, even a recreated one with the same name.
  const isFromTarget = ({ metadata }: QuarantinedLog): boolean =>
    metadata.topic === target.name && (metadata.topicId ?? target.topicId) === target.topicId
  // Do not read the partition below the offset to which it was truncated (`cutToOffset`). Those
  // records were never lost, and could match quarantined ones by coincidence.
  const truncationOffsets = logs.map(log =>
    isFromTarget(log) && log.isTruncated ? (log.metadata.cutToOffset ?? 0) : 0,
  )
  const truncationOffset = Math.min(...truncationOffsets)
  // If the partition now ends below the truncation point, it has lost more data, and an earlier
  // restore may have written below that point.
  const startOffset = Math.max(
    range.startOffset,
    truncationOffset <= range.endOffset ? truncationOffset : 0,
  )
  const inOrder = logs.toSorted(
    (a, b) =>
      (a.metadata.firstOffset ?? 0) - (b.metadata.firstOffset ?? 0) ||
      (a.metadata.endOffset ?? 0) - (b.metadata.endOffset ?? 0),
  )
  const uncomparableBelow = (log: QuarantinedLog): number => {
    if (!isFromTarget(log)) return 0
    if (!log.isTruncated) return range.startOffset
    // A producer may have resent a truncated record to any offset from the truncation point on.
    return range.startOffset > (log.metadata.cutToOffset ?? 0) ? Infinity : 0
  }
  const comparisons = await compareWithPartition(inOrder, {
    isCompacted: target.isCompacted,
    keepsTimestamps: target.keepsTimestamps,
    retainedSinceMs:
      target.retentionMs < 0 || !target.keepsTimestamps
        ? -Infinity
        : Date.now() - target.retentionMs,
    withOpenTransactions: options.withOpenTransactions === true,
    deletedBelow: log =>
      isFromTarget(log) && !log.isTruncated && options.withDeleted !== true ? range.startOffset : 0,
    uncomparableBelow,
    readPartition: () => reader.read(partition, { ...range, startOffset }),
    onRecord,
  })
  return { target, partition, range, comparisons }
}

/**
 * Sums the counts. Aborted, open and deleted records are counted in every quarantined log that has
 * them, so for those the largest count within a partition is used.
 */
export function totalCounts(plans: readonly RestorePlan[]): RecordCounts {
  const sum = emptyCounts()
  for (const { comparisons } of plans) {
    for (const key of Object.keys(sum) as (keyof RecordCounts)[]) {
      const perLog = comparisons.map(({ counts }) => counts[key])
      const isPerLog = key === 'aborted' || key === 'open' || key === 'deleted'
      sum[key] += isPerLog ? Math.max(...perLog) : perLog.reduce((a, b) => a + b)
    }
  }
  return sum
}

import { compare, emptyTally, type Tally, type LogComparison } from './comparison.ts'
import type { QuarantinedLog } from './quarantined-log.ts'
import type { Range, Target, TargetReader } from './target.ts'

export interface PlanOptions {
  readonly withOpenTransactions?: boolean
  readonly withDeleted?: boolean
}

/** The restore plan for one partition. */
export interface Plan {
  readonly target: Target
  readonly partition: number
  readonly range: Range
  readonly verdicts: readonly LogComparison[]
}

/** Called once per processed record. */
export type Progress = () => void

export async function planFor(
  reader: TargetReader,
  {
    partition,
    range,
    copies,
  }: { partition: number; range: Range; copies: readonly QuarantinedLog[] },
  options: PlanOptions,
  onRecord: Progress,
): Promise<Plan> {
  const { target } = reader
  // Quarantined offsets are meaningless in another topic, even a recreated one with the same name.
  const isOwn = ({ note }: QuarantinedLog): boolean =>
    note.topic === target.name && (note.topicId ?? target.topicId) === target.topicId
  // Skip records below the truncation point: they were never lost, and could match quarantined ones
  // by coincidence.
  const cutOffsets = copies.map(copy =>
    isOwn(copy) && copy.isCut ? (copy.note.cutToOffset ?? 0) : 0,
  )
  const cutAt = Math.min(...cutOffsets)
  // If the partition now ends below the truncation point, it has lost more data, and an earlier
  // restore may have written below that point.
  const startOffset = Math.max(range.startOffset, cutAt <= range.endOffset ? cutAt : 0)
  const inOrder = copies.toSorted(
    (a, b) =>
      (a.note.firstOffset ?? 0) - (b.note.firstOffset ?? 0) ||
      (a.note.endOffset ?? 0) - (b.note.endOffset ?? 0),
  )
  const verdicts = await compare(inOrder, {
    isCompacted: target.isCompacted,
    keepsTimestamps: target.keepsTimestamps,
    retainedSinceMs:
      target.retentionMs < 0 || !target.keepsTimestamps
        ? -Infinity
        : Date.now() - target.retentionMs,
    withOpenTransactions: options.withOpenTransactions === true,
    deletedBelow: copy =>
      isOwn(copy) && !copy.isCut && options.withDeleted !== true ? range.startOffset : 0,
    readPartition: () => reader.read(partition, { ...range, startOffset }),
    onRecord,
  })
  return { target, partition, range, verdicts }
}

export function tallyOf(plans: readonly Plan[]): Tally {
  const sum = emptyTally()
  for (const { verdicts } of plans) {
    for (const key of Object.keys(sum) as (keyof Tally)[]) {
      const counts = verdicts.map(({ tally }) => tally[key])
      const isOfEachCopy = key === 'aborted' || key === 'open' || key === 'deleted'
      sum[key] += isOfEachCopy ? Math.max(...counts) : counts.reduce((a, b) => a + b)
    }
  }
  return sum
}

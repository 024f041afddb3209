import type { Offset } from '@trimaran/common'
import type { CommittedLog } from '../committed-log.ts'
import type { ReplicatedLogs } from '../replicated-logs.ts'
import { violated } from '../violation.ts'
import type { GroupOffsets } from './group-offsets.ts'
import { offsetKey } from './records.ts'

export const copierGroup = 'copiers'

export interface Original {
  readonly topicId: string
  readonly partition: number
  readonly offset: Offset
}

/**
 * T10: each visible record below the copiers' committed offset has exactly one visible copy, unless
 * it may have been deleted before they read it. No other record has a copy. `originals` maps each
 * copy's value to its source record.
 */
export function checkCopies(
  logs: ReplicatedLogs,
  offsets: GroupOffsets,
  originals: ReadonlyMap<number, Original>,
): void {
  const counts = new Map<CommittedLog | undefined, number[]>()
  for (const log of logs.logs.values()) {
    const visible = log.batches.filter(batch => log.spans.isVisible(batch))
    for (const value of visible.flatMap(({ values }) => values ?? [])) {
      const original = originals.get(value)
      if (original === undefined) continue
      const source = logs.log(original.topicId, original.partition)
      const byOffset = counts.get(source) ?? []
      counts.set(source, byOffset)
      byOffset[original.offset] = (byOffset[original.offset] ?? 0) + 1
    }
  }
  for (const log of logs.logs.values()) {
    const copiedTo = offsets.committed(offsetKey(copierGroup, log.topicName, log.partition))
    for (const batch of log.batches) {
      for (let offset = batch.baseOffset; offset <= batch.lastOffset; offset++) {
        const count = counts.get(log)?.[offset] ?? 0
        const due = offset < copiedTo && log.spans.isVisible(batch) ? 1 : 0
        if (count === due || (count === 0 && log.mayLack(offset))) continue
        violated(
          'T10',
          `${log.name}@${offset} has ${count} copies, and the copiers' offset is ${copiedTo}`,
        )
      }
    }
  }
}

import type { Offset } from '@trimaran/common'
import type { NodeView } from './cluster-view.ts'
import type { StoredBatch } from './stored-batch.ts'
import type { Remains } from './compaction.ts'
import type { MirrorSnapshot, Mirror } from './committed-log.ts'
import { violated } from './violation.ts'

const holds = (
  remains: ReadonlyMap<Offset, Remains>,
  batch: StoredBatch,
  offset: Offset,
): boolean => remains.get(batch.baseOffset)?.offsets.has(offset) ?? true

/**
 * C2: a tombstone may be removed once a later record has the same key, or `delete.retention.ms`
 * after it was first compacted. Until then, a consumer reading from the start must see it.
 */
export function noteExpired(mirror: Mirror, before: MirrorSnapshot, node: NodeView): void {
  const { log } = mirror
  const { compaction } = log
  if (compaction === null) return
  for (const batch of before.batches) {
    if (batch.lastOffset >= Math.min(mirror.end, log.end)) continue
    for (const { offset, isTombstone } of batch.keyed) {
      // DeleteRecords may have deleted the first part of a batch. The rest is compacted as usual.
      if (offset < mirror.start || !isTombstone || compaction.mayLack(offset)) continue
      const now = mirror.at(offset)
      if (!holds(before.remains, batch, offset)) continue
      if (now !== undefined && (now !== batch || holds(mirror.remains, now, offset))) continue
      const horizonMs = before.remains.get(batch.baseOffset)?.horizonMs ?? null
      if (horizonMs === null || horizonMs > node.wallPeakMs) {
        violated(
          'C2',
          `node ${node.id} has dropped the ${batch.marker ? 'marker' : 'tombstone'} at ${log.name}@${offset}, ` +
            `which must be retained until ${horizonMs === null ? 'it has been compacted once' : horizonMs}`,
        )
      }
      compaction.expired(offset, batch.marker !== null)
    }
  }
}

/** T11: a replica that has a transaction's records must also have its marker. */
function checkDataIsGone(mirror: Mirror, marker: StoredBatch): void {
  const { log, nodeId, remains, isRotten } = mirror
  // The mirror of a corrupt log is not updated after compaction.
  if (isRotten) return
  for (const batch of log.spans.of(marker)?.data ?? []) {
    for (let offset = Math.max(batch.baseOffset, log.begin); offset <= batch.lastOffset; offset++) {
      if (mirror.at(offset) !== batch || !holds(remains, batch, offset)) continue
      violated(
        'T11',
        `node ${nodeId} has ${log.name}@${offset} without its marker at ${marker.baseOffset}`,
      )
    }
  }
}

const nothing: ReadonlySet<Offset> = new Set()

/**
 * P7: a record of a committed batch may be missing from a replica only if it was deleted or is
 * eligible for compaction. Checks offsets from `from`; `left` holds those that survived compaction.
 */
export function checkRemains(
  mirror: Mirror,
  batch: StoredBatch,
  { from, left = nothing }: { readonly from: Offset; readonly left?: ReadonlySet<Offset> },
): void {
  const { log, nodeId } = mirror
  const { baseOffset, lastOffset } = batch
  if (batch.marker !== null && left.size === 0) checkDataIsGone(mirror, batch)
  for (let offset = Math.max(from, baseOffset); offset <= lastOffset; offset++) {
    if (left.has(offset) || log.mayLack(offset)) continue
    violated(
      'P7',
      `node ${nodeId} is missing ${log.name}@${offset}, which is below its high watermark`,
    )
  }
}

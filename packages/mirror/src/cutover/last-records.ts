/** Compares the last records of a partition on both clusters. */
import { hash } from 'node:crypto'
import { encodeBatch } from '@trimaran/protocol'
import type { ClusterLogs } from '../cluster-logs.ts'
import type { LogBounds } from '../requests.ts'

interface Fingerprint {
  readonly offset: number
  readonly key: string | null
  /** Covers the timestamp, key, value and headers. */
  readonly content: string
}

/** Applications are down during the comparison, so it should take one fetch per partition. */
const comparedRecordsMax = 16

async function lastRecords(
  logs: ClusterLogs,
  bounds: Omit<LogBounds, 'stable'>,
  from: number,
): Promise<Fingerprint[]> {
  const last: Fingerprint[] = []
  for await (const record of logs.records(bounds, from, bounds.end)) {
    const { offset, key } = record
    const content = hash('sha256', encodeBatch({ records: [record] }))
    last.push({ offset, key: key && hash('sha256', key), content })
    if (last.length > comparedRecordsMax) last.shift()
  }
  return last
}

/**
 * Each cluster compacts on its own schedule, and only the source removes tombstones. If the user
 * has accepted missed tombstones, a compacted topic's copy also has keys that the source lacks.
 */
function findDifference(
  source: readonly Fingerprint[],
  target: readonly Fingerprint[],
  isCompacted: boolean,
): Fingerprint | undefined {
  const from = Math.max(
    ...[source, target].map(each => (each.length < comparedRecordsMax ? 0 : each[0]!.offset)),
  )
  const differs = (own: readonly Fingerprint[], other: readonly Fingerprint[]) =>
    own.find(({ offset, key, content }) => {
      if (offset < from) return false
      const counterpart = other.find(each => each.offset === offset)
      if (counterpart !== undefined) return counterpart.content !== content
      return !isCompacted || !own.some(each => each.offset > offset && each.key === key)
    })
  return differs(source, target) ?? (isCompacted ? undefined : differs(target, source))
}

/** Returns the offset of a record that differs, or null. `bounds` are the source's. */
export async function findTailDifference(
  logs: Readonly<Record<'source' | 'target', ClusterLogs>>,
  bounds: LogBounds,
  options: { isCompacted: boolean; targetStart?: number; targetEnd?: number },
): Promise<number | null> {
  const { isCompacted, targetStart = 0, targetEnd = bounds.end } = options
  let from = bounds.end
  let originals: Fingerprint[] = []
  // A log can end with any number of markers and aborted records.
  for (let span = comparedRecordsMax; originals.length === 0 && from > bounds.start; span *= 4) {
    from = Math.max(bounds.start, bounds.end - span)
    originals = await lastRecords(logs.source, bounds, from)
  }
  const copied = await lastRecords(
    logs.target,
    { ...bounds, end: targetEnd },
    Math.max(from, targetStart),
  )
  return findDifference(originals, copied, isCompacted)?.offset ?? null
}

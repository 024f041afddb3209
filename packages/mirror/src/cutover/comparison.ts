/** Compares both clusters as a consumer sees them, independently of the copier's bookkeeping. */
import { hash } from 'node:crypto'
import { encodeBatch } from '@trimaran/protocol'
import type { BoundsByName, ClusterLogs } from '../cluster-logs.ts'
import { rejectIfAny } from '../rejection.ts'
import type { LogBounds } from '../requests.ts'
import type { Cutover } from './cutover.ts'
import { agreedConfigs } from './fence.ts'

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
  bounds: LogBounds,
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

export async function requireSameEnds(logs: ClusterLogs, expected: BoundsByName, advice?: string) {
  const actual = await logs.bounds()
  const reasons = [...new Set([...expected.keys(), ...actual.keys()])].flatMap(name => {
    const [wanted, end] = [expected, actual].map(each => each.get(name)?.end ?? 'none')
    if (end === wanted) return []
    return `The end offset of ${name} on the ${logs.side} is ${end} instead of ${wanted}.`
  })
  rejectIfAny(reasons, advice)
  return actual
}

export async function requireSameLogs(cutover: Cutover, drained: BoundsByName): Promise<void> {
  const configs = await agreedConfigs(cutover.source, ['cleanup.policy'])
  const copies = await requireSameEnds(cutover.target, drained)
  // Retention continues on the source, so the target's start must be between two of its starts.
  const current = await requireSameEnds(cutover.source, drained)
  const reasons = await cutover.flatMap('Comparing partitions', current, async ([name, bounds]) => {
    const { start } = copies.get(name)!
    const mismatch = `${name} starts at offset ${bounds.start} on the source, but at ${start} on the target.`
    if (start < drained.get(name)!.start) return mismatch
    // Kafka stores a new log start offset only once a minute.
    if (start > bounds.start)
      return `${mismatch} If a crash of the source has undone a deletion of records, repeat that deletion. Otherwise cancel the promotion, delete the topic on the target, and copy it again.`
    let from = bounds.end
    let originals: Fingerprint[] = []
    // A log can end with any number of markers and aborted records.
    for (let span = comparedRecordsMax; originals.length === 0 && from > bounds.start; span *= 4) {
      from = Math.max(bounds.start, bounds.end - span)
      originals = await lastRecords(cutover.source, bounds, from)
    }
    const isCompacted =
      configs.get(bounds.topic)?.['cleanup.policy']?.value.includes('compact') ?? false
    const copied = await lastRecords(cutover.target, bounds, from)
    const different = findDifference(originals, copied, isCompacted)
    if (different === undefined) return []
    return `${name} differs between the clusters at offset ${different.offset}. Cancel the promotion, delete the topic on the target, and copy it again.`
  })
  rejectIfAny(reasons)
}

/** Compares both clusters as a consumer sees them, independently of the copier's bookkeeping. */
import type { BoundsByName, ClusterLogs } from '../cluster-logs.ts'
import { rejectIfAny } from '../rejection.ts'
import type { Cutover } from './cutover.ts'
import { agreedConfigs } from './fence.ts'
import { findTailDifference } from './last-records.ts'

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
    const isCompacted =
      configs.get(bounds.topic)?.['cleanup.policy']?.value.includes('compact') ?? false
    const offset = await findTailDifference(cutover, bounds, { isCompacted })
    if (offset === null) return []
    return `${name} differs between the clusters at offset ${offset}. Cancel the promotion, delete the topic on the target, and copy it again.`
  })
  rejectIfAny(reasons)
}

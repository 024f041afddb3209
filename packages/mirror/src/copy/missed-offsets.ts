/** Reports the offsets that the source deleted before they were copied. */
import type { AssignedPartition } from '@trimaran/client'
import { formatCount } from '@trimaran/common/tool'
import type { MirrorContext } from '../context.ts'
import { listNames } from '../rejection.ts'
import { readCheckpoints } from './checkpoints.ts'

export interface MissedPartition extends AssignedPartition {
  readonly missedOffsets: number
}

export const sumMissed = (partitions: readonly MissedPartition[]): number =>
  partitions.reduce((sum, each) => sum + each.missedOffsets, 0)

/** Returns one sentence, or none if no offset was missed. */
export function describeMissed(partitions: readonly MissedPartition[]): string[] {
  const missed = partitions.filter(each => each.missedOffsets > 0)
  if (missed.length === 0) return []
  const topics = listNames([...new Set(missed.map(each => each.topic))])
  return [
    `${topics}: skipped ${formatCount(sumMissed(missed), 'offset')} that the source deleted ` +
      'before the mirror could copy them, as retention and Kafka Streams do. The count includes ' +
      'transaction markers.',
  ]
}

/** Needs only the target. */
export async function reportMissed(
  { target, onEvent }: Pick<MirrorContext, 'target' | 'onEvent'>,
  partitions: readonly AssignedPartition[],
): Promise<void> {
  const checkpoints = await readCheckpoints(target, partitions)
  const counts = partitions.map((each, index) => ({ ...each, ...checkpoints[index]! }))
  for (const message of describeMissed(counts)) onEvent({ kind: 'info', message })
}

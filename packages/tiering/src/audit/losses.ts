/** The offsets of a remote log whose objects are missing or corrupt. */
import { backoffMs, sleepFor } from '@trimaran/common'
import {
  isMissingOrCorrupt,
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreFailure,
} from '@trimaran/common/object-store'
import type { TierContext } from '../context.ts'
import type { OffsetRange } from '../deletion/rule.ts'
import { encodeJson, readJson } from '../format/document.ts'

/** Further losses extend the last range, which then also covers intact offsets. */
const lossesMax = 16
/** An object must stay missing or corrupt, by default for 13 s, before an irreversible step. */
export const lossRetriesMax = 7
const retryFirstMs = 100

export const waitBeforeLossRetry = (
  { clock, config }: TierContext,
  retries: number,
): Promise<void> => sleepFor(clock, backoffMs(retryFirstMs, retries, config().taskIntervalMs))

export interface Loss extends OffsetRange {
  /** `list` is a manifest or page. The segments that it listed may still exist. */
  readonly kind: 'list' | 'segment'
  readonly reason: ObjectStoreFailure
  readonly message: string
}

export const isEmpty = ({ baseOffset, endOffset }: OffsetRange): boolean => baseOffset >= endOffset

export const intersect = (a: OffsetRange, b: OffsetRange): OffsetRange => ({
  baseOffset: Math.max(a.baseOffset, b.baseOffset),
  endOffset: Math.min(a.endOffset, b.endOffset),
})

/** Returns a sorted list in which adjacent losses are merged. */
export function addLoss(losses: readonly Loss[], ...added: readonly Loss[]): Loss[] {
  const merged: Loss[] = []
  for (const loss of [...losses, ...added].sort((a, b) => a.baseOffset - b.baseOffset)) {
    const last = merged.at(-1)
    if (last === undefined || (last.endOffset < loss.baseOffset && merged.length < lossesMax))
      merged.push(loss)
    else
      merged[merged.length - 1] = {
        ...last,
        endOffset: Math.max(last.endOffset, loss.endOffset),
        kind: loss.kind === 'list' ? 'list' : last.kind,
      }
  }
  return merged
}

export const lossesWithin = (losses: readonly Loss[], range: OffsetRange): Loss[] =>
  losses.map(loss => ({ ...loss, ...intersect(loss, range) })).filter(loss => !isEmpty(loss))

export const lossesOutside = (losses: readonly Loss[], range: OffsetRange): Loss[] => [
  ...lossesWithin(losses, { baseOffset: 0, endOffset: range.baseOffset }),
  ...lossesWithin(losses, { baseOffset: range.endOffset, endOffset: Infinity }),
]

export function lossError([first, ...others]: readonly [Loss, ...Loss[]]): ObjectStoreError {
  const last = others.at(-1)
  const more = last === undefined ? '' : `, and for others below ${last.endOffset}`
  return new ObjectStoreError(
    first.reason,
    `The bucket lacks intact objects for offsets ${first.baseOffset} to ${first.endOffset - 1}` +
      `${more}. ${first.message}`,
  )
}

/**
 * The loss marker tells the current and later leaders of a partition what a replica has found.
 * Leaders check its ranges again, so it may be outdated, overwritten or lost.
 */
export const lossMarkerKey = (partitionPrefix: string): string => `${partitionPrefix}losses`

export const writeLossMarker = (
  store: ObjectStore,
  key: string,
  losses: readonly Loss[],
): Promise<void> => store.put(key, [encodeJson('losses', losses)])

export async function readLossMarker(store: ObjectStore, key: string): Promise<Loss[]> {
  try {
    return (await readJson(store, 'losses', key)) as Loss[]
  } catch (error) {
    if (isMissingOrCorrupt(error)) return []
    throw error
  }
}

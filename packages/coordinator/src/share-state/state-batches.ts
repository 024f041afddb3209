/**
 * Operations on a share partition's state batches. Lists are sorted and non-overlapping unless
 * stated otherwise.
 */
import type { Offset } from '@trimaran/common'
import { deliveryStates, isArchivingState, type StateBatch } from './operations.ts'

type Delivery = Pick<StateBatch, 'deliveryState' | 'deliveryCount'>
/**
 * Chooses the delivery state of a range that one or both lists cover. Undefined omits the range.
 */
type Choice = (older: Delivery | undefined, newer: Delivery | undefined) => Delivery | undefined

const isComplete = ({ deliveryState }: Delivery): boolean =>
  deliveryState === deliveryStates.acknowledged || deliveryState === deliveryStates.archived

/** A record moves only forward: from available (0), through archiving (1), to complete (2). */
const stageOf = (delivery: Delivery): number =>
  isComplete(delivery) ? 2 : Number(isArchivingState(delivery.deliveryState))

const isMoreAdvanced = (newer: Delivery, older: Delivery | undefined): boolean =>
  older === undefined ||
  stageOf(newer) > stageOf(older) ||
  (stageOf(older) === 0 && newer.deliveryCount > older.deliveryCount)

/** Overlays `newer` on `older`, and returns the result from `startOffset` on. */
export const overlayBatches = (
  older: readonly StateBatch[],
  newer: readonly StateBatch[],
  startOffset: Offset,
): StateBatch[] => sweep(older, newer, startOffset, (below, above) => above ?? below)

/**
 * Returns the part of `written` that advances `stored`, so that a duplicate or reordered write
 * undoes nothing. The written batches may overlap and be in any order.
 */
export function advancingBatches(
  stored: readonly StateBatch[],
  written: readonly StateBatch[],
  startOffset: Offset,
): StateBatch[] {
  return sweep(stored, normalizeBatches(written), startOffset, (older, newer) =>
    newer && isMoreAdvanced(newer, older) ? mostAdvanced(older, newer) : undefined,
  )
}

export function countCompleteRecords(batches: readonly StateBatch[]): number {
  let count = 0
  for (const batch of batches) {
    if (isComplete(batch)) count += batch.lastOffset - batch.firstOffset + 1
  }
  return count
}

function mostAdvanced(
  older: Delivery | undefined,
  newer: Delivery | undefined,
): Delivery | undefined {
  if (older === undefined || newer === undefined) return older ?? newer
  if (!isMoreAdvanced(newer, older)) return older
  const deliveryCount = Math.max(older.deliveryCount, newer.deliveryCount)
  return { deliveryState: newer.deliveryState, deliveryCount }
}

/** Sorts and merges batches. Where they overlap, the most advanced state wins. */
export function normalizeBatches(batches: readonly StateBatch[]): readonly StateBatch[] {
  const isInOrder = batches.every(
    (batch, index) => batch.firstOffset > (batches[index - 1]?.lastOffset ?? -1),
  )
  if (isInOrder || batches.length === 1) return batches
  const half = batches.length >> 1
  return sweep(
    normalizeBatches(batches.slice(0, half)),
    normalizeBatches(batches.slice(half)),
    0,
    mostAdvanced,
  )
}

/**
 * Merges both lists, one range at a time in which neither changes. Adjacent equal batches are
 * coalesced.
 */
function sweep(
  older: readonly StateBatch[],
  newer: readonly StateBatch[],
  startOffset: Offset,
  choose: Choice,
): StateBatch[] {
  const result: StateBatch[] = []
  let olderAt = 0
  let newerAt = 0
  for (let offset = startOffset; ;) {
    while ((older[olderAt]?.lastOffset ?? Infinity) < offset) olderAt++
    while ((newer[newerAt]?.lastOffset ?? Infinity) < offset) newerAt++
    const end = Math.min(nextBoundary(older[olderAt], offset), nextBoundary(newer[newerAt], offset))
    if (end === Infinity) return result
    const chosen = choose(
      batchCovering(older[olderAt], offset),
      batchCovering(newer[newerAt], offset),
    )
    if (chosen !== undefined) append(result, offset, end - 1, chosen)
    offset = end
  }
}

const batchCovering = (batch: StateBatch | undefined, offset: Offset): StateBatch | undefined =>
  batch !== undefined && batch.firstOffset <= offset ? batch : undefined

function nextBoundary(batch: StateBatch | undefined, offset: Offset): Offset {
  if (batch === undefined) return Infinity
  return batch.firstOffset > offset ? batch.firstOffset : batch.lastOffset + 1
}

function append(batches: StateBatch[], from: Offset, lastOffset: Offset, delivery: Delivery): void {
  const { deliveryState, deliveryCount } = delivery
  const last = batches.at(-1)
  const continues =
    last?.lastOffset === from - 1 &&
    last.deliveryState === deliveryState &&
    last.deliveryCount === deliveryCount
  if (continues) batches.pop()
  const firstOffset = continues ? last.firstOffset : from
  batches.push({ firstOffset, lastOffset, deliveryState, deliveryCount })
}

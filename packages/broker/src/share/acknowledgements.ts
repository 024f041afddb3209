/** Parses and validates the acknowledgements that a member sends for acquired records. */
import type { Offset } from '@trimaran/common'

/** With `gap`, the client reports that the log has no record at the offset. */
export const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

/**
 * An inclusive offset range, with either one acknowledge type for all offsets or one per offset.
 */
export interface AcknowledgementBatch {
  readonly firstOffset: Offset
  readonly lastOffset: Offset
  readonly acknowledgeTypes: readonly number[]
}

/** A range of offsets with one type. */
export interface Acknowledgement {
  readonly first: Offset
  readonly last: Offset
  readonly type: number
}

/** Returns ascending, non-overlapping ranges, or an error message. */
export function parseAcknowledgements(
  batches: readonly AcknowledgementBatch[],
  isRenewAck: boolean,
): Acknowledgement[] | string {
  const ranges: Acknowledgement[] = []
  for (const batch of batches) {
    const { firstOffset, lastOffset, acknowledgeTypes: types } = batch
    const problem = validateBatch(batch, ranges.at(-1)?.last ?? -1, isRenewAck)
    if (problem !== null) return `The acknowledgement of ${firstOffset}–${lastOffset} ${problem}.`
    let from = 0
    for (let index = 1; index <= types.length; index++) {
      const type = types[from] as number
      if (types[index] === type) continue
      const last = index === types.length ? lastOffset : firstOffset + index - 1
      ranges.push({ first: firstOffset + from, last, type })
      from = index
    }
  }
  return ranges
}

function validateBatch(
  { firstOffset, lastOffset, acknowledgeTypes: types }: AcknowledgementBatch,
  previousOffset: Offset,
  isRenewAck: boolean,
): string | null {
  if (firstOffset < 0 || lastOffset < firstOffset) return 'is not a valid offset range'
  if (firstOffset <= previousOffset)
    return `must start after ${previousOffset}: batches must be in ascending order`
  if (types.length !== 1 && types.length !== lastOffset - firstOffset + 1)
    return `has ${types.length} types: give one, or one for each offset`
  const typeMax = isRenewAck ? acknowledgeTypes.renew : acknowledgeTypes.reject
  const invalidType = types.find(type => type < 0 || type > typeMax)
  if (invalidType === undefined) return null
  return invalidType === acknowledgeTypes.renew
    ? 'renews a lock, which needs a request of version 2 with isRenewAck'
    : `has the unknown type ${invalidType}`
}

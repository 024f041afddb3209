/** The thresholds that the writers and readers of `node.stalled` events share. */

/** `why` lists shorter event loop stalls only on request. */
export const noticeableStallMs = 100
/** A stall of this length is a pause, which peers may notice. Shorter ones are not incidents. */
export const longStallMs = 1000
/** A recurring short stall is recorded once in this time. */
export const stallEventWindowMs = 3_600_000

export const isShortStall = (event: { readonly kind: string; readonly facts: object }): boolean =>
  event.kind === 'node.stalled' && (event.facts as { durationMs: number }).durationMs < longStallMs

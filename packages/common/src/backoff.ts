/** The delay stops growing after this many doublings, even if it is still below the limit. */
const doublingsMax = 10

/**
 * Returns the exponential backoff delay: `firstMs`, doubled for each earlier failure, up to
 * `limitMs`. Callers that need jitter randomize `firstMs` or the result.
 */
export const backoffMs = (firstMs: number, failures: number, limitMs: number): number =>
  Math.min(firstMs * 2 ** Math.min(failures, doublingsMax), limitMs)

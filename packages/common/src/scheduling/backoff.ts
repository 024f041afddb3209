/** Enough to reach any configured limit, while keeping the factor finite. */
const doublingsMax = 53

/**
 * Returns the exponential backoff delay: `firstMs`, doubled for each earlier failure, up to
 * `limitMs`. Callers that need jitter randomize `firstMs` or the result.
 */
export const backoffMs = (firstMs: number, failures: number, limitMs: number): number =>
  Math.min(firstMs * 2 ** Math.min(failures, doublingsMax), limitMs)

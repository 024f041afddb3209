/** Beyond this the pause stays the same, even where its limit is configured far above the first pause. */
const doublingsMax = 10

/**
 * Returns the pause before the next attempt: `firstMs`, doubled for each earlier failure, and at most `limitMs`. A
 * caller whose peers must not retry in step draws `firstMs` at random, or adds a random share to the result.
 */
export const backoffMs = (firstMs: number, failures: number, limitMs: number): number =>
  Math.min(firstMs * 2 ** Math.min(failures, doublingsMax), limitMs)

/** Where a share group starts in a partition for which it has no state. */
export type OffsetReset =
  | { readonly kind: 'earliest' | 'latest' }
  /** Start at the first record that is at most this old. */
  | { readonly kind: 'byDuration'; readonly durationMs: number }

const durationPrefix = 'by_duration:'

/** An ISO 8601 duration as Java parses it, without years, months or weeks: `P1DT2H3M4.5S`. */
const isoDuration =
  /^\+?P(?!$)(?:(\d{1,15})D)?(?:T(?!$)(?:(\d{1,15})H)?(?:(\d{1,15})M)?(?:(\d{1,15}(?:[.,]\d{0,9})?)S)?)?$/i
const unitsMs = [86_400_000, 3_600_000, 60_000, 1000]

/** Reads a value of `share.auto.offset.reset`. Returns null if it is not valid. */
export function parseOffsetReset(text: string): OffsetReset | null {
  if (text === 'earliest' || text === 'latest') return { kind: text }
  if (!text.startsWith(durationPrefix)) return null
  const parts = isoDuration.exec(text.slice(durationPrefix.length))
  if (parts === null) return null
  let totalMs = 0
  for (const [index, unitMs] of unitsMs.entries()) {
    totalMs += Number(parts[index + 1]?.replace(',', '.') ?? 0) * unitMs
  }
  return { kind: 'byDuration', durationMs: Math.min(Math.round(totalMs), Number.MAX_SAFE_INTEGER) }
}

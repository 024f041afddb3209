import { parseTimestamp } from '@trimaran/admin/parse-timestamp'
import { UsageError } from '@trimaran/common/tool'

/** Parses `2026-01-31T10:00:00.000`, in UTC unless a zone follows. */
export function parseDateTimeMs(text: string): number {
  // Kafka's tool requires a time of day, after a `T`.
  const timestampMs = text[10] === 'T' ? parseTimestamp(text, 'utc') : null
  if (timestampMs !== null) return timestampMs
  throw new UsageError(
    `"${text}" is not a time; expected YYYY-MM-DDTHH:mm:SS.sss, as in 2026-01-31T10:00:00.000.`,
  )
}

const numberPattern = String.raw`([-+]?\d+(?:\.\d+)?)`
const durationPattern = new RegExp(
  `^([-+]?)P(?:${numberPattern}D)?(?:T(?:${numberPattern}H)?(?:${numberPattern}M)?(?:${numberPattern}S)?)?$`,
  'i',
)
const unitsMs = [86_400_000, 3_600_000, 60_000, 1000]

/** Parses `P7DT2H30M`, as java.time.Duration reads it. */
export function durationMs(text: string): number {
  const [, sign, ...parts] = durationPattern.exec(text) ?? []
  if (!parts.some(part => part !== undefined))
    throw new UsageError(`"${text}" is not a duration; expected PnDTnHnMnS, as in PT2H.`)
  const sum = parts.reduce(
    (total, part, index) => total + Number(part ?? 0) * (unitsMs[index] ?? 0),
    0,
  )
  return sign === '-' ? -sum : sum
}

/**
 * Rejects unknown keys that ask to keep data for longer than the node would. Ignoring one would
 * delete that data days later, long after anyone has read the startup log.
 */
import { effectiveTopicConfig, emptyImage, Settings } from '@trimaran/metadata'
import { kindOfKey, normalizeKey, resembles } from './known-keys.ts'
import { splitList } from '../network/listeners.ts'
import { badConfig } from '../notices.ts'

const minuteMs = 60_000
/** The units that can end a normalized key, including those for which Kafka has no key. */
const units: readonly (readonly [suffix: RegExp, ms: number])[] = [
  [/(?:ms|millis(?:econds)?)$/, 1],
  [/sec(?:ond)?s?$/, 1000],
  [/min(?:ute)?s?$/, minuteMs],
  [/h(?:ou)?rs?$/, 60 * minuteMs],
  [/days?$/, 24 * 60 * minuteMs],
]
/** `offsets.retention.minutes` is an int, and has no value for "no limit". */
const offsetsMinutesMax = 2 ** 31 - 1

/** Throws BAD_CONFIG if ignoring an unknown key would delete records or offsets. */
export function rejectIgnoredRetention(properties: ReadonlyMap<string, string>): void {
  for (const [key, value] of properties) {
    if (kindOfKey(key) !== 'unknown') continue
    const correction = correctionOf(normalizeKey(key), value.trim(), properties)
    if (correction === null) continue
    throw badConfig(
      `${key} is not a valid key for a node, and ignoring it would delete data that it asks to ` +
        `keep; replace it with ${correction}, or remove it to accept the current retention`,
    )
  }
}

/**
 * Returns the valid setting that keeps the data, or null if nothing would be deleted early. A topic
 * config's name counts too, because it is easily mistaken for the broker's.
 */
function correctionOf(
  name: string,
  value: string,
  properties: ReadonlyMap<string, string>,
): string | null {
  const topicDefaults = () => effectiveTopicConfig(emptyImage, properties, '')
  if (resembles(name, 'log.cleanup.policy', 'cleanup.policy')) {
    const isIgnored =
      splitList(value).join() === 'compact' && topicDefaults().cleanupPolicy.includes('delete')
    return isIgnored ? 'log.cleanup.policy=compact' : null
  }
  const unit = units.find(([suffix]) => suffix.test(name))
  if (unit === undefined || !/^-?\d+$/.test(value)) return null
  const [suffix, unitMs] = unit
  const stem = name.replace(suffix, '')
  const wantedMs = Number(value) < 0 ? Infinity : Number(value) * unitMs
  if (resembles(stem, 'log.retention', 'retention')) {
    const { retentionMs } = topicDefaults()
    if (retentionMs < 0 || wantedMs <= retentionMs) return null
    return `log.retention.ms=${Number.isSafeInteger(wantedMs) ? wantedMs : -1}`
  }
  if (!resembles(stem, 'offsets.retention')) return null
  const key = 'offsets.retention.minutes'
  const minutes = Math.min(Math.ceil(wantedMs / minuteMs), offsetsMinutesMax)
  return minutes > new Settings(properties).number(key) ? `${key}=${minutes}` : null
}

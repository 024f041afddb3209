/** Translates topic config values that other vendors report, but that Kafka does not accept. */

/**
 * Redpanda's own value for an unlimited duration, 292 years. Compaction adds `delete.retention.ms`
 * to the current time, so the largest int64 would overflow.
 */
const unlimitedMs = '9223372036854'
const negative = /^-\d/

/** From Redpanda's reference of topic properties, in which a negative value disables a limit. */
const translations = new Map<string, readonly [vendor: RegExp, kafka: string]>([
  ['delete.retention.ms', [negative, unlimitedMs]],
  ['segment.ms', [negative, unlimitedMs]],
  // Kafka cannot ignore the ratio, so it gets its default.
  ['min.cleanable.dirty.ratio', [negative, '0.5']],
  // Redpanda stores batches as they were produced, whatever this key says.
  ['compression.type', [/^none$/, 'producer']],
  // An empty list disables both deletion and compaction.
  ['cleanup.policy', [/^none$/, '']],
])

export function toKafkaValue(key: string, value: string): string {
  const translation = translations.get(key)
  return translation?.[0].test(value) ? translation[1] : value
}

import type { LogConfig } from '../config.ts'

const dayMs = 86_400_000

/**
 * A configuration for tests and benchmarks. A node takes its defaults from the tables of the
 * metadata package.
 */
export const defaultLogConfig: LogConfig = {
  segmentBytes: 1_073_741_824,
  segmentMs: 7 * dayMs,
  segmentJitterMs: 0,
  indexIntervalBytes: 4096,
  segmentIndexBytes: 10_485_760,
  retentionMs: 7 * dayMs,
  retentionBytes: -1,
  cleanupDelete: true,
  cleanupCompact: false,
  flushMessages: Number.MAX_SAFE_INTEGER,
  flushMs: Number.MAX_SAFE_INTEGER,
  timestampType: 'CreateTime',
  fileDeleteDelayMs: 60_000,
  producerIdExpirationMs: dayMs,
  minCleanableDirtyRatio: 0.5,
  deleteRetentionMs: dayMs,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Number.MAX_SAFE_INTEGER,
}

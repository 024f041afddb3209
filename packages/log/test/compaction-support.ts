import { decodeBatch, encodeBatch, forEachBatch } from '@trimaran/protocol'
import type { BatchOptions, Bench } from '@trimaran/test-support/log/fixtures'

export const startMs = 1_700_000_000_000
export const config = {
  cleanupCompact: true,
  cleanupDelete: false,
  segmentBytes: 600,
  indexIntervalBytes: 100,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 1000,
  producerIdExpirationMs: 1e15,
}

interface Put {
  readonly key: string | null
  readonly value: string | null
}
export const put = (key: string | null, value: string | null): Put => ({ key, value })

export function append(
  bench: Bench,
  puts: readonly Put[],
  producer: Pick<
    BatchOptions,
    'producerId' | 'baseSequence' | 'isTransactional' | 'timestampMs'
  > = {},
): number {
  const bytes = encodeBatch({
    records: puts.map(({ key, value }) => ({
      key: key === null ? null : Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      timestampMs: producer.timestampMs ?? startMs,
    })),
    producerId: producer.producerId ?? -1,
    producerEpoch: producer.producerId === undefined ? -1 : 0,
    baseSequence: producer.baseSequence ?? -1,
    isTransactional: producer.isTransactional ?? false,
  })
  return bench.appendBytes(bytes, Math.max(0, bench.log.latestEpoch))
}

export function appendAndRoll(...args: Parameters<typeof append>): void {
  append(...args)
  args[0].log.roll()
}

export function compact(
  bench: Bench,
  nowWallMs = startMs,
  highWatermark = bench.log.logEndOffset,
): boolean {
  const pass = bench.log.startCompaction(highWatermark, nowWallMs)
  if (pass === null) return false
  while (pass.step());
  return true
}

interface Stored extends Put {
  readonly offset: number
}
export function stored(bench: Bench): Stored[] {
  const found: Stored[] = []
  const bytes = bench.readAll()
  forEachBatch(bytes, (header, at) => {
    if (header.isControl) return
    for (const { offset, key, value } of decodeBatch(bytes, at).records) {
      found.push({
        offset,
        key: key && Buffer.from(key).toString(),
        value: value && Buffer.from(value).toString(),
      })
    }
  })
  return found
}
export const brief = (bench: Bench): string =>
  stored(bench)
    .map(({ offset, key, value }) => `${offset}:${key}=${value}`)
    .join(' ')

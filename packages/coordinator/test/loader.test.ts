import { SimClock } from '@trimaran/common/testing/sim-clock'
import { encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { type LoadOptions, ShardLoader } from '../src/shard/loader.ts'

test('an empty read does not end the load if the high watermark has risen during it', async () => {
  const clock = new SimClock()
  // Compaction has removed the first two records.
  const third = encodeBatch({ baseOffset: 2, records: [{ key: Buffer.from('k'), timestampMs: 1 }] })
  const bounds = { logStartOffset: 0, highWatermark: 1, logEndOffset: 3 }
  const log = {
    bounds: () => bounds,
    read: async () => {
      const batches = bounds.highWatermark > 2 ? third : new Uint8Array(0)
      bounds.highWatermark = 3
      return batches
    },
  }
  const parts = { log, codec: { decode: () => 'record' }, stored: { replay: () => {} } }
  const options = { ...parts, clock, partition: 0, leaderEpoch: 1, loadBufferBytes: 1000 }
  const loading = new ShardLoader(options as unknown as LoadOptions<string>).load()
  await clock.run(100)
  expect(await loading).toEqual({ kind: 'loaded', records: 1, skipped: 0 })
})

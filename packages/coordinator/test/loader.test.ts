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

// Compaction could otherwise remove the tombstone of a value that was already replayed.
test.for([false, true])(
  'compaction is held until a load ends (cancelled: %s)',
  async isCancelled => {
    const clock = new SimClock()
    const calls = []
    const bounds = { logStartOffset: 0, highWatermark: 0, logEndOffset: 1 }
    const log = {
      bounds: () => bounds,
      holdCompaction: () => calls.push('hold') && (() => calls.push('release')),
      read: async () => calls.push('read') && new Uint8Array(0),
    }
    const loader = new ShardLoader({ log, clock, partition: 0, leaderEpoch: 1 })
    const loading = loader.load()
    await clock.run(100)
    if (isCancelled) loader.cancel()
    bounds.highWatermark = 1
    await clock.run(200)
    await loading
    expect(calls).toEqual(isCancelled ? ['hold', 'release'] : ['hold', 'read', 'release'])
  },
)

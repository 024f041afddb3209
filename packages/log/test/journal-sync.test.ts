/** The operating system may write back a batch long before its header journal entry. */
import { expect, test } from 'vitest'
import { encodeBatch } from '@trimaran/protocol'
import { batch, Bench, headersIn, topicId } from '@trimaran/test-support/log/fixtures'

const batchBytes = batch().length

async function flushedLog() {
  const bench = new Bench()
  const append = (baseOffset: number, leaderEpoch: number) =>
    bench.log.appendAsFollower(batch({ baseOffset, leaderEpoch }))
  append(0, 0)
  await bench.log.flush()
  const writeBackSegment = () => {
    const file = bench.disk.open(bench.path(0))
    file.syncNow()
    file.close()
  }
  const stored = () =>
    headersIn(bench.readAll()).map(each => [each.baseOffset, each.partitionLeaderEpoch])
  const strays = () => bench.listed().filter(name => name.endsWith('-stray'))
  return { bench, append, writeBackSegment, stored, strays }
}

test.each([
  ['starts a leader epoch', 1, 1],
  ['follows an offset gap', 9, 0],
])('a last batch that %s survives a power loss without a flush', async (_, baseOffset, epoch) => {
  const { bench, append, writeBackSegment, stored, strays } = await flushedLog()
  append(baseOffset, epoch)
  await bench.clock.run(200)
  writeBackSegment()
  bench.kill('lose-all')
  expect(stored().at(-1)).toEqual([baseOffset, epoch])
  expect(strays()).toEqual([])
})

test.each([
  ['offset', 7 * 8 + 3],
  ['leader epoch', 15 * 8],
])('a flip in the %s of the last batch is still detected after a power loss', async (_, bit) => {
  const { bench, append, writeBackSegment, stored, strays } = await flushedLog()
  append(1, 0)
  await bench.clock.run(200)
  bench.disk.flipBit(bench.path(0), batchBytes * 8 + bit)
  writeBackSegment()
  bench.kill('lose-all')
  expect(stored()).toEqual([[0, 0]])
  expect(strays()).toHaveLength(1)
})

test("a flip in a compacted segment's first offset is detected after a power loss", async () => {
  const bench = new Bench()
  for (const key of 'aaab') {
    const records = [{ timestampMs: 1000, key: Buffer.from(key), value: Buffer.from('v') }]
    bench.appendBytes(encodeBatch({ records }), 0)
  }
  bench.log.roll()
  bench.checkpointHighWatermark(4)
  await bench.log.flush()
  const pass = bench.log.startCompaction(4, 0, true, { ...bench.config, cleanupCompact: true })
  while (pass.step());
  await bench.clock.run(200)
  expect(headersIn(bench.readAll()).map(each => each.baseOffset)).toEqual([2, 3])
  bench.disk.flipBit(bench.path(0), 7 * 8 + 1)
  bench.kill('lose-all')
  expect(bench.directory.corruptLog(topicId, 0)?.error.message).toContain('header journal')
})

test('neither a new log nor a busy one syncs its journal before a flush', async () => {
  const bench = new Bench()
  const synced: string[] = []
  bench.disk.fault = (operation, path) => {
    if (operation === 'sync' && path.includes('.trimaran_headers_')) synced.push(path)
    return null
  }
  for (const epochs of [[0], [1, 1]]) {
    for (const epoch of epochs) bench.append({}, epoch)
    await bench.clock.run(200)
  }
  expect(synced).toEqual([])
  bench.append({}, 2)
  await bench.clock.run(200)
  expect(synced).toHaveLength(1)
})

import { expect, test } from 'vitest'
import { formatBlock } from '../src/directory/inventory-file.ts'
import { inventoryFileName, incarnationFileName } from '../src/directory/file-names.ts'
import { crashModes } from '../src/testing/index.ts'
import { Bench, topicId } from '@trimaran/test-support/log/fixtures'

function tracking(seed = 1): Bench {
  const bench = new Bench({ seed })
  bench.directory.beginIncarnation(7)
  bench.directory.trackFirstWrites()
  return bench
}

const isKnownEmpty = (bench: Bench): boolean => bench.directory.isKnownEmpty(bench.log)

test('a log on a new disk is not known to be empty, even after restarts', async () => {
  const bench = new Bench()
  expect(isKnownEmpty(bench)).toBe(false)
  await bench.restart()
  expect(isKnownEmpty(bench)).toBe(false)
})

test('only a log that was never written is known to be empty after repeated power losses', () => {
  for (let seed = 1; seed <= 30; seed++) {
    const bench = tracking(seed)
    bench.append()
    for (let round = 0; round < 3; round++) {
      bench.kill(crashModes[seed % crashModes.length])
      const { directory, config } = bench
      const unused = directory.create({ topicId, topicName: 'orders', partition: 1, config })
      expect([isKnownEmpty(bench), directory.isKnownEmpty(unused)]).toEqual([false, true])
    }
  }
})

test.each([
  [
    'rewrites the inventory',
    (bench: Bench) =>
      bench.disk.writeFileAtomic(`data/${inventoryFileName}`, formatBlock(['open 8'])),
  ],
  [
    'ignores the inventory after a clean shutdown',
    async (bench: Bench) => {
      await bench.directory.close({ brokerEpoch: 7 })
      bench.disk.removeFile('data/.kafka_cleanshutdown')
      bench.disk.syncDirectory('data')
    },
  ],
  [
    'ignores the inventory after a kill',
    (bench: Bench) => {
      const life = JSON.stringify({ version: 0, brokerEpoch: 8, pageCacheId: 'before the reboot' })
      bench.disk.writeFileAtomic(`data/${incarnationFileName}`, Buffer.from(life))
    },
  ],
])('a rollback to a release that %s ends the guarantee', async (_, runOldRelease) => {
  const bench = tracking()
  await bench.restart()
  expect(isKnownEmpty(bench)).toBe(true)
  await runOldRelease(bench)
  bench.kill('lose-all')
  expect(isKnownEmpty(bench)).toBe(false)
})

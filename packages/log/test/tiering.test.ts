import { expect, test } from 'vitest'
import {
  addEarlierProducers,
  currentProducerSnapshot,
  deleteSegmentsBelow,
  producerSnapshotAt,
  restoreProducers,
} from '../src/tiering.ts'
import { Bench, crashAt, tenBatches } from '@trimaran/test-support/log/fixtures'

const producer = { producerId: 9, producerEpoch: 0, baseSequence: 0 }
const modes = ['process', 'lose-all']

/**
 * Crashes `work` at each of its disk operations. Returns the reopened logs that start at `offset`.
 */
async function logsAfterCrashes(mode, offset, create, work) {
  const logs = []
  for (let stopAt = 0, wasKilled = true; wasKilled; stopAt++) {
    const bench = await create()
    wasKilled = await crashAt(bench.disk, { stopAt, mode }, async () => {
      await work(bench)
      bench.disk.syncDirectory(bench.logDirectory)
    })
    bench.open()
    expect([...bench.directory.corruptLogs()]).toEqual([])
    if (bench.log.logStartOffset === offset) logs.push(bench.log)
  }
  expect(logs).not.toHaveLength(0)
  return logs
}

async function sealedProducer() {
  const bench = new Bench()
  bench.append(producer)
  bench.log.roll()
  bench.append()
  await bench.log.flush()
  return bench
}

test.each(modes)(
  'deleting uploaded segments keeps their producers after a %s crash',
  async mode => {
    const work = ({ log }) => deleteSegmentsBelow(log, 1, () => true)
    for (const log of await logsAfterCrashes(mode, 1, sealedProducer, work))
      expect(log.producer(9)).toBeDefined()
  },
)

test('a lost snapshot is rebuilt before its segments are deleted', async () => {
  const bench = await sealedProducer()
  bench.disk.removeFile(bench.path(1, 'snapshot'))
  await deleteSegmentsBelow(bench.log, 1, () => true)
  bench.kill('process')
  expect(bench.log.logStartOffset).toBe(1)
  expect(bench.log.producer(9)).toBeDefined()
})

test('no segment is deleted if that becomes unsafe during a read', async () => {
  const { log } = await sealedProducer()
  let isSafe = true
  const deletion = deleteSegmentsBelow(log, 1, () => isSafe)
  isSafe = false
  await deletion
  expect(log.segmentCount).toBe(2)
})

test.each(modes)('a log never restarts without its producers after a %s crash', async mode => {
  const snapshot = currentProducerSnapshot((await sealedProducer()).log)
  const work = ({ log }) => log.truncateFullyAndStartAt(50, null, restoreProducers(snapshot, 50))
  for (const create of [() => new Bench(), tenBatches])
    for (const log of await logsAfterCrashes(mode, 50, create, work))
      expect(log.producer(9)).toBeDefined()
})

test('producers that were restored from the bucket leave the uploads when they expire', async () => {
  const snapshot = currentProducerSnapshot((await sealedProducer()).log)
  const { log, clock, config } = new Bench()
  log.truncateFullyAndStartAt(50, null)
  addEarlierProducers(log, restoreProducers(snapshot, 50))
  const uploaded = async () => restoreProducers(await producerSnapshotAt(log, 50), 50).get(9)
  clock.nowMs += config.producerIdExpirationMs / 2
  expect(await uploaded()).toBeDefined()
  clock.nowMs += config.producerIdExpirationMs
  expect(await uploaded()).toBeUndefined()
})

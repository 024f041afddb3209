import { runToCompletion } from '@trimaran/common'
import { batch, Bench, topicId, topicName } from '@trimaran/test-support/log/fixtures'
import { expect, onTestFinished, test, vi } from 'vitest'
import { parseOffsets } from '../src/directory/checkpoints.ts'
import {
  highWatermarksFileName,
  logStartOffsetsFileName,
  recoveryPointsFileName,
} from '../src/directory/file-names.ts'
import { entriesPerChunk } from '../src/directory/offset-table.ts'

const logCount = entriesPerChunk + 2

/** Each log has two flushed records, and no checkpoint. */
async function manyLogs() {
  const bench = new Bench()
  const logs = Array.from({ length: logCount }, (_, partition) => {
    const log = bench.directory.create({ topicId, topicName, partition, config: bench.config })
    for (let count = 0; count < 2; count++) log.appendAsLeader(batch(), 0)
    return log
  })
  await bench.clock.run(10)
  await Promise.all(logs.map(log => log.flush()))
  return { bench, directory: bench.directory, logs }
}

function stored({ disk, servingDisk }: Bench, name: string): Map<number, number> {
  const path = `data/${name}`
  const entries = disk.exists(path) ? parseOffsets(servingDisk.readFile(path)) : []
  return new Map(entries.map(({ partition, offset }) => [partition, offset]))
}

test('no step of a checkpoint encodes more than one chunk, and the last one writes', async () => {
  const { bench, directory } = await manyLogs()
  const encode = vi.spyOn(TextEncoder.prototype, 'encode')
  onTestFinished(() => encode.mockRestore())
  const linesPerStep = []
  for (const _ of directory.checkpointRecoveryPointsInSteps()) {
    linesPerStep.push(encode.mock.calls.join('').split(topicName).length - 1)
    encode.mockClear()
    expect(stored(bench, recoveryPointsFileName).size).toBe(0)
  }
  expect(linesPerStep).toEqual([0, 0, entriesPerChunk, 2])
  expect(encode.mock.calls.join('')).not.toContain(topicName)
  expect([...stored(bench, recoveryPointsFileName).values()]).toEqual(Array(logCount).fill(2))
})

test.for([1, 2, 3, 4])('a checkpoint keeps a truncation and a deletion after step %i', async at => {
  const { bench, directory, logs } = await manyLogs()
  const steps = directory.checkpointRecoveryPointsInSteps()
  for (let count = 0; count < at; count++) expect(steps.next().done).toBe(false)
  for (const log of [logs[0], logs.at(-1)]) log.truncateTo(1)
  for (const partition of [1, logCount - 2]) directory.delete(topicId, partition)
  runToCompletion(steps)
  const offsets = stored(bench, recoveryPointsFileName)
  const checked = [0, 1, 2, logCount - 2, logCount - 1].map(partition => offsets.get(partition))
  expect(checked).toEqual([1, undefined, 2, undefined, 1])
})

test("a truncation rewrites only its own log's recovery point", async () => {
  const { bench, directory, logs } = await manyLogs()
  runToCompletion(directory.checkpointRecoveryPointsInSteps())
  for (const log of logs) log.appendAsLeader(batch(), 0)
  await bench.clock.run(10)
  await Promise.all(logs.map(log => log.flush()))
  logs[0].truncateTo(1)
  const offsets = [...stored(bench, recoveryPointsFileName).values()]
  expect(offsets).toEqual([1, ...Array(logCount - 1).fill(2)])
})

test('a truncation lowers the file although the cache already has a lower high watermark', () => {
  const bench = new Bench()
  bench.appendMany(5)
  bench.checkpointHighWatermark(5)
  bench.directory.setHighWatermark({ topicName, partition: 0, offset: 2 })
  bench.log.truncateTo(3)
  expect(stored(bench, highWatermarksFileName).get(0)).toBe(2)
})

test('a checkpoint writes nothing after its directory is closed', async () => {
  const { bench, directory } = await manyLogs()
  const steps = directory.checkpointRecoveryPointsInSteps()
  steps.next()
  directory.abandon()
  runToCompletion(steps)
  expect(stored(bench, recoveryPointsFileName).size).toBe(0)
})

test('log start offsets are checkpointed in time slices', async () => {
  const { bench, logs } = await manyLogs()
  await bench.clock.run(5000)
  bench.clock.stepsPerSlice = 1
  logs[0].incrementLogStartOffset(1)
  bench.clock.nowMs += 1000
  let iterations = 0
  while (stored(bench, logStartOffsetsFileName).size === 0 && bench.clock.runIteration())
    iterations++
  expect(iterations).toBe(4)
  expect([...stored(bench, logStartOffsetsFileName)]).toEqual([[0, 1]])
})

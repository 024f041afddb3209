import { Prng, writeThrough } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { LogContext } from '../src/directory/context.ts'
import { parseInventory, toInventoryKey } from '../src/directory/inventory-file.ts'
import { Inventory } from '../src/directory/inventory.ts'
import { SimDisk } from '../src/testing/index.ts'

const path = 'data/inventory'

function largeInventory() {
  const clock = new SimClock()
  clock.stepsPerSlice = 1
  const disk = writeThrough(new SimDisk({ random: new Prng(1) }))
  disk.makeDirectory('data')
  let record
  const context = new LogContext({ clock, disk, directory: 'data', logEvent() {} }, {})
  context.schedule = (_, work) => (record = work)
  const inventory = new Inventory(context, path)
  const logs = Array.from({ length: 300 }, (_, partition) => ({
    topicId: 'id',
    topicName: 't'.repeat(200),
    partition,
    startOffset: 0,
    endOffset: 5,
    writtenEndOffset: 9,
    logEndOffset: 9,
  }))
  inventory.replace({ brokerEpoch: 1, isClosed: false }, logs)
  const stored = () => parseInventory(disk.readFile(path))
  return {
    clock,
    context,
    inventory,
    logs,
    stored,
    sizeBytes: () => disk.readFile(path).length,
    endOffsets: (...indexes) =>
      indexes.map(index => stored().logs.get(toInventoryKey(logs[index]))?.endOffset),
    beginRecording() {
      for (const log of logs) inventory.onAppend(log)
      record()
    },
    beginRewrite() {
      for (let offset = 6; offset <= 7_000; offset++) inventory.raiseEndOffset(logs[1], offset)
    },
  }
}

test('end offsets are recorded in slices, which undo neither a truncation nor a move', async () => {
  const { clock, inventory, logs, endOffsets, beginRecording } = largeInventory()
  beginRecording()
  expect(endOffsets(0, 298, 299)).toEqual([9, 5, 5])
  inventory.lowerEndOffset(logs[0], 3)
  inventory.stopRecording(logs[298])
  inventory.remove(logs[298])
  await clock.run(0)
  expect(endOffsets(0, 298, 299)).toEqual([3, undefined, 9])
})

test('a stopped directory records no further end offsets', async () => {
  const { clock, context, endOffsets, beginRecording } = largeInventory()
  beginRecording()
  context.stop()
  await clock.run(0)
  expect(endOffsets(0, 299)).toEqual([9, 5])
})

test('a rewrite keeps the changes that were made between its slices', async () => {
  const { clock, inventory, logs, stored, sizeBytes, endOffsets, beginRewrite } = largeInventory()
  beginRewrite()
  inventory.lowerEndOffset(logs[0], 3)
  inventory.remove(logs[299])
  inventory.beginIncarnation(2)
  const [before, bytesBefore] = [stored(), sizeBytes()]
  await clock.run(0)
  expect(sizeBytes()).toBeLessThan(bytesBefore / 2)
  expect(stored()).toEqual(before)
  expect(endOffsets(0, 1, 299)).toEqual([3, 7_000, undefined])
})

test('a rewrite in slices does not overwrite the list of a clean shutdown', async () => {
  const { clock, inventory, logs, stored, beginRewrite } = largeInventory()
  beginRewrite()
  inventory.replace({ brokerEpoch: 1, isClosed: true }, logs)
  await clock.run(0)
  expect(stored().header).toEqual({ brokerEpoch: 1, isClosed: true })
})

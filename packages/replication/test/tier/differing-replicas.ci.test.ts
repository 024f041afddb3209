import { runToCompletion } from '@trimaran/common'
import { apis, forEachBatch } from '@trimaran/protocol'
import { describe, expect, test, vi } from 'vitest'
import { FullDisks } from '../../src/disks/full-disks.ts'
import { tieredPartition, unavailable } from '@trimaran/test-support/replication/tiered-partition'

const separateUploads = ['0-5', '5-10', '10-15', '15-20']
const enable = { 'remote.storage.enable': 'true' }
const keepMost = { 'local.retention.bytes': '2000' }

/** Four segments of five records that were written before the topic is tiered. */
async function existingTopic(options = {}) {
  const configs = { 'remote.storage.enable': 'false', 'local.retention.bytes': '-1' }
  const tiered = await tieredPartition({ configs, ...options })
  await tiered.fill(4)
  return tiered
}

/** Rewrites a replica without some offsets. Like a copied log, it has no cleaner checkpoint. */
function removeRecords(tiered, brokerId, offsets) {
  const { log } = tiered.replica(brokerId)
  const { logEndOffset: endOffset } = log
  const batches = Array.from({ length: endOffset }, (_, offset) =>
    Uint8Array.from(log.read(offset, { endOffset, maxBytes: 1, minOneBatch: true })),
  )
  log.truncateFullyAndStartAt(0)
  for (const [offset, batch] of batches.entries()) {
    if (!offsets.includes(offset)) log.appendAsFollower(batch)
    if (offset % 5 === 4) log.roll()
  }
}

async function consumeAll(tiered) {
  const client = tiered.cluster.client(tiered.image.leader)
  const offsets = []
  for (let fetches = 0; fetches < 20; fetches++) {
    const partition = {
      partition: 0,
      fetchOffset: (offsets.at(-1) ?? -1) + 1,
      partitionMaxBytes: 1,
    }
    const topics = [{ topic: 'orders', partitions: [partition] }]
    const response = client.call(apis.fetch, 12, { maxWaitMs: 100, minBytes: 1, topics })
    await tiered.run(200)
    const [{ records }] = (await response).responses[0].partitions
    forEachBatch(records, header => void offsets.push(header.baseOffset))
  }
  return offsets
}

const rangesOf = async tiered => (await tiered.uploaded()).ranges
const straysOf = (tiered, brokerId) => [...tiered.cluster.logs.get(brokerId).strayDirectories()]
const warningsOf = (tiered, brokerId) => tiered.cluster.broker(brokerId).replicas.warnings()
const offsetsFrom = (from, to) => Array.from({ length: to - from }, (_, index) => from + index)

/** Returns the offsets in the files of each stray. */
function quarantinedOffsets(tiered, brokerId) {
  const { disk } = tiered.replica(brokerId).log.fileState.context
  return straysOf(tiered, brokerId).map(({ path }) => {
    const offsets = []
    for (const name of disk
      .list(path)
      .filter(each => each.endsWith('.log'))
      .toSorted())
      forEachBatch(disk.readFile(`${path}/${name}`), it => void offsets.push(it.baseOffset))
    return offsets
  })
}

// Offset 1 stands for a value, and offset 12 for its tombstone.
describe('a formerly compacted topic', () => {
  test.each([1, 3])('is uploaded and deleted as a whole if replica %i differs', async brokerId => {
    await using tiered = await existingTopic()
    removeRecords(tiered, brokerId, [1, 12])
    await tiered.configure({ ...keepMost, ...enable })
    expect([await rangesOf(tiered), tiered.localStarts]).toEqual([['0-20'], [20, 20, 20]])
    await tiered.fill(2)
    expect(await rangesOf(tiered)).toEqual(['0-20', '20-25', '25-30'])
  })

  // The leader may have been salvaged as well as compacted.
  test.each([1, 2, 3])(
    'keeps what the upload lacks in one stray, despite a cleaner checkpoint on replica %i',
    async brokerId => {
      await using tiered = await existingTopic()
      removeRecords(tiered, 1, [6, 12])
      tiered.replica(brokerId).log.fileState.firstDirtyOffset = 15
      await tiered.configure({ ...keepMost, ...enable })
      expect(tiered.localStarts).toEqual([20, 20, 20])
      expect([1, 2, 3].map(id => quarantinedOffsets(tiered, id))).toEqual([
        [],
        [offsetsFrom(5, 15)],
        [offsetsFrom(5, 15)],
      ])
    },
  )

  test('quarantines nothing if the upload has every local batch', async () => {
    await using tiered = await existingTopic()
    removeRecords(tiered, 1, [1])
    for (const id of [2, 3]) removeRecords(tiered, id, [1, 12])
    await tiered.configure({ ...keepMost, ...enable })
    expect(tiered.localStarts).toEqual([20, 20, 20])
    expect([1, 2, 3].flatMap(id => [...straysOf(tiered, id), ...warningsOf(tiered, id)])).toEqual(
      [],
    )
  })

  test('is quarantined without free space', async () => {
    await using tiered = await existingTopic()
    removeRecords(tiered, 1, [6])
    await tiered.configure(enable)
    const space = vi
      .spyOn(tiered.replica(2).log.diskCapacity, 'availableBytesFor')
      .mockReturnValue(0)
    await tiered.configure(keepMost).finally(() => space.mockRestore())
    expect(quarantinedOffsets(tiered, 2)).toEqual([offsetsFrom(5, 10)])
  })

  test('is quarantined, but not reported as lost, by a replica that must discard it', async () => {
    await using tiered = await existingTopic()
    removeRecords(tiered, 1, [6])
    await tiered.configure(enable)
    tiered.cluster.unreachable.add(3)
    await tiered.append()
    await tiered.change({ leader: 1, isr: [1, 2] })
    await tiered.fill(2)
    expect(tiered.remote.endOffset).toBe(31)
    await tiered.change({ leader: 3, isr: [3], recovering: true })
    tiered.cluster.unreachable.clear()
    await tiered.run(5000)
    expect(tiered.leader.log.logStartOffset).toBe(31)
    expect(straysOf(tiered, 3).map(each => each.reason)).toEqual(['unverified'])
    expect(quarantinedOffsets(tiered, 3)).toEqual([offsetsFrom(5, 10)])
  })

  test('is quarantined by a removed replica that has more of it', async () => {
    await using tiered = await existingTopic()
    removeRecords(tiered, 1, [6])
    await tiered.configure(enable)
    await tiered.change({ replicas: [1, 2], isr: [1, 2] })
    expect(straysOf(tiered, 3).map(each => each.reason)).toEqual(['unverified'])
  })

  test('is read from one copy after a failover to a partly deleted replica', async () => {
    await using tiered = await existingTopic()
    removeRecords(tiered, 3, [1, 12])
    await tiered.configure(enable)
    const { log } = tiered.replica(3)
    log.incrementLogStartOffset(5)
    // Keeps local retention from completing the deletion.
    Object.defineProperty(log, 'isOnDisk', { value: false })
    await tiered.change({ leader: 3 })
    expect(await consumeAll(tiered)).toEqual(Array.from({ length: 20 }, (_, offset) => offset))
    expect(log.logStartOffset).toBe(5)
  })

  test.each([1, 3])('is recognized by the cleaner checkpoint of replica %i', async brokerId => {
    await using tiered = await existingTopic()
    tiered.replica(brokerId).log.fileState.firstDirtyOffset = 7
    await tiered.configure(enable)
    expect(await rangesOf(tiered)).toEqual(['0-20'])
  })

  test('is measured again if tiering was disabled before the first upload', async () => {
    await using tiered = await existingTopic()
    tiered.intercept = unavailable
    await tiered.configure(enable)
    await tiered.configure({
      'remote.storage.enable': 'false',
      'remote.log.delete.on.disable': 'true',
    })
    tiered.intercept = () => {}
    tiered.replica(3).log.fileState.firstDirtyOffset = 7
    await tiered.configure(enable)
    await tiered.run(30_000)
    expect(await rangesOf(tiered)).toEqual(['0-20'])
  })

  test('is uploaded as a whole if the only compacted replica is unreachable', async () => {
    await using tiered = await existingTopic()
    tiered.cluster.unreachable.add(3)
    await tiered.change({ isr: [1, 2] })
    removeRecords(tiered, 3, [1, 12])
    await tiered.configure({ ...keepMost, ...enable })
    await tiered.run(10_000)
    tiered.cluster.unreachable.clear()
    await tiered.run()
    expect([await rangesOf(tiered), tiered.localStarts]).toEqual([['0-20'], [20, 20, 20]])
  })

  test.each([/manifests/, /manifests|segments/])(
    'is deleted as a whole after losing %s',
    async lost => {
      await using tiered = await existingTopic()
      removeRecords(tiered, 3, [1, 12])
      await tiered.configure(enable)
      for (const key of tiered.bucket.objects.keys())
        if (lost.test(key)) await tiered.bucket.delete(key)
      await tiered.configure(keepMost)
      await tiered.run(30_000)
      expect(tiered.remote.sequence).toBeGreaterThan(1)
      expect(tiered.localStarts).toEqual([20, 20, 20])
    },
  )

  test('is not repaired from a part of it, until the rest is discarded', async () => {
    await using tiered = await existingTopic()
    removeRecords(tiered, 3, [1, 12])
    await tiered.configure(enable)
    for (const key of tiered.bucket.objects.keys())
      if (key.endsWith('.index')) await tiered.bucket.delete(key)
    for (const id of [1, 2, 3]) tiered.replica(id).log.incrementLogStartOffset(5)
    await tiered.run(30_000)
    const { failures } = runToCompletion(tiered.manager.tiering.reporter.statusInSteps())
    expect(JSON.stringify(failures)).toContain('discard the records below offset 5')
    expect(tiered.remote.sequence).toBe(1)
    await tiered.deleteRecords(5)
    await tiered.run(5000)
    expect(await rangesOf(tiered)).toEqual(['5-20'])
  })

  test('leaves the disks although its active segment is never idle', async () => {
    await using tiered = await existingTopic()
    await tiered.append()
    removeRecords(tiered, 3, [1, 12])
    tiered.intercept = unavailable
    await tiered.configure(enable)
    await tiered.append()
    tiered.intercept = () => {}
    await tiered.run()
    await tiered.append()
    await tiered.configure(keepMost)
    expect(tiered.localStarts).toEqual([22, 22, 22])
  })
})

describe('equal replicas are uploaded segment by segment', () => {
  test.each([0, 2])('from log start offset %i', async startOffset => {
    await using tiered = await existingTopic()
    await tiered.deleteRecords(startOffset)
    await tiered.configure({ ...keepMost, ...enable })
    expect(await rangesOf(tiered)).toEqual(separateUploads.with(0, `${startOffset}-5`))
    expect(tiered.localStarts).toEqual([5, 5, 5])
  })

  test.each([
    [540_000, separateUploads],
    [660_000, ['0-20']],
  ])('a large log whose replica is offline for %i ms becomes %j', async (offlineMs, ranges) => {
    await using tiered = await existingTopic()
    Object.defineProperty(tiered.leader.log, 'sizeBytes', { value: 2 ** 30 + 1 })
    tiered.cluster.unreachable.add(3)
    await tiered.change({ isr: [1, 2] })
    await tiered.configure(enable)
    await tiered.run(offlineMs)
    tiered.cluster.unreachable.clear()
    await tiered.run(5000)
    expect(await rangesOf(tiered)).toEqual(ranges)
  })

  test('a large log does not wait for an offline replica while the disk of another is full', async () => {
    await using tiered = await existingTopic()
    Object.defineProperty(tiered.leader.log, 'sizeBytes', { value: 2 ** 30 + 1 })
    tiered.cluster.unreachable.add(3)
    await tiered.change({ isr: [1, 2] })
    await tiered.configure(enable)
    await tiered.run(20_000)
    expect(tiered.remote).toBeUndefined()
    const isFull = vi.spyOn(FullDisks.prototype, 'isFull').mockImplementation(id => id === 2)
    await tiered.run().finally(() => isFull.mockRestore())
    expect(await rangesOf(tiered)).toEqual(['0-20'])
  })

  test('without waiting for an offline replica, if the topic was never compacted', async () => {
    await using tiered = await existingTopic({ isNeverCompacted: true })
    tiered.cluster.unreachable.add(3)
    await tiered.change({ isr: [1, 2] })
    await tiered.configure(enable)
    expect(await rangesOf(tiered)).toEqual(separateUploads)
  })

  test('after a leader change during a store outage', async () => {
    await using tiered = await existingTopic()
    tiered.intercept = unavailable
    await tiered.configure(enable)
    await tiered.change({ leader: 2 })
    tiered.intercept = () => {}
    await tiered.run()
    expect(await rangesOf(tiered)).toEqual(separateUploads)
  })
})

test('local retention quarantines the records that a salvaged leader could not upload', async () => {
  await using tiered = await tieredPartition({ configs: { 'local.retention.bytes': '-1' } })
  await tiered.fill(1)
  await tiered.configure({ 'remote.log.copy.disable': 'true' })
  await tiered.fill(2)
  for (const brokerId of [1, 2]) removeRecords(tiered, brokerId, [6])
  await tiered.configure({ 'remote.log.copy.disable': 'false', 'local.retention.bytes': '0' })
  expect(tiered.localStarts).toEqual([15, 15, 15])
  expect([1, 2, 3].map(brokerId => straysOf(tiered, brokerId).length)).toEqual([0, 0, 1])
  const [stray] = straysOf(tiered, 3)
  expect(stray).toMatchObject({ reason: 'unverified', firstOffset: 5, endOffset: 10 })
  expect(quarantinedOffsets(tiered, 3)).toEqual([offsetsFrom(5, 10)])

  expect(warningsOf(tiered, 3)).toEqual([expect.stringMatching(/strays restore.*strays delete/)])
  tiered.replica(3).log.fileState.context.removeDirectory(stray.path)
  await tiered.run(5000)
  expect(warningsOf(tiered, 3)).toEqual([])
})

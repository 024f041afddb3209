import { unlimitedCapacity } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test, vi } from 'vitest'
import { decide } from '../src/repair/decision-table.ts'
import { RebuildSpace } from '../src/repair/rebuild-space.ts'
import { Rebuilds } from '../src/repair/rebuilds.ts'

const log = { topicId: 'id', partition: 0, sizeBytes: 1, diskCapacity: unlimitedCapacity }

/** A replica that `min.insync.replicas` needs, and that fails again right after each rebuild. */
function failingReplica() {
  const clock = new SimClock()
  const rebuilds = new Rebuilds({ clock, rebuildSpace: new RebuildSpace({ table: new Map() }) })
  const situation = {
    fault: 'unusable',
    role: 'follower',
    isEligible: false,
    isNeededForMinIsr: true,
  }
  async function secondsUntilRebuild() {
    let seconds = 0
    for (; decide({ ...situation, ...rebuilds.limitsOf(log) }).action !== 'rebuild'; seconds += 5)
      await clock.run(5_000)
    rebuilds.onStarted(log, log.sizeBytes)
    return seconds
  }
  async function delays(count) {
    const all = []
    while (all.length < count) all.push(await secondsUntilRebuild())
    return all
  }
  return { clock, delays }
}

test('rebuilds that producers wait for back off, to at most 15 minutes', async () => {
  const { delays } = failingReplica()
  expect(await delays(12)).toEqual([0, 0, 5, 10, 20, 40, 80, 160, 320, 640, 900, 900])
})

test('the backoff ends after an hour without a rebuild', async () => {
  const { clock, delays } = failingReplica()
  await delays(5)
  await clock.run(3_600_000)
  expect(await delays(3)).toEqual([0, 0, 5])
})

test('rebuilds share the free space, and are scanned only when it is short', () => {
  const replica = { isr: [], sizeBytes: 0, log: {} }
  const get = vi.fn<() => object>(() => replica)
  const space = new RebuildSpace({ brokerId: 1, table: { get } })
  const diskCapacity = { state: 'hasRoom', availableBytesFor: () => 10_000 }
  const logOf = partition => ({ ...log, partition, sizeBytes: 2, diskCapacity })
  for (let partition = 0; partition < 5000; partition++) {
    expect(space.isAvailableFor(logOf(partition))).toBe(true)
    space.reserve(logOf(partition), 2)
  }
  expect(get).not.toHaveBeenCalled()
  expect(space.isAvailableFor(logOf(5000))).toBe(false)
  replica.sizeBytes = 1
  expect(space.isAvailableFor(logOf(5000))).toBe(true)
})

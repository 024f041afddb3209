import { ClusterError, Prng } from '@trimaran/common'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { crashModes, SimDisk } from '@trimaran/log/testing'
import { Settings } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { createDiskStack } from '../src/node/disks/disk-stack.ts'

const MiB = 1024 * 1024
const directory = 'logs/orders-0'
const path = `${directory}/0.log`
const content = Buffer.alloc(3 * MiB, 'segment')
const keptBytes = 2 * MiB

/** Returns a node's disk layers over a simulated disk that has one durable segment. */
async function segmentOnNode(usableBytes = 1024 * MiB) {
  const disk = new SimDisk({ random: new Prng(1) })
  disk.makeDirectory(directory)
  disk.writeFileAtomic(path, content)
  for (const parent of ['', 'logs']) disk.syncDirectory(parent)
  const volume = { totalBytes: 4096 * MiB, usableBytes }
  disk.volume = async () => ({ ...volume })
  const clock = new SimClock()
  const [failures, logged] = [[], []]
  const { guarded, writeBehind, space } = createDiskStack(
    { disk, config: { nodeId: 1, logDirectory: 'logs' } },
    new Settings(new Map([['disk.reserve.bytes', String(64 * MiB)]])),
    {
      clock,
      metrics: new MetricsRegistry(),
      emit: () => {},
      failed: error => failures.push(error),
      logEvent: (_level, _phrase, { err }) => logged.push(err?.code),
    },
  )
  const file = guarded.open(path)
  writeBehind.startWriteBehind()
  await space.check()
  const truncate = async () => {
    file.truncate(keptBytes, true)
    await guarded.settled()
  }
  const hasPrefix = sizeBytes => content.subarray(0, sizeBytes).equals(disk.content(path))
  return { disk, clock, volume, space, failures, logged, truncate, hasPrefix }
}

test('a copy does not change the free space that the node computes', async () => {
  const { space, truncate, hasPrefix, logged } = await segmentOnNode()
  const before = space.availableBytesFor('compaction')
  await truncate()
  await space.check()
  expect(space.availableBytesFor('compaction')).toBe(before)
  expect([hasPrefix(keptBytes), logged]).toEqual([true, []])
})

test('a copy that was admitted earlier may use the reserve', async () => {
  const { truncate, hasPrefix, logged } = await segmentOnNode(65 * MiB)
  await truncate()
  expect([hasPrefix(keptBytes), logged]).toEqual([true, []])
})

test.each(['openAsync', 'renameAsync'])(
  'if %s fails, the disk fails and the file is unchanged',
  async call => {
    const { disk, truncate, hasPrefix, failures } = await segmentOnNode()
    disk[call] = () => Promise.reject(new ClusterError('DISK_FAILED', 'I/O error'))
    await truncate()
    expect([hasPrefix(content.length), failures]).toMatchObject([true, [{ code: 'DISK_FAILED' }]])
    expect(disk.list(directory)).toEqual(['0.log'])
  },
)

test.each(['open', 'append', 'sync', 'rename'])(
  'if the volume is full at the %s of a copy, the truncation waits for space',
  async step => {
    const { disk, clock, space, truncate, hasPrefix, failures } = await segmentOnNode()
    disk.fault = (operation, at) =>
      operation === step && at.includes('.copy') ? 'DISK_FULL' : null
    const truncated = truncate()
    await clock.run(1_100)
    expect([hasPrefix(content.length), space.state, failures]).toEqual([true, 'exhausted', []])
    expect(disk.list(directory)).toEqual(['0.log'])
    disk.fault = () => null
    await clock.run(1_000)
    await truncated
    await space.check()
    expect([hasPrefix(keptBytes), space.state, failures]).toEqual([true, 'hasRoom', []])
  },
)

test('a copy that cannot fit does not fill the volume while it waits', async () => {
  const { disk, clock, volume, truncate, hasPrefix } = await segmentOnNode(keptBytes - 1)
  const touched = new Set()
  disk.fault = (_operation, at) => {
    touched.add(at)
    return null
  }
  const truncated = truncate()
  await clock.run(1_000)
  expect([...touched].join()).not.toContain('.copy')
  volume.usableBytes = keptBytes
  await clock.run(1_000)
  await truncated
  expect(hasPrefix(keptBytes)).toBe(true)
})

test('a shutdown does not wait for the space', async () => {
  const { clock, space, truncate, hasPrefix, failures } = await segmentOnNode(MiB)
  const truncated = truncate()
  await clock.run(1_000)
  space.stop()
  await truncated
  expect([hasPrefix(content.length), failures]).toMatchObject([true, [{ code: 'DISK_FULL' }]])
})

test.each(crashModes)('a crash (%s) at any step leaves the old file or the copy', async mode => {
  let steps = 0
  for (let isComplete = false; !isComplete; steps++) {
    const { disk, truncate, hasPrefix, failures } = await segmentOnNode()
    let remaining = steps
    disk.fault = () => {
      if (remaining-- <= 0) throw new Error('crash')
      return null
    }
    await truncate()
    isComplete = failures.length === 0
    disk.fault = () => null
    disk.crash(mode)
    expect(hasPrefix(keptBytes) || (!isComplete && hasPrefix(content.length))).toBe(true)
  }
  expect(steps).toBeGreaterThan(5)
})

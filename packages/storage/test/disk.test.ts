import * as fs from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { type AsyncDisk, ClusterError, Prng, writeThrough } from '@trimaran/common'
import {
  type CrashMode,
  diskSuite,
  type DiskUnderTest,
  servingDiskSuite,
  SimDisk,
} from '@trimaran/log/testing'
import { DiskFaults, FaultyDisk } from '../src/faults/faulty-disk.ts'
import { GuardedDisk } from '../src/guarded-disk.ts'
import { WriteBehindDisk } from '../src/write-behind/write-behind-disk.ts'
import { MemoryDisk } from '../src/memory-disk.ts'
import { NodeDisk } from '../src/node-disk.ts'
import { errorWith } from '@trimaran/test-support/storage/errors'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const scratch = scratchDirectory()
const newRoot = (): string => fs.mkdtempSync(join(scratch, 'disk-'))

const inMemory = () => ({ disk: new MemoryDisk() })

function onFiles(): DiskUnderTest<AsyncDisk> {
  const root = newRoot()
  return { disk: new NodeDisk(root), kill: () => new NodeDisk(root) }
}

function faulty(): DiskUnderTest<AsyncDisk> {
  const root = newRoot()
  const disk = new FaultyDisk(new NodeDisk(root), root, new DiskFaults(new Prng(1)))
  const kill = () => new NodeDisk(root)
  const cutPower = () => {
    disk.unsynced.cutPower(new Prng(1))
    return kill()
  }
  return { disk, kill, cutPower }
}

function simulated(): DiskUnderTest<AsyncDisk> {
  const later = (complete: () => void) => void setImmediate(complete)
  const disk = new SimDisk({ random: new Prng(1), afterSync: later, afterWork: later })
  // The suite also reads synchronously, which a serving node must not do.
  disk.assertMayBlock = () => {}
  const after = (mode: CrashMode) => () => {
    disk.crash(mode)
    return disk
  }
  return { disk, kill: after('process'), cutPower: after('lose-all') }
}

const unsettled: WriteBehindDisk[] = []

function writeBehind(disk: AsyncDisk): WriteBehindDisk {
  const failed = (error: unknown): never => {
    throw error
  }
  const serving = new WriteBehindDisk({ disk, root: '', failed })
  serving.startWriteBehind()
  unsettled.push(serving)
  return serving
}

const guarded = disk => new GuardedDisk(writeBehind(disk), () => {})

const serving = (make, wrap) =>
  servingDiskSuite(() => {
    const below = make()
    return { ...below, disk: wrap(below.disk) }
  })

describe.each([
  ['the file system', diskSuite(onFiles)],
  ['the disk in memory', diskSuite(inMemory)],
  ['a faulty disk with no fault switched on', diskSuite(faulty)],
  ['write-through in memory', serving(inMemory, writeThrough)],
  ['write-through on a simulated disk', serving(simulated, writeThrough)],
  ['write-behind on the file system', serving(onFiles, writeBehind)],
  ['write-behind on a simulated disk', serving(simulated, writeBehind)],
  ['a guarded disk', serving(simulated, guarded)],
])('%s', (_name, checks) => {
  test.each(checks)('$name', async ({ run }) => {
    await expect(run()).resolves.toBeUndefined()
    await Promise.all(unsettled.splice(0).map(disk => disk.settled()))
  })
})

test('the disk of a halted node rejects further calls', async () => {
  const medium = new MemoryDisk()
  const disk = new GuardedDisk(writeThrough(medium), () => {})
  const file = disk.open('log', { create: true })
  file.append([Buffer.from('before')])
  disk.halt()
  expect(() => file.append([Buffer.from('after')])).toThrow(ClusterError)
  expect(() => disk.open('other', { create: true })).toThrow(ClusterError)
  await expect(file.sync()).rejects.toThrow(ClusterError)
  expect(Buffer.from(medium.readFile('log')).toString()).toBe('before')
})

test('a copy of a file has a different page cache ID', () => {
  const root = newRoot()
  const disk = new NodeDisk(root)
  disk.writeFileAtomic('life', Buffer.from('one'))
  const before = disk.pageCacheId('life')
  // Only Linux has an id for each boot.
  expect(before === null).toBe(process.platform !== 'linux')
  fs.cpSync(join(root, 'life'), join(root, 'copy'), { preserveTimestamps: true })
  fs.rmSync(join(root, 'life'))
  fs.renameSync(join(root, 'copy'), join(root, 'life'))
  expect(disk.pageCacheId('life') === before).toBe(before === null)
})

test.each([
  ['ZFS', 0x2fc12fc1],
  ['Btrfs', 0x9123683e],
])('%s can roll back in place, so its files have no page cache ID', (_, type) => {
  const disk = new NodeDisk(newRoot(), undefined, { ...fs, statfsSync: () => ({ type }) })
  disk.writeFileAtomic('marker', Buffer.from('one'))
  expect(disk.pageCacheId('marker')).toBeNull()
})

test('the disk reports when a file was last modified', () => {
  const disk = new GuardedDisk(writeThrough(new NodeDisk(newRoot())), () => {})
  disk.replaceFile('a', Buffer.from('one'))
  expect(Math.abs((disk.modifiedAtMs('a') ?? 0) - Date.now())).toBeLessThan(60_000)
})

test(
  'a failed write is reported as a failure of the disk, a missing file is not',
  { tags: 'needs-linux' },
  () => {
    const failures: string[] = []
    const disk = new GuardedDisk(writeThrough(new NodeDisk(newRoot())), error =>
      failures.push(error.code),
    )
    expect(() => disk.readFile('not-there')).toThrow(ClusterError)
    expect(() => disk.open('not-there')).toThrow(ClusterError)
    expect(failures).toEqual([])
    const full = disk.open('/dev/full')
    expect(() => full.append([Buffer.from('x')])).toThrow(ClusterError)
    expect(failures).toEqual(['DISK_FULL'])
    full.close()
  },
)

test(
  'a full file system fails with DISK_FULL, and any other failure with DISK_FAILED (F15)',
  { tags: 'needs-linux' },
  () => {
    const disk = new NodeDisk(newRoot())
    // On Linux this device is always full.
    const full = disk.open('/dev/full')
    expect(() => full.append([Buffer.from('x')])).toThrow(errorWith('DISK_FULL'))
    full.close()
    expect(() => disk.open('not-there')).toThrow(errorWith('DISK_FAILED'))
    expect(() => disk.readFile('not-there')).toThrow(errorWith('DISK_FAILED'))
  },
)

test('closing during an fsync waits for it: its descriptor is not given to another file', async () => {
  const disk = new NodeDisk(newRoot())
  const file = disk.open('log', { create: true })
  file.append([Buffer.alloc(100_000)])
  const synced = [file.sync(), file.sync()]
  file.close()
  await expect(Promise.all(synced)).resolves.toHaveLength(2)
})

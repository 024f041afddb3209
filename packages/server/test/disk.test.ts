import * as fs from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ClusterError, type Disk } from '@trimaran/common'
import { diskSuite } from '@trimaran/log/testing'
import { GuardedDisk } from '../src/node/guarded-disk.ts'
import { WriteBehindDisk } from '../src/write-behind/write-behind-disk.ts'
import { MemoryDisk } from '../src/ports/memory-disk.ts'
import { NodeDisk } from '../src/ports/node-disk.ts'
import { errorWith } from './support/errors.ts'
import { scratchDirectory } from './support/scratch.ts'

const writeBehindDisks: WriteBehindDisk[] = []

function writeBehindDisk(disk: NodeDisk): WriteBehindDisk {
  const late = new WriteBehindDisk({
    disk,
    root: '',
    failed: error => {
      throw error
    },
  })
  late.startWriteBehind()
  writeBehindDisks.push(late)
  return late
}

const scratch = scratchDirectory()
const newRoot = (): string => fs.mkdtempSync(join(scratch, 'disk-'))

const kinds: readonly (readonly [name: string, make: () => Disk])[] = [
  ['the file system', () => new NodeDisk(newRoot())],
  ['the disk in memory', () => new MemoryDisk()],
  ['a guarded disk', () => new GuardedDisk(new MemoryDisk(), () => {})],
  ['a late disk', () => writeBehindDisk(new NodeDisk(newRoot()))],
]
describe.each(kinds)('%s', (_name, make) => {
  test.each(diskSuite(make))('$name', async ({ run }) => {
    await expect(run()).resolves.toBeUndefined()
    await Promise.all(writeBehindDisks.map(disk => disk.settled()))
  })
})

test('the disk of a halted node refuses further calls', async () => {
  const medium = new MemoryDisk()
  const disk = new GuardedDisk(medium, () => {})
  const file = disk.open('log', { create: true })
  file.append([Buffer.from('before')])
  disk.halt()
  expect(() => file.append([Buffer.from('after')])).toThrow(ClusterError)
  expect(() => disk.open('other', { create: true })).toThrow(ClusterError)
  await expect(file.sync()).rejects.toThrow(ClusterError)
  expect(Buffer.from(medium.readFile('log')).toString()).toBe('before')
})

test('a copy of a file is not taken for the file that the page cache has', () => {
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

test('the disk tells when a file was written last', () => {
  const disk = new GuardedDisk(new NodeDisk(newRoot()), () => {})
  disk.writeFileAtomic('a', Buffer.from('one'))
  expect(Math.abs((disk.modifiedAtMs('a') ?? 0) - Date.now())).toBeLessThan(60_000)
})

test('a failed write is reported as a failure of the disk, a missing file is not', () => {
  const failures: string[] = []
  const disk = new GuardedDisk(new NodeDisk(newRoot()), error => failures.push(error.code))
  expect(() => disk.readFile('not-there')).toThrow(ClusterError)
  expect(() => disk.open('not-there')).toThrow(ClusterError)
  expect(failures).toEqual([])
  const full = disk.open('/dev/full')
  expect(() => full.append([Buffer.from('x')])).toThrow(ClusterError)
  expect(failures).toEqual(['DISK_FULL'])
  full.close()
})

test('a file system without room says DISK_FULL, one that fails otherwise DISK_FAILED (F15)', () => {
  const disk = new NodeDisk(newRoot())
  // This device of Linux is always full.
  const full = disk.open('/dev/full')
  expect(() => full.append([Buffer.from('x')])).toThrow(errorWith('DISK_FULL'))
  full.close()
  expect(() => disk.open('not-there')).toThrow(errorWith('DISK_FAILED'))
  expect(() => disk.readFile('not-there')).toThrow(errorWith('DISK_FAILED'))
})

test('closing during an fsync waits for it: its descriptor is not given to another file', async () => {
  const disk = new NodeDisk(newRoot())
  const file = disk.open('log', { create: true })
  file.append([Buffer.alloc(100_000)])
  const synced = [file.sync(), file.sync()]
  file.close()
  await expect(Promise.all(synced)).resolves.toHaveLength(2)
})

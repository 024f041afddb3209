import { assert, ClusterError, concatBytes } from '@trimaran/common'
import type { Disk, DiskCalls, ServingDisk } from '@trimaran/common'
import {
  blockingGuarantees,
  bytes,
  expectBytes,
  type DiskGuarantees,
  servingGuarantees,
} from './disk-guarantees.ts'

export interface DiskCheck {
  readonly name: string
  readonly run: () => Promise<void>
}

/**
 * An empty disk. Each failure that it can simulate returns the files as the next process would find
 * them.
 */
export interface DiskUnderTest<D> {
  readonly disk: D
  readonly kill?: () => DiskCalls
  readonly cutPower?: () => DiskCalls
}

/** The conformance checks for every Disk, simulated or real. Independent of any test framework. */
export const diskSuite = (createDisk: () => DiskUnderTest<Disk>): DiskCheck[] =>
  suite(createDisk, blockingGuarantees)

/** The conformance checks for a non-blocking disk whose log directory is its root. */
export const servingDiskSuite = (createDisk: () => DiskUnderTest<ServingDisk>): DiskCheck[] =>
  suite(createDisk, servingGuarantees)

function suite<D extends DiskCalls>(
  createDisk: () => DiskUnderTest<D>,
  guarantees: DiskGuarantees<D>,
): DiskCheck[] {
  const visible = Object.entries(checks).map(([name, check]) => ({
    name,
    run: async () => check(createDisk().disk),
  }))
  // If the disk cannot simulate a failure, use the next weaker one: durable data is also written
  // and visible.
  const survivalChecks = (event: 'kill' | 'cutPower'): DiskCheck[] =>
    Object.entries(guarantees[event]).map(([name, check]) => ({
      name,
      run: async () => {
        const subject = createDisk()
        await check(subject.disk, subject[event] ?? subject.kill ?? (() => subject.disk))
      },
    }))
  return [...visible, ...survivalChecks('kill'), ...survivalChecks('cutPower')]
}

const checks: Record<string, (disk: DiskCalls) => void | Promise<void>> = {
  'what is appended is read back in order'(disk) {
    const file = disk.open('a', { create: true })
    file.append([bytes(1, 2), bytes(3)])
    file.append([bytes(4)])
    expectBytes(file.read(0, 10), bytes(1, 2, 3, 4))
    expectBytes(file.read(1, 2), bytes(2, 3))
    assert(file.read(4, 1).length === 0, 'a read at the end of the file must be empty')
    assert(file.sizeBytes === 4, 'the file size must equal the number of bytes appended')
    file.close()
  },
  'many parts in one append arrive complete'(disk) {
    const file = disk.open('a', { create: true })
    const parts = Array.from({ length: 3000 }, (_, index) => bytes(index & 0xff))
    file.append(parts)
    expectBytes(file.read(0, 3000), concatBytes(parts))
    file.close()
  },
  'an append of nothing changes nothing'(disk) {
    const file = disk.open('a', { create: true })
    file.append([])
    file.append([bytes()])
    assert(file.sizeBytes === 0, 'an empty append changed the file size')
    file.close()
  },
  'a read result belongs to the caller'(disk) {
    const file = disk.open('a', { create: true })
    file.append([bytes(1, 2)])
    file.read(0, 2).fill(9)
    expectBytes(file.read(0, 2), bytes(1, 2))
    file.close()
  },
  'an asynchronous read returns the same bytes, even if the file is closed in the meantime'(disk) {
    const file = disk.open('a', { create: true })
    file.append([bytes(1, 2, 3)])
    const all = file.readAsync(0, 10)
    const some = file.readAsync(1, 1)
    const none = file.readAsync(3, 4)
    file.close()
    return Promise.all([all, some, none]).then(([whole, part, end]) => {
      expectBytes(whole, bytes(1, 2, 3))
      expectBytes(part, bytes(2))
      assert(end.length === 0, 'a read at the end of the file must be empty')
    })
  },
  'appends to a truncated file continue at its new end'(disk) {
    const file = disk.open('a', { create: true })
    file.append([bytes(1, 2, 3)])
    file.truncate(1)
    file.append([bytes(7)])
    expectBytes(file.read(0, 9), bytes(1, 7))
    file.close()
  },
  'opening again finds what was there, and does not clear it'(disk) {
    const first = disk.open('a', { create: true })
    first.append([bytes(1)])
    first.close()
    const second = disk.open('a', { create: true })
    assert(second.sizeBytes === 1, 'reopening the file changed its size')
    second.append([bytes(2)])
    second.close()
    expectBytes(disk.readFile('a'), bytes(1, 2))
  },
  'a file that is not there is not opened without create'(disk) {
    expectFailure(() => disk.open('a'))
    expectFailure(() => disk.readFile('a'))
    assert(!disk.exists('a'), 'a failed open or read created the file')
  },
  'a sync resolves, and the file stays usable'(disk) {
    const file = disk.open('a', { create: true })
    file.append([bytes(1)])
    file.append([bytes(2)])
    return file.sync().then(() => {
      expectBytes(file.read(0, 9), bytes(1, 2))
      file.close()
    })
  },
  'makeDirectory is recursive and idempotent, and list is sorted'(disk) {
    disk.makeDirectory('x/y')
    disk.makeDirectory('x/y')
    disk.open('x/b', { create: true }).close()
    disk.open('x/a', { create: true }).close()
    assert(disk.list('x').join() === 'a,b,y', 'a directory must list all its entries in order')
    assert(disk.list('nowhere').length === 0, 'a missing directory must list as empty')
    assert(disk.list('x/a').length === 0, 'a file must list as empty')
    assert(
      disk.exists('x/y') && disk.exists('x/a') && !disk.exists('x/z'),
      'exists() must be true for exactly the created paths',
    )
  },
  'a rename moves files and directories and replaces a file'(disk) {
    disk.makeDirectory('x')
    const file = disk.open('x/a', { create: true })
    file.append([bytes(1)])
    disk.open('x/b', { create: true }).close()
    disk.rename('x/a', 'x/b')
    assert(!disk.exists('x/a'), 'the old name still exists after the rename')
    file.append([bytes(2)])
    file.close()
    disk.rename('x', 'z')
    expectBytes(disk.readFile('z/b'), bytes(1, 2))
    expectFailure(() => disk.rename('nowhere', 'else'))
  },
  'a removed file is gone, but an open handle still reads it'(disk) {
    const file = disk.open('a', { create: true })
    file.append([bytes(1)])
    disk.removeFile('a')
    assert(!disk.exists('a'), 'the file still exists after its removal')
    expectBytes(file.read(0, 1), bytes(1))
    file.close()
    expectFailure(() => disk.removeFile('a'))
  },
  async 'a directory is removed with all that is in it'(disk) {
    disk.makeDirectory('x/y')
    disk.open('x/y/a', { create: true }).close()
    await disk.syncDirectoryAsync('x/y')
    await disk.removeDirectory('x')
    assert(!disk.exists('x'), 'the directory still exists after its removal')
    await disk.removeDirectory('x')
  },
  'the page cache id is unchanged by writes and renames'(disk) {
    disk.makeDirectory('x')
    const file = disk.open('x/a', { create: true })
    return file.sync().then(() => {
      const before = disk.pageCacheId('x/a')
      file.append([bytes(1)])
      file.close()
      disk.rename('x', 'y')
      assert(before === disk.pageCacheId('y/a'), 'a write or rename changed the page cache ID')
    })
  },
  async 'readFileAsync returns everything appended before the call'(disk) {
    const file = disk.open('a', { create: true })
    file.append([bytes(1, 2)])
    file.close()
    expectBytes(await disk.readFileAsync('a'), bytes(1, 2))
    const modifiedAtMs = await disk.modifiedAtMsAsync('a')
    assert(modifiedAtMs === disk.modifiedAtMs('a'), 'the sync and async modification times differ')
  },
}

function expectFailure(work: () => unknown): void {
  try {
    work()
  } catch (error) {
    assert(
      error instanceof ClusterError && error.code === 'DISK_FAILED',
      'a disk failure must be a ClusterError with code DISK_FAILED',
    )
    return
  }
  assert(false, 'an operation on a missing path must fail')
}

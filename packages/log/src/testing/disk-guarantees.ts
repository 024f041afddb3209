/**
 * The write and durability guarantees of each kind of disk, as checks for the conformance suite.
 */
import { assert, equalBytes } from '@trimaran/common'
import type { Disk, DiskCalls, FileCalls, ServingDisk } from '@trimaran/common'

/** `crash` simulates the failure, and returns the files as the next process would find them. */
type Check<D> = (disk: D, crash: () => DiskCalls) => void | Promise<void>

export interface DiskGuarantees<D> {
  readonly kill: Record<string, Check<D>>
  readonly cutPower: Record<string, Check<D>>
}

export const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values)

export function expectBytes(actual: Uint8Array, expected: Uint8Array): void {
  assert(equalBytes(actual, expected), `read ${actual.join()}, expected ${expected.join()}`)
}

function create<F extends FileCalls>(disk: DiskCalls<F>, path: string, ...values: number[]): F {
  const file = disk.open(path, { create: true })
  file.append([bytes(...values)])
  return file
}

async function makeDurably(disk: DiskCalls, ...directories: string[]): Promise<void> {
  for (const directory of directories) disk.makeDirectory(directory)
  await disk.syncDirectoryAsync('')
}

/**
 * Appends to a new file and waits for the write, which implies that all earlier operations in its
 * queue are written.
 */
async function writeAnother(disk: ServingDisk, directory: string): Promise<void> {
  const file = create(disk, `${directory}/another`, 0)
  await file.written
  file.close()
}

const syncs: Record<string, Check<DiskCalls>> = {
  async 'bytes and names are durable when their syncs resolve'(disk, crash) {
    await makeDurably(disk, 'x')
    const file = create(disk, 'x/a', 1, 2, 3)
    file.truncate(2)
    disk.rename('x/a', 'x/b')
    await Promise.all([file.sync(), disk.syncDirectoryAsync('x')])
    file.close()
    expectBytes(crash().readFile('x/b'), bytes(1, 2))
  },
}

export const blockingGuarantees: DiskGuarantees<Disk> = {
  kill: {
    'each change is written when its call returns'(disk, crash) {
      disk.makeDirectory('x')
      create(disk, 'x/gone', 1).close()
      const file = create(disk, 'x/a', 1, 2, 3)
      file.truncate(2)
      file.close()
      disk.rename('x/a', 'x/b')
      disk.removeFile('x/gone')
      const found = crash()
      assert(found.list('x').join() === 'b', 'a rename or removal was lost in the crash')
      expectBytes(found.readFile('x/b'), bytes(1, 2))
    },
  },
  cutPower: {
    ...syncs,
    async 'bytes and names are durable when syncNow and syncDirectory return'(disk, crash) {
      await makeDurably(disk, 'x')
      const file = create(disk, 'x/a', 1, 2)
      file.syncNow()
      file.close()
      disk.syncDirectory('x')
      expectBytes(crash().readFile('x/a'), bytes(1, 2))
    },
    async 'an atomic write is durable when it returns, and leaves nothing beside the file'(
      disk,
      crash,
    ) {
      await makeDurably(disk, 'x')
      disk.writeFileAtomic('x/a', bytes(1, 2, 3))
      disk.writeFileAtomic('x/a', bytes(4))
      const found = crash()
      expectBytes(found.readFile('x/a'), bytes(4))
      assert(found.list('x').join() === 'a', 'an atomic write must leave no temporary file')
    },
  },
}

export const servingGuarantees: DiskGuarantees<ServingDisk> = {
  kill: {
    async 'a file is written with all its appends when `written` resolves'(disk, crash) {
      disk.makeDirectory('x')
      const file = create(disk, 'x/a', 1)
      file.append([bytes(2)])
      await file.written
      assert(file.written === null, 'file.written must be null after the write completes')
      file.close()
      expectBytes(crash().readFile('x/a'), bytes(1, 2))
    },
    async 'the changes of a directory are written in the order of the calls'(disk, crash) {
      disk.makeDirectory('x')
      create(disk, 'x/a', 1).close()
      disk.rename('x/a', 'x/b')
      await writeAnother(disk, 'x')
      expectBytes(crash().readFile('x/b'), bytes(1))
    },
    async 'after inOrder a queue does not overtake the others'(disk, crash) {
      await makeDurably(disk, 'x', 'y')
      for (let name = 0; name < 20; name++) create(disk, `x/${name}`, name).close()
      disk.inOrder('y')
      await writeAnother(disk, 'y')
      expectBytes(crash().readFile('x/19'), bytes(19))
    },
    async 'all queues are written when `settled` resolves'(disk, crash) {
      for (const directory of ['x', 'y']) {
        disk.makeDirectory(directory)
        create(disk, `${directory}/a`, 1).close()
      }
      await disk.settled()
      const found = crash()
      for (const path of ['x/a', 'y/a']) expectBytes(found.readFile(path), bytes(1))
    },
  },
  cutPower: {
    ...syncs,
    async 'a sync covers the appends that are written when it starts'(disk, crash) {
      await makeDurably(disk, 'x')
      const file = create(disk, 'x/a', 1)
      await disk.syncDirectoryAsync('x')
      file.append([bytes(2)])
      let coveredBytes = 0
      const synced = file.sync(() => (coveredBytes = file.written === null ? file.sizeBytes : 2))
      file.append([bytes(3)])
      await synced
      file.close()
      assert(coveredBytes >= 2, 'a sync must report its start')
      const stored = crash().readFile('x/a').subarray(0, coveredBytes)
      expectBytes(stored, bytes(1, 2, 3).subarray(0, coveredBytes))
    },
    async 'queued syncs are done before a later change of their queue is written'(disk, crash) {
      await makeDurably(disk, 'x')
      const file = create(disk, 'x/a', 1, 2)
      file.queueSync()
      file.close()
      disk.queueDirectorySync('x')
      await writeAnother(disk, 'x')
      expectBytes(crash().readFile('x/a'), bytes(1, 2))
    },
    async 'a replaced file is visible at once, and durable when its queue has settled'(
      disk,
      crash,
    ) {
      await makeDurably(disk, 'x')
      disk.replaceFile('x/a', bytes(1, 2, 3))
      disk.replaceFile('x/a', bytes(4))
      expectBytes(disk.readFile('x/a'), bytes(4))
      await disk.settled('x')
      const found = crash()
      expectBytes(found.readFile('x/a'), bytes(4))
      assert(found.list('x').join() === 'a', 'an atomic write must leave no temporary file')
    },
    async 'a replaced file is durable before a later change of its queue is written'(disk, crash) {
      await makeDurably(disk, 'x')
      disk.replaceFile('x/a', bytes(1))
      await writeAnother(disk, 'x')
      expectBytes(crash().readFile('x/a'), bytes(1))
    },
  },
}

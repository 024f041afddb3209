import { type AsyncFile, Prng } from '@trimaran/common'
import { SimDisk } from '@trimaran/log/testing'
import { expect, test } from 'vitest'
import { WriteBehindDisk } from '../src/write-behind/write-behind-disk.ts'

const root = 'logs'
const failed = (error: unknown): never => {
  throw error
}

/** Counts the files that are open. */
class CountingDisk extends SimDisk {
  readonly openFiles = new Set<AsyncFile>()
  peakCount = 0

  override open(...given: Parameters<SimDisk['open']>): AsyncFile {
    const file = super.open(...given)
    this.peakCount = Math.max(this.peakCount, this.openFiles.add(file).size)
    const close = file.close.bind(file)
    file.close = () => {
      this.openFiles.delete(file)
      close()
    }
    return file
  }
}

test('descriptors are bounded, however many files are created, written, synced, read and removed at once (bound: open log files)', async () => {
  const disk = new CountingDisk({
    random: new Prng(1),
    afterSync: setImmediate,
    afterWork: setImmediate,
  })
  disk.makeDirectory(root)
  const serving = new WriteBehindDisk({ disk, root, failed, openFileCountMax: 16 })
  serving.startWriteBehind()
  const files = Array.from({ length: 200 }, (_, number) => {
    serving.makeDirectory(`${root}/${number}`)
    return serving.open(`${root}/${number}/log`, { create: true })
  })
  for (const round of ['a', 'b']) {
    files.forEach((file, number) => file.append([Buffer.from(`${round}${number}`)]))
    const synced = Promise.all(files.map(file => file.sync()))
    if (round === 'b')
      files.forEach((_, at) => serving.rename(`${root}/${at}`, `${root}/${at}-old`))
    await synced
  }
  const read = await Promise.all(files.map(file => file.readAsync(0, 100)))
  expect(read.map(bytes => Buffer.from(bytes).toString())).toEqual(
    files.map((_, at) => `a${at}b${at}`),
  )
  const synced = Promise.all(files.map(file => file.sync()))
  for (const file of files) file.close()
  await Promise.all([synced, ...files.map((_, at) => serving.removeDirectory(`${root}/${at}-old`))])
  expect(disk.peakCount).toBeGreaterThan(8)
  expect(disk.peakCount).toBeLessThanOrEqual(16)
  expect([disk.openFiles.size, disk.list(root)]).toEqual([0, []])
})

// Retried because the ratio of two CPU times varies with other load on the machine.
test(
  'the time to rename and remove directories grows with their number, not with its square',
  { retry: 1 },
  () => {
    const processorMs = (count: number): number => {
      // The disk never completes an operation, so that every change stays pending.
      const disk = new SimDisk({ random: new Prng(1), afterSync: () => {}, afterWork: () => {} })
      disk.makeDirectory(root)
      const serving = new WriteBehindDisk({ disk, root, failed, openFileCountMax: 16 })
      serving.startWriteBehind()
      const paths = Array.from({ length: count }, (_, number) => `${root}/${number}`)
      const before = process.threadCpuUsage()
      for (const path of paths) {
        serving.makeDirectory(path)
        serving.open(`${path}/log`, { create: true })
        serving.inOrder(path)
      }
      for (const path of paths) serving.rename(path, `${path}-delete`)
      for (const path of paths) serving.modifiedAtMs(`${path}-delete/log`)
      for (const path of paths) void serving.removeDirectory(`${path}-delete`)
      const { user, system } = process.threadCpuUsage(before)
      return (user + system) / 1000
    }
    const usualMs = processorMs(500)
    expect(processorMs(5000) / usualMs).toBeLessThan(30)
  },
)

/** Two directories with a file each, on a disk that makes one change of files at a time. */
function twoFiles(onFailure: (error: unknown) => void) {
  const disk = new SimDisk({
    random: new Prng(1),
    afterSync: setImmediate,
    afterWork: setImmediate,
  })
  const serving = new WriteBehindDisk({ disk, root, failed: onFailure, openFileCountMax: 8 })
  for (const name of ['a', 'b']) serving.makeDirectory(`${root}/${name}`)
  const files = ['a', 'b'].map(name => serving.open(`${root}/${name}/log`, { create: true }))
  serving.startWriteBehind()
  return { disk, serving, files }
}

test('a change that is waiting for its slot does not start after a failure', async () => {
  const failure = Promise.withResolvers()
  const { disk, files } = twoFiles(failure.resolve)
  disk.fault = (_, path) => (path.includes('/a/') ? 'DISK_FAILED' : null)
  for (const file of files) file.append([Buffer.from('x')])
  await failure.promise
  for (let turn = 0; turn < 5; turn++) await new Promise(resolve => setImmediate(resolve))
  expect(disk.readFile(`${root}/b/log`)).toHaveLength(0)
})

test('a directory is renamed and removed while writes that wait for free space hold all slots', async () => {
  const { disk, serving } = twoFiles(failed)
  disk.writeFileAtomicAsync = () => new Promise(() => {})
  serving.replaceFile(`${root}/a/epochs`, Buffer.from('x'))
  serving.rename(`${root}/b`, `${root}/b-delete`)
  await serving.removeDirectory(`${root}/b-delete`)
  expect(disk.list(root)).toEqual(['a'])
})

import { Prng } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { SimDisk } from '@trimaran/log/testing'
import { expect, test } from 'vitest'
import { WriteBehindDisk } from '../src/write-behind/write-behind-disk.ts'

/** Opens a disk whose fsyncs stay in `running` until the test completes them. */
function open() {
  const clock = new SimClock()
  const running: (() => void)[] = []
  const sim = new SimDisk({ random: new Prng(1), afterSync: done => void running.push(done) })
  sim.makeDirectory('logs')
  const disk = new WriteBehindDisk({ disk: sim, root: 'logs', failed: expect.fail, clock })
  const files = Array.from({ length: 20 }, (_, at) => disk.open(`logs/${at}`, { create: true }))
  disk.startWriteBehind()
  const synced: number[] = []
  const write = (index: number, sizeBytes = 300): void => {
    files[index].append([new Uint8Array(sizeBytes)])
    void files[index].sync().then(() => synced.push(index))
  }
  const complete = (): Promise<void> => {
    running.shift()?.()
    return clock.run(0)
  }
  return { clock, sim, files, running, synced, write, complete }
}

test('the fsyncs that are requested during a round start together when it ends', async () => {
  const { clock, running, synced, write, complete } = open()
  write(0)
  write(1)
  await clock.run(0)
  expect(running).toHaveLength(2)
  write(2)
  await complete()
  expect(synced).toEqual([0])
  write(3)
  await clock.run(1)
  expect(running).toHaveLength(1)
  await complete()
  expect(running).toHaveLength(2)
  expect(synced).toEqual([0, 1])
})

test('an fsync covers the appends that were made while it waited for its round', async () => {
  const { clock, files, write, complete } = open()
  write(0)
  await clock.run(0)
  const starts = []
  void files[1].sync(() => starts.push({ written: files[1].written, size: files[1].sizeBytes }))
  await clock.run(1)
  files[1].append([new Uint8Array(7)])
  await complete()
  expect(starts).toEqual([{ written: null, size: 7 }])
})

test('a hung fsync delays those of other files once, by 10 ms', async () => {
  const { clock, running, synced, write, complete } = open()
  write(0)
  await clock.run(0)
  running.length = 0
  write(1)
  await clock.run(9)
  expect(running).toHaveLength(0)
  await clock.run(1)
  await complete()
  write(2)
  await clock.run(0)
  await complete()
  expect(synced).toEqual([1, 2])
})

test('a round of 16 files does not wait for the previous one', async () => {
  const { clock, running, write } = open()
  write(0)
  await clock.run(0)
  for (let index = 1; index < 16; index++) write(index)
  await clock.run(0)
  expect(running).toHaveLength(1)
  write(16)
  await clock.run(0)
  expect(running).toHaveLength(17)
})

test('a large fsync neither waits for a round nor delays one', async () => {
  const { clock, running, write, complete } = open()
  write(0)
  await clock.run(0)
  write(1, 1024 * 1024)
  await clock.run(0)
  expect(running).toHaveLength(2)
  await complete()
  write(2)
  await clock.run(0)
  expect(running).toHaveLength(2)
  // Only the bytes since the file's last fsync count.
  await complete()
  write(1)
  await clock.run(0)
  expect(running).toHaveLength(1)
})

test('a failed fsync is reported, and ends its round', async () => {
  const { clock, sim, files, running, write, complete } = open()
  const failed = files[0].sync().catch((error: unknown) => error)
  await clock.run(0)
  write(1)
  sim.fault = operation => (operation === 'sync' ? 'DISK_FAILED' : null)
  await complete()
  expect(await failed).toMatchObject({ code: 'DISK_FAILED' })
  expect(running).toHaveLength(1)
})

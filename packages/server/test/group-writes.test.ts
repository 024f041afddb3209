import { setImmediate as nextIteration } from 'node:timers/promises'
import { SimDisk } from '@trimaran/log/testing'
import { WriteBehindDisk } from '@trimaran/storage/write-behind/write-behind-disk'
import { expect, test } from 'vitest'
import { RetryingDisk } from '../src/node/disks/retrying-disk.ts'

/** Writes a group of two appends, of which the one in directory b fails with this code. */
async function failInGroup(code) {
  const submissions = []
  const sim = new SimDisk({
    random: { between: (_, max) => max },
    afterIteration: submit => submissions.push(submit),
  })
  const freed = Promise.withResolvers()
  const seen = { written: [], writtenBytes: 0, failures: [], attempts: 0 }
  const space = {
    written: sizeBytes => (seen.writtenBytes += sizeBytes),
    retryUntilWritten: attempt => freed.promise.then(attempt),
  }
  const failed = error => seen.failures.push(error.code)
  const disk = new WriteBehindDisk({ disk: new RetryingDisk(sim, space), root: 'logs', failed })
  const files = ['a', 'b'].map(name => {
    disk.makeDirectory(`logs/${name}`)
    return disk.open(`logs/${name}/log`, { create: true })
  })
  disk.startWriteBehind()
  sim.fault = (operation, path) =>
    operation === 'append' && path === 'logs/b/log' && ++seen.attempts ? code : null
  for (const file of files) {
    file.append([Buffer.from('abc')])
    file.lastWrite.listener = { onWritten: () => seen.written.push(file.path), onFailed: failed }
  }
  disk.removeFile('logs/a/log')
  expect(submissions).toHaveLength(1)
  submissions[0]()
  await nextIteration()
  return { sim, disk, seen, free: freed.resolve }
}

test('an append that waits for space does not delay the deletions of its group', async () => {
  const { sim, disk, seen, free } = await failInGroup('DISK_FULL')
  expect(seen.written).toEqual(['logs/a/log'])
  expect(sim.exists('logs/a/log')).toBe(false)
  sim.fault = () => null
  free()
  await disk.settled()
  expect(seen).toMatchObject({
    written: ['logs/a/log', 'logs/b/log'],
    writtenBytes: 6,
    failures: [],
  })
  expect(Buffer.from(sim.content('logs/b/log')).toString()).toBe('abc')
})

test('an I/O error in a group is not retried, and nothing more is reported or done', async () => {
  const { sim, seen } = await failInGroup('DISK_FAILED')
  expect(seen).toMatchObject({ written: [], failures: ['DISK_FAILED'], attempts: 1 })
  expect(sim.exists('logs/a/log')).toBe(true)
})

test('a write that returns after its disk was declared failed is reported as failed', async () => {
  const { sim, disk, seen, free } = await failInGroup('DISK_FULL')
  disk.abandonWrites({ code: 'DISK_FAILED' })
  sim.fault = () => null
  free()
  await disk.settled()
  expect(seen).toMatchObject({
    written: ['logs/a/log'],
    writtenBytes: 6,
    failures: ['DISK_FAILED'],
  })
})

test('the bytes of a short write are not duplicated when it is repeated', async () => {
  const sim = new SimDisk({ random: { between: min => min }, afterIteration: queueMicrotask })
  const disk = new WriteBehindDisk({ disk: sim, root: 'logs', failed: expect.fail })
  disk.makeDirectory('logs')
  const file = disk.open('logs/log', { create: true })
  disk.startWriteBehind()
  file.append([Buffer.from('abcdefgh')])
  await file.written
  expect(Buffer.from(sim.content('logs/log')).toString()).toBe('abcdefgh')
})

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { retryWhileBusy, retryWhileBusySync } from '../src/platform/busy-files.ts'

const failing = (code, count) => () => {
  if (count-- > 0) throw Object.assign(new Error(code), { code })
  return 'done'
}

test.for(['EPERM', 'EBUSY'])('%s is retried', async code => {
  expect(await retryWhileBusy(failing(code, 2))).toBe('done')
  expect(retryWhileBusySync(failing(code, 2))).toBe('done')
})

test.for(['EIO', 'ENOENT', 'ENOSPC'])('%s is not retried', async code => {
  await expect(retryWhileBusy(failing(code, 1))).rejects.toThrow(code)
})

test('a file that stays busy fails with advice', () => {
  const wait = vi.spyOn(Atomics, 'wait').mockReturnValue('timed-out')
  onTestFinished(() => wait.mockRestore())
  expect(() => retryWhileBusySync(failing('EBUSY', Infinity))).toThrow(/^EBUSY.*10 s.*virus scans/)
})

test('only code that handles open files itself calls the rename functions of node:fs', () => {
  const cwd = join(import.meta.dirname, '../..')
  const call = /\brenameSync\(|\b(fs|promises)\.rename\(|\brename\b[\w\s,]*\} from 'node:fs/
  const files = globSync('*/src/**/*.ts', { cwd }).filter(file =>
    call.test(readFileSync(join(cwd, file), 'utf8')),
  )
  expect(files.map(file => file.replaceAll('\\', '/')).toSorted()).toEqual([
    'object-store/src/directory/directory-store.ts',
    'runtime/src/platform/busy-files.ts',
    'storage/src/faults/unsynced-writes.ts',
    'storage/src/node-disk.ts',
  ])
})

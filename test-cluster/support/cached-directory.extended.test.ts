import { mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, test, vi } from 'vitest'
import { cachedDirectory } from './cached-directory.ts'

const scratch = scratchDirectory()

async function fill(directory: string) {
  await setImmediate()
  writeFileSync(join(directory, 'file'), '')
}

test('concurrent and later callers share one result', async () => {
  const path = join(scratch, 'shared/entry')
  const counted = vi.fn<typeof fill>(fill)
  await Promise.all([cachedDirectory(path, counted), cachedDirectory(path, counted)])
  expect(readdirSync(await cachedDirectory(path, counted))).toEqual(['file'])
  expect(counted).toHaveBeenCalledOnce()
})

test('a failure leaves neither a partial directory nor a lock', async () => {
  const path = join(scratch, 'failed/entry')
  const failing = (directory: string) => fill(directory).then(() => Promise.reject(new Error('no')))
  await expect(cachedDirectory(path, failing)).rejects.toThrow('no')
  expect(readdirSync(dirname(path))).toEqual([])
})

test('the lock of a killed process expires', async () => {
  const path = join(scratch, 'killed/entry')
  mkdirSync(`${path}.lock`, { recursive: true })
  utimesSync(`${path}.lock`, 1000, 1000)
  expect(readdirSync(await cachedDirectory(path, fill))).toEqual(['file'])
})

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openFileLimit, openSegmentFileLimit } from '../src/open-file-limit.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const directory = scratchDirectory()

test.each([
  [null, 512],
  [256, 128],
  [1024, 512],
  [20_000, 2500],
  [1_048_576, 4096],
  [Infinity, 4096],
])('with a limit of %s files, segments may use %s', (limit, files) => {
  expect(openSegmentFileLimit(limit)).toBe(files)
})

test.each([
  [1024, 512],
  [20_000, 6666],
  [1_048_576, 32_768],
])('with a limit of %s files, a node in its own process may use %s', (limit, files) => {
  expect(openSegmentFileLimit(limit, true)).toBe(files)
})

test('the limit is read from the kernel, or is unknown', () => {
  const file = join(directory, 'limits')
  const limits = (soft: string): string =>
    `Limit   Soft Limit  Hard Limit  Units\nMax processes  96365  96365  processes\nMax open files   ${soft}   99999   files\n`
  writeFileSync(file, limits('4096'))
  expect(openFileLimit(file)).toBe(4096)
  writeFileSync(file, limits('unlimited'))
  expect(openFileLimit(file)).toBe(Infinity)
  writeFileSync(file, 'something else\n')
  expect(openFileLimit(file)).toBe(null)
  expect(openFileLimit(join(directory, 'missing'))).toBe(null)
})

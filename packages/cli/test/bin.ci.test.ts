import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const bin = join(import.meta.dirname, '../bin/trimaran.mjs')
const asNode = (version: string): string =>
  `data:text/javascript,Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${version}' } })`

test('an old Node version gets a one-line error that names the required version', () => {
  const { status, stderr } = spawnSync(
    process.execPath,
    ['--import', asNode('24.21.0'), bin, '--version'],
    { encoding: 'utf8' },
  )
  expect(stderr).toMatch(
    /^error: trimaran needs Node\.js 26 or newer, and this is 24\.21\.0\. .*\n$/,
  )
  expect(status).toBe(1)
})

test('a newer Node runs the program without a warning', () => {
  const { status, stderr } = spawnSync(
    process.execPath,
    ['--import', asNode('100.0.0'), bin, '--version'],
    { encoding: 'utf8' },
  )
  expect([status, stderr]).toEqual([0, ''])
})

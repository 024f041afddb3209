import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, test } from 'vitest'
import { npmLockfileDifferences } from '../package/npm-lockfile.ts'
import { versionProblems } from '../release/preconditions.ts'

const root = join(import.meta.dirname, '../..')
const scratch = scratchDirectory()

test('the chart, the compose files and the manual have the version of package.json', () => {
  expect(versionProblems(root)).toEqual([])
})

test("npm's lockfile is out of date after a change to the manifest or to pnpm's lockfile", () => {
  const copy = (file: string, from = '', to = '') =>
    writeFileSync(join(scratch, file), readFileSync(join(root, file), 'utf8').replaceAll(from, to))
  copy('package-lock.json')
  copy('package.json', '"pino": "', '"pino": "9')
  copy('pnpm-lock.yaml', 'sonic-boom@', 'sonic-boom@9')
  expect(npmLockfileDifferences(scratch)).toEqual([
    'devDependencies',
    expect.stringMatching(/^sonic-boom@/),
  ])
})

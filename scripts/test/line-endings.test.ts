import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

const root = join(import.meta.dirname, '../..')
/** Scripts that the image runs, a file that the formatter checks, and binary test data. */
const samples = [
  'deploy/health.sh',
  'deploy/Dockerfile',
  'packages/cli/bin/trimaran.mjs',
  '.ci/run',
  'vitest.config.ts',
  'packages/dump/testdata/dump/orders-0/00000000000000000000.log',
]

test('a checkout with core.autocrlf=true, the default on Windows, changes no file', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-crlf-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  // A hook's variables would point git at the real repository.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([key]) => !key.startsWith('GIT_')),
  )
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'core.autocrlf=true', ...args], {
      cwd: directory,
      env,
      stdio: 'pipe',
    })
  for (const path of ['.gitattributes', ...samples].filter(each => existsSync(join(root, each))))
    cpSync(join(root, path), join(directory, path))
  git('init')
  git('add', '--force', '.')
  git('checkout-index', '--all', '--prefix=checkout/')
  const changed = samples.filter(
    path => !readFileSync(join(directory, 'checkout', path)).equals(readFileSync(join(root, path))),
  )
  expect(changed).toEqual([])
})

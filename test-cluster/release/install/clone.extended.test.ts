/**
 * In CI, package.scaled.test.ts covers the installation and the build, because npm performs them in
 * a temporary clone for a git URL.
 */
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { recordsAfterKill, shellIn, timeout } from './user-shell.ts'

const root = join(import.meta.dirname, '../../..')

test(
  'after npm install in a clone, npx runs the CLI without a rebuild, and git sees no change',
  { timeout: 2 * timeout },
  async () => {
    const clone = mkdtempSync(join(tmpdir(), 'trimaran-clone-'))
    onTestFinished(() => rmSync(clone, { recursive: true, force: true }), timeout)
    const shell = shellIn(clone)
    await shell(`git clone --quiet '${root}' . && npm install`)
    const builtAtMs = () => statSync(join(clone, 'generated/main.js')).mtimeMs
    const first = builtAtMs()
    await shell('npm run prepare')
    expect(await recordsAfterKill(shell, 'npx trimaran')).toBe(1000)
    expect(builtAtMs()).toBe(first)
    expect(await shell('git status --porcelain')).toBe('')
  },
)

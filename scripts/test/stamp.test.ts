import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { unlessBuilt } from '../package/stamp.ts'

const source = 'packages/common/src/process/tool.ts'
const inputs = [
  'package.json',
  'pnpm-lock.yaml',
  'packages/common/package.json',
  source,
  'scripts/package/build.ts',
]

async function builtCheckout() {
  const root = mkdtempSync(join(tmpdir(), 'trimaran-stamp-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const write = (file: string) => {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), '')
  }
  /** Resolves with whether the build has run. */
  const prepare = async (options = { types: true }) => {
    let hasBuilt = false
    await unlessBuilt(root, options, async () => {
      hasBuilt = true
      write('generated/main.js')
    })
    return hasBuilt
  }
  for (const file of inputs) write(file)
  expect(await prepare()).toBe(true)
  return { root, write, prepare }
}

test.for(inputs)('the package is rebuilt once after a change of %s', async file => {
  const { root, prepare } = await builtCheckout()
  expect(await prepare()).toBe(false)
  utimesSync(join(root, file), 1000, 1000)
  expect([await prepare(), await prepare()]).toEqual([true, false])
})

test('a new source causes a rebuild, and a new test does not', async () => {
  const { write, prepare } = await builtCheckout()
  write('packages/common/test/tool.test.ts')
  expect(await prepare()).toBe(false)
  write('packages/common/src/added.ts')
  expect(await prepare()).toBe(true)
})

test('other options or a deleted output cause a rebuild', async () => {
  const { root, prepare } = await builtCheckout()
  rmSync(join(root, 'generated'), { recursive: true })
  expect(await prepare()).toBe(true)
  expect(await prepare({ types: false })).toBe(true)
})

test('a failed build invalidates the previous one, which it may have overwritten', async () => {
  const { root, prepare } = await builtCheckout()
  const failing = unlessBuilt(root, { types: false }, () => Promise.reject(new Error('no space')))
  await expect(failing).rejects.toThrow('no space')
  expect(await prepare()).toBe(true)
})

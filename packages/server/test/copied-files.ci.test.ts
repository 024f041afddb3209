import { cpSync, mkdirSync, promises, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, onTestFinished, test, vi } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { openCopyGuard } from '../src/copy-detection/open-copy-guard.ts'
import { Nodes } from './support/nodes.ts'

const scratch = scratchDirectory()

/** Runs a node's guard, which sees each lease token for a second, and returns `isCopied`. */
async function run(metadataDirectory, tokens, entries = [{}]) {
  const options = { config: loadConfig({}), random: new Nodes().random, logEvent() {} }
  const durable = { snapshot: null, entries }
  const handle = await openCopyGuard(options, { metadataDirectory, durable })
  const clock = new SimClock()
  let token
  handle.start(clock, () => token)
  for (token of tokens) clock.advance(1000)
  await handle.close()
  return handle.isCopied
}

test.each([
  ['the lease is renewed', ['a', 'b']],
  ['the metadata shows no lease', [null]],
])('copied files are remembered across restarts until %s', async (name, tokens) => {
  const [original, copy] = ['original', 'copy'].map(each => join(scratch, name, each))
  mkdirSync(join(original, 'level'), { recursive: true })
  writeFileSync(join(original, 'level', 'LOCK'), '')
  expect([await run(original, [], []), await run(original, [])]).toEqual([false, false])
  cpSync(original, copy, { recursive: true })
  expect(await run(copy, [undefined])).toBe(true)
  expect(await run(copy, ['a', 'a'])).toBe(true)
  expect(await run(copy, tokens)).toBe(true)
  expect(await run(copy, [])).toBe(false)
})

test(
  'a mount that assigns new inode numbers is not a copy, but a copy with preserved times is',
  { tags: 'needs-posix' },
  async () => {
    const [original, copy] = ['original', 'copy'].map(each => join(scratch, 'remounted', each))
    mkdirSync(join(original, 'level'), { recursive: true })
    writeFileSync(join(original, 'level', 'LOCK'), '')
    await run(original, [], [])
    const file = join(original, 'node-location.json')
    for (let mounts = 0; mounts < 2; mounts++) {
      const record = JSON.parse(readFileSync(file, 'utf8'))
      writeFileSync(file, JSON.stringify({ ...record, fileId: `1${record.fileId}` }))
      expect(await run(original, [])).toBe(false)
    }
    cpSync(original, copy, { recursive: true, preserveTimestamps: true })
    expect(await run(copy, [])).toBe(true)
  },
)

test('a copy is detected on a mount whose status change time is the modification time', async () => {
  const { stat } = promises
  const spy = vi.spyOn(promises, 'stat').mockImplementation(async (...args) => {
    const stats = await stat(...args)
    return Object.assign(stats, { ctimeMs: stats.mtimeMs, birthtimeMs: 0 })
  })
  syncBuiltinESMExports()
  onTestFinished(() => {
    spy.mockRestore()
    syncBuiltinESMExports()
  })
  const [original, copy] = ['original', 'copy'].map(each => join(scratch, 'no-ctime', each))
  const lock = join(original, 'level', 'LOCK')
  mkdirSync(join(original, 'level'), { recursive: true })
  writeFileSync(lock, '')
  utimesSync(lock, 1_700_000_000, 1_700_000_000)
  expect([await run(original, [], []), await run(original, [])]).toEqual([false, false])
  cpSync(original, copy, { recursive: true, preserveTimestamps: true })
  expect(await run(copy, [])).toBe(true)
})

import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { LevelQuorumStore } from '../src/quorum-store/level-quorum-store.ts'
import { readStore, replaceStore } from '../src/quorum-store/recovery-files.ts'

const scratch = scratchDirectory()
const writeOf = epoch => ({
  append: { baseOffset: 0, entries: [{ epoch, kind: 'data', payload: new Uint8Array(1) }] },
})
const storedEpoch = async directory => (await readStore(directory)).durable.entries[0]?.epoch

/** Replaces a store of epoch 1 with one of epoch 2, and crashes before the given rename. */
async function interrupted(name, crashAt) {
  const directory = join(scratch, `${name}-${crashAt}`)
  await replaceStore(directory, writeOf(1), 'first')
  const { renameSync } = fs
  let count = 0
  const rename = vi.spyOn(fs, 'renameSync').mockImplementation((from, to) => {
    if (`${from} ${to}`.includes('replacing') && count++ === crashAt) throw new Error('crash')
    renameSync(from, to)
  })
  syncBuiltinESMExports()
  const outcome = await replaceStore(directory, writeOf(2), 'second').catch(error => error.message)
  rename.mockRestore()
  syncBuiltinESMExports()
  expect(outcome).toBe('crash')
  return directory
}

test.each([0, 1, 2, 3, 4, 5])('a crash before rename %i leaves a complete store', async crashAt => {
  const directory = await interrupted('opened', crashAt)
  const epoch = crashAt === 0 ? 1 : 2
  expect(await storedEpoch(directory)).toBe(epoch)
  const store = await LevelQuorumStore.open({ directory, onFailure: () => {} })
  await store.close()
  expect(store.durable.entries).toMatchObject([{ epoch }])
  const backup = fs.readdirSync(directory).find(name => name.startsWith('before-')) ?? '.'
  expect(await storedEpoch(join(directory, backup))).toBe(1)

  const repeated = await interrupted('repeated', crashAt)
  await replaceStore(repeated, writeOf(3), 'third')
  expect(await storedEpoch(repeated)).toBe(3)
})

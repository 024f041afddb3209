import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { syncDirectoryAsyncAt, syncDirectoryAt } from '../src/sync-directory.ts'
import { loadLevel } from '../src/quorum-store/load-level.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const scratch = scratchDirectory()

test('on Windows a directory is not opened for a sync', async () => {
  const missing = join(scratch, 'missing')
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('linux')
  onTestFinished(() => platform.mockRestore())
  expect(() => syncDirectoryAt(missing)).toThrow('ENOENT')
  await expect(syncDirectoryAsyncAt(missing)).rejects.toThrow('ENOENT')
  platform.mockReturnValue('win32')
  syncDirectoryAt(missing)
  await syncDirectoryAsyncAt(missing)
})

test.for([
  ['linux', 'node:26-slim'],
  ['win32', 'x64 build of Node.js'],
])('on %s-arm64, a missing LevelDB binary gets a suggested fix', async ([platform, advice]) => {
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform)
  vi.spyOn(process, 'arch', 'get').mockReturnValue('arm64')
  const load = () => Promise.reject(new Error('Error relocating classic-level.armv8.node\nmore'))
  await expect(loadLevel(load)).rejects.toThrow(new RegExp(`^LevelDB.*Error relocating.*${advice}`))
})

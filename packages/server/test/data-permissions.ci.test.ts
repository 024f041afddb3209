import * as fs from 'node:fs'
import { join } from 'node:path'
import type { LogEvent } from '@trimaran/common'
import { systemRandom } from '@trimaran/runtime/random'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { closeToOtherUsers } from '../src/directories/data-permissions.ts'
import { openDiskStorage } from '../src/directories/node-storage.ts'

afterEach(() => void vi.restoreAllMocks())
const scratch = scratchDirectory()
const modeOf = (path: string): string => (fs.statSync(path).mode & 0o7777).toString(8)
const isOpen = (path: string): boolean => (fs.statSync(path).mode & 0o007) !== 0

function createDirectory(path: string, mode: number): string {
  fs.mkdirSync(path, { recursive: true })
  fs.chmodSync(path, mode)
  return path
}

/** Creates a log directory with one partition that everyone can read. */
function createLogDirectory(name: string, mode: number) {
  const root = createDirectory(join(scratch, name), mode)
  const partition = createDirectory(join(root, 'orders-0'), 0o755)
  fs.writeFileSync(join(partition, 'partition.metadata'), '')
  return { root, partition }
}

async function startAndStop([first, second, metadataDirectory]: string[], isSecured: boolean) {
  const storage = await openDiskStorage({
    dataDirectory: first,
    logDirs: [first, second],
    metadataDirectory,
    links: { isAnythingSecured: isSecured },
    clusterId: null,
    nodeId: 1,
    random: systemRandom(),
    onFailure: () => {},
  })
  storage.disk.makeDirectory(join(first, 'new-0'))
  storage.disk.writeFileAtomic(join(first, 'new-0', 'partition.metadata'), Buffer.from(''))
  await storage.close()
}

const directoriesIn = (name: string): string[] =>
  ['first', 'second', 'metadata'].map(each => join(scratch, name, each))

describe('data directories', { tags: 'needs-posix' }, () => {
  test('are created for their owner alone', async () => {
    const paths = directoriesIn('new')
    await startAndStop(paths, false)
    expect(paths.map(modeOf)).toEqual(['700', '700', '700'])
  })

  test('that exist lose only the access of others, and only on a secured node', async () => {
    const paths = directoriesIn('existing').map(path => createDirectory(path, 0o775))
    await startAndStop(paths, false)
    expect(paths.map(modeOf)).toEqual(['775', '775', '775'])
    const created = ['first/new-0', 'first/meta.properties', 'first/events', 'metadata/level']
    expect(created.filter(name => isOpen(join(scratch, 'existing', name)))).toEqual([])
    await startAndStop(paths, true)
    expect(paths.map(modeOf)).toEqual(['770', '770', '770'])
  })

  test('keep the setgid bit of an fsGroup volume', { tags: 'needs-linux' }, async () => {
    const { root } = createLogDirectory('volume', 0o2777)
    createDirectory(join(root, 'lost+found'), 0o700)
    await closeToOtherUsers(root, () => {})
    expect(modeOf(root)).toBe('2770')
  })

  test.each([0o1777, 0o755])('that are shared stay open, unlike the data in them', async mode => {
    const { root, partition } = createLogDirectory(`shared-${mode}`, mode)
    const other = createDirectory(join(root, 'photos-2024'), 0o755)
    await closeToOtherUsers(root, () => {})
    expect([root, other, partition].map(modeOf)).toEqual([mode.toString(8), '755', '750'])
  })

  test('of another owner are protected through their subdirectories', async () => {
    const { root, partition } = createLogDirectory('bind-mount', 0o777)
    vi.spyOn(fs.promises, 'chmod').mockRejectedValueOnce(
      new Error('EPERM: operation not permitted'),
    )
    const logEvent = vi.fn<LogEvent>()
    await closeToOtherUsers(root, logEvent)
    expect([root, partition].map(modeOf)).toEqual(['777', '750'])
    expect(logEvent).not.toHaveBeenCalled()
  })

  test('on a file system with fixed modes are reported, and the node still starts', async () => {
    const { root } = createLogDirectory('share', 0o777)
    vi.spyOn(fs.promises, 'chmod').mockResolvedValue()
    const logEvent = vi.fn<LogEvent>()
    await closeToOtherUsers(root, logEvent)
    expect(logEvent.mock.calls).toMatchObject([['warn', expect.any(String), { path: root }]])
  })
})

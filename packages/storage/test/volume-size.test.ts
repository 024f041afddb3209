import { execFileSync } from 'node:child_process'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { afterEach, expect, test, vi } from 'vitest'
import { NodeDisk } from '../src/node-disk.ts'
import { measureVolume } from '../src/volume-size.ts'

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

const reportStats = stats =>
  vi.spyOn(fs.promises, 'statfs').mockResolvedValue({ blocks: 1000, bavail: 10, ...stats })
const inBlocksOf = bytes => ({ totalBytes: 1000 * bytes, usableBytes: 10 * bytes })

test.each([
  ['virtiofs', { bsize: 2 ** 20, frsize: 4096 }, 4096],
  ['ZFS', { bsize: 2 ** 17, frsize: 2 ** 17 }, 2 ** 17],
  ['ext4 without frsize', { bsize: 4096 }, 4096],
  ['a driver that leaves frsize zero', { bsize: 512, frsize: 0 }, 512],
])('a disk on %s counts blocks in their real size', async (_, stats, blockBytes) => {
  reportStats(stats)
  expect(await new NodeDisk(tmpdir()).volume()).toEqual(inBlocksOf(blockBytes))
})

test('without frsize, stat reports the block size, once', { tags: 'needs-linux' }, async () => {
  const blockBytes = Number(execFileSync('stat', ['-f', '-c', '%S', tmpdir()]))
  reportStats({ bsize: 256 * blockBytes })
  expect(await measureVolume(tmpdir())).toEqual(inBlocksOf(blockBytes))
  vi.stubEnv('PATH', '/nonexistent')
  expect(await measureVolume(tmpdir())).toEqual(inBlocksOf(blockBytes))
})

test('without frsize and stat, bsize applies until a retry', { tags: 'needs-linux' }, async () => {
  reportStats({ bsize: 2 ** 30 })
  vi.stubEnv('PATH', '/nonexistent')
  expect(await measureVolume(tmpdir())).toEqual(inBlocksOf(2 ** 30))
  vi.unstubAllEnvs()
  expect(await measureVolume(tmpdir())).toEqual(inBlocksOf(2 ** 30))
  const laterMs = performance.now() + 60_000
  vi.spyOn(performance, 'now').mockReturnValue(laterMs)
  expect((await measureVolume(tmpdir())).totalBytes).toBeLessThan(1000 * 2 ** 30)
})

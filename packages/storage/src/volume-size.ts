import * as fs from 'node:fs'
import type { VolumeSize } from '@trimaran/common'

/** File systems whose two block sizes differ report a transfer size larger than this. */
const usualBlockBytes = 4096
const commandTimeoutMs = 5_000
/** After a failure, the command is not run again for this long. */
const retryDelayMs = 60_000

interface BlockSizeQuery {
  readonly result: Promise<number | null>
  retryAtMs: number
}

/** By device number and transfer size. */
const queries = new Map<string, BlockSizeQuery>()

/**
 * Returns the capacity and the free space of the volume that holds `path`. Some network and FUSE
 * file systems report zero for both.
 *
 * `statfs` counts blocks in units of `frsize`. On Linux, `bsize` is only the preferred transfer
 * size, and is 256 times as large on virtiofs, which Docker Desktop uses for bind mounts.
 */
export async function measureVolume(path: string): Promise<VolumeSize> {
  const stats: fs.StatsFs & { readonly frsize?: number } = await fs.promises.statfs(path)
  const blockBytes = stats.frsize || (await findBlockSize(path, stats.bsize))
  return { totalBytes: blockBytes * stats.blocks, usableBytes: blockBytes * stats.bavail }
}

/**
 * For Node versions without `frsize`. The value cannot be guessed, because ZFS, NFS and CephFS do
 * count in large blocks. If `stat` is unavailable, `bsize` is the safer error: it never makes a
 * node reject writes that would fit.
 */
async function findBlockSize(path: string, bsize: number): Promise<number> {
  if (process.platform !== 'linux' || bsize <= usualBlockBytes) return bsize
  const key = `${(await fs.promises.stat(path)).dev} ${bsize}`
  let query = queries.get(key)
  if (query === undefined || performance.now() >= query.retryAtMs)
    queries.set(key, (query = { result: runStat(path).catch(() => null), retryAtMs: Infinity }))
  const blockBytes = await query.result
  if (blockBytes === null)
    query.retryAtMs = Math.min(query.retryAtMs, performance.now() + retryDelayMs)
  return blockBytes ?? bsize
}

/** Both coreutils and BusyBox print `frsize` for `%S`. */
function runStat(path: string): Promise<number | null> {
  const { execFile } = process.getBuiltinModule('node:child_process')
  return new Promise(resolve => {
    const args = ['-f', '-c', '%S', '--', path]
    execFile('stat', args, { timeout: commandTimeoutMs }, (error, output) =>
      resolve(error === null && Number(output) > 0 ? Number(output) : null),
    )
  })
}

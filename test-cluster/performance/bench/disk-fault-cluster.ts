import { existsSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assert } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { buildDiskFaults } from '../../faults/differential/disk-faults.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { buildPackage, root } from './builds.ts'
import { withConnection } from './client.ts'
import { TrimaranCluster } from './cluster.ts'
import { formatConditions } from './report.ts'
import { readConditions } from './results.ts'

export async function logDirsOf(cluster: TrimaranCluster, nodeId: number): Promise<string[]> {
  const { results } = await withConnection([cluster.address(nodeId)], broker =>
    broker.request(apis.describeLogDirs, { topics: [] }),
  )
  return results.map(({ logDir }) => logDir)
}

/** Runs a benchmark on a cluster in which `hang` blocks the writes to all paths with a prefix. */
export async function withDiskFaults<T>(
  logDirCount: number,
  run: (cluster: TrimaranCluster, hang: (pathPrefix: string) => void) => Promise<T>,
): Promise<T> {
  const conditions = formatConditions(readConditions())
  const parent = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-')))
  const env = {
    ...process.env,
    LD_PRELOAD: await buildDiskFaults(parent),
    FAULT_HUNG: join(parent, 'hung'),
    FAULT_UNREADABLE: join(parent, 'unreadable'),
    FAULT_TRIGGERED: join(parent, 'triggered'),
  }
  const main = join(await buildPackage(root), 'bin/trimaran')
  const port = await allocatePorts()
  const cluster = new TrimaranCluster({ main, parent, env, port, logDirCount })
  try {
    await cluster.launch()
    const result = await run(cluster, pathPrefix => symlinkSync(pathPrefix, env.FAULT_HUNG))
    assert(existsSync(env.FAULT_TRIGGERED), 'no write has hung')
    process.stdout.write(`${conditions}\n`)
    return result
  } finally {
    await cluster.stop()
    rmSync(parent, { recursive: true, force: true, maxRetries: 5 })
  }
}

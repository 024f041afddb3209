/**
 * The process that has the clusters of a test run. A channel connects it with its parent, the test runner. When the
 * runner ends, in whatever way, the channel closes, and this process ends, too.
 */
import { type Host, openHost } from './host.ts'
import { packError } from './messages.ts'
import { ClusterPool } from './pool.ts'
import { type HostOptions, optionsVariable } from './host-process.ts'

let host: Host | null = null

function end(): never {
  host?.close()
  process.exit()
}

async function main(): Promise<void> {
  process.on('disconnect', end)
  // The runner may have ended before this process began to listen.
  if (!process.connected) end()
  // Ctrl-C reaches the whole process group, but the runner may still have tests to end.
  process.on('SIGINT', () => {})
  process.on('SIGTERM', end)
  const { clusters, ...options } = JSON.parse(process.env[optionsVariable] ?? '{}') as HostOptions
  const pool = new ClusterPool(clusters)
  // Start a cluster now, so that the first test need not wait for it.
  pool.release(await pool.acquire(options))
  host = await openHost(pool)
  process.send?.(host.address)
}

main().catch((error: unknown) => {
  process.send?.(packError(error), undefined, {}, () => process.exit(1))
})

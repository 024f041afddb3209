/**
 * The entry point of the host process, which runs the clusters of a test run. It exits when the IPC
 * channel to its parent, the test runner, closes, so it never outlives the runner.
 */
import { type ClusterHostServer, openHost } from './host.ts'
import { serializeError } from './host-protocol.ts'
import { ClusterPool } from '../pool.ts'
import { type HostOptions, hostOptionsVariable } from './host-process.ts'

let host: ClusterHostServer | null = null

function exit(): never {
  host?.close()
  process.exit()
}

async function main(): Promise<void> {
  process.on('disconnect', exit)
  // The runner may have exited before this listener was registered.
  if (!process.connected) exit()
  // Ctrl-C reaches the whole process group, but the runner may still need to tear down tests.
  process.on('SIGINT', () => {})
  process.on('SIGTERM', exit)
  const { clusters, ...options } = JSON.parse(
    process.env[hostOptionsVariable] ?? '{}',
  ) as HostOptions
  const pool = new ClusterPool(clusters)
  // Start a cluster now, so that the first test need not wait for it.
  pool.release(await pool.acquire(options))
  host = await openHost(pool)
  process.send?.(host.address)
}

main().catch((error: unknown) => {
  process.send?.(serializeError(error), undefined, {}, () => process.exit(1))
})

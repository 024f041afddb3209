import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClusterClient } from '@trimaran/client'
import { startCluster, type ConfigValues } from '@trimaran/testkit'
import { afterAll } from 'vitest'
import { kafkaScript } from '../kafka-scripts/kafka-script.ts'

/** Starts a cluster that the tests of a file share, and stops it after them. */
export async function sharedCluster(nodes: number, config: ConfigValues = {}) {
  const cluster = await startCluster({ nodes, config })
  const { bootstrapServers } = cluster
  const client = new ClusterClient({ bootstrapServers })
  afterAll(async () => {
    await client.close()
    await cluster.stop()
  })
  const script = (name: string, line: string) =>
    kafkaScript(name, ['--bootstrap-server', bootstrapServers, ...line.split(' ')])
  return { cluster, client, script }
}

/** Creates a directory that is removed after the file's tests. */
export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-cli-'))
  afterAll(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

/** Opens a port and closes it again, so that connections to it are refused. */
export async function closedPort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

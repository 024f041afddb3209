import { ClusterClient } from '@trimaran/client'
import { evaluateRunningCluster } from '@trimaran/diagnostics/verdict'
import { expect, onTestFinished, test } from 'vitest'
import { snapshotOfStatuses } from '../../server/src/health/status-snapshot.ts'
import { startCluster } from '../../testkit/src/local-cluster.ts'
import { diagnose } from '../src/diagnosis.ts'

test(
  'the diagnosis explains why the controller elects no leader',
  { timeout: 90_000 },
  async () => {
    await using cluster = await startCluster({ nodes: 3, logDirs: 2 })
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
    onTestFinished(() => client.close())
    // Empty nodes place replicas alike, so the two failed directories hold the same partitions.
    const records = Array.from({ length: 24 }, (_, partition) => ({ partition, value: 'a' }))
    await cluster.createTopic({ name: 'orders', partitions: 24, replicationFactor: 3, records })
    await cluster.stop(3)
    await cluster.produce('orders', ...records)
    const directories = [1, 2].map(id => [id, cluster.logDirs.paths(id)[1]] as const)
    for (const [id, path] of directories) await cluster.logDirs.fail(id, path)
    await cluster.restart(3)
    for (const [id, path] of directories) await cluster.logDirs.replace(id, path)

    const localSnapshot = () => {
      const nodes = cluster
        .explain()
        .nodes.map(({ nodeId, status }) => ({ id: nodeId, status, hasJournal: true }))
      return snapshotOfStatuses(nodes, Date.now())
    }
    const remoteSnapshot = async () => (await diagnose(client)).snapshot
    for (const takeSnapshot of [localSnapshot, remoteSnapshot]) {
      // Events are left out, because a reported record loss would take precedence in the verdict.
      const verdict = async () => JSON.stringify(evaluateRunningCluster(await takeSnapshot(), []))
      await expect.poll(verdict, { timeout: 15_000 }).toContain('whose disk was lost')
    }
  },
)

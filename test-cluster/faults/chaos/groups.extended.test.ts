import { setTimeout as sleep } from 'node:timers/promises'
import { apis } from '@trimaran/protocol'
import { ClusterClient } from 'trimaran/client'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until } from '../../support/run.ts'
import { startGroupWorkload } from './group-workload.ts'
import { kept } from './numbers.ts'

const timeout = 120_000

let cluster: CliCluster
let client: ClusterClient
beforeAll(async () => {
  cluster = await CliCluster.up({ port: await allocatePorts() })
  client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
})
afterAll(async () => {
  await client?.close()
  await cluster?.down()
})

async function coordinatorOf(groupId: string): Promise<number> {
  const { coordinators } = await client.request(
    apis.findCoordinator,
    { key: groupId, keyType: 0, coordinatorKeys: [groupId] },
    // Use a short timeout, because a broker may hang.
    1000,
  )
  return coordinators[0]?.nodeId ?? -1
}

/** Injects `fault` while a group consumes, then checks that nothing is missing. */
async function survive(name: string, fault: (groupId: string) => Promise<void>): Promise<string> {
  const workload = await startGroupWorkload(cluster, client, name)
  await fault(workload.groupId)
  await cluster.whenHealed()
  await sleep(1000)
  return workload.finish()
}

test(
  'the coordinator is killed: no commit is lost, and the group continues',
  { timeout },
  async () => {
    const outcome = await survive('killed-coordinator', async groupId => {
      const coordinator = await coordinatorOf(groupId)
      await cluster.one('kill', coordinator)
      await sleep(2000)
      await cluster.one('restart', coordinator)
    })
    expect(outcome).toBe(kept)
  },
)

test(
  'the coordinator hangs and wakes up: it acknowledges nothing that its successor does not know',
  { timeout },
  async () => {
    const outcome = await survive('paused-coordinator', async groupId => {
      const coordinator = await coordinatorOf(groupId)
      await cluster.one('pause', coordinator)
      await until('another node coordinates', async () => {
        const now = await coordinatorOf(groupId).catch(() => coordinator)
        return now !== coordinator
      })
      await cluster.one('resume', coordinator)
    })
    expect(outcome).toBe(kept)
  },
)

test(
  'every node is restarted, one after the other, under a working group',
  { timeout },
  async () => {
    const outcome = await survive('rolled-group', async () => {
      for (const nodeId of cluster.nodeIds) {
        await cluster.one('restart', nodeId)
        await cluster.whenHealed()
      }
    })
    expect(outcome).toBe(kept)
  },
)

import { withClient } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from '@trimaran/testkit'

test('a dynamic advertised.listeners is returned to clients until it is deleted', async () => {
  const cluster = await startCluster({ nodes: 1 })
  onTestFinished(() => cluster.stop())
  await withClient({ bootstrapServer: cluster.bootstrapServers }, async client => {
    const broker = await client.anyBroker()
    const alter = async (configOperation, value) => {
      const configs = [{ name: 'advertised.listeners', configOperation, value }]
      const resources = [{ resourceType: 4, resourceName: '1', configs }]
      const { responses } = await broker.request(apis.incrementalAlterConfigs, { resources })
      expect(responses).toMatchObject([{ errorCode: 0 }])
    }
    const reported = async () => (await broker.request(apis.metadata, { topics: [] })).brokers
    const before = await reported()
    await alter(0, 'PLAINTEXT://[::1]:49092')
    const moved = { nodeId: 1, host: '::1', port: 49_092 }
    expect(await reported()).toMatchObject([moved])
    const coordinator = () => broker.request(apis.findCoordinator, { coordinatorKeys: ['g'] })
    await expect.poll(coordinator).toMatchObject({ coordinators: [moved] })
    await alter(1, null)
    expect(await reported()).toEqual(before)
  })
})

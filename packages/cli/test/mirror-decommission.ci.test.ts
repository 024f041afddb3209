import { zeroUuid } from '@trimaran/common'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { expect, test } from 'vitest'
import { startMirrors } from '../../mirror/src/target-state.ts'

const { cluster, client } = await sharedCluster(3)

test('a rejected decommission suggests no unclean election for an offline mirror', async () => {
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 1 })
  const { topicId } = await client.topic('orders')
  const source = { sourceClusterId: 'old', sourceTopicId: zeroUuid }
  await startMirrors(client, [
    { name: 'orders', topicId, partitionCount: 1, details: '', ...source },
  ])
  const id = cluster.leaderOf('orders', 0)
  await cluster.kill(id)
  const remove = async () =>
    (await command(`cluster remove ${id} --dry-run -b ${cluster.bootstrapServers}`)).stderr
  await expect.poll(remove, { timeout: 20_000 }).toContain('orders-0 has no leader')
  expect(await remove()).not.toContain('elect --type unclean')
})

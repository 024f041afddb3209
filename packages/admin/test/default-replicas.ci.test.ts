/** Operators' tools meet the replicas that the controller adds. The tests share one cluster. */
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { executePlan } from '../src/balance/plan-executor.ts'
import { listReassignments } from '../src/reassignments/reassignments.ts'

const { cluster, client } = await sharedCluster(1)
const [first] = cluster.brokers
const waitOptions = { timeout: 20_000 }
const minIsr = 'min.insync.replicas'

async function run(line: string, input = ''): Promise<string> {
  const { code, stdout, stderr } = await command(`${line} -b ${first}`, input)
  expect({ code, stderr }).toMatchObject({ code: 0 })
  return stdout
}

const growing = async () => [...(await listReassignments(client, null)).values()]

async function replaceClusterConfigs(value: string): Promise<void> {
  const configs = [{ name: minIsr, value }]
  const { responses } = await client.request(apis.alterConfigs, {
    resources: [{ resourceType: 4, resourceName: '', configs }],
    validateOnly: false,
  })
  expect(responses[0]?.errorCode).toBe(errorCodes.NONE)
}

async function minIsrOfOrders(): Promise<string | null | undefined> {
  const { results } = await client.request(apis.describeConfigs, {
    resources: [{ resourceType: 2, resourceName: 'orders', configurationKeys: [minIsr] }],
    includeSynonyms: false,
    includeDocumentation: false,
  })
  return results[0]?.configs[0]?.value
}

await replaceClusterConfigs('1')
// The throttle keeps the new replica from catching up.
await run('configs alter broker default --set leader.replication.throttled.rate=1')
await run('topics create orders --partitions 1 --config leader.replication.throttled.replicas=*')
for (let count = 0; count < 3; count++)
  await run('produce orders', Array.from({ length: 800 }, () => 'x'.repeat(1000)).join('\n'))
await cluster.addNode()

test('a rebalance skips a partition that has started to gain replicas since the plan', async () => {
  await expect.poll(growing, waitOptions).toMatchObject([{ replicas: [1, 2] }])
  const move = { topic: 'orders', partition: 0, sizeBytes: 0, from: [1], replicas: [2] }
  const onProgress = ({ doneCount }: { doneCount: number }) => expect(doneCount).toBe(1)
  await executePlan(client, [move], { throttle: 1, keepsReplicationFactor: true, onProgress })
  expect(await growing()).toMatchObject([{ replicas: [1, 2], removing: [] }])
})

test('cancelling a rebalance does not leave a partition with one replica', async () => {
  await run('rebalance --cancel')
  await run('configs alter topic orders --delete leader.replication.throttled.replicas')
  await cluster.addNode()
  const isr = async () => (await client.topic('orders')).partitions[0]?.isrNodes.length
  await expect.poll(isr, waitOptions).toBe(3)
}, 40_000)

test('AlterConfigs has to repeat the minimum ISR, so only a different value is a choice', async () => {
  await expect.poll(minIsrOfOrders, waitOptions).toBe('2')
  await replaceClusterConfigs('1')
  await expect.poll(minIsrOfOrders, waitOptions).toBe('1')
}, 40_000)

import { diagnose } from '../src/diagnosis.ts'
import { describeNode } from '../src/nodes.ts'
import { ClusterClient } from '@trimaran/client'
import { warningWithPartitions } from '@trimaran/protocol/health-warnings/partition-warning'
import { expect, onTestFinished, test, vi } from 'vitest'
import { apis } from '@trimaran/protocol'
import { clientOf, start } from '@trimaran/test-support/testkit/clusters'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'
import { allowsHanging, hang } from '@trimaran/test-support/testkit/transactions'

const config = {
  ...allowsHanging,
  'offsets.topic.num.partitions': 1,
  'group.initial.rebalance.delay.ms': 0,
  'journal.stalled.after.ms': 400,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
}
const [topicType, groupType, literal, allow, describe] = [2, 3, 3, 3, 8]

async function stallGroup(cluster) {
  for (const value of ['a', 'b', 'c']) await clientOf(cluster, 1).produce('orders', 0, value)
  await (await joinGroup(cluster, 'billing', 'orders')).commit('orders', { 0: 0 })
}

test.each([
  [
    'stuck',
    stallGroup,
    { resourceType: groupType, resourceName: 'billing', principal: 'User:other' },
  ],
  [
    'hanging',
    (_, client) => hang(client, 'orders'),
    { resourceType: topicType, resourceName: 'orders', principal: 'User:ANONYMOUS' },
  ],
])('the status is unknown while ACLs hide the condition "%s"', async (rule, stall, acl) => {
  const cluster = await start({ nodes: 1, config })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  onTestFinished(() => client.close())
  const verdict = async () => (await diagnose(client, { timeoutMs: 20_000 })).verdict
  const expectVerdict = expected =>
    expect.poll(verdict, { timeout: 10_000 }).toMatchObject(expected)
  await cluster.createTopic({ name: 'orders' })
  await stall(cluster, client)
  await cluster.clock.advance(1500)
  await expectVerdict({ rule, unchecked: [] })

  // Once a resource has an ACL, everything that the ACL does not allow is denied.
  const broker = await client.anyBroker()
  const grant = { resourcePatternType: literal, operation: describe, permissionType: allow }
  await broker.request(apis.createAcls, { creations: [{ ...acl, ...grant, host: '*' }] })
  await expectVerdict({ status: 'unknown', unchecked: [expect.stringContaining('stalled')] })
  expect(JSON.stringify(await verdict())).not.toContain('billing')

  await cluster.deleteTopic('orders')
  await cluster.clock.advance(200)
  await expectVerdict({ status: 'healthy' })
})

test('a warning names its partitions only to a user who may describe every topic', async () => {
  const cluster = await start({ nodes: 1, config })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  onTestFinished(() => client.close())
  await cluster.createTopic({ name: 'orders' })
  const warning = warningWithPartitions('A repair is deferred.', ['orders-0'])
  vi.spyOn(cluster.node(1).broker.replicas, 'warningsWith').mockReturnValue([warning])
  const why = async () => (await diagnose(client, { timeoutMs: 20_000 })).verdict.why
  expect(await why()).toBe('A repair is deferred. Affected partitions: orders-0.')
  const acl = { resourceType: topicType, resourceName: 'orders', principal: 'User:other' }
  const grant = { resourcePatternType: literal, operation: describe, permissionType: allow }
  const broker = await client.anyBroker()
  // Consoles, also those of 0.5.0, send this request for the sample that all users share.
  const sample = await describeNode(broker, { topics: null, includeRates: true })
  expect(sample.node.warnings).toEqual(['A repair is deferred.'])
  await broker.request(apis.createAcls, { creations: [{ ...acl, ...grant, host: '*' }] })
  await expect.poll(why, { timeout: 10_000 }).toBe('A repair is deferred.')
})

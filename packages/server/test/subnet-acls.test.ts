import { concatBytes } from '@trimaran/common'
import { encodeRecords, enforcesSubnets } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestClient, TestConnection } from '@trimaran/test-support/broker/client'
import { loadConfig } from '../../config/src/server-config.ts'
import { decodeEnvelope, encodeEnvelope } from '../../transport/src/rpc/envelope.ts'
import { Nodes } from './support/nodes.ts'

const { NONE, INVALID_REQUEST, POLICY_VIOLATION, UNSUPPORTED_VERSION } = errorCodes
const secured = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
}
const resource = { resourceType: 2, resourceName: 'orders', patternType: 3 }
const allow = host => ({
  ...resource,
  principal: 'User:alice',
  operation: 3,
  permissionType: 3,
  host,
})
const deny = host => ({ ...allow(host), operation: 2, permissionType: 2 })

async function start(nodeIds, overrides = {}, storedRecords = []) {
  const nodes = new Nodes()
  const { properties, initialSecurity } = loadConfig({ overrides: { ...secured, ...overrides } })
  for (const nodeId of nodeIds) nodes.start(nodeId, nodeIds, { properties, initialSecurity })
  await nodes.run(3000)
  if (storedRecords.length > 0) {
    nodes.running.get(1).raft.propose([encodeRecords(storedRecords)])
    await nodes.run(100)
    nodes.kill(1)
    nodes.start(1, nodeIds, { properties })
    await nodes.run(12_000)
  }
  const { leaderId } = nodes.running.get(1).raft.status
  const [brokerId = leaderId, otherId] = nodeIds.filter(nodeId => nodeId !== leaderId)
  const node = nodes.running.get(brokerId)
  const call = async (principal, remoteAddress, ...request) => {
    const connection = Object.assign(new TestConnection(), { principal, remoteAddress })
    let response
    void new TestClient(node, connection).call(...request).then(each => (response = each))
    while (response === undefined) await nodes.run(5)
    return response
  }
  const create = async (...acls) => {
    const creations = acls.map(acl => ({ ...acl, resourcePatternType: acl.patternType }))
    const { results } = await call('User:admin', '::1', apis.createAcls, 3, { creations })
    return results.map(each => each.errorCode)
  }
  const isAllowed = async host => {
    const request = { topics: [{ name: 'orders' }], allowAutoTopicCreation: false }
    const { topics } = await call('User:alice', host, apis.metadata, 4, request)
    return topics[0].errorCode !== errorCodes.TOPIC_AUTHORIZATION_FAILED
  }
  const rewrite = change => {
    nodes.onTheWay = (from, _to, frame) => {
      const changed = change(decodeEnvelope(frame), from)
      return changed ? concatBytes(encodeEnvelope(changed)) : frame
    }
  }
  return { nodes, node, otherId, create, isAllowed, rewrite }
}

test('the first subnet raises the format, and ALLOW and DENY match by subnet', async () => {
  const { node, create, isAllowed } = await start([1])
  expect(await create(allow('192.0.2.1'), deny('10.0.0.0/33'))).toEqual([NONE, INVALID_REQUEST])
  expect(node.image.formatVersion).toBe(2)
  await create(allow('10.0.0.0/8'), allow('2001:db8::/32'), deny('10.9.0.0/16'))
  expect(node.image.formatVersion).toBe(6)
  const allowed = []
  for (const host of ['10.1.1.1', '::ffff:10.1.1.1', '2001:db8::7', '::ffff:10.9.1.1', '11.0.0.1'])
    allowed.push(await isAllowed(host))
  expect(allowed).toEqual([true, true, true, false, false])
})

test('a node that is older or down fails the whole request, until it is upgraded', async () => {
  const { nodes, node, otherId, create, rewrite } = await start([1, 2, 3])
  rewrite(
    (envelope, from) =>
      from === otherId &&
      envelope.message?.formatVersion !== undefined && {
        ...envelope,
        message: { ...envelope.message, formatVersion: 5 },
      },
  )
  await nodes.run(2000)
  const acls = [allow('*'), deny('10.0.0.0/8')]
  expect(await create(...acls)).toEqual([UNSUPPORTED_VERSION, UNSUPPORTED_VERSION])
  const { properties } = loadConfig({ overrides: secured })
  nodes.kill(otherId)
  await nodes.run(2000)
  expect(await create(...acls)).toEqual([UNSUPPORTED_VERSION, UNSUPPORTED_VERSION])
  expect([node.image.acls.size, node.image.formatVersion]).toEqual([0, 2])
  rewrite(() => null)
  nodes.start(otherId, [1, 2, 3], { properties })
  await nodes.run(3000)
  expect(await create(...acls)).toEqual([NONE, NONE])
})

test('stored subnets take effect only when one request repeats all of them', async () => {
  const stored = [allow('10.0.0.0/8'), deny('192.0.2.0/24')]
  // This is what 0.6.0 wrote, followed by the upgrade for a streams group.
  const { nodes, node, create, isAllowed } = await start([1], {}, [
    ...stored.map((acl, index) => ({ kind: 'acl', id: `${index}${'A'.repeat(21)}`, ...acl })),
    { kind: 'formatVersion', version: 6 },
  ])
  expect(await create(allow('192.0.2.1'))).toEqual([NONE])
  const access = async () => [await isAllowed('10.0.0.1'), await isAllowed('192.0.2.1')]
  expect(await access()).toEqual([false, true])
  expect(node.status().warnings).toEqual([expect.stringContaining('acls enforce-subnets')])
  expect(await create(allow('172.16.0.0/12'))).toEqual([POLICY_VIOLATION])
  expect(await create(stored[0])).toEqual([POLICY_VIOLATION])
  expect(await access()).toEqual([false, true])
  expect(await create(...stored)).toEqual([NONE, NONE])
  expect(await access()).toEqual([true, false])
  expect(node.status().warnings).toEqual([])
  expect(nodes.logged.map(each => each.phrase).filter(each => /subnets/.test(each))).toEqual([
    'stored ACLs with subnets are not enforced',
    'stored ACLs with subnets are now enforced',
  ])
})

test('the initial ACLs of a new cluster may have subnets', async () => {
  const { node, isAllowed } = await start([1], {
    'initial.scram.credentials': 'SCRAM-SHA-256=[name=alice,password=secret]',
    'initial.acls': 'allow User:alice Read Topic:orders; deny User:* All Topic:* 10.0.0.0/8',
  })
  expect([enforcesSubnets(node.image), node.image.formatVersion]).toEqual([true, 6])
  expect([await isAllowed('10.0.0.1'), await isAllowed('11.0.0.1')]).toEqual([false, true])
})

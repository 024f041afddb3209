import { concatBytes } from '@trimaran/common'
import { Delta } from '@trimaran/metadata'
import {
  aclOperations,
  aclPermissions,
  apis,
  Authorizer,
  encodeRequest,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { ClosableConnectionContext } from '../../listener/src/connection-context.ts'
import { Nodes } from './support/nodes.ts'

const voters = [1, 2, 3]
const { properties } = loadConfig({
  overrides: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  },
})
const acls = Array.from({ length: 300 }, (_, index) => ({
  resourceType: resourceTypes.topic,
  resourceName: `topic-${index}`,
  patternType: patternTypes.literal,
  principal: 'User:alice',
  host: '*',
  operation: aclOperations.read,
  permissionType: aclPermissions.allow,
}))

/** Returns when a follower has replayed a third of an entry with all `acls`. */
async function applyingFollower() {
  const nodes = new Nodes()
  for (const id of voters) nodes.start(id, voters, { properties })
  await nodes.run(2500)
  const { leaderId } = nodes.running.get(1).raft.status
  const node = nodes.running.get(voters.find(id => id !== leaderId))
  const replay = vi.spyOn(Delta.prototype, 'replay')
  onTestFinished(() => replay.mockRestore())
  const replayed = () => replay.mock.contexts.filter(({ base }) => base === node.image).length
  nodes.clock.stepsPerSlice = 10
  nodes.running
    .get(leaderId)
    .controllerChannel.request('createAcls', { acls })
    .catch(() => {})
  while (replayed() < acls.length / 3 && node.image.acls.size === 0 && nodes.clock.nowMs < 5000) {
    nodes.clock.step()
    await Promise.resolve()
  }
  expect(replayed()).toBeGreaterThanOrEqual(acls.length / 3)
  expect(replayed()).toBeLessThan(acls.length / 2)
  return { nodes, node, leaderId }
}

test('a node publishes a large entry whole, and no request has to index its ACLs', async () => {
  const { nodes, node } = await applyingFollower()
  const sizes = new Set([node.image.acls.size])
  for (let count = 0; count < 100 && nodes.clock.runIteration(); count++)
    sizes.add(node.image.acls.size)
  expect([...sizes]).toEqual([0, acls.length])
  await nodes.run(100)
  const withChanges = vi.spyOn(Authorizer.prototype, 'withChanges')
  const decide = vi.spyOn(Authorizer.prototype, 'decide')
  onTestFinished(() => [withChanges, decide].forEach(spy => spy.mockRestore()))
  const header = { correlationId: 1, clientId: '' }
  const request = encodeRequest(apis.metadata, 1, header, { topics: [{ name: 'topic-299' }] })
  const connection = new ClosableConnectionContext(1, 'PLAINTEXT', '127.0.0.1')
  await Promise.all([node.handle(connection, concatBytes(request).subarray(4)), nodes.run(100)])
  expect(decide.mock.results[0].value).toEqual({ isAllowed: false, rule: 'noAclMatches' })
  expect(withChanges).not.toHaveBeenCalled()
})

test('a controller failover during an entry leaves the survivors with equal images', async () => {
  const { nodes, leaderId } = await applyingFollower()
  nodes.kill(leaderId)
  await nodes.run(4000)
  const survivors = [...nodes.running.values()]
  expect(survivors.map(({ image }) => image.acls.size)).toEqual([acls.length, acls.length])
  expect(survivors.filter(({ controller }) => controller.isActive)).toHaveLength(1)
  expect(nodes.fatal).toEqual([])
})

test('a node that halts during an entry does not publish it', async () => {
  const { nodes, node } = await applyingFollower()
  node.halt()
  await nodes.run(100)
  expect(node.image.acls.size).toBe(0)
})

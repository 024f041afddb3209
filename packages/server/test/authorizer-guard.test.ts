import { SimClock } from '@trimaran/common/testing/sim-clock'
import { standardAuthorizer } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { AuthorizerGuard } from '../src/node/security/authorizer-guard.ts'

/** Node 1 is starting. Broker 2 is live and broker 3 is fenced, and neither is connected yet. */
function guardWith(properties = {}, aclCount = 1) {
  const clock = new SimClock()
  const uptimes = new Map<number, number | null>()
  const links = {
    ensureLink: id => uptimes.has(id),
    qualityOf: id => (uptimes.has(id) ? { authorizerUptimeMs: uptimes.get(id) } : null),
  }
  const brokers = new Map([1, 2, 3].map(id => [id, { id, fenced: id === 3 }]))
  const node = {
    image: { acls: { size: aclCount }, brokers },
    broker: {},
    hasBeenAdmitted: false,
    raft: { status: { hasCaughtUp: true } },
  }
  const config = { nodeId: 1, properties: new Map(Object.entries(properties)) }
  const guard = new AuthorizerGuard({ config, clock, links }, node)
  const connect = (id, authorizerUptimeMs) => {
    uptimes.set(id, authorizerUptimeMs)
    guard.checkPeer(id)
  }
  return { guard, node, clock, connect, disconnect: id => uptimes.delete(id) }
}

test('a starting node stops for any peer with an authorizer, also one of release 0.7.0', () => {
  const { connect } = guardWith()
  connect(2, null)
  expect(() => connect(3, 0)).toThrow('node 3 enforces ACLs')
})

test('a serving node stops only for a peer that had an authorizer before it started', () => {
  const { guard, node, clock, connect, disconnect } = guardWith()
  node.hasBeenAdmitted = true
  clock.advance(5000)
  connect(2, 4000)
  expect(guard.warnings()).toEqual([expect.stringContaining('node 2 enforces ACLs')])
  connect(2, null)
  expect(guard.warnings()).toEqual([])
  connect(2, 0)
  disconnect(2)
  expect(guard.warnings()).toEqual([])
  expect(() => connect(3, 6000)).toThrow('node 3 enforces ACLs')
})

test('a broker waits for the live brokers only at startup, and only if there are ACLs', () => {
  const { guard, node, connect, disconnect } = guardWith()
  expect(guard.awaitsPeers()).toBe(true)
  connect(2, null)
  expect(guard.awaitsPeers()).toBe(false)
  node.hasBeenAdmitted = true
  disconnect(2)
  expect(guard.awaitsPeers()).toBe(false)
  expect(guardWith({}, 0).guard.awaitsPeers()).toBe(false)
})

test.each([
  { 'authorizer.class.name': standardAuthorizer },
  { 'allow.missing.authorizer': 'true' },
])('a node with %j neither waits nor stops', properties => {
  const { guard, connect } = guardWith(properties)
  expect(guard.awaitsPeers()).toBe(false)
  connect(2, 60_000)
  expect(guard.warnings()).toEqual([])
})

import { expect, onTestFinished, test } from 'vitest'
import { serveHttp } from '../src/http/http-server.ts'
import { unsecuredAccess } from '../src/http/authorize.ts'
import { Readiness } from '../src/readiness/readiness.ts'
import {
  mustRejoinIsr,
  unmetIsrCondition,
  unmetConditionText,
} from '../src/readiness/unmet-conditions.ts'
import { decodeEnvelope } from '../../transport/src/rpc/envelope.ts'
import { Nodes } from './support/nodes.ts'

const voters = [1, 2, 3]
const controllerOnly = { roles: { broker: false, controller: true } }

/** Starts the node, and returns a function that lists its unmet readiness conditions. */
function watch(nodes, nodeId, { more = {}, ...options } = {}) {
  const readiness = new Readiness({
    nodeId,
    node: nodes.start(nodeId, voters, more),
    clock: nodes.clock,
    logEvent: () => {},
    ensureLink: id => nodes.running.has(id),
    reclaimsLeadership: false,
    ...options,
  })
  return () => readiness.waits.map(wait => unmetConditionText(wait))
}

/** Node 3 is the preferred leader of orders-0, and is down. */
async function withoutNode3() {
  const nodes = new Nodes()
  for (const id of voters) nodes.start(id, voters)
  await nodes.run(2000)
  const assignments = [{ partition: 0, brokerIds: [3, 1, 2] }]
  const topic = { name: 'orders', partitionCount: -1, replicationFactor: -1, configs: [] }
  await nodes.callController(1, 'createTopics', {
    validateOnly: false,
    topics: [{ ...topic, assignments }],
  })
  nodes.kill(3)
  await nodes.run(2000)
  return nodes
}

const dropping = word => (from, _to, frame) =>
  from === 3 && JSON.stringify(decodeEnvelope(frame)).includes(word) ? null : frame

test('a cold start needs a majority and no more, and no later loss makes a node unready', async () => {
  const nodes = new Nodes()
  const first = watch(nodes, 1)
  await nodes.run(1000)
  expect(first()).toEqual(['a leader of the quorum'])
  const second = watch(nodes, 2)
  await nodes.run(8000)
  nodes.kill(2)
  await nodes.run(3000)
  expect([first(), second()]).toEqual([[], []])
})

test('a node that is back waits for its ISRs, and then leads again', async () => {
  const nodes = await withoutNode3()
  nodes.onTheWay = dropping('replicaFetch')
  const waits = watch(nodes, 3, { reclaimsLeadership: true })
  await nodes.run(2000)
  expect(waits()).toEqual(['1 of 1 replica to get in sync: orders-0'])
  nodes.onTheWay = (_from, _to, frame) => frame
  await nodes.run(5000)
  expect(waits()).toEqual([])
  expect(nodes.status(1).partitions[0].leader).toBe(3)
})

test('a node that is ready before the last leader returns regains its leadership', async () => {
  const nodes = await withoutNode3()
  const fourth = { roles: { broker: true, controller: false } }
  nodes.start(3, voters)
  nodes.start(4, voters, fourth)
  await nodes.run(2000)
  const assignments = [{ partition: 0, brokerIds: [3, 4] }]
  const topic = { name: 'pair', partitionCount: -1, replicationFactor: -1, configs: [] }
  await nodes.callController(1, 'createTopics', {
    validateOnly: false,
    topics: [{ ...topic, assignments }],
  })
  for (const id of [3, 4]) {
    await nodes.run(2000)
    nodes.kill(id)
  }
  await nodes.run(2000)
  const leader = () => nodes.running.get(1).image.topicsByName.get('pair').partitions[0].leader
  const waits = watch(nodes, 3, { reclaimsLeadership: true })
  await nodes.run(8000)
  expect([waits(), leader()]).toEqual([[], -1])
  nodes.start(4, voters, fourth)
  await nodes.run(5000)
  expect(leader()).toBe(3)
})

test('a node repeats a preferred leader election whose request is lost', async () => {
  const nodes = await withoutNode3()
  nodes.onTheWay = dropping('electLeaders')
  const waits = watch(nodes, 3, { reclaimsLeadership: true })
  await nodes.run(8000)
  expect(waits()).toEqual([])
  expect(nodes.status(1).partitions[0].leader).not.toBe(3)
  nodes.onTheWay = (_from, _to, frame) => frame
  await nodes.run(10_000)
  expect(nodes.status(1).partitions[0].leader).toBe(3)
})

test('a node waits for a link to a live broker, and not to one that is fenced', async () => {
  const nodes = await withoutNode3()
  const waits = watch(nodes, 3, { ensureLink: id => id !== 2 })
  await nodes.run(2000)
  expect(waits()).toEqual(['links to 1 live node: node 2'])
  nodes.kill(2)
  await nodes.run(3000)
  expect(waits()).toEqual([])
})

test('a broker waits for a link to a live controller, but not to one that is down', async () => {
  const nodes = new Nodes()
  const ofControllers = voters.map(id => watch(nodes, id, { more: controllerOnly }))
  await nodes.run(2000)
  expect(ofControllers.flatMap(waits => waits())).toEqual([])
  const follower = voters.find(id => id !== nodes.status(1).controllerId)
  const more = { roles: { broker: true, controller: false } }
  const waits = watch(nodes, 4, { more, ensureLink: id => id !== follower })
  await nodes.run(2000)
  expect(waits()).toEqual([`links to 1 live node: node ${follower}`])
  nodes.kill(follower)
  await nodes.run(5000)
  expect(waits()).toEqual([])
})

test('a voter with a new disk is not ready before it has its vote again', async () => {
  const nodes = new Nodes()
  for (const id of voters) nodes.start(id, voters, controllerOnly)
  await nodes.run(2000)
  nodes.kill(3)
  nodes.wipe(3)
  nodes.delayMs = 100
  const waits = watch(nodes, 3, { more: controllerOnly })
  for (let step = 0; step < 2000 && waits().length > 0; step++) await nodes.run(5)
  expect([waits(), nodes.running.get(3).raft.status.isVoter]).toEqual([[], true])
})

test.each([
  ['is out of the ISR', {}, false, true],
  ['is being added by a reassignment', { addingReplicas: [3] }, false, false],
  ['is about to get a leader', { leader: -1 }, true, true],
  ['has long been without a leader', { leader: -1 }, false, false],
  ['waits for a node that is down', { leader: -1, replicas: [2, 3] }, true, false],
])('a replica that %s', (_name, more, expectsElections, holdsUp) => {
  const brokers = new Map(voters.map(id => [id, { fenced: id === 2, inControlledShutdown: false }]))
  const partition = { leader: 1, replicas: [1, 3], isr: [1], addingReplicas: [], ...more }
  expect(mustRejoinIsr({ brokers }, 3, partition, expectsElections)).toBe(holdsUp)
})

test('/readyz shows progress to anyone, and names only to authorized clients', async () => {
  const behind = [{ topic: 'orders', partition: 0 }]
  const node = { waits: [unmetIsrCondition(behind, { total: 4, lag: 70, isDiskFull: true })] }
  const access = { ...unsecuredAccess, isSecured: true }
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, () => node, null, access)
  onTestFinished(() => server.close())
  const request = async headers => {
    const response = await fetch(`http://127.0.0.1:${server.port}/readyz`, { headers })
    return `${response.status} ${await response.text()}`
  }
  const text =
    '503 waits for free space on its full disk, and 1 of 4 replicas to get in sync, 70 records behind'
  expect(await request()).toBe(`${text}: orders-0\n`)
  expect(await request({ 'x-forwarded-for': '192.0.2.1' })).toBe(`${text}\n`)
  node.waits = []
  expect(await request()).toBe('200 ok\n')
})

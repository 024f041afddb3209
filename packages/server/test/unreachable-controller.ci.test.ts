import { apis, errorCodes } from '@trimaran/protocol'
import { TestClient } from '@trimaran/test-support/broker/client'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'
import { expect, test } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { Nodes } from './support/nodes.ts'

/** The default suspicion timeout, a poll of the peer, and a few round trips. */
const failoverMs = 4000

/** `broker` leads every partition. `peer` is its successor, and neither is the controller. */
async function start({ isVoter = true, delayMs = 1, overrides = {} } = {}) {
  const nodes = new Nodes()
  const voters = [1, 2, 3]
  // Otherwise a failover would divide the partitions between `peer` and the controller.
  const inOrder = { 'leader.failover.balance.enable': 'false' }
  const { properties } = loadConfig({ overrides: { ...inOrder, ...overrides } })
  for (const id of voters) nodes.start(id, voters, { properties })
  if (!isVoter) nodes.start(4, voters, { properties, roles: { broker: true, controller: false } })
  await nodes.run(1500)
  const controller = nodes.running.get(1).raft.status.leaderId
  const [peer, otherVoter] = voters.filter(id => id !== controller)
  const broker = isVoter ? otherVoter : 4
  const topics = ['orders', '__consumer_offsets', 'single'].map(name => ({
    name,
    partitionCount: -1,
    replicationFactor: -1,
    assignments: [
      { partition: 0, brokerIds: name === 'single' ? [broker] : [broker, peer, controller] },
    ],
    configs: [],
  }))
  await nodes.callController(1, 'createTopics', { validateOnly: false, topics })
  nodes.delayMs = delayMs
  const node = nodes.running.get(broker)
  const client = () => new TestClient(node)
  /** Resolves with the response, or with null if there is none after `ms`. */
  const within = async (ms, response) => {
    await nodes.run(ms)
    return Promise.race([response, null])
  }
  return {
    nodes,
    node,
    broker,
    peer,
    controller,
    client,
    within,
    cut(directions = ['to', 'from']) {
      nodes.onTheWay = (from, to, frame) =>
        (directions.includes('to') && from === broker && to === controller) ||
        (directions.includes('from') && from === controller && to === broker)
          ? null
          : frame
    },
    heal() {
      nodes.onTheWay = (_from, _to, frame) => frame
    },
    async produce(name, acks) {
      const topicData = [{ name, partitionData: [{ index: 0, records: batchOf(['a']) }] }]
      const request = { transactionalId: null, acks, timeoutMs: 30_000, topicData }
      const { responses } = await client().call(apis.produce, 7, request)
      return responses[0].partitionResponses[0].errorCode
    },
    async leaderOf(name) {
      const metadata = await client().call(apis.metadata, 1, { topics: [{ name }] })
      return metadata.topics[0].partitions[0].leaderId
    },
  }
}

const frequentSnapshots = { 'metadata.log.max.record.bytes.between.snapshots': '1' }

test.each([
  {},
  { directions: ['to'] },
  { isVoter: false },
  { delayMs: 50 },
  { delayMs: 50, overrides: { 'controller.quorum.election.backoff.max.ms': '50' } },
  { delayMs: 50, isVoter: false },
  { overrides: frequentSnapshots },
  { overrides: { 'controller.quorum.fetch.timeout.ms': '30000' } },
])('a fenced broker that reaches only a peer redirects its clients: %j', async options => {
  const { node, peer, client, within, cut, produce, leaderOf } = await start(options)
  const { epoch } = node.raft.status
  cut(options.directions)
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const fetch = { replicaId: -1, maxWaitMs: 30_000, minBytes: 1, maxBytes: 1000 }
  const fetched = client()
    .call(apis.fetch, 4, { ...fetch, topics: [{ topic: 'orders', partitions }] })
    .then(({ responses }) => responses[0].partitions[0].errorCode)
  const waiting = Promise.all([produce('orders', -1), produce('orders', 1), fetched])
  expect(await within(failoverMs, waiting)).toEqual(
    Array(3).fill(errorCodes.NOT_LEADER_OR_FOLLOWER),
  )
  const member = { groupId: 'group', generationId: 1, memberId: 'member' }
  expect(await client().call(apis.heartbeat, 1, member)).toMatchObject({
    errorCode: errorCodes.NOT_COORDINATOR,
  })
  // A client whose only bootstrap server is this broker needs these two responses.
  expect(await leaderOf('orders')).toBe(peer)
  expect(await client().call(apis.findCoordinator, 0, { key: 'group' })).toMatchObject({
    nodeId: peer,
  })
  expect(node.broker.status().fenced).toBe(true)
  expect(node.raft.status.epoch).toBe(epoch)
})

test('a broker that only stops receiving from the controller keeps up with the metadata', async () => {
  const { nodes, broker, peer, cut } = await start()
  cut(['from'])
  await nodes.run(failoverMs)
  await nodes.createTopic(peer, 'later')
  await nodes.run(500)
  expect(nodes.topicsOn(broker)).toContain('later')
})

test('a partition without another replica is offline until the controller is back', async () => {
  const { nodes, node, broker, within, cut, heal, produce, leaderOf } = await start()
  for (let round = 0; round < 2; round++) {
    cut()
    await nodes.run(12_000)
    expect(await leaderOf('single')).toBe(-1)
    expect(await within(50, produce('single', 1))).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
    heal()
    await nodes.run(5000)
    expect(await within(50, produce('single', 1))).toBe(errorCodes.NONE)
    expect(node.broker.status().fenced).toBe(false)
    expect(node.image.topicsByName.get('orders').partitions[0].isr).toContain(broker)
  }
  expect(nodes.fatal).toEqual([])
})

test('a broker that was unfenced again serves until its new session expires', async () => {
  const overrides = { 'broker.session.timeout.ms': '9000' }
  const { nodes, node, within, cut, heal, produce } = await start({ overrides })
  cut()
  await nodes.run(10_500)
  expect(node.broker.status().fenced).toBe(true)
  heal()
  await nodes.run(5000)
  cut()
  for (let atMs = 0; atMs < 6000; atMs += 500)
    expect(await within(500, produce('single', 1))).toBe(errorCodes.NONE)
})

test('a broker that reaches a voter without a quorum keeps serving', async () => {
  const { nodes, node, broker, peer, within, produce, leaderOf } = await start({ isVoter: false })
  nodes.kill(...[1, 2, 3].filter(id => id !== peer))
  await nodes.run(12_000)
  // On `orders`, acks=1 waits for the follower that failed with the quorum.
  expect(await within(1000, produce('single', 1))).toBe(errorCodes.NONE)
  expect(await leaderOf('orders')).toBe(broker)
  expect(node.broker.status().fenced).toBe(false)
})

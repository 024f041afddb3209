import { runToCompletion } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestClient } from '@trimaran/test-support/broker/client'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'
import { loadConfig } from '../../config/src/server-config.ts'
import { decodeEnvelope } from '../../transport/src/rpc/envelope.ts'
import { Nodes } from './support/nodes.ts'

/** `leader` leads orders-0 and the groups. `next` succeeds it; one of them is the controller. */
async function start({
  leadsQuorum = false,
  replicas = 3,
  size = 3,
  overrides = {},
  leaderOverrides = null,
  roundTripMs = 2,
} = {}) {
  const nodes = new Nodes()
  nodes.exchangesSettings = true
  const ids = Array.from({ length: size }, (_, at) => at + 1)
  const status = { state: 'connected', outageMs: 0, roundTripMs }
  nodes.linkMethods = () => ({ statuses: () => ids.map(nodeId => ({ ...status, nodeId })) })
  // Otherwise a failover would divide the two partitions between `next` and `third`.
  const inOrder = { 'leader.failover.balance.enable': 'false' }
  const { properties } = loadConfig({ overrides: { ...inOrder, ...overrides } })
  for (const id of ids) nodes.start(id, ids, { properties })
  await nodes.run(1000)
  const controller = nodes.running.get(1).raft.status.leaderId
  const order = ids.filter(id => id !== controller).toSpliced(leadsQuorum ? 0 : 1, 0, controller)
  const [leader, next, third] = order
  if (leaderOverrides !== null) {
    nodes.kill(leader)
    nodes.start(leader, ids, { properties: loadConfig({ overrides: leaderOverrides }).properties })
    await nodes.run(3000)
  }
  const assignments = [{ partition: 0, brokerIds: order.slice(0, replicas) }]
  const shape = { partitionCount: -1, replicationFactor: -1, assignments }
  const configs = [{ name: 'min.insync.replicas', value: '2' }]
  const topics = ['orders', '__consumer_offsets'].map(name => ({ name, ...shape, configs }))
  await nodes.callController(1, 'createTopics', { validateOnly: false, topics })
  nodes.delayMs = roundTripMs / 2
  const client = id => new TestClient(nodes.running.get(id))
  const replica = id =>
    [...nodes.running.get(id).broker.partitions()].find(each => each.topicName === 'orders')
  const [sends, truncations] = [[], []]
  nodes.running.get(leader).journal.subscribe(({ kind, facts }) => {
    if (kind === 'log.truncated') truncations.push(facts)
  })
  const send = (to = leader) => {
    const sent = { atMs: nodes.clock.nowMs, latencyMs: Infinity, errorCode: null, baseOffset: -1 }
    sends.push(sent)
    void client(to)
      .produce('orders', batchOf(['a']))
      .then(({ responses }) => {
        const latencyMs = nodes.clock.nowMs - sent.atMs
        Object.assign(sent, responses[0].partitionResponses[0], { latencyMs })
      })
    return sent
  }
  return {
    nodes,
    leader,
    next,
    third,
    client,
    replica,
    send,
    truncations,
    drop: isDropped => {
      nodes.onTheWay = (from, to, frame) =>
        isDropped(from, to, decodeEnvelope(frame)) ? null : frame
    },
    /** Sends a record every 50 ms, and returns the latencies; Infinity if not acknowledged. */
    async load(forMs) {
      const first = sends.length
      for (let atMs = 0; atMs < forMs; atMs += 50) {
        send()
        await nodes.run(50)
      }
      return sends.slice(first).map(each => (each.errorCode === 0 ? each.latencyMs : Infinity))
    },
    lost: () =>
      sends.filter(each => each.errorCode === 0 && each.baseOffset >= replica(third).logEndOffset),
    /** Fetches beyond the log end, which only a leader with a lease may report as an error. */
    async fetchBeyondEnd() {
      const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }]
      const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1000 }
      const request = { replicaId: -1, ...limits, topics: [{ topic: 'orders', partitions }] }
      const { responses } = await client(leader).call(apis.fetch, 4, request)
      return responses[0].partitions[0].errorCode
    },
    async settled(response, afterMs) {
      await nodes.run(afterMs)
      return response
    },
  }
}

const isolating =
  (...side) =>
  (from, to) =>
    side.includes(from) !== side.includes(to)
const nothing = () => false
const faults = {
  'is isolated': ({ leader }) => isolating(leader),
  'cannot send':
    ({ leader }) =>
    from =>
      from === leader,
  'cannot receive':
    ({ leader }) =>
    (_from, to) =>
      to === leader,
  'loses one link':
    ({ third }) =>
    (from, to) =>
      from !== third && to !== third,
}

test.each(
  Object.keys(faults).flatMap(fault => [
    [fault, false],
    [fault, true],
  ]),
)(
  'a leader that %s for longer than its session loses no acks=1 record (active controller: %s)',
  async (fault, leadsQuorum) => {
    const cluster = await start({ leadsQuorum })
    expect(Math.max(...(await cluster.load(500)))).toBeLessThan(50)
    cluster.drop(faults[fault](cluster))
    await cluster.load(11_000)
    cluster.drop(nothing)
    await cluster.load(3000)
    expect(cluster.lost()).toEqual([])
    expect(cluster.truncations.filter(facts => facts.acknowledgedRecords > 0)).toEqual([])
  },
)

test('a controller in the minority cannot let a leader skip its followers', async () => {
  const { leader, next, drop, load } = await start({ size: 5 })
  drop(isolating(leader, next))
  expect(Math.min(...(await load(5000)))).toBe(Infinity)
})

test('a confirmation that was delayed in a socket is no lease', async () => {
  const { nodes, leader, next, drop, fetchBeyondEnd, settled } = await start()
  const delayed = []
  nodes.onTheWay = (from, to, frame) => {
    if (to !== leader) return frame
    if (from === next && decodeEnvelope(frame).call === 'describeQuorum') delayed.push(frame)
    return null
  }
  void fetchBeyondEnd()
  await nodes.run(600)
  drop(isolating(leader))
  await nodes.run(2000)
  expect(delayed).not.toEqual([])
  const errorCode = fetchBeyondEnd()
  await nodes.run(10)
  for (const frame of delayed) nodes.receiver(leader).frame(next, frame)
  expect(await settled(errorCode, 2600)).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
})

test.each([false, true])(
  'a stalled follower delays acks=1 once, until it catches up (active controller: %s)',
  async leadsQuorum => {
    const { leader, third, drop, load, replica } = await start({ leadsQuorum })
    drop((_from, to, { call }) => to === third && call === 'replicaFetch')
    expect(Math.max(...(await load(500)))).toBeLessThan(450)
    expect(Math.max(...(await load(4000)))).toBeLessThan(20)
    expect(replica(leader).isr).toContain(third)
    drop(nothing)
    await load(4000)
    drop((_from, to, { call }) => to === third && call === 'replicaFetch')
    expect(await load(100)).toEqual([Infinity, Infinity])
  },
)

test.each([
  [1900, { 'silence.detection.min.timeout.ms': '1500' }],
  [2400, {}],
])(
  'an unresponsive controller in the ISR delays acks=1 by under %i ms, without errors',
  async (withinMs, overrides) => {
    const { next, drop, load } = await start({ overrides })
    drop(isolating(next))
    expect(Math.max(...(await load(3000)))).toBeLessThan(withinMs)
  },
)

test('a healthy cluster sends no lease requests, and an idle partition acknowledges at once', async () => {
  const { nodes, drop, load } = await start()
  let requests = 0
  drop((_from, _to, { call }) => void (requests += call === 'describeQuorum' ? 1 : 0))
  await nodes.run(20_000)
  expect(Math.max(...(await load(2000)))).toBeLessThan(50)
  expect(requests).toBe(0)
})

test('acks=1 waits for followers that failed together with the quorum', async () => {
  const { nodes, next, third, load } = await start()
  nodes.kill(next, third)
  expect(Math.min(...(await load(12_000)))).toBe(Infinity)
  nodes.start(next, [1, 2, 3])
  await load(12_000)
  expect(Math.max(...(await load(500)))).toBeLessThan(20)
})

const longSession = { 'broker.session.timeout.ms': '30000' }
const kafkaAcks = { 'acks.one.wait.for.followers': 'false' }
const kafkaDetection = { 'silence.detection.enable': 'false' }

/**
 * Breaks the leader's links for `forMs`. A firewall refuses the redial, and an outage does not.
 * If `isRefused` is null, the links stay open.
 */
async function disconnect({ nodes, leader, next, third, drop, load }, forMs, isRefused) {
  const ends = (isRefused === null ? [] : [next, third]).flatMap(id => [
    [leader, id],
    [id, leader],
  ])
  drop(isolating(leader))
  // Two nodes can have two links, of which the second takes over just before it breaks too.
  for (const [at, peer] of ends) nodes.receiver(at).reachable(peer)
  for (const [at, peer] of ends) nodes.receiver(at).gone(peer, isRefused)
  await load(forMs)
  drop(nothing)
  for (const [at, peer] of ends) nodes.receiver(at).reachable(peer)
  await load(3000)
}

test.each([
  { overrides: {}, forMs: 8500, leadsQuorum: false },
  { overrides: {}, forMs: 8500, leadsQuorum: true },
  { overrides: longSession, leaderOverrides: {}, forMs: 13_000 },
  { overrides: longSession, leaderOverrides: kafkaDetection, forMs: 2000 },
  { overrides: kafkaDetection, forMs: 8000, leadsQuorum: false },
  { overrides: kafkaDetection, forMs: 8000, leadsQuorum: true },
])('a firewall that rejects a leader loses no record: %j', async options => {
  const cluster = await start(options)
  await cluster.load(500)
  await disconnect(cluster, options.forMs, true)
  expect(cluster.lost()).toEqual([])
  expect(cluster.truncations.filter(facts => facts.acknowledgedRecords > 0)).toEqual([])
})

const dropsFetches = (_from, _to, { call }) => call === 'replicaFetch'

test.each([
  { leadsQuorum: false, isRefused: true, idleMs: 0 },
  { leadsQuorum: true, isRefused: true, idleMs: 0 },
  { leadsQuorum: false, isRefused: true, idleMs: 5000 },
  { leadsQuorum: false, isRefused: null, idleMs: 0 },
  { leadsQuorum: true, isRefused: null, idleMs: 0 },
])('a leader that skips its followers leads again after an outage: %j', async options => {
  const cluster = await start(options)
  cluster.drop(dropsFetches)
  expect(Math.max(...(await cluster.load(1000)))).toBeLessThan(450)
  await cluster.nodes.run(options.idleMs)
  await disconnect(cluster, 5000, options.isRefused)
  expect(cluster.replica(cluster.third).image.leader).toBe(cluster.leader)
  expect(cluster.lost()).toEqual([])
  expect(cluster.truncations).toEqual([])
})

test.each([true, false])(
  'a killed leader is replaced only if its skipped followers have caught up (%s)',
  async hasCaughtUp => {
    const { nodes, leader, next, third, drop, load, replica } = await start()
    drop(dropsFetches)
    await load(1000)
    if (hasCaughtUp) drop(nothing)
    await nodes.run(15_000)
    nodes.kill(leader)
    await nodes.run(hasCaughtUp ? 200 : 12_000)
    expect(replica(third).image.leader).toBe(hasCaughtUp ? next : -1)
  },
)

test.each([
  { restarts: [] },
  { restarts: ['next', 'third'] },
  { restarts: ['next'], size: 5, replicas: 2 },
])('a leader that stays isolated after a long quorum loss loses nothing: %j', async options => {
  const { restarts, size = 3 } = options
  const cluster = await start(options)
  const { nodes, leader, next, drop, load, replica, truncations } = cluster
  const voters = [1, 2, 3, 4, 5].slice(0, size)
  await load(500)
  drop(() => true)
  expect(Math.min(...(await load(12_000)))).toBe(Infinity)
  drop(isolating(leader))
  for (const role of restarts) {
    nodes.kill(cluster[role])
    nodes.start(cluster[role], voters)
  }
  expect(Math.min(...(await load(7000)))).toBe(Infinity)
  drop(nothing)
  await nodes.run(5000)
  expect(replica(next).image.leader).not.toBe(-1)
  expect(replica(next).logEndOffset).toBeGreaterThanOrEqual(10)
  expect(truncations.filter(facts => facts.acknowledgedRecords > 0)).toEqual([])
})

test.each([2, 3])(
  'a new controller that fences a leader and a follower elects none of %i incomplete replicas',
  async replicas => {
    const cluster = await start({ size: 5, replicas, leadsQuorum: true })
    const { nodes, leader, next, third, drop, load, replica } = cluster
    drop(dropsFetches)
    await load(1000)
    drop(isolating(leader, next))
    await nodes.run(7000)
    const { brokers, topicsByName } = nodes.running.get(third).image
    expect(brokers.get(next).fenced).toBe(true)
    expect(topicsByName.get('orders').partitions[0].leader).toBe(-1)
    drop(nothing)
    await nodes.run(7000)
    expect(replica(next).logEndOffset).toBe(20)
  },
)

test('a fencing that commits after an outage behind a firewall loses nothing', async () => {
  const { nodes, leader, next, third, drop, load, truncations } = await start()
  drop(() => true)
  for (const id of [leader, third]) nodes.receiver(next).gone(id, true)
  expect(Math.min(...(await load(12_000)))).toBe(Infinity)
  drop(isolating(third))
  nodes.receiver(next).reachable(leader)
  nodes.receiver(leader).reachable(next)
  await nodes.run(4000)
  expect(truncations.filter(facts => facts.acknowledgedRecords > 0)).toEqual([])
})

test('distant followers do not count as slow, so their leader keeps its fast failover', async () => {
  const { nodes, leader, third, load, replica } = await start({ roundTripMs: 220 })
  await nodes.run(2000)
  await load(12_000)
  expect(
    runToCompletion(nodes.running.get(leader).journal.eventsInSteps()).map(({ kind }) => kind),
  ).not.toContain('replica.slow')
  nodes.kill(leader)
  await nodes.run(1000)
  expect(replica(third).leaderEpoch).toBe(1)
})

test('the leader rebalance waits while the current leader skips its followers', async () => {
  const overrides = { 'leader.imbalance.check.interval.seconds': '8' }
  const { nodes, leader, next, third, drop, send, replica } = await start({ overrides })
  nodes.kill(leader)
  await nodes.run(500)
  nodes.start(leader, [1, 2, 3], { properties: loadConfig({ overrides }).properties })
  await nodes.run(4000)
  expect(replica(next).isr).toContain(leader)
  drop(dropsFetches)
  const sent = send(next)
  await nodes.run(4000)
  expect(sent.errorCode).toBe(errorCodes.NONE)
  expect(replica(third).image.leader).toBe(next)
  drop(nothing)
  await nodes.run(16_000)
  expect(replica(third).image.leader).toBe(leader)
  expect(replica(leader).logEndOffset).toBe(1)
})

test.each([false, true])(
  'a leader keeps its partitions in an outage within a configured session (controller: %s)',
  async leadsQuorum => {
    const cluster = await start({ leadsQuorum, overrides: longSession })
    const { leaderEpoch } = cluster.replica(cluster.third)
    await disconnect(cluster, 13_000, false)
    expect(cluster.replica(cluster.third).leaderEpoch).toBe(leaderEpoch)
    expect(cluster.lost()).toEqual([])
  },
)

test.each([{ replicas: 1 }, { size: 1 }, { overrides: kafkaAcks }])(
  'with %j, acks=1 needs only the local write',
  async options => {
    const { leader, drop, load } = await start(options)
    drop(isolating(leader))
    expect(Math.max(...(await load(3000)))).toBeLessThan(20)
  },
)

test('acks=1 ignores min.insync.replicas, and the ELR member that it skips is not elected', async () => {
  const { nodes, leader, next, drop, load, replica } = await start({
    leadsQuorum: true,
    replicas: 2,
  })
  nodes.kill(next)
  expect(Math.max(...(await load(2000)))).toBeLessThan(50)
  drop(isolating(leader))
  nodes.start(next, [1, 2, 3])
  await nodes.run(12_000)
  expect(replica(next).image.leader).toBe(-1)
})

test('acks=1 times out on a leader that knows of a controller that it cannot reach', async () => {
  const cluster = await start()
  const isCut = faults['loses one link'](cluster)
  // Without peer fetches, the leader does not learn that it was replaced.
  cluster.drop((from, to, { message }) => isCut(from, to) || message?.fetchId < 0)
  const sent = await cluster.settled(cluster.send(), 15_100)
  expect(sent.errorCode).toBe(errorCodes.REQUEST_TIMED_OUT)
})

test("the records that Kafka's acks=1 loses are reported", async () => {
  const { nodes, leader, drop, load, lost, truncations } = await start({ overrides: kafkaAcks })
  drop(isolating(leader))
  await load(11_000)
  drop(nothing)
  await nodes.run(5000)
  expect(lost()).toHaveLength(220)
  expect(truncations).toMatchObject([{ acknowledgedRecords: 220 }])
})

test('a leader logs once that it serves without a lease, and once that it needs one again', async () => {
  const { nodes, leader, drop, fetchBeyondEnd } = await start()
  const logged = () =>
    nodes.logged
      .filter(({ nodeId, phrase }) => nodeId === leader && phrase.includes('leader lease'))
      .map(({ phrase }) => phrase)
  drop(isolating(leader))
  void fetchBeyondEnd()
  await nodes.run(11_000)
  expect(logged()).toEqual(['serving without a leader lease'])
  drop(nothing)
  await nodes.run(5000)
  expect(logged()).toEqual(['serving without a leader lease', 'leader lease is required again'])
})

test('a replaced leader neither resets consumers nor serves group offsets', async () => {
  const { nodes, leader, next, client, drop, send, fetchBeyondEnd, settled } = await start()
  const errors = async () => {
    const [fetchError, offsets] = await Promise.all([
      fetchBeyondEnd(),
      client(leader).call(apis.offsetFetch, 5, { groupId: 'group', topics: null }),
    ])
    return [fetchError, offsets.errorCode]
  }
  expect(await settled(errors(), 50)).toEqual([errorCodes.OFFSET_OUT_OF_RANGE, errorCodes.NONE])
  drop(isolating(leader))
  await nodes.run(3000)
  expect(await settled(send(next), 100)).toMatchObject({ errorCode: errorCodes.NONE })
  const redirects = [errorCodes.NOT_LEADER_OR_FOLLOWER, errorCodes.NOT_COORDINATOR]
  expect(await settled(errors(), 2600)).toEqual(redirects)
  drop(nothing)
  expect(await settled(errors(), 2600)).toEqual(redirects)
})

test('DeleteRecords completes when an unresponsive replica is fenced', async () => {
  const { leader, third, client, drop, load, settled } = await start()
  await load(200)
  drop(isolating(third))
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 2 }] }]
  const response = await settled(
    client(leader).call(apis.deleteRecords, 1, { topics, timeoutMs: 3000 }),
    3100,
  )
  expect(response.topics[0].partitions).toMatchObject([{ errorCode: 0, lowWatermark: 2 }])
})

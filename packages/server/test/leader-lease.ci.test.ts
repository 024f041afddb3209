import { runToCompletion } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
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
  'a leader that %s for 8.9 s loses no acks=1 record (active controller: %s)',
  async (fault, leadsQuorum) => {
    const cluster = await start({ leadsQuorum })
    expect(Math.max(...(await cluster.load(500)))).toBeLessThan(50)
    cluster.drop(faults[fault](cluster))
    await cluster.load(8900)
    cluster.drop(nothing)
    await cluster.load(3000)
    expect(cluster.lost()).toEqual([])
    expect(cluster.truncations.filter(facts => facts.acknowledgedRecords > 0)).toEqual([])
  },
)

test('a controller in the minority cannot confirm a leader', async () => {
  const { leader, next, drop, load } = await start({ size: 5 })
  drop(isolating(leader, next))
  expect(Math.min(...(await load(5000)))).toBe(Infinity)
})

test('a confirmation that was delayed in a socket is no lease', async () => {
  const { nodes, leader, next, drop, load } = await start()
  const delayed = []
  nodes.onTheWay = (from, to, frame) => {
    if (to !== leader) return frame
    if (from === next && decodeEnvelope(frame).call === 'describeQuorum') delayed.push(frame)
    return null
  }
  await load(600)
  drop(isolating(leader))
  await nodes.run(2000)
  expect(delayed).not.toEqual([])
  for (const frame of delayed) nodes.receiver(leader).frame(next, frame)
  expect(Math.min(...(await load(500)))).toBe(Infinity)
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

test.each([
  { afterMs: 0, withinMs: 10_500 },
  { afterMs: 10_000, withinMs: 700 },
])(
  'acks=1 that starts $afterMs ms after a quorum loss is acknowledged within $withinMs ms',
  async ({ afterMs, withinMs }) => {
    const { nodes, next, third, load } = await start()
    nodes.kill(next, third)
    await nodes.run(afterMs)
    expect(Math.max(...(await load(withinMs)))).toBeLessThan(withinMs)
    expect(Math.max(...(await load(2000)))).toBeLessThan(20)
  },
)

const longSession = { 'broker.session.timeout.ms': '30000' }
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
  { overrides: longSession, forMs: 29_000, leadsQuorum: true },
  { overrides: longSession, leaderOverrides: {}, forMs: 13_000 },
  { overrides: longSession, leaderOverrides: kafkaDetection, forMs: 2000 },
  { overrides: kafkaDetection, forMs: 8000, leadsQuorum: false },
  { overrides: kafkaDetection, forMs: 8000, leadsQuorum: true },
])('a firewall that rejects a leader within its session loses no record: %j', async options => {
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
])('a leader that skips its followers gets its whole session: %j', async options => {
  const cluster = await start(options)
  cluster.drop(dropsFetches)
  expect(Math.max(...(await cluster.load(1000)))).toBeLessThan(450)
  await cluster.nodes.run(options.idleMs)
  await disconnect(cluster, 5000, options.isRefused)
  expect(cluster.replica(cluster.third).leaderEpoch).toBe(0)
  expect(cluster.truncations).toEqual([])
})

test.each([
  { hasCaughtUp: true, withinMs: 200 },
  { hasCaughtUp: false, withinMs: 9500 },
])('a killed leader that has skipped its followers is replaced: %j', async options => {
  const { nodes, leader, third, drop, load, replica } = await start()
  drop(dropsFetches)
  await load(1000)
  if (options.hasCaughtUp) drop(nothing)
  await nodes.run(15_000)
  nodes.kill(leader)
  await nodes.run(options.withinMs)
  expect(replica(third).leaderEpoch).toBe(1)
})

test.each([true, null])(
  'a new controller that missed the request for a full session grants it (refused: %s)',
  async isRefused => {
    for (const missed of ['next', 'third']) {
      const cluster = await start({ leadsQuorum: true })
      const { leader, drop, load } = cluster
      const isMissed = (from, to, { body }) =>
        from === leader && to === cluster[missed] && body?.isLocal
      drop((...frame) => dropsFetches(...frame) || isMissed(...frame))
      expect(Math.max(...(await load(1000)))).toBeLessThan(450)
      await disconnect(cluster, 5000, isRefused)
      expect(cluster.truncations).toEqual([])
    }
  },
)

test.each(['restart', 'reconnect'])(
  'when the other voters %s after a long quorum loss, an unreachable leader gets a full session',
  async recovery => {
    const { nodes, leader, next, third, drop, load, replica } = await start()
    drop(() => true)
    if (recovery === 'restart') nodes.kill(next, third)
    else for (const id of [next, third]) nodes.receiver(id).gone(leader, false, true)
    expect((await load(12_000)).at(-1)).toBeLessThan(20)
    drop(isolating(leader))
    if (recovery === 'restart') for (const id of [next, third]) nodes.start(id, [1, 2, 3])
    await load(7000)
    expect(nodes.running.get(third).raft.status.leaderId).toBeOneOf([next, third])
    expect(nodes.running.get(third).image.brokers.get(leader).fenced).toBe(false)
    drop(nothing)
    for (const id of [next, third]) {
      nodes.receiver(id).reachable(leader)
      nodes.receiver(leader).reachable(id)
    }
    await nodes.run(15_000)
    expect(replica(third).logEndOffset).toBe(380)
    nodes.kill(leader)
    await nodes.run(300)
    expect(nodes.running.get(third).image.brokers.get(leader).fenced).toBe(true)
  },
)

describe('if the only follower restarts after a long quorum loss', () => {
  async function restartFollower() {
    const cluster = await start({ size: 5, replicas: 2 })
    const { nodes, leader, next, drop, load, replica } = cluster
    drop(() => true)
    await load(12_000)
    drop(isolating(leader))
    await nodes.run(3000)
    nodes.kill(next)
    await nodes.run(300)
    nodes.start(next, [1, 2, 3, 4, 5])
    await nodes.run(2000)
    expect(replica(next).image).toMatchObject({ leader: -1, isr: [leader, next] })
    return cluster
  }

  test('a leader that returns within its session keeps its records', async () => {
    const { nodes, leader, next, drop, replica } = await restartFollower()
    drop(nothing)
    await nodes.run(5000)
    expect(replica(next).image.leader).toBe(leader)
    expect(replica(next).logEndOffset).toBe(240)
  })

  test('the follower leads once that session has expired', async () => {
    const { nodes, next, replica } = await restartFollower()
    await nodes.run(8000)
    expect(replica(next).image.leader).toBe(next)
  })
})

test('a leader with a full session keeps its partition if a new controller fences its follower', async () => {
  const { nodes, leader, next, third, drop, load } = await start({
    size: 5,
    replicas: 2,
    leadsQuorum: true,
  })
  drop(dropsFetches)
  await load(1000)
  drop(isolating(leader, next))
  await nodes.run(7000)
  const { brokers, topicsByName } = nodes.running.get(third).image
  expect(brokers.get(next).fenced).toBe(true)
  expect(topicsByName.get('orders').partitions[0].leader).toBe(leader)
})

test('fencing a follower does not depose a leader with a full session', async () => {
  const { nodes, leader, next, third, drop, load, replica } = await start({
    size: 5,
    leadsQuorum: true,
  })
  drop(dropsFetches)
  await load(1000)
  drop(isolating(leader, next))
  await nodes.run(7000)
  expect(replica(third).image).toMatchObject({ leader, isr: [leader, third] })
})

test('after a long quorum loss, the restart of a follower does not depose an awaited leader', async () => {
  const { nodes, leader, next, third, drop, load, replica } = await start()
  drop(() => true)
  await load(12_000)
  drop(isolating(leader))
  await nodes.run(3000)
  const restarted = nodes.running.get(next).controller.isActive ? third : next
  nodes.kill(restarted)
  nodes.start(restarted, [1, 2, 3])
  await nodes.run(2000)
  expect(replica(third).isr).not.toContain(restarted)
  expect(replica(third).image.leader).toBe(leader)
})

test('a controller behind a firewall appends no fencing that could commit after the outage', async () => {
  const { nodes, leader, next, third, drop, load, replica, truncations } = await start()
  drop(() => true)
  for (const id of [leader, third]) nodes.receiver(next).gone(id, true)
  await load(12_000)
  drop(isolating(third))
  nodes.receiver(next).reachable(leader)
  nodes.receiver(leader).reachable(next)
  await nodes.run(4000)
  expect(replica(next).image.leader).toBe(leader)
  expect(replica(next).logEndOffset).toBe(240)
  expect(truncations).toEqual([])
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

test('a restarted broker does not inherit the full session of its previous process', async () => {
  const { nodes, leader, third, drop, load } = await start()
  drop(dropsFetches)
  await load(1000)
  nodes.kill(leader)
  drop(nothing)
  nodes.start(leader, [1, 2, 3])
  await nodes.run(3000)
  const isFenced = () => nodes.running.get(third).image.brokers.get(leader).fenced
  expect(isFenced()).toBe(false)
  nodes.kill(leader)
  await nodes.run(200)
  expect(isFenced()).toBe(true)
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

test.each([{ replicas: 1 }, { size: 1 }, { overrides: kafkaDetection }])(
  'with %j, acks=1 needs only the local write',
  async options => {
    const { leader, drop, load } = await start(options)
    drop(isolating(leader))
    expect(Math.max(...(await load(3000)))).toBeLessThan(20)
  },
)

test('acks=1 ignores min.insync.replicas, but needs the lease while the ELR has a candidate', async () => {
  const { nodes, leader, next, drop, load } = await start({ leadsQuorum: true, replicas: 2 })
  nodes.kill(next)
  expect(Math.max(...(await load(2000)))).toBeLessThan(50)
  drop(isolating(leader))
  await nodes.run(1300)
  expect(await load(50)).toEqual([Infinity])
})

test('acks=1 times out on a leader that knows of a controller that it cannot reach', async () => {
  const cluster = await start()
  const isCut = faults['loses one link'](cluster)
  // Without peer fetches, the leader does not learn that it was replaced.
  cluster.drop((from, to, { message }) => isCut(from, to) || message?.fetchId < 0)
  const sent = await cluster.settled(cluster.send(), 15_100)
  expect(sent.errorCode).toBe(errorCodes.REQUEST_TIMED_OUT)
})

test('acks=1 records that a longer partition loses are reported', async () => {
  const { nodes, leader, drop, load, lost, truncations } = await start()
  drop(isolating(leader))
  await load(11_000)
  drop(nothing)
  await nodes.run(5000)
  expect(lost()).toHaveLength(220)
  expect(truncations).toMatchObject([{ acknowledgedRecords: 220 }])
})

test('a leader logs once that it serves without a lease, and once that it needs one again', async () => {
  const { nodes, leader, drop, load } = await start()
  const logged = () =>
    nodes.logged
      .filter(({ nodeId, phrase }) => nodeId === leader && phrase.includes('leader lease'))
      .map(({ phrase }) => phrase)
  drop(isolating(leader))
  await load(11_000)
  expect(logged()).toEqual(['serving without a leader lease'])
  drop(nothing)
  await load(5000)
  expect(logged()).toEqual(['serving without a leader lease', 'leader lease is required again'])
})

test('a replaced leader neither resets consumers nor serves group offsets', async () => {
  const { nodes, leader, next, client, drop, send, settled } = await start()
  const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }]
  const fetch = {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 1000,
    topics: [{ topic: 'orders', partitions }],
  }
  const errors = async () => {
    const [fetched, offsets] = await Promise.all([
      client(leader).call(apis.fetch, 4, fetch),
      client(leader).call(apis.offsetFetch, 5, { groupId: 'group', topics: null }),
    ])
    return [fetched.responses[0].partitions[0].errorCode, offsets.errorCode]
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

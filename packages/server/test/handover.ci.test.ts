import { errorCodes } from '@trimaran/protocol'
import { TestClient } from '@trimaran/test-support/broker/client'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'
import { describe, expect, test } from 'vitest'
import { decodeEnvelope } from '../../transport/src/rpc/envelope.ts'
import { HandoverCluster } from './support/handover-cluster.ts'

/** Node 2 is in sync, but lacks the acks=1 records of the last second. */
async function withIncompleteFollower(replicas, options) {
  const cluster = await HandoverCluster.start(replicas, options)
  const before = cluster.acknowledged.length
  cluster.withholdRecords(2)
  await cluster.load(1000)
  expect(cluster.acknowledged.length - before).toBeGreaterThan(40)
  expect(cluster.partition.isr).toContain(2)
  return cluster
}

const kafkaDetection = { 'silence.detection.enable': 'false' }

const warnings = ({ nodes }) =>
  nodes.logged.filter(({ phrase }) => phrase === 'stopping with the only complete copy')

describe.each([
  ['fast failure detection', {}],
  ["Kafka's failure detection", kafkaDetection],
])('P29 with %s', (_name, overrides) => {
  test('a stopping leader hands over at once to the complete follower', async () => {
    const cluster = await withIncompleteFollower([1, 2, 3], { overrides })
    expect(await cluster.stop(1)).toBeLessThan(500)
    expect(cluster.partition).toMatchObject({ leader: 3, isr: [2, 3] })
    expect(await cluster.lost()).toEqual([])
  })

  test('the next leader knows which inherited records its own successor needs', async () => {
    const cluster = await withIncompleteFollower([1, 2, 3], { overrides })
    await cluster.stop(1, { acks: -1 })
    cluster.start(1)
    await cluster.reassign([2, 3, 1])
    await cluster.load(500, { acks: -1 })
    await cluster.stop(3, { acks: -1 })
    expect(cluster.partition.leader).toBe(1)
    expect(await cluster.lost()).toEqual([])
  })

  test('a stopping leader waits for its only follower', async () => {
    const cluster = await withIncompleteFollower([1, 2], { overrides })
    cluster.nodes.clock.after(2000, () => cluster.resume(2))
    expect(await cluster.stop(1)).toBeLessThan(2500)
    expect(cluster.partition.leader).toBe(2)
    expect(await cluster.lost()).toEqual([])
    expect(warnings(cluster)).toEqual([])
  })

  test('after 5 s it stops anyway, and the partition is offline until it returns', async () => {
    const cluster = await withIncompleteFollower([1, 2], { overrides })
    const elapsedMs = await cluster.stop(1)
    expect(elapsedMs).toBeGreaterThanOrEqual(5000)
    expect(elapsedMs).toBeLessThan(5500)
    expect(warnings(cluster)).toMatchObject([{ nodeId: 1, partitions: ['orders-0'] }])
    expect(warnings(cluster)[0].hint).toContain('offline until this node returns')
    cluster.resume(2)
    await cluster.nodes.run(12_000)
    expect(cluster.partition).toMatchObject({ leader: -1, isr: [1], lastKnownElr: [2] })
    cluster.start(1)
    expect(await cluster.lost()).toEqual([])
    expect(cluster.partition).toMatchObject({ leader: 1, isr: [1, 2] })
  })

  test('a replica that returns below the minimum ISR leads only with its backlog', async () => {
    const cluster = await HandoverCluster.start([1, 2], { overrides })
    await cluster.stop(1)
    await cluster.load(1000)
    cluster.writeMs[1] = 100
    cluster.start(1)
    await cluster.load(10_000, { until: () => cluster.partition.isr.includes(1) })
    await cluster.load(500)
    expect(await cluster.electPreferred()).toMatchObject({
      errorCode: errorCodes.PREFERRED_LEADER_NOT_AVAILABLE,
    })
    cluster.writeMs[1] = 0
    await cluster.load(1000)
    expect(await cluster.electPreferred()).toMatchObject({ errorCode: errorCodes.NONE })
    expect(await cluster.lost()).toEqual([])
    expect(cluster.partition.leader).toBe(1)
  })

  test('an ELR member that was down does not lead before the last leader returns', async () => {
    const cluster = await HandoverCluster.start([1, 2], { overrides })
    await cluster.stop(1)
    await cluster.load(500)
    cluster.withholdRecords(1)
    cluster.start(1)
    await cluster.load(1000)
    await cluster.stop(2)
    cluster.resume(1)
    await cluster.nodes.run(1000)
    expect(cluster.partition.leader).toBe(-1)
    cluster.start(2)
    expect(await cluster.lost()).toEqual([])
  })

  test('a preferred election fails until the preferred leader is complete', async () => {
    const cluster = await withIncompleteFollower([1, 2, 3], { overrides })
    await cluster.reassign([2, 1, 3])
    expect(await cluster.electPreferred()).toMatchObject({
      errorCode: errorCodes.PREFERRED_LEADER_NOT_AVAILABLE,
      errorMessage: expect.stringContaining('may lack records'),
    })
    cluster.resume(2)
    await cluster.load(500)
    expect(await cluster.electPreferred()).toMatchObject({ errorCode: errorCodes.NONE })
    expect(await cluster.lost()).toEqual([])
    expect(cluster.partition.leader).toBe(2)
  })

  test('a reassignment keeps the leader until a target replica is complete', async () => {
    const cluster = await withIncompleteFollower([1, 2], { overrides })
    expect(await cluster.reassign([2])).toMatchObject({ errorCode: errorCodes.NONE })
    expect(cluster.partition).toMatchObject({ leader: 1, removingReplicas: [1] })
    cluster.resume(2)
    await cluster.load(1000)
    expect(cluster.partition).toMatchObject({ leader: 2, replicas: [2] })
    expect(await cluster.lost()).toEqual([])
  })

  test('a stop does not complete a reassignment to an incomplete replica', async () => {
    const cluster = await withIncompleteFollower([1, 2, 3], { overrides })
    await cluster.reassign([2])
    await cluster.stop(1)
    expect(cluster.partition).toMatchObject({ leader: 3, removingReplicas: [1, 3] })
    cluster.resume(2)
    await cluster.load(1000)
    expect(cluster.partition).toMatchObject({ leader: 2, replicas: [2] })
    expect(await cluster.lost()).toEqual([])
  })

  test.each([
    ['a preferred election', each => each.reassign([2, 3, 1]).then(() => each.electPreferred())],
    ['a reassignment', each => each.reassign([2])],
    ['a removal', each => each.call('unregisterBroker', { brokerId: 3 })],
  ])('%s by a new controller elects no incomplete replica', async (_change, request) => {
    const cluster = await withIncompleteFollower([1, 2, 3], { overrides })
    cluster.onTheWay = (from, to, frame) =>
      from === 3 && to === 2 && decodeEnvelope(frame.slice()).call === 'heartbeat' ? null : frame
    // Node 3 only inherits the acks=1 records, and acknowledges none itself.
    await cluster.stop(1, { acks: -1 })
    await cluster.nodes.run(500)
    expect(cluster.nodes.running.get(2).controller.isActive).toBe(true)
    expect(cluster.partition).toMatchObject({ leader: 3, isr: [2, 3] })
    await request(cluster)
    expect(await cluster.lost()).toEqual([])
    expect(cluster.partition.leader).toBe(3)
  })

  test('a running leader is not unregistered while its incomplete follower is down', async () => {
    const cluster = await HandoverCluster.start([1, 2], { overrides })
    await cluster.stop(2)
    await cluster.load(500)
    expect(await cluster.call('unregisterBroker', { brokerId: 1 })).toMatchObject({
      errorCode: errorCodes.REQUEST_TIMED_OUT,
    })
    cluster.start(2)
    expect(await cluster.lost()).toEqual([])
  })

  test('a running leader is not unregistered while it has the only complete copy', async () => {
    const cluster = await withIncompleteFollower([1, 2], { overrides })
    expect(await cluster.call('unregisterBroker', { brokerId: 1 })).toMatchObject({
      errorCode: errorCodes.REQUEST_TIMED_OUT,
    })
    cluster.resume(2)
    await cluster.load(500)
    expect(await cluster.call('unregisterBroker', { brokerId: 1 })).toMatchObject({ errorCode: 0 })
    expect(await cluster.lost()).toEqual([])
  })
})

test('cancelling a reassignment does not return leadership to an incomplete replica', async () => {
  const cluster = await HandoverCluster.start([2])
  await cluster.stop(3)
  await cluster.reassign([1, 3])
  await cluster.load(300)
  expect(await cluster.electPreferred()).toMatchObject({ errorCode: errorCodes.NONE })
  cluster.withholdRecords(2)
  await cluster.load(1000)
  expect(await cluster.reassign(null)).toMatchObject({
    errorCode: errorCodes.INVALID_REPLICA_ASSIGNMENT,
  })
  cluster.resume(2)
  await cluster.load(500)
  expect(await cluster.reassign(null)).toMatchObject({ errorCode: errorCodes.NONE })
  expect(await cluster.lost()).toEqual([])
  expect(cluster.partition).toMatchObject({ leader: 2, replicas: [2] })
})

test('the periodic rebalance waits for an incomplete preferred leader, without delaying acks=1', async () => {
  const overrides = { 'leader.imbalance.check.interval.seconds': '1' }
  const cluster = await HandoverCluster.start([1, 2, 3], { overrides })
  cluster.withholdRecords(2)
  await cluster.load(600)
  await cluster.reassign([2, 1, 3])
  const latencies = await cluster.load(3000)
  expect(latencies.length).toBeGreaterThan(140)
  expect(Math.max(...latencies)).toBeLessThan(50)
  expect(cluster.partition.leader).toBe(1)
  cluster.resume(2)
  await cluster.load(1500)
  expect(cluster.partition.leader).toBe(2)
  expect(await cluster.lost()).toEqual([])
})

test('with acks=all alone, a stalled follower takes over without delay', async () => {
  const cluster = await HandoverCluster.start([1, 2])
  await cluster.nodes.run(100)
  cluster.withholdRecords(2)
  await cluster.load(1000, { acks: -1 })
  expect(await cluster.stop(1, { acks: -1 })).toBeLessThan(500)
  expect(cluster.partition).toMatchObject({ leader: 2, elr: [1] })
})

test('a topic that allows unclean elections stays available instead', async () => {
  const configs = { 'unclean.leader.election.enable': 'true' }
  const cluster = await withIncompleteFollower([1, 2], { configs })
  await cluster.load(1500)
  const [healthWarning] = cluster.nodes.status(1).warnings
  await cluster.stop(1)
  expect(warnings(cluster)).toMatchObject([{ partitions: ['orders-0'] }])
  for (const text of [healthWarning, warnings(cluster)[0].hint]) {
    expect(text).toContain('unclean.leader.election.enable')
    expect(text).not.toContain('offline')
  }
  expect(cluster.partition.leader).toBe(2)
  expect((await cluster.lost()).length).toBeGreaterThan(40)
})

test('with unclean elections, a stopping leader waits for a follower outside the ISR', async () => {
  const configs = { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' }
  const overrides = { 'replica.lag.time.max.ms': '2000' }
  const cluster = await withIncompleteFollower([1, 2], { configs, overrides })
  await cluster.load(4000)
  expect(cluster.partition.isr).toEqual([1])
  expect(cluster.partition.elr ?? []).toEqual([])
  cluster.nodes.clock.after(1000, () => cluster.resume(2))
  await cluster.stop(1)
  expect(cluster.partition.leader).toBe(2)
  expect(await cluster.lost()).toEqual([])
})

test('an unclean election ends the wait for a leader that does not return', async () => {
  const cluster = await withIncompleteFollower([1, 2])
  await cluster.stop(1)
  cluster.resume(2)
  await cluster.nodes.run(1000)
  await cluster.call('electLeaders', { kind: 'unclean', partitions: null })
  await cluster.nodes.run(100)
  expect(cluster.partition.leader).toBe(2)
})

test('a new controller completes a reassignment that waits for a complete replica', async () => {
  const cluster = await HandoverCluster.start([2, 3])
  expect(cluster.nodes.running.get(1).controller.isActive).toBe(true)
  cluster.withholdRecords(3)
  await cluster.load(1000)
  await cluster.reassign([3])
  cluster.nodes.kill(1)
  await cluster.load(1000)
  expect(cluster.partition).toMatchObject({ leader: 2, removingReplicas: [2] })
  cluster.resume(3)
  await cluster.load(1000)
  expect(cluster.partition).toMatchObject({ leader: 3, replicas: [3] })
  expect(await cluster.lost()).toEqual([])
})

test('fencing the previous controller does not complete a waiting reassignment', async () => {
  const overrides = { ...kafkaDetection, 'disconnect.detection.enable': 'true' }
  const cluster = await withIncompleteFollower([3, 2, 1], { overrides })
  await cluster.reassign([2])
  cluster.nodes.kill(1)
  await cluster.load(1000)
  expect(cluster.nodes.running.get(2).controller.isActive).toBe(true)
  expect(await cluster.lost()).toEqual([])
  expect(cluster.partition).toMatchObject({ leader: 3, isr: [3, 2] })
})

test('a partition that waits in a shutdown takes no other one offline', async () => {
  const cluster = await withIncompleteFollower([1, 2], { overrides: kafkaDetection })
  const { nodes } = cluster
  const assignments = [0, 1, 2, 3, 4, 5].map(partition => ({ partition, brokerIds: [1, 3] }))
  const topic = { name: 'other', partitionCount: -1, replicationFactor: -1, configs: [] }
  await cluster.call('createTopics', { validateOnly: false, topics: [{ ...topic, assignments }] })
  nodes.delayMs = 5
  const client = new TestClient(nodes.running.get(1))
  const send = count => {
    if (!nodes.running.has(1)) return
    client.produce('other', batchOf(['x']), { acks: 1, index: count % 6 }).catch(String)
    nodes.clock.after(5, () => send(count + 1))
  }
  send(0)
  await cluster.load(300)
  await cluster.stop(1)
  const { partitions } = nodes.running.get(3).image.topicsByName.get('other')
  expect(partitions.map(({ leader }) => leader)).toEqual([3, 3, 3, 3, 3, 3])
})

test('the node warns while a clean stop would take a partition offline', async () => {
  const cluster = await withIncompleteFollower([1, 2])
  expect(cluster.nodes.status(1)).toMatchObject({ warnings: [], broker: { lastCopyCount: 0 } })
  await cluster.load(1500)
  expect(cluster.nodes.status(1)).toMatchObject({
    warnings: [expect.stringMatching(/the only complete copy of 1 of its partitions.*: orders-0/)],
    broker: { lastCopyCount: 1, lastCopyPartitions: ['orders-0'] },
  })
  cluster.resume(2)
  await cluster.load(500)
  expect(cluster.nodes.status(1)).toMatchObject({ warnings: [], broker: { lastCopyCount: 0 } })
})

test('a follower that is removed for lag leaves the leader with the last copy', async () => {
  const options = {
    overrides: { 'replica.lag.time.max.ms': '1000' },
    configs: { 'min.insync.replicas': '1' },
  }
  const cluster = await HandoverCluster.start([1, 2], options)
  cluster.withholdRecords(2)
  await cluster.load(2500)
  expect(cluster.partition.isr).toEqual([1])
  expect(cluster.nodes.status(1).broker.lastCopyCount).toBe(1)
})

test('the node warns of the last copy of records that it has committed alone', async () => {
  const options = {
    overrides: { 'replica.lag.time.max.ms': '1000' },
    configs: { 'min.insync.replicas': '1' },
  }
  const cluster = await HandoverCluster.start([1, 2], options)
  cluster.withholdRecords(2)
  await cluster.load(2500, { acks: -1 })
  expect(cluster.nodes.status(1).warnings).toEqual([
    expect.stringMatching(/only complete copy .* are out of sync .*: orders-0/),
  ])
  expect(await cluster.stop(1, { acks: -1 })).toBeLessThan(500)
  expect(warnings(cluster)).toMatchObject([{ nodeId: 1, partitions: ['orders-0'] }])
})

test('a reassignment does not drop a leader that a new controller waits for', async () => {
  const cluster = await HandoverCluster.start([3, 2])
  cluster.withholdRecords(2)
  await cluster.load(1000)
  await cluster.reassign([2])
  cluster.nodes.kill(1, 2, 3)
  cluster.resume(2)
  for (const id of [1, 2]) cluster.start(id)
  await cluster.nodes.run(5000)
  expect(cluster.partition.replicas).toContain(3)
})

test('a complete ELR member takes over at once if the last leader stays fenced', async () => {
  const cluster = await HandoverCluster.start([3, 2], { overrides: kafkaDetection })
  await cluster.nodes.run(200)
  await cluster.stop(2, { acks: -1 })
  await cluster.stop(3, { acks: -1, handOver: false })
  cluster.onTheWay = (from, _to, frame) =>
    from === 3 && decodeEnvelope(frame.slice()).call === 'heartbeat' ? null : frame
  for (const id of [3, 2]) cluster.start(id)
  await cluster.nodes.run(5000)
  expect(cluster.partition.leader).toBe(2)
  expect(await cluster.lost()).toEqual([])
})

test('the ELR survives a restart of the last leader without a handover', async () => {
  const cluster = await HandoverCluster.start([1, 2])
  await cluster.nodes.run(200)
  await cluster.stop(2, { acks: -1 })
  await cluster.stop(1, { acks: -1, handOver: false })
  cluster.start(1)
  await cluster.nodes.run(3000)
  expect(cluster.partition).toMatchObject({ leader: 1, elr: [2] })
})

describe('a restart of the whole cluster', () => {
  async function stopTogether({ nodes }) {
    nodes.isClusterStopping = true
    for (const [id, node] of nodes.running)
      void node.shutdown({ handOver: false }).then(() => nodes.kill(id))
    while (nodes.running.size > 0) await nodes.run(100)
    nodes.isClusterStopping = false
  }

  test('elects the leader whose slow follower lacks its records', async () => {
    const cluster = await HandoverCluster.start([1, 2])
    cluster.withholdRecords(2)
    await cluster.load(1000)
    await stopTogether(cluster)
    cluster.resume(2)
    for (const id of [2, 3]) cluster.start(id)
    await cluster.nodes.run(3000)
    cluster.start(1)
    expect(await cluster.lost()).toEqual([])
  })

  test('elects the last leader rather than a member of the ELR', async () => {
    const cluster = await HandoverCluster.start([1, 2], { overrides: kafkaDetection })
    await cluster.stop(1)
    await cluster.load(500)
    await stopTogether(cluster)
    for (const id of [1, 3]) cluster.start(id)
    await cluster.nodes.run(3000)
    cluster.start(2)
    expect(await cluster.lost()).toEqual([])
  })
})

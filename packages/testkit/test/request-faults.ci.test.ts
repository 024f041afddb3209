import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { Kafka } from 'kafkajs'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { HostProvider, type Lease, openProvider } from '../src/runners/cluster-provider.ts'
import { startCluster } from '../src/local-cluster.ts'
import type { TestCluster } from '../src/cluster/test-cluster.ts'
import { clientOf, start, within } from '@trimaran/test-support/testkit/clusters'

const error = 'NOT_LEADER_OR_FOLLOWER'
const code = errorCodes[error]
const records = encodeBatch({
  records: [{ key: null, value: Buffer.from('x'), headers: [], timestampMs: 1 }],
})
const providers = {
  'this process': openProvider(() => import('../src/runners/pool.ts')),
  'the host process': new HostProvider(),
}
const eventually = { timeout: 15_000 }
let lease: Lease
let cluster: TestCluster

const values = async (options?: object) =>
  (await cluster.records('orders', options)).map(({ value }) => value)

async function consume(clientId: string, groupId = 'billing', options = {}): Promise<string[]> {
  const seen: string[] = []
  const consumer = cluster.connect(Kafka, { clientId }).consumer({ groupId, ...options })
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => void seen.push(String(message.value)) })
  return seen
}

describe.for(Object.keys(providers))('in %s', name => {
  beforeAll(() => providers[name].load())
  afterAll(() => providers[name].close())
  beforeEach(async () => {
    lease = await providers[name].acquire({ nodes: 1 })
    cluster = lease.begin(20_000)
    await cluster.createTopic({ name: 'orders', partitions: 2 })
  })
  afterEach(() => lease.end(false))

  test('only the selected partition fails, and the log shows it', async () => {
    expect(() => cluster.requests.all()).toThrow('call requests.record() first')
    cluster.requests.record()
    cluster.failNext({ api: 'produce', error, topic: 'orders', partition: 1 })
    const topicData = [{ name: 'orders', partitionData: [0, 1].map(index => ({ index, records })) }]
    const request = { transactionalId: null, acks: -1, timeoutMs: 5000, topicData }
    const { responses } = await clientOf(cluster, 1).request(apis.produce, 9, request)
    expect(responses).toMatchObject([
      {
        partitionResponses: [
          { index: 0, errorCode: 0 },
          { index: 1, errorCode: code },
        ],
      },
    ])
    expect(await cluster.records('orders')).toMatchObject([{ partition: 0 }])
    expect(cluster.requests.all()).toMatchObject([
      {
        api: 'produce',
        topics: [{ topic: 'orders', partitions: [0, 1] }],
        errors: [error],
        fault: error,
      },
    ])
  })

  test('skip and forMs select by position and duration', async () => {
    const failure = cluster.failNext({ api: 'produce', error, skip: 1, forMs: 10_000 })
    const client = clientOf(cluster, 1)
    for (const value of 'abc') await client.produce('orders', 0, value)
    await cluster.clock.advance(10_000)
    await failure.happened
    await client.produce('orders', 0, 'd')
    expect([await values(), failure.hits]).toEqual([['a', 'd'], 2])
  })

  test('group and transactionalId select one client', async () => {
    const client = clientOf(cluster, 1)
    const rule = { api: 'findCoordinator', error: 'INVALID_REQUEST', times: Infinity } as const
    cluster.failNext({ ...rule, group: 'a' })
    cluster.failNext({ ...rule, transactionalId: 'b' })
    const failed = []
    for (const keyType of [0, 1])
      for (const key of 'ab') {
        const { errorCode } = await client.request(apis.findCoordinator, 2, { key, keyType })
        failed.push(errorCode === errorCodes.INVALID_REQUEST)
      }
    expect(failed).toEqual([true, false, false, true])
  })

  test.for([
    ['release', ['other', 'a', 'b']],
    ['drop', ['other']],
  ])('a held request is not overtaken on its connection: %s', async ([end, expected]) => {
    const hold = cluster.holdNext({ api: 'produce' })
    const client = clientOf(cluster, 1)
    const sends = Promise.allSettled(['a', 'b'].map(value => client.produce('orders', 0, value)))
    expect(await hold.arrived).toMatchObject({ api: 'produce', nodeId: 1 })
    await clientOf(cluster, 1).produce('orders', 0, 'other')
    hold[end]()
    await sends
    expect(await values()).toEqual(expected)
  })

  test('a held response follows a stored record, and reset drops it', async () => {
    const hold = cluster.holdNext({ api: 'produce', after: 'stored' })
    const sending = clientOf(cluster, 1).produce('orders', 0, 'a').catch(String)
    await hold.arrived
    expect([await values(), await within(sending, 20)]).toEqual([['a'], 'waiting'])
    await cluster.reset()
    expect(await sending).toContain('closed')
  })

  test('a client that is cut off receives nothing, even from a waiting fetch', async () => {
    const options = { maxWaitTimeInMs: 500 }
    const [a, b] = await Promise.all(['a', 'b'].map(id => consume(id, id, options)))
    await cluster.produce('orders', { value: '1' })
    await cluster.until.consumed('a')
    const cut = cluster.cutOff({ clientId: 'a' })
    await cluster.produce('orders', { value: '2' })
    await Promise.all([cut.happened, cluster.until.consumed('b')])
    expect([a, b]).toEqual([['1'], ['1', '2']])
    cluster.heal()
    await expect.poll(() => a, eventually).toContain('2')
  })

  test('evict removes only the selected member', async () => {
    await Promise.all([consume('a'), consume('b')])
    await expect(cluster.evict('billing', { clientId: 'c' })).rejects.toThrow('(client a)')
    cluster.requests.record()
    expect(await cluster.evict('billing', { clientId: 'a' })).toEqual([
      expect.stringMatching(/^a-/),
    ])
    const errors = (clientId: string) =>
      cluster.requests.all({ clientId }).flatMap(each => each.errors)
    await expect.poll(() => errors('a'), eventually).toContain('UNKNOWN_MEMBER_ID')
    expect(errors('b')).not.toContain('UNKNOWN_MEMBER_ID')
  })

  test('aborted and duplicate input', async () => {
    await cluster.produceAborted('orders', { key: 'k', value: 'a' })
    await cluster.produceTwice('orders', { key: 'k', value: 'b' })
    expect(await values({ isolation: 'read_uncommitted' })).toEqual(['a', 'b', 'b'])
    await cluster.assert.atLeastOnce('orders', [{ value: 'b' }])
    await expect(cluster.assert.exactlyOnce('orders', [{ value: 'b' }])).rejects.toThrow(
      "{ value: 'b' }, 2 times",
    )
  })

  test('until.consumed accepts a failed commit that kafkajs does not repeat', async () => {
    cluster.failNext({ api: 'offsetCommit', error: 'COORDINATOR_LOAD_IN_PROGRESS' })
    await cluster.produce('orders', { value: 'a' })
    const seen = await consume('a')
    await cluster.until.consumed('billing')
    expect([seen, cluster.lagOf('billing')]).toEqual([['a'], 1])
  })

  test('invalid input is rejected with the valid choices, and changes nothing', async () => {
    const rule = { api: 'produce', error, skip: 0 }
    const calls = {
      "use 'clientId'": () => cluster.failNext({ ...rule, clientID: 'a' }),
      'valid names are api': () => cluster.holdNext({ api: 'produce', whom: 'a' }),
      'Produce requests have no group': () => cluster.failNext({ ...rule, group: 'a' }),
      'partition requires topic': () => cluster.failNext({ ...rule, partition: 0 }),
      'produce can return UNKNOWN_SERVER_ERROR': () =>
        cluster.failNext({ ...rule, error: 'REBALANCE_IN_PROGRESS' }),
      'unknown API constructor': () => cluster.holdNext({ api: 'constructor' }),
      'clientId is missing': () => cluster.cutOff({}),
      "use 'memberId'": () => cluster.evict('billing', { member: 'a' }),
      'the faults are lost-produce-response': () => cluster.faults.inject('fire'),
      "use 'topics'": () => cluster.faults.inject('eviction', { topic: 'a' }),
      'needs at least 3 nodes': () => cluster.faults.inject('slow-failover'),
      'no other node can lead': () => cluster.moveLeader('orders', 0),
      'broker.session.timeout.ms (9000)': () => cluster.kill(1, { detectAfterMs: 10_000 }),
      'a non-empty array': () => cluster.assert.atLeastOnce('orders', []),
    }
    for (const [text, call] of Object.entries(calls))
      await expect(async () => call()).rejects.toThrow(text)
    expect([cluster.explain().failing, cluster.faults.status(), cluster.controller()]).toEqual([
      [],
      null,
      1,
    ])
  })
})

test('a fetch fault ends a session, and fails the full fetch that follows', async () => {
  const local = await start({ nodes: 1 })
  await local.createTopic({ name: 'orders' })
  const client = clientOf(local, 1)
  const topics = [
    { topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] },
  ]
  const fetch = (fields: object) =>
    client.request(apis.fetch, 12, {
      maxWaitMs: 0,
      minBytes: 0,
      topics,
      sessionEpoch: 0,
      ...fields,
    })
  const { sessionId } = await fetch({})
  const failure = local.failNext({ api: 'fetch', error })
  const incremental = await fetch({ sessionId, sessionEpoch: 1, topics: [] })
  expect([incremental.errorCode, failure.left]).toEqual([errorCodes.FETCH_SESSION_ID_NOT_FOUND, 1])
  expect((await fetch({})).responses).toMatchObject([{ partitions: [{ errorCode: code }] }])

  // A client that retries without backoff cannot use up the fault at once.
  const repeated = local.failNext({ api: 'fetch', error, times: 1000 })
  for (const endMs = performance.now() + 200; performance.now() < endMs;) await fetch({})
  expect(repeated.hits).toBeLessThan(30)
})

test('faults apply to a node during its controlled shutdown', async () => {
  await using own = await startCluster({ nodes: 3 })
  const client = clientOf(own, 1)
  const listGroups = () => client.request(apis.listGroups, 0, {})
  await listGroups()
  own.requests.record()
  // Without a quorum, the shutdown cannot complete.
  own.partition([1])
  const stopping = own.stop(1)
  await listGroups()
  expect(own.requests.all({ api: 'listGroups' })).toHaveLength(1)
  await Promise.all([own.kill(1), stopping])
})

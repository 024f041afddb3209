import { Prng, runToCompletion } from '@trimaran/common'
import { apis, errorCodes, type OutgoingRequestOf } from '@trimaran/protocol'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ConsumerSessions } from '../src/fetch/consumer-sessions.ts'
import type { TestClient } from '@trimaran/test-support/broker/client'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

let cluster: TestCluster
let client: TestClient

beforeEach(async () => {
  cluster = await TestCluster.start()
  await cluster.addTopic('orders', [[1], [1], [1]])
  client = cluster.client(1)
})
afterEach(() => cluster.stop())

type FetchRequest = OutgoingRequestOf<typeof apis.fetch>

const fetchOf = (
  positions: Readonly<Record<number, number>>,
  more: Partial<FetchRequest> = {},
): FetchRequest => ({
  maxWaitMs: 0,
  minBytes: 1,
  maxBytes: 1_000_000,
  isolationLevel: 0,
  topics:
    Object.keys(positions).length === 0
      ? []
      : [
          {
            topic: 'orders',
            topicId: '',
            partitions: Object.entries(positions).map(([partition, fetchOffset]) => ({
              partition: Number(partition),
              fetchOffset,
              partitionMaxBytes: 1_000_000,
            })),
          },
        ],
  rackId: '',
  ...more,
})

async function send(request: FetchRequest, by = client) {
  const { errorCode, sessionId, responses } = await by.call(apis.fetch, 11, request)
  const partitions = responses.flatMap(response => response.partitions)
  return {
    errorCode,
    sessionId,
    returned: partitions.map(
      each => `${each.partitionIndex}:${each.records?.length === 0 ? 'none' : 'records'}`,
    ),
    partitions,
  }
}

const produce = (index: number): Promise<unknown> =>
  client.produce('orders', batchOf(['a']), { index })

const inSession = (sessionId: number, sessionEpoch: number): Partial<FetchRequest> => ({
  sessionId,
  sessionEpoch,
})

test('in a session, requests and responses list only the partitions that changed', async () => {
  await produce(0)
  const first = await send(fetchOf({ 0: 0, 1: 0, 2: 0 }, inSession(0, 0)))
  expect(first.returned).toEqual(['0:records', '1:none', '2:none'])
  const { sessionId } = first
  expect(sessionId).toBeGreaterThan(0)
  expect((await send(fetchOf({ 0: 1 }, inSession(sessionId, 1)))).returned).toEqual([])
  await produce(2)
  expect((await send(fetchOf({}, inSession(sessionId, 2)))).returned).toEqual(['2:records'])
  const forgottenTopicsData = [{ topic: 'orders', topicId: '', partitions: [2] }]
  await produce(1)
  const last = await send(fetchOf({}, { ...inSession(sessionId, 3), forgottenTopicsData }))
  expect(last.returned).toEqual(['1:records'])
  expect(last.sessionId).toBe(sessionId)
})

test('a session reports an error in every response, and once more when it clears', async () => {
  const { sessionId } = await send(fetchOf({ 0: 0 }, inSession(0, 0)))
  const bad = fetchOf({ 0: 99 }, inSession(sessionId, 1))
  expect((await send(bad)).partitions[0]?.errorCode).toBe(errorCodes.OFFSET_OUT_OF_RANGE)
  const again = await send(fetchOf({}, inSession(sessionId, 2)))
  expect(again.partitions[0]?.errorCode).toBe(errorCodes.OFFSET_OUT_OF_RANGE)
  const good = await send(fetchOf({ 0: 0 }, inSession(sessionId, 3)))
  expect(good.partitions[0]).toMatchObject({ errorCode: errorCodes.NONE, highWatermark: 0 })
  expect((await send(fetchOf({}, inSession(sessionId, 4)))).returned).toEqual([])
})

test('an out-of-order request is rejected without closing the session, and a closed session is not found', async () => {
  const { sessionId } = await send(fetchOf({ 0: 0 }, inSession(0, 0)))
  const codeOf = async (id: number, epoch: number): Promise<number> =>
    (await send(fetchOf({}, inSession(id, epoch)))).errorCode
  expect(await codeOf(sessionId, 7)).toBe(errorCodes.INVALID_FETCH_SESSION_EPOCH)
  expect(await codeOf(sessionId, 1)).toBe(0)
  const closing = await send(fetchOf({ 0: 0 }, inSession(sessionId, -1)))
  expect(closing).toMatchObject({ errorCode: errorCodes.NONE, sessionId: 0, returned: ['0:none'] })
  expect(await codeOf(sessionId, 2)).toBe(errorCodes.FETCH_SESSION_ID_NOT_FOUND)
})

test('a client that begins a session with each fetch holds one, and the number of sessions is limited', async () => {
  const sessions = new Set<number>()
  for (let at = 0; at < 5; at++) {
    sessions.add((await send(fetchOf({ 0: 0 }, inSession(0, 0)))).sessionId)
  }
  expect(sessions.size).toBe(5)
  await using few = await TestCluster.start({
    properties: { 'max.incremental.fetch.session.cache.slots': '1' },
  })
  await few.addTopic('orders', [[1]])
  const begin = async (by: TestClient) =>
    (await send(fetchOf({ 0: 0 }, inSession(0, 0)), by)).sessionId
  const [one, other] = [few.client(1), few.client(1)]
  const held = await begin(one)
  expect(await begin(one)).not.toBe(0)
  expect((await send(fetchOf({}, inSession(held, 1)), one)).errorCode).not.toBe(0)
  expect(await begin(other)).toBe(0)
  await few.clock.run(121_000)
  expect(await begin(other)).not.toBe(0)
})

test('idle sessions are also evicted at the limit of remembered partitions', async () => {
  const { clock } = cluster
  const sessions = new ConsumerSessions({ clock, random: new Prng(1), slots: 1000 })
  const begin = (partitionCount: number): boolean => {
    const positions = Object.fromEntries(Array.from({ length: partitionCount }, (_, at) => [at, 0]))
    const request = { ...fetchOf(positions, inSession(0, 0)), forgottenTopicsData: [] }
    const about = runToCompletion(sessions.fetch(request as never, false, {}))
    return about.kind === 'full' && about.session !== null
  }
  expect([begin(150_000), begin(100_000)]).toEqual([true, false])
  await clock.run(121_000)
  expect(begin(100_000)).toBe(true)
  expect([sessions.size, sessions.partitionCount]).toEqual([1, 100_000])
})

test('a consumer that sends its rack is redirected to a replica there that has the record', async () => {
  const selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
  const racked = await TestCluster.start({
    brokerCount: 3,
    racks: ['a', 'b', 'c'],
    properties: { 'replica.selector.class': selector },
  })
  await racked.addTopic('orders', [[1, 2, 3]])
  const leader = racked.client(1)
  const sentTo = async (rackId: string, fetchOffset = 0): Promise<number | undefined> => {
    const { partitions } = await send(fetchOf({ 0: fetchOffset }, { rackId }), leader)
    return partitions[0]?.preferredReadReplica
  }
  await racked.clock.run(1000)
  expect(await sentTo('b')).toBe(2)
  expect(await sentTo('c')).toBe(3)
  expect([await sentTo('a'), await sentTo('d'), await sentTo('')]).toEqual([-1, -1, -1])
  expect(await sentTo('b', 5)).toBe(-1)
  racked.fence(2)
  expect(await sentTo('b')).toBe(-1)
  await racked.stop()

  await using plain = await TestCluster.start({ brokerCount: 2, racks: ['a', 'b'] })
  await plain.addTopic('orders', [[1, 2]])
  await plain.clock.run(1000)
  const { partitions } = await send(fetchOf({ 0: 0 }, { rackId: 'b' }), plain.client(1))
  expect(partitions[0]?.preferredReadReplica).toBe(-1)
})

test('without a session, a client that keeps its partitions in order starves none', async () => {
  for (const index of [0, 1, 2])
    await client.produce('orders', batchOf(['a'.repeat(600_000)]), { index })
  const request = fetchOf({ 0: 0, 1: 0, 2: 0 }, { maxBytes: 1024 * 1024 })
  expect((await send(request)).returned).toEqual(['0:records', '1:none', '2:none'])
  expect((await send(request)).returned).toEqual(['0:none', '1:records', '2:none'])
  expect((await send(request)).returned).toEqual(['0:none', '1:none', '2:records'])
  expect((await send(request)).returned).toEqual(['0:records', '1:none', '2:none'])
})

test('no session keeps a name that is too long for a topic', async () => {
  const topicsOf = length => [{ ...fetchOf({ 0: 0 }).topics[0], topic: 'x'.repeat(length) }]
  const full = await send(fetchOf({}, { sessionEpoch: 0, topics: topicsOf(256) }))
  expect(full).toMatchObject({ errorCode: errorCodes.NONE, sessionId: 0, returned: ['0:none'] })
  const { sessionId } = await send(fetchOf({}, { sessionEpoch: 0, topics: topicsOf(249) }))
  expect(sessionId).not.toBe(0)
  const added = await send(fetchOf({}, { sessionId, sessionEpoch: 1, topics: topicsOf(256) }))
  expect(added.errorCode).toBe(errorCodes.FETCH_SESSION_ID_NOT_FOUND)
})

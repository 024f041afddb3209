import { expect, test } from 'vitest'
import { errorResponses } from '@trimaran/broker'
import type { NodeId } from '@trimaran/common'
import {
  apis,
  codecsOf,
  decodeResponse,
  encodeBatch,
  encodeResponse,
  errorCodes,
  inVersions,
  Reader,
  responseReader,
  versionRange,
  Writer,
} from '@trimaran/protocol'
import type { Field, Struct } from '@trimaran/protocol'
import { emptyImage } from '@trimaran/metadata'
import { failNextApiOf } from '../src/cluster/requests/fail-next-apis.ts'
import { clientOf, leaderClient, start, within } from '@trimaran/test-support/testkit/clusters'

const { NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes

const oneRecord = encodeBatch({
  records: [{ key: null, value: Buffer.from('x'), headers: [], timestampMs: 1 }],
})

test('the next two produce requests fail and store nothing, and later ones succeed', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const client = leaderClient(cluster, 'orders', 0)
  const failure = cluster.failNext({ api: 'produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 2 })
  expect(failure.left).toBe(2)
  const codes = []
  for (const value of ['one', 'two', 'three'])
    codes.push((await client.produce('orders', 0, value)).errorCode)
  expect(codes).toEqual([NOT_LEADER_OR_FOLLOWER, NOT_LEADER_OR_FOLLOWER, 0])
  expect(failure.left).toBe(0)
  expect((await client.consume('orders', 0)).values).toEqual(['three'])
})

test('only the named topic fails, and the rest of the request is executed', async () => {
  const cluster = await start({ nodes: 1 })
  for (const name of ['orders', 'payments']) await cluster.createTopic({ name, partitions: 1 })
  const client = clientOf(cluster, 1)
  cluster.failNext({ api: 'produce', error: REQUEST_TIMED_OUT, topic: 'orders' })
  const partitionData = [{ index: 0, records: oneRecord }]
  const { responses } = await client.request(apis.produce, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 5_000,
    topicData: ['orders', 'payments'].map(name => ({ name, partitionData })),
  })
  const reported = responses.map(({ name, partitionResponses: [only] }) => [name, only?.errorCode])
  expect(Object.fromEntries(reported)).toEqual({ orders: REQUEST_TIMED_OUT, payments: 0 })
  expect((await client.consume('orders', 0)).values).toEqual([])
  expect((await client.consume('payments', 0)).values).toEqual(['x'])
})

test('a topic filter also matches requests that carry only the topic ID', async () => {
  const cluster = await start({ nodes: 1 })
  for (const name of ['orders', 'payments']) await cluster.createTopic({ name, partitions: 1 })
  const { topicsByName } = cluster.node(1).image
  const ids = ['orders', 'payments'].map(name => topicsByName.get(name)?.id ?? '')
  cluster.failNext({ api: 'produce', error: REQUEST_TIMED_OUT, topic: 'payments' })
  const { responses } = await clientOf(cluster, 1).request(apis.produce, 13, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 5_000,
    topicData: ids.map(topicId => ({
      topicId,
      partitionData: [{ index: 0, records: oneRecord }],
    })),
  })
  const reported = responses.map(({ topicId, partitionResponses: [only] }) => [
    topicId,
    only?.errorCode,
  ])
  expect(reported).toEqual([
    [ids[0], 0],
    [ids[1], REQUEST_TIMED_OUT],
  ])
})

test('only the named node fails, and only until the failure is cancelled', async () => {
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  const leaders = [0, 1, 2].map(partition => cluster.leaderOf('orders', partition) as NodeId)
  const failure = cluster.failNext({
    api: 'produce',
    error: 'KAFKA_STORAGE_ERROR',
    nodeId: leaders[1] as NodeId,
    times: 100,
  })
  const codes = async (): Promise<number[]> => {
    const responses = []
    for (const at of [0, 1, 2])
      responses.push(await clientOf(cluster, leaders[at] as NodeId).produce('orders', at, 'x'))
    return responses.map(({ errorCode }) => errorCode)
  }
  expect(await codes()).toEqual([0, errorCodes.KAFKA_STORAGE_ERROR, 0])
  expect(failure.left).toBe(99)
  failure.cancel()
  expect(await codes()).toEqual([0, 0, 0])
})

test('metadata fails per topic, and still lists the brokers', async () => {
  const cluster = await start()
  for (const name of ['orders', 'payments']) await cluster.createTopic({ name, partitions: 1 })
  const client = clientOf(cluster, 1)
  const error = 'UNKNOWN_TOPIC_OR_PARTITION'
  cluster.failNext({ api: 'metadata', error, topic: 'orders' })
  const { brokers, topics } = await client.metadata()
  expect(brokers).toHaveLength(3)
  expect(topics.map(({ name, errorCode }) => [name, errorCode]).toSorted()).toEqual([
    ['orders', UNKNOWN_TOPIC_OR_PARTITION],
    ['payments', 0],
  ])
  cluster.failNext({ api: 'metadata', error })
  const all = (await client.metadata()).topics.map(({ errorCode }) => errorCode)
  expect(all).toEqual([UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_OR_PARTITION])
})

test('a consumer gets the error for its partitions, and its next fetch succeeds', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const client = clientOf(cluster, 1)
  await client.produce('orders', 0, 'one')
  cluster.failNext({ api: 'fetch', error: 'OFFSET_OUT_OF_RANGE', topic: 'payments' })
  cluster.failNext({ api: 'fetch', error: 'OFFSET_NOT_AVAILABLE', topic: 'orders' })
  expect(await client.consume('orders', 0)).toMatchObject({
    errorCode: errorCodes.OFFSET_NOT_AVAILABLE,
    values: [],
    highWatermark: -1,
  })
  expect(await client.consume('orders', 0)).toMatchObject({
    errorCode: errorCodes.NONE,
    values: ['one'],
  })
})

test('a failed produce with acks=0 closes its connection, as in Kafka', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const client = clientOf(cluster, 1)
  cluster.failNext({ api: apis.produce.key, error: 'NOT_LEADER_OR_FOLLOWER' })
  const noResponse = client.request(apis.produce, 9, {
    transactionalId: null,
    acks: 0,
    timeoutMs: 5_000,
    topicData: [{ name: 'orders', partitionData: [{ index: 0, records: oneRecord }] }],
  })
  await expect(noResponse).rejects.toThrow('connection closed')
})

test('a record is stored even though its response is dropped', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const lost = cluster.failNext({ api: 'produce', after: 'stored' })
  expect(String(cluster.explain())).toContain('The next Produce request: stored, response dropped.')
  await expect(clientOf(cluster, 1).produce('orders', 0, 'one')).rejects.toThrow('closed')
  await lost.happened
  cluster.failNext({ api: 'produce', after: 'stored', error: 'REQUEST_TIMED_OUT' })
  const client = clientOf(cluster, 1)
  expect((await client.produce('orders', 0, 'two')).errorCode).toBe(REQUEST_TIMED_OUT)
  expect((await client.consume('orders', 0)).values).toEqual(['one', 'two'])
})

test("a response is delayed by delayMs, measured by the cluster's clock", async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const client = clientOf(cluster, 1)
  const late = cluster.failNext({ api: 'produce', delayMs: 3_000 })
  const response = client.produce('orders', 0, 'one')
  expect(await within(response, 50)).toBe('waiting')
  // The response is late, but the record is stored.
  expect((await clientOf(cluster, 1).consume('orders', 0)).values).toEqual(['one'])
  expect(late.left).toBe(0)
  expect(await within(late.happened, 10)).toBe('waiting')
  await cluster.clock.advance(3_000)
  expect((await response).errorCode).toBe(errorCodes.NONE)
  await late.happened
})

test('happened resolves after the last failed request, and rejects if it is cancelled before', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const client = clientOf(cluster, 1)
  const failure = cluster.failNext({ api: 'produce', error: 'REQUEST_TIMED_OUT', times: 2 })
  await client.produce('orders', 0, 'x')
  expect(await within(failure.happened, 10)).toBe('waiting')
  await client.produce('orders', 0, 'x')
  await failure.happened
  const never = cluster.failNext({ api: 'produce', error: 'REQUEST_TIMED_OUT' })
  never.cancel()
  await expect(never.happened).rejects.toThrow(
    'cancelled while still waiting for 1 of its requests',
  )
})

test('failNext rejects invalid options immediately', async () => {
  const cluster = await start({ nodes: 1 })
  const error = 'REQUEST_TIMED_OUT'
  const bad: [Parameters<typeof cluster.failNext>[0], string][] = [
    [{ api: 'producer' as never, error }, 'unknown API producer; the APIs are produce, fetch'],
    [{ api: 999, error }, 'unknown API 999'],
    [{ api: 'produce', error: 'OUT_OF_COFFEE' as never }, 'OUT_OF_COFFEE is not a Kafka error'],
    [{ api: 'produce', error: 0 }, '0 is not a Kafka error'],
    [{ api: 'produce', error: 4711 }, '4711 is not a Kafka error'],
    [{ api: 'produce', error, times: 0 }, 'times must be a positive integer, got 0'],
    [{ api: 'heartbeat', error, topic: 'orders' }, 'Heartbeat has no per-topic errors'],
    [{ api: 'produce', error, nodeId: 7 }, 'there is no node 7'],
    [{ api: 'produce' }, 'no effect specified'],
    [{ api: 'produce', after: 'lunch' as never }, "after must be 'stored', got 'lunch'"],
    [{ api: 'produce', delayMs: -1 }, 'delayMs must be a number of milliseconds, got -1'],
  ]
  for (const [options, text] of bad) expect(() => cluster.failNext(options)).toThrow(text)
})

/** Returns a request with two of everything. */
function sample(fields: Struct, seed: { next: number }): Record<string, unknown> {
  const one = ({ wire, facts }: Field): unknown => {
    if (typeof wire === 'object' && 'array' in wire) return [one(wire.array), one(wire.array)]
    if (typeof wire === 'object') return sample(wire.struct, seed)
    if (wire === 'string') return `text ${seed.next++}`
    if (wire === 'boolean') return false
    if (wire === 'uuid' || wire === 'bytes' || wire === 'records') return facts.fallback
    return seed.next++
  }
  return Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, one(field)]))
}

/** Returns every `errorCode` of a decoded response that this version encodes. */
function codesIn(fields: Struct, value: Record<string, unknown>, version: number): number[] {
  return Object.entries(fields).flatMap(([name, { wire, facts }]) => {
    if (facts.since !== undefined && !inVersions(facts.since, version)) return []
    const own = value[name]
    if (name === 'errorCode' || name === 'partitionErrorCode') return [own as number]
    if (typeof wire !== 'object' || !('array' in wire) || own === null) return []
    const of = wire.array.wire
    if (typeof of !== 'object' || !('struct' in of)) return []
    return (own as Record<string, unknown>[]).flatMap(item => codesIn(of.struct, item, version))
  })
}

const served = Object.values(apis).filter(api => errorResponses.has(api.key))

test.for(served.map(api => [api.name, api] as const))(
  'a failed %s is a valid response that carries the error, in every version',
  ([, api]) => {
    const failing = failNextApiOf(api)
    expect(failing).toBeDefined()
    const { min, max } = versionRange(api.versions)
    for (let version = min; version <= max; version++) {
      const writer = new Writer()
      const codec = codecsOf(api as never).request(version)
      codec.encode(writer, sample(api.request, { next: 1 }) as never)
      const frame = writer.finishAsBytes()
      const request = codec.decode(new Reader(frame))
      const body = failing?.errorResponse(request as never, UNKNOWN_TOPIC_OR_PARTITION, emptyImage)
      const response = Buffer.concat(encodeResponse(api as never, version, 7, body as never))
      const decoded = decodeResponse(api as never, version, responseReader(response.subarray(4)))
      expect(decoded.correlationId).toBe(7)
      const codes = codesIn(api.response, decoded.body as Record<string, unknown>, version)
      const failed = codes.filter(code => code === UNKNOWN_TOPIC_OR_PARTITION)
      // The request has two topics with two partitions each, so an error per partition occurs four
      // times.
      const { topics } = failing ?? {}
      const isPerPartition = [0, 1, 2, 8, 21, 23, 27, 28].includes(api.key)
      expect(failed.length).toBeGreaterThanOrEqual(isPerPartition ? 4 : topics === null ? 1 : 2)
    }
  },
)

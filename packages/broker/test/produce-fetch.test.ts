import { concatBytes, markOwned, zeroUuid } from '@trimaran/common'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import type { TopicImage } from '@trimaran/metadata'
import {
  apis,
  decodeBatch,
  errorCodes,
  type IncomingResponseOf,
  type OutgoingRequestOf,
  readBatchHeader,
} from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { collectGarbage } from '@trimaran/test-support/collect-garbage'
import { requestFrame, type TestClient, TestConnection } from '@trimaran/test-support/broker/client'
import { deletionRecords } from '@trimaran/test-support/replication/stand-in-controller'
import { batchOf, flushMicrotasks, TestCluster } from '@trimaran/test-support/broker/test-cluster'

let cluster: TestCluster
let client: TestClient
let topic: TopicImage

beforeEach(async () => {
  cluster = await TestCluster.start({ brokerCount: 3 })
  topic = await cluster.addTopic('orders', [[1, 2, 3]])
  client = cluster.client(1)
})
afterEach(() => cluster.stop())

type ProduceRequest = OutgoingRequestOf<typeof apis.produce>
type FetchRequest = OutgoingRequestOf<typeof apis.fetch>

const produceOf = (
  records: Uint8Array | null,
  options: {
    acks?: number
    name?: string
    topicId?: string
    index?: number
    transactionalId?: string
  } = {},
): ProduceRequest => ({
  transactionalId: options.transactionalId ?? null,
  acks: options.acks ?? 1,
  timeoutMs: 1000,
  topicData: [
    {
      name: options.name ?? 'orders',
      topicId: options.topicId ?? topic.id,
      partitionData: [{ index: options.index ?? 0, records }],
    },
  ],
})

const fetchOf = (
  options: Partial<FetchRequest> & {
    fetchOffset?: number
    leaderEpoch?: number
    partitionMaxBytes?: number
  } = {},
): FetchRequest => {
  const { fetchOffset, leaderEpoch, partitionMaxBytes, ...rest } = options
  return {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1 << 20,
    isolationLevel: 0,
    topics: [
      {
        topic: 'orders',
        topicId: topic.id,
        partitions: [
          {
            partition: 0,
            fetchOffset: fetchOffset ?? 0,
            currentLeaderEpoch: leaderEpoch ?? -1,
            partitionMaxBytes: partitionMaxBytes ?? 1 << 20,
          },
        ],
      },
    ],
    ...rest,
  }
}

const produce = (...request: Parameters<typeof produceOf>) =>
  client.call(apis.produce, 9, produceOf(...request))
const consume = (options?: Parameters<typeof fetchOf>[0]) =>
  client.call(apis.fetch, 12, fetchOf(options))

async function calledInTime<T>(response: Promise<T>): Promise<T> {
  await cluster.clock.run(50)
  return response
}
const firstProduced = (response: IncomingResponseOf<typeof apis.produce>) =>
  response.responses[0]?.partitionResponses[0]
const firstFetched = (response: IncomingResponseOf<typeof apis.fetch>) =>
  response.responses[0]?.partitions[0]

function valuesIn(records: Uint8Array | null | undefined): string[] {
  const bytes = records ?? new Uint8Array(0)
  const values: string[] = []
  for (let at = 0; at < bytes.length; at += readBatchHeader(bytes, at).sizeBytes) {
    for (const record of decodeBatch(bytes, at).records) {
      values.push(new TextDecoder().decode(record.value ?? new Uint8Array(0)))
    }
  }
  return values
}

test('a request can be garbage-collected while its response waits for the followers', async () => {
  cluster.unreachable.add(2)
  cluster.unreachable.add(3)
  await cluster.clock.run(10)
  let responded = false
  const request = (() => {
    const frame = Uint8Array.from(
      requestFrame(apis.produce, 9, produceOf(batchOf(['a']), { acks: -1 }), 1),
    )
    void client.raw(frame).then(() => (responded = true))
    return new WeakRef(frame.buffer)
  })()
  await collectGarbage()
  expect(responded).toBe(false)
  expect(request.deref()).toBeUndefined()
})

test('a request buffer is freed once its records are in the log, before the response', async () => {
  const value = 'x'.repeat(200_000)
  const frame = markOwned(
    Uint8Array.from(requestFrame(apis.produce, 9, produceOf(batchOf([value]), { acks: -1 }), 1)),
  )
  const response = client.raw(frame)
  expect(frame.length).toBe(0)
  expect(await calledInTime(response)).not.toBeNull()
  await cluster.clock.run(1000)
  const fetched = await consume()
  const records = firstFetched(fetched)?.records as Uint8Array
  expect(decodeBatch(records, 0).records[0]?.value?.length).toBe(value.length)
})

for (const version of [3, 5, 7, 8, 9, 12, 13]) {
  test(`what Produce v${version} stored with acks=all, every Fetch reads`, async () => {
    const response = await calledInTime(
      client.call(apis.produce, version, produceOf(batchOf(['a', 'b']), { acks: -1 })),
    )
    expect(firstProduced(response)).toMatchObject({ errorCode: errorCodes.NONE, baseOffset: 0 })
    await cluster.clock.run(1000)
    for (const fetchVersion of [4, 6, 7, 11, 12, 13, 16, 18]) {
      const read = await calledInTime(client.call(apis.fetch, fetchVersion, fetchOf()))
      expect(firstFetched(read)).toMatchObject({
        errorCode: errorCodes.NONE,
        highWatermark: 2,
        lastStableOffset: 2,
      })
      expect(valuesIn(firstFetched(read)?.records)).toEqual(['a', 'b'])
      expect(read.sessionId).toBe(0)
    }
  })
}

test('requests of one connection are appended in their order although none waits for the one before', async () => {
  const responses = ['a', 'b', 'c', 'd'].map(value => produce(batchOf([value]), { acks: -1 }))
  const offsets = (await calledInTime(Promise.all(responses))).map(
    response => firstProduced(response)?.baseOffset,
  )
  expect(offsets).toEqual([0, 1, 2, 3])
})

test('acks 0 has no response, and an error closes the connection', async () => {
  expect(await client.request(apis.produce, 9, produceOf(batchOf(['a']), { acks: 0 }))).toBeNull()
  const failing = client.request(
    apis.produce,
    9,
    produceOf(batchOf(['a']), { acks: 0, name: 'nope' }),
  )
  await expect(failing).rejects.toBeInstanceOf(CloseConnection)
})

test('other acks than 0, 1 and all are rejected', async () => {
  for (const acks of [2, -2]) {
    const response = await produce(batchOf(['a']), { acks })
    expect(firstProduced(response)?.errorCode).toBe(errorCodes.INVALID_REQUIRED_ACKS)
  }
})

const corrupt = (): Uint8Array => {
  const batch = batchOf(['abc'])
  batch[batch.length - 1] = (batch[batch.length - 1] ?? 0) ^ 1
  return batch
}
const transactional = (): Uint8Array =>
  batchOf(['a'], { isTransactional: true, producerId: 1, producerEpoch: 0, baseSequence: 0 })
const rejections: readonly (readonly [string, () => ProduceRequest, number])[] = [
  ['no records', () => produceOf(null), errorCodes.INVALID_RECORD],
  ['an empty record set', () => produceOf(new Uint8Array(0)), errorCodes.INVALID_RECORD],
  ['a wrong checksum', () => produceOf(corrupt()), errorCodes.CORRUPT_MESSAGE],
  [
    'two batches',
    () => produceOf(concatBytes([batchOf(['a']), batchOf(['b'])])),
    errorCodes.INVALID_RECORD,
  ],
  ['a base offset', () => produceOf(batchOf(['a'], { baseOffset: 7 })), errorCodes.INVALID_RECORD],
  [
    'a control batch',
    () => produceOf(batchOf(['a'], { isControl: true })),
    errorCodes.INVALID_RECORD,
  ],
  [
    'more than max.message.bytes',
    () => produceOf(batchOf(['x'.repeat(2_000_000)])),
    errorCodes.MESSAGE_TOO_LARGE,
  ],
  [
    'a topic that is not there',
    () => produceOf(batchOf(['a']), { name: 'nope' }),
    errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  ],
  [
    'a partition that is not there',
    () => produceOf(batchOf(['a']), { index: 1 }),
    errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  ],
  [
    'a negative partition',
    () => produceOf(batchOf(['a']), { index: -1 }),
    errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  ],
  [
    'a transactional batch without a transactional id',
    () => produceOf(transactional()),
    errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ],
  [
    'a transactional batch without a producer id',
    () => produceOf(batchOf(['a'], { isTransactional: true }), { transactionalId: 't' }),
    errorCodes.INVALID_PRODUCER_ID_MAPPING,
  ],
]
for (const [what, request, errorCode] of rejections) {
  test(`${what} is rejected and nothing is appended`, async () => {
    const response = await client.call(apis.produce, 9, request())
    expect(firstProduced(response)).toMatchObject({ errorCode, baseOffset: -1 })
    const read = await calledInTime(consume())
    expect(firstFetched(read)?.highWatermark).toBe(0)
    const text = cluster.broker(1).metrics.registry.prometheusText()
    expect(text).toContain('kafka_server_brokertopicmetrics_failedproducerequests_total 1\n')
  })
}

test('v13 finds topics by id and rejects unknown ones as such', async () => {
  const response = await client.call(
    apis.produce,
    13,
    produceOf(batchOf(['a']), { topicId: 'nosuchtopicAAAAAAAAAAA' }),
  )
  expect(firstProduced(response)?.errorCode).toBe(errorCodes.UNKNOWN_TOPIC_ID)
  const zero = await client.call(apis.fetch, 13, {
    ...fetchOf(),
    topics: [
      { topicId: zeroUuid, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100 }] },
    ],
  })
  expect(firstFetched(zero)?.errorCode).toBe(errorCodes.UNKNOWN_TOPIC_ID)
})

test('only brokers can write to internal topics', async () => {
  await cluster.addTopic('__consumer_offsets', [[1]])
  const response = await produce(batchOf(['a'], { key: 'k' }), { name: '__consumer_offsets' })
  expect(firstProduced(response)?.errorCode).toBe(errorCodes.INVALID_TOPIC_EXCEPTION)
})

test('records of a compacted topic need keys, and the faulty ones are listed from v8', async () => {
  cluster.setTopicConfig('orders', 'cleanup.policy', 'compact')
  const response = await client.call(apis.produce, 8, produceOf(batchOf(['a', 'b'])))
  expect(firstProduced(response)?.errorCode).toBe(errorCodes.INVALID_RECORD)
  expect(firstProduced(response)?.recordErrors.map(error => error.batchIndex)).toEqual([0, 1])
  const keyed = await calledInTime(
    client.call(apis.produce, 8, produceOf(batchOf(['a'], { key: 'k' }))),
  )
  expect(firstProduced(keyed)?.errorCode).toBe(errorCodes.NONE)
})

test('timestamps out of bounds are rejected', async () => {
  cluster.setTopicConfig('orders', 'message.timestamp.before.max.ms', '1000')
  await cluster.clock.run(10_000)
  const response = await produce(batchOf(['a']))
  expect(firstProduced(response)?.errorCode).toBe(errorCodes.INVALID_TIMESTAMP)
})

test('a LogAppendTime topic returns the append time', async () => {
  cluster.setTopicConfig('orders', 'message.timestamp.type', 'LogAppendTime')
  const appendTimeMs = cluster.clock.wallMs()
  const response = await calledInTime(produce(batchOf(['a'])))
  expect(firstProduced(response)?.logAppendTimeMs).toBe(appendTimeMs)
})

test('compression.type of the topic decides what is stored', async () => {
  cluster.setTopicConfig('orders', 'compression.type', 'gzip')
  await calledInTime(produce(batchOf(['a', 'b']), { acks: -1 }))
  cluster.setTopicConfig('orders', 'compression.type', 'uncompressed')
  await calledInTime(produce(batchOf(['c'], { compression: 'gzip' }), { acks: -1 }))
  await cluster.clock.run(1000)
  const read = firstFetched(await calledInTime(consume()))
  expect(valuesIn(read?.records)).toEqual(['a', 'b', 'c'])
  const first = readBatchHeader(read?.records ?? new Uint8Array(0), 0)
  expect(first.compression).toBe('gzip')
  expect(readBatchHeader(read?.records ?? new Uint8Array(0), first.sizeBytes).compression).toBe(
    'none',
  )
})

test('a retry from an idempotent producer gets the original offset', async () => {
  const batch = () => batchOf(['a'], { producerId: 9, producerEpoch: 0, baseSequence: 0 })
  const first = await calledInTime(produce(batch()))
  const again = await produce(batch())
  expect([firstProduced(first)?.baseOffset, firstProduced(again)?.baseOffset]).toEqual([0, 0])
  const gap = await produce(batchOf(['b'], { producerId: 9, producerEpoch: 0, baseSequence: 5 }))
  expect(firstProduced(gap)?.errorCode).toBe(errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER)
})

test('every replica describes each of its producers once', async () => {
  for (const baseSequence of [0, 1])
    await calledInTime(produce(batchOf(['a'], { producerId: 9, producerEpoch: 2, baseSequence })))
  const request = { topics: [{ name: 'orders', partitionIndexes: [0, 0, 7] }] }
  const { topics } = await client.call(apis.describeProducers, 0, request)
  expect(topics[0]?.partitions).toMatchObject([
    {
      errorCode: errorCodes.NONE,
      activeProducers: [{ producerId: 9, producerEpoch: 2, lastSequence: 1, coordinatorEpoch: -1 }],
    },
    { errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION, activeProducers: [] },
  ])
  await cluster.clock.run(10)
  const follower = await cluster.client(2, 'OUTSIDE').call(apis.describeProducers, 0, request)
  expect(follower.topics).toEqual(topics)
  const misnamed = await client.call(apis.describeProducers, 0, {
    topics: [{ name: 'a/b', partitionIndexes: [0] }],
  })
  expect(misnamed.topics[0]?.partitions[0]?.errorCode).toBe(errorCodes.INVALID_TOPIC_EXCEPTION)
})

test('a follower returns the leader and its endpoint (KIP-951)', async () => {
  const follower = cluster.client(2, 'OUTSIDE')
  const produced = await follower.call(apis.produce, 10, produceOf(batchOf(['a'])))
  expect(firstProduced(produced)).toMatchObject({
    errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
    currentLeader: { leaderId: 1, leaderEpoch: 0 },
  })
  expect(produced.nodeEndpoints).toEqual([
    { nodeId: 1, host: 'outside1', port: 19_092, rack: null },
  ])
  cluster.changePartition(topic, 0, { leader: 3 })
  const moved = await client.call(apis.fetch, 16, fetchOf({ leaderEpoch: 0 }))
  expect(firstFetched(moved)?.currentLeader).toEqual({ leaderId: 3, leaderEpoch: 1 })
  expect(moved.nodeEndpoints.map(node => node.nodeId)).toEqual([3])
})

test('a broker without a replica sends clients to the leader', async () => {
  const elsewhere = await cluster.addTopic('elsewhere', [[2]])
  const response = await client.call(
    apis.produce,
    12,
    produceOf(batchOf(['a']), { name: 'elsewhere', topicId: elsewhere.id }),
  )
  expect(firstProduced(response)).toMatchObject({
    errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
    currentLeader: { leaderId: 2, leaderEpoch: 0 },
  })
})

test('acks=all is rejected while too few replicas are in sync', async () => {
  cluster.setTopicConfig('orders', 'min.insync.replicas', '2')
  cluster.changePartition(topic, 0, { isr: [1] })
  const response = await produce(batchOf(['a']), { acks: -1 })
  expect(firstProduced(response)?.errorCode).toBe(errorCodes.NOT_ENOUGH_REPLICAS)
})

test('a fetch waits for data and gets a response as soon as there is some', async () => {
  let done = false
  const waiting = consume({ maxWaitMs: 30_000 }).then(response => {
    done = true
    return response
  })
  await cluster.clock.run(5000)
  expect(done).toBe(false)
  await calledInTime(
    cluster.client(1).call(apis.produce, 9, produceOf(batchOf(['a']), { acks: -1 })),
  )
  await flushMicrotasks()
  expect(done).toBe(true)
  expect(valuesIn(firstFetched(await waiting)?.records)).toEqual(['a'])
})

test('a fetch without data gets an empty response after maxWaitMs', async () => {
  const waiting = consume({ maxWaitMs: 500 })
  await cluster.clock.run(500)
  expect(firstFetched(await waiting)).toMatchObject({
    errorCode: errorCodes.NONE,
    highWatermark: 0,
  })
})

test('closing a connection releases its delayed fetch', async () => {
  const waiting = consume({ maxWaitMs: 300_000 })
  await flushMicrotasks()
  client.connection.close()
  await flushMicrotasks()
  expect(cluster.broker(1).status().replication.parkedFetches).toBe(0)
  await waiting
})

test('offsets outside the log are out of range, and leader epochs are checked', async () => {
  for (const fetchOffset of [-1, 1, 1_000_000]) {
    const response = await consume({ fetchOffset })
    expect(firstFetched(response)?.errorCode).toBe(errorCodes.OFFSET_OUT_OF_RANGE)
  }
  const unknown = await consume({ leaderEpoch: 5 })
  expect(firstFetched(unknown)?.errorCode).toBe(errorCodes.UNKNOWN_LEADER_EPOCH)
})

test('the first batch is returned in full, however small the limit', async () => {
  await calledInTime(produce(batchOf(['x'.repeat(1000)]), { acks: -1 }))
  await cluster.clock.run(1000)
  const response = await calledInTime(consume({ maxBytes: 1, partitionMaxBytes: 1 }))
  expect(valuesIn(firstFetched(response)?.records)).toHaveLength(1)
  const nothing = await calledInTime(consume({ maxBytes: -1, minBytes: -5, maxWaitMs: -7 }))
  expect(firstFetched(nothing)?.errorCode).toBe(errorCodes.NONE)
})

test('fetch.max.bytes caps the size of a response', async () => {
  await using small = await TestCluster.start({ properties: { 'fetch.max.bytes': '5000' } })
  const bulk = await small.addTopic('orders', [[1]])
  const requester = small.client()
  for (let at = 0; at < 10; at++) {
    await requester.call(apis.produce, 9, produceOf(batchOf(['x'.repeat(1000)])))
  }
  const response = await requester.call(apis.fetch, 12, fetchOf({ maxBytes: 1 << 30 }))
  expect(bulk.name).toBe('orders')
  expect(valuesIn(firstFetched(response)?.records).length).toBeLessThan(5)
})

test('no response is large enough for its read to block other clients (bound: records in responses)', async () => {
  await using large = await TestCluster.start({})
  await large.addTopic('orders', [[1]])
  const requester = large.client()
  for (let at = 0; at < 6; at++)
    await requester.call(apis.produce, 9, produceOf(batchOf(['x'.repeat(900_000)])))
  const wanted = { maxBytes: 1_000_000_000, partitionMaxBytes: 1_000_000_000 }
  const first = firstFetched(await requester.call(apis.fetch, 12, fetchOf(wanted)))
  expect(first?.records?.length).toBeLessThanOrEqual(4 * 1024 * 1024)
  expect(valuesIn(first?.records).length).toBe(4)
  const rest = firstFetched(
    await requester.call(apis.fetch, 12, fetchOf({ ...wanted, fetchOffset: 4 })),
  )
  expect(valuesIn(rest?.records).length).toBe(2)
})

test('a small response does not retain a large buffer while it waits for its client', async () => {
  await using small = await TestCluster.start({})
  await small.addTopic('orders', [[1]])
  const requester = small.client()
  for (let at = 0; at < 30; at++)
    await requester.call(apis.produce, 9, produceOf(batchOf(['x'.repeat(5000)])))
  const request = fetchOf({ fetchOffset: 7, maxBytes: 1, partitionMaxBytes: 1 })
  const parts = await requester.raw(requestFrame(apis.fetch, 12, request, 99))
  const records = parts?.find(part => part.length > 5000)
  expect(records?.buffer.byteLength).toBeLessThan(20_000)
})

test('a fetch with an unknown session id gets an error', async () => {
  for (const [sessionId, sessionEpoch] of [
    [0, 1],
    [77, 3],
  ] as const) {
    const response = await consume({ sessionId, sessionEpoch })
    expect(response.errorCode).toBe(errorCodes.FETCH_SESSION_ID_NOT_FOUND)
  }
  const fresh = await consume({ sessionId: 77, sessionEpoch: 0 })
  expect(fresh.errorCode).toBe(errorCodes.NONE)
})

test('a client cannot impersonate a replica', async () => {
  await calledInTime(produce(batchOf(['a'])))
  const old = await client.call(apis.fetch, 11, fetchOf({ replicaId: 2 }))
  expect(firstFetched(old)?.errorCode).toBe(errorCodes.TOPIC_AUTHORIZATION_FAILED)
  const newer = await client.call(
    apis.fetch,
    17,
    fetchOf({ replicaState: { replicaId: 2, replicaEpoch: 1 } }),
  )
  expect(firstFetched(newer)?.errorCode).toBe(errorCodes.TOPIC_AUTHORIZATION_FAILED)
})

test('consumers of v11 and later may read from followers, older ones may not', async () => {
  await calledInTime(produce(batchOf(['a']), { acks: -1 }))
  await cluster.clock.run(2000)
  const follower = cluster.client(2)
  const newer = await calledInTime(follower.call(apis.fetch, 11, fetchOf()))
  expect(valuesIn(firstFetched(newer)?.records)).toEqual(['a'])
  const older = await calledInTime(follower.call(apis.fetch, 10, fetchOf()))
  expect(firstFetched(older)?.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
})

test('bytes and messages in and out are counted per topic and in all', async () => {
  const batch = batchOf(['a', 'b'])
  const sizeBytes = batch.length
  await calledInTime(produce(batch, { acks: -1 }))
  await cluster.clock.run(1000)
  await calledInTime(consume())
  const text = cluster.broker(1).metrics.registry.prometheusText()
  for (const line of [
    'kafka_server_brokertopicmetrics_messagesin_total{topic="orders"} 2',
    'kafka_server_brokertopicmetrics_messagesin_total 2',
    `kafka_server_brokertopicmetrics_bytesin_total{topic="orders"} ${sizeBytes}`,
    `kafka_server_brokertopicmetrics_bytesout_total ${sizeBytes}`,
  ]) {
    expect(text).toContain(`${line}\n`)
  }
})

test('requests that outlive their topic do not recreate its metrics', async () => {
  cluster.unreachable.add(1)
  await cluster.clock.run(1000)
  const fetching = client.call(apis.fetch, 12, fetchOf({ maxWaitMs: 500 }))
  const producing = produce(batchOf(['a']), { acks: -1 })
  cluster.controller.commit([{ kind: 'removeTopic', topicId: topic.id }, ...deletionRecords(topic)])
  await cluster.clock.run(1000)
  await Promise.all([fetching, producing])
  expect(cluster.broker(1).metrics.registry.prometheusText()).not.toContain('topic="orders"')
})

test('histograms record batch sizes, response sizes and replication time', async () => {
  const batch = batchOf(['a', 'b', 'c'])
  cluster.unreachable.add(1)
  await cluster.clock.run(1000)
  const request = { ...produceOf(batch, { acks: -1 }), timeoutMs: 10_000 }
  const response = client.call(apis.produce, 9, request)
  await cluster.clock.run(400)
  cluster.unreachable.clear()
  await cluster.clock.run(5000)
  await response
  await calledInTime(produce(batchOf(['d']), { acks: 1 }))
  await cluster.clock.run(1000)
  const fetched = await calledInTime(consume())
  const { replication, consumerFetchBytes, registry } = cluster.broker(1).metrics
  const { batchBytes, batchRecords, appendTime, replicationTime } = replication
  expect([batchBytes.count, batchRecords.count, appendTime.count]).toEqual([2, 2, 2])
  expect(batchRecords.sum).toBe(4)
  expect(batchBytes.sum).toBe(batch.length + batchOf(['d']).length)
  // Only a produce with acks=all counts toward the replication time.
  expect(replicationTime.count).toBe(1)
  expect(replicationTime.sum).toBeGreaterThan(400)
  expect(replicationTime.sum).toBeLessThan(3000)
  expect(consumerFetchBytes.sum).toBe(firstFetched(fetched)?.records?.length)
  // Each of the two followers has fetched the whole log.
  expect(replication.followerFetchBytes.sum).toBe(2 * batchBytes.sum)
  expect(replication.bytesOut.value).toBe(2 * batchBytes.sum)
  const families = readPrometheusText(registry.prometheusText())
  const waits = families.get('kafka_network_requestmetrics_remotetimems')
  expect(waits?.samples.at(-1)).toMatchObject({ value: 1 })
})

test('a produce that timed out is not recorded as replication time', async () => {
  cluster.unreachable.add(1)
  const response = produce(batchOf(['a']), { acks: -1 })
  await cluster.clock.run(1500)
  expect(firstProduced(await response)?.errorCode).toBe(errorCodes.REQUEST_TIMED_OUT)
  expect(cluster.broker(1).metrics.replication.replicationTime.count).toBe(0)
})

test('queue time is measured if the listener provides the arrival time', async () => {
  const nowMs = cluster.clock.monotonicMs()
  const connection = Object.assign(new TestConnection(), { requestSinceMs: nowMs - 40 })
  const request = { clientSoftwareName: 'a', clientSoftwareVersion: '1' }
  await cluster.broker(1).handle(connection, requestFrame(apis.apiVersions, 3, request, 7))
  const { queueTime } = cluster.broker(1).metrics.forApi(apis.apiVersions.key, 'ApiVersions')
  expect([queueTime.count, queueTime.sum]).toEqual([1, 40])
})

import { Prng, runToCompletion } from '@trimaran/common'
import { apis, errorCodes, privateApis } from '@trimaran/protocol'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { describe, expect, onTestFinished, test } from 'vitest'
import { unrestricted } from '../src/access/caller.ts'
import { ClientRates } from '../src/client-rates/client-rates.ts'
import { reportClientRates } from '../src/client-rates/report.ts'
import { shareCluster } from './support/share-cluster.ts'

/** Records traffic without a broker, on a clock that the test sets. */
class Recorder {
  nowMs = 0
  readonly rates = new ClientRates({ monotonicMs: () => this.nowMs })
  #requestCount = 0

  /** Without `connection`, each request comes from a new one. */
  request(clientId: string | null, connection = { principal: 'User:a', remoteAddress: '::1' }) {
    return { connection, header: { clientId }, requestNumber: this.#requestCount++ }
  }

  produce(clientId: string | null, bytes: number, partition = 0): void {
    this.rates.recordProduce(this.request(clientId), 'orders', partition, bytes, 1)
  }

  /** Records one fetch that returns no records. */
  poll(clientId: string, topicCount: number): void {
    const request = this.request(clientId)
    for (let index = 0; index < topicCount; index++)
      this.rates.recordFetch(request, `topic-${index}`, 0, 0)
  }

  report(partition = -1, topic: string | null = 'orders') {
    const image = () => ({ topicsById: { get: name => ({ name }) } })
    const context = { clientRates: this.rates, caller: unrestricted, image }
    return runToCompletion(reportClientRates({ topic, partition }, context))
  }

  rateOf(clientId: string, partition?: number) {
    const row = this.report(partition).clients.find(each => each.clientId === clientId)
    return row?.produceBytesPerSecond
  }
}

describe('the counters', () => {
  test.for([1, 2, 3])('rates equal those of a complete history, with seed %i', seed => {
    const [random, recorder] = [new Prng(seed), new Recorder()]
    const connection = { principal: 'User:a', remoteAddress: '::1' }
    const history = []
    for (let step = 0; step < 400; step++) {
      recorder.nowMs += random.chance(1, 30) ? random.between(0, 30_000) : random.between(0, 700)
      const clientId = `client-${random.between(0, 4)}`
      const [partition, bytes] = [random.between(0, 2), random.between(1, 9999)]
      const request = recorder.request(clientId, random.chance(1, 2) ? connection : undefined)
      recorder.rates.recordProduce(request, 'orders', partition, bytes, 1)
      history.push({ clientId, partition, bytes, atMs: recorder.nowMs })
      const startMs = Math.max(Math.floor(recorder.nowMs / 5000) * 5000 - 10_000, 0)
      const seconds = Math.max(recorder.nowMs - startMs, 1000) / 1000
      for (const selected of [-1, 0]) {
        const recent = history.filter(
          each => each.atMs >= startMs && (selected === -1 || each.partition === selected),
        )
        const expected = [...Map.groupBy(recent, each => each.clientId)].map(([id, all]) => [
          id,
          all.reduce((sum, each) => sum + each.bytes, 0) / seconds,
        ])
        const { clients, hasEvicted } = recorder.report(selected)
        const actual = clients.map(each => [each.clientId, each.produceBytesPerSecond])
        expect([actual.toSorted(), hasEvicted]).toEqual([expected.toSorted(), false])
      }
    }
  })

  test('random client IDs do not hide a heavy client (bound: client rates)', () => {
    const recorder = new Recorder()
    for (let index = 0; index < 100_000; index++) {
      recorder.produce(`random-${index}`, 5000)
      // It arrives when the table is full, and each of its requests is lighter than the others.
      if (index >= 20_000 && index % 50 === 0) recorder.produce('heavy', 100)
    }
    expect(recorder.rates.topicTable.meters).toHaveLength(8192)
    expect(recorder.rates.partitionTable.meters).toHaveLength(32_768)
    const { clients, hasEvicted } = recorder.report()
    expect([clients.length, hasEvicted]).toEqual([8192, true])
    expect([recorder.rateOf('heavy'), recorder.rateOf('heavy', 0)]).toEqual([160_000, 160_000])
    expect(new Set(clients.map(each => each.produceBytesPerSecond)).size).toBe(2)

    recorder.nowMs = 15_000
    expect(recorder.report()).toMatchObject({ clients: [], hasEvicted: false })
  })

  test('the rate of a topic stays exact if its partitions exceed their limit, which is reported', () => {
    const recorder = new Recorder()
    const request = recorder.request('wide')
    for (let partition = 0; partition < 40_000; partition++)
      recorder.rates.recordProduce(request, 'orders', partition, partition === 7 ? 9000 : 10, 1)
    const row = { produceBytesPerSecond: 408_990, produceRequestsPerSecond: 1, busiestPartition: 7 }
    expect(recorder.report()).toMatchObject({ clients: [row], hasEvicted: true })
    expect(recorder.report(7).hasEvicted).toBe(true)
  })

  test('interleaved requests for many topics each count once in the unique rates', () => {
    const recorder = new Recorder()
    const [first, second, fetch] = [1, 2, 3].map(() => recorder.request('wide'))
    for (const topic of ['a', 'b', 'c']) {
      for (const request of [first, second]) recorder.rates.recordProduce(request, topic, 0, 10, 1)
      recorder.rates.recordFetch(fetch, topic, 0, 0)
    }
    const { clients } = recorder.report(-1, null)
    const total = (field: string) => clients.reduce((sum, each) => sum + each[field], 0)
    expect(['produceRequestsPerSecond', 'fetchRequestsPerSecond'].map(total)).toEqual([6, 3])
    expect(['uniqueProduceRequestsPerSecond', 'uniqueFetchRequestsPerSecond'].map(total)).toEqual([
      2, 1,
    ])
  })

  test('idle consumers of many topics do not evict a light producer', () => {
    const recorder = new Recorder()
    for (let round = 0; round < 10; round++) {
      if (round % 4 === 0) recorder.produce('light', 2000)
      for (let index = 0; index < 20; index++) recorder.poll(`idle-${index}`, 1000)
      recorder.nowMs += 500
    }
    expect(recorder.rateOf('light')).toBe(1200)
    const { clients, hasEvicted } = recorder.report(-1, null)
    const polling = clients.filter(each => each.uniqueFetchRequestsPerSecond > 0)
    expect([polling.length, hasEvicted]).toEqual([20, true])
  })

  test('a full table admits a fetch with records, and empty fetches once its meters expire', () => {
    const recorder = new Recorder()
    recorder.poll('old', 20_000)
    const request = recorder.request('reader')
    recorder.rates.recordFetch(request, 'other', 0, 0)
    recorder.rates.recordFetch(request, 'orders', 0, 0)
    expect(recorder.report().clients).toEqual([])
    recorder.rates.recordFetch(request, 'orders', 1, 500)
    expect(recorder.report().clients).toMatchObject([
      { fetchBytesPerSecond: 500, fetchRequestsPerSecond: 1 },
    ])

    recorder.nowMs = 15_000
    recorder.poll('new', 8192)
    const { clients, hasEvicted } = recorder.report(-1, null)
    expect([clients.length, hasEvicted]).toEqual([8192, false])
  })

  test('short-lived clients reuse the meters of idle ones', () => {
    const recorder = new Recorder()
    for (let index = 0; index < 20_000; index++) {
      recorder.nowMs += 100
      recorder.produce(`job-${index}`, 100)
    }
    expect(recorder.rates.topicTable.meters.length).toBeLessThan(300)
    expect(recorder.report().hasEvicted).toBe(false)
  })

  test('a long client ID is truncated, and a missing one is empty', () => {
    const recorder = new Recorder()
    for (const clientId of [`${'x'.repeat(32_000)}1`, `${'x'.repeat(32_000)}2`, null])
      recorder.produce(clientId, 100)
    expect([recorder.rateOf('x'.repeat(256)), recorder.rateOf('')]).toEqual([200, 100])
  })
})

describe('the request handlers', () => {
  async function start(options = {}) {
    const cluster = await TestCluster.start(options)
    onTestFinished(() => cluster.stop())
    const replicas = [...cluster.brokers.keys()]
    await cluster.addTopic('orders', [replicas, replicas])
    return cluster
  }

  // The window is 1 s during a broker's first second, so the rates are totals.
  const report = (cluster: TestCluster, topic = null, partition = -1, nodeId = 1) =>
    cluster.client(nodeId).call(privateApis.describeClientRates, 0, { topic, partition })

  test('batches count with any acks, rejected ones without records, and replication not at all', async () => {
    const cluster = await start({ brokerCount: 2 })
    const client = cluster.client()
    const { length } = batchOf(['a', 'b'])
    const send = (acks: number, index: number, records = batchOf(['a', 'b'])) => {
      const topicData = [{ name: 'orders', partitionData: [{ index, records }] }]
      const request = { transactionalId: null, acks, timeoutMs: 1000, topicData }
      return Promise.all([client.request(apis.produce, 9, request), cluster.clock.run(50)])
    }
    for (const acks of [0, 1, -1]) await send(acks, 1)
    await send(1, 0, new Uint8Array(length))
    client.connection.close()
    expect((await report(cluster)).clients).toMatchObject([
      {
        principal: 'User:ANONYMOUS',
        address: '127.0.0.1',
        topic: 'orders',
        produceBytesPerSecond: 4 * length,
        produceRecordsPerSecond: 6,
        produceRequestsPerSecond: 4,
        fetchRequestsPerSecond: 0,
        busiestPartition: 1,
        busiestPartitionBytesPerSecond: 3 * length,
      },
    ])
    expect((await report(cluster, 'orders', 0)).clients).toMatchObject([
      { produceBytesPerSecond: length, produceRecordsPerSecond: 0 },
    ])
    expect((await report(cluster, null, -1, 2)).clients).toEqual([])
  })

  test('a fetch counts once per topic, even if its session has no changes', async () => {
    const cluster = await start()
    const consumer = cluster.client()
    consumer.connection.principal = 'User:reader'
    await cluster.client().produce('orders', batchOf(['a']))
    const fetch = (fetchOffset: number, session: object) => {
      const partitions = [
        { partition: 0, fetchOffset, partitionMaxBytes: 1e6 },
        { partition: 1, fetchOffset: 0, partitionMaxBytes: 1e6 },
      ]
      const topics = [{ topic: 'orders', partitions }]
      const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 1e6, topics, ...session }
      return consumer.call(apis.fetch, 12, request)
    }
    const { sessionId } = await fetch(0, { sessionEpoch: 0 })
    expect((await fetch(1, { sessionId, sessionEpoch: 1 })).responses).toEqual([])
    expect((await report(cluster)).clients[1]).toMatchObject({
      principal: 'User:reader',
      fetchBytesPerSecond: batchOf(['a']).length,
      fetchRequestsPerSecond: 2,
    })
  })

  test('a batch for a nonexistent partition counts for its topic only', async () => {
    const cluster = await start()
    const records = batchOf(['a'])
    const topicData = [{ name: 'orders', partitionData: [{ index: 999, records }] }]
    const request = { transactionalId: null, acks: 1, timeoutMs: 1000, topicData }
    const produceBytesPerSecond = records.length
    await cluster.client().call(apis.produce, 9, request)
    expect((await report(cluster)).clients).toMatchObject([
      { produceBytesPerSecond, busiestPartition: -1 },
    ])
  })

  test('a fetch counts if it is redirected to another rack or its partition does not exist', async () => {
    const selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
    const properties = { 'replica.selector.class': selector }
    const cluster = await start({ brokerCount: 2, racks: ['a', 'b'], properties })
    const fetch = async (partition: number) => {
      const partitions = [{ partition, fetchOffset: 0, partitionMaxBytes: 1e6 }]
      const topics = [{ topic: 'orders', partitions }]
      const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 1e6, topics, rackId: 'b' }
      return (await cluster.client().call(apis.fetch, 12, request)).responses[0].partitions[0]
    }
    await cluster.clock.run(100)
    expect((await fetch(0)).preferredReadReplica).toBe(2)
    expect((await fetch(999)).errorCode).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    expect((await report(cluster)).clients).toMatchObject([{ fetchRequestsPerSecond: 2 }])
  })

  test('a rejected AppendAt batch counts, and a query for the offsets does not', async () => {
    const cluster = await start()
    const { id: topicId } = await cluster.addTopic('copy', [[1]])
    const append = async (partition: number, expectedEndOffset: number, records) => {
      const offsets = { expectedEndOffset, padToOffset: -1, logStartOffset: -1 }
      const request = { timeoutMs: 1000, partitions: [{ topicId, partition, ...offsets, records }] }
      return (await cluster.client().call(privateApis.appendAt, 0, request)).partitions[0].errorCode
    }
    const { length } = batchOf(['a'])
    expect(await append(0, -1, null)).toBe(errorCodes.NONE)
    expect(await append(0, 0, batchOf(['a']))).toBe(errorCodes.POLICY_VIOLATION)
    expect(await append(999, 0, batchOf(['a']))).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    expect((await report(cluster)).clients).toMatchObject([
      {
        produceBytesPerSecond: 2 * length,
        produceRecordsPerSecond: 0,
        produceRequestsPerSecond: 2,
        busiestPartition: 0,
        busiestPartitionBytesPerSecond: length,
      },
    ])
  })

  test('a share fetch counts with or without records', async () => {
    const share = await shareCluster()
    await share.produce(3)
    const member = share.member('a')
    expect([await member.take(), await member.take()]).toEqual([[[0, 2, 1]], []])
    expect((await report(share.cluster)).clients[1]).toMatchObject({
      topic: 'jobs',
      fetchBytesPerSecond: batchOf(['job', 'job', 'job']).length,
      fetchRequestsPerSecond: 2,
    })
  })

  test('a partition without a topic is rejected', async () => {
    const cluster = await start()
    expect((await report(cluster, null, 0)).errorCode).toBe(errorCodes.INVALID_REQUEST)
    expect((await report(cluster, 'orders', -2)).errorCode).toBe(errorCodes.INVALID_REQUEST)
  })
})

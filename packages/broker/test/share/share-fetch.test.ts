import { apis, errorCodes, readBatchHeader } from '@trimaran/protocol'
import { describe, expect, test, vi } from 'vitest'
import { acknowledgeTypes } from '../../src/share/acknowledgements.ts'
import { groupId, partitionsOf, rangesOf, shareCluster } from '../support/share-cluster.ts'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'

const { accept, release, reject, renew } = acknowledgeTypes
const { NONE, INVALID_RECORD_STATE, NOT_LEADER_OR_FOLLOWER, COORDINATOR_NOT_AVAILABLE } = errorCodes
const { SHARE_SESSION_NOT_FOUND } = errorCodes
const lockMs = 30_000
const one = { maxRecords: 1, shareAcquireMode: 1 }

describe('delivery', () => {
  test('members share a partition, and what one releases comes again with the next records', async () => {
    const share = await shareCluster()
    const [a, b] = [share.member('a'), share.member('b')]
    for (const count of [3, 3, 3]) await share.produce(count)
    expect(await a.take({ maxRecords: 2, version: 1 })).toEqual([[0, 2, 1]])
    expect(await b.take({ maxRecords: 3 })).toEqual([[3, 5, 1]])
    expect(await b.acknowledge([[0, 0, accept]])).toBe(INVALID_RECORD_STATE)
    expect(await a.take({ acks: [[0, 2, accept, release, reject]] })).toEqual([
      [1, 1, 2],
      [6, 8, 1],
    ])
    expect(await share.administer('summarize')).toMatchObject({
      startOffset: 1,
      deliveryCompleteCount: 1,
    })
  })

  test('delayed fetches get new records immediately, in their order, with one read each', async () => {
    const share = await shareCluster()
    const members = Array.from({ length: 200 }, (_, at) => share.member(`m${at}`))
    const delayed = members.map(member => member.send({ ...one, maxWaitMs: 60_000 }))
    await share.cluster.clock.run(100)
    const reads = vi.spyOn(share.cluster.broker(1).replicas.reads, 'fetch')
    await share.produce(200)
    const responses = await share.wait(Promise.all(delayed))
    expect(responses.flatMap(rangesOf)).toEqual(members.map((_, at) => [at, at, 1]))
    expect(reads).toHaveBeenCalledTimes(200)
  })

  test('a fetch waits for minBytes without locks, and takes what there is at its deadline', async () => {
    const share = await shareCluster()
    await share.produce(1)
    const waiting = share.member('a').send({ minBytes: 1000, maxWaitMs: 5000 })
    await share.cluster.clock.run(1000)
    expect(await share.member('b').take()).toEqual([[0, 0, 1]])
    await share.produce(1)
    await share.produce(1, { value: 'x'.repeat(1000) })
    expect(rangesOf(await share.wait(waiting))).toEqual([[1, 2, 1]])
    await share.produce(1)
    expect(await share.member('c').take({ minBytes: 1000 })).toEqual([[3, 3, 1]])
  })

  test('partitions take turns, and maxRecords and maxBytes hold for all together', async () => {
    const share = await shareCluster({ partitionCount: 3 })
    for (const index of [0, 0, 1, 1, 2, 2]) await share.produce(2, { index })
    const a = share.member('a')
    await a.fetch({ ...one, minBytes: 1e6 })
    const served = async request =>
      partitionsOf(await a.fetch(request)).map(each => [
        each.partitionIndex,
        each.acquiredRecords[0].lastOffset,
      ])
    expect(await served({ maxBytes: 1 })).toEqual([[1, 1]])
    expect(await served({ maxRecords: 2 })).toEqual([[2, 1]])
    expect((await served({})).map(([index]) => index)).toEqual([0, 1, 2])
  })

  test('requests that only acknowledge take no turn from a partition', async () => {
    const share = await shareCluster({ partitionCount: 2 })
    for (const index of [0, 1]) await share.produce(9, { index })
    const a = share.member('a')
    await a.fetch({ ...one, minBytes: 1e6 })
    const served = []
    for (const _ of [1, 2]) {
      await a.acknowledge([])
      served.push(partitionsOf(await a.fetch(one))[0].partitionIndex)
    }
    expect(served).toEqual([1, 0])
  })

  test('a backlog is read once, and each write of the state is a few numbers', async () => {
    const share = await shareCluster()
    for (let count = 0; count < 60; count++) await share.produce(250, { value: 'x'.repeat(200) })
    const { reads } = share.cluster.broker(1).replicas
    const [fetches, writes] = [vi.spyOn(reads, 'fetch'), vi.spyOn(share.persister, 'write')]
    const a = share.member('a')
    let ranges = await a.take()
    for (let first = 0; first < 15_000; first += 500) {
      expect(ranges).toEqual([[first, first + 499, 1]])
      ranges = await a.take({ acks: [[first, first + 499, accept]] })
    }
    const requestedBytes = fetches.mock.calls
      .slice(1, -1)
      .map(([{ partitions }]) => partitions[0].maxBytes)
    expect(Math.max(...requestedBytes)).toBeLessThan(2 * 500 * 210)
    expect(writes.mock.calls.flatMap(([{ batches }]) => batches)).toEqual([])
  })

  test.each([
    ['read_committed', [[3, 3, 1]]],
    [
      'read_uncommitted',
      [
        [0, 0, 1],
        [2, 3, 1],
        [6, 6, 1],
      ],
    ],
  ])('under %s no marker is delivered', async (level, ranges) => {
    const share = await shareCluster({ settings: { 'share.isolation.level': level } })
    const { produces, markers } = share.cluster.broker(1).replicas
    const topicId = share.topic.id
    const write = (producerId: number, baseSequence: number) => {
      const batch = batchOf(['a'], {
        producerId,
        producerEpoch: 0,
        baseSequence,
        isTransactional: true,
      })
      const partitions = [{ topicId, partition: 0, batch, header: readBatchHeader(batch, 0) }]
      return share.wait(produces.append({ acks: -1, timeoutMs: 1000, partitions }))
    }
    const end = (producerId: number, isCommit: boolean) =>
      share.wait(
        markers.append(topicId, 0, {
          producerId,
          producerEpoch: 0,
          coordinatorEpoch: 0,
          isCommit,
          transactionVersion: 0,
        }),
      )
    await write(1, 0)
    await end(1, false)
    await write(2, 0)
    await write(1, 1)
    await end(1, true)
    await end(2, false)
    await write(2, 1)
    const a = share.member('a')
    expect(await a.take()).toEqual(ranges)
    expect(await a.acknowledge(ranges.map(([first, last]) => [first, last, accept]))).toBe(NONE)
    expect((await share.administer('summarize')).startOffset).toBe(
      level === 'read_committed' ? 6 : 7,
    )
  })

  test('a lock expires unless it is renewed, and an archived poison record is journaled', async () => {
    const share = await shareCluster({ settings: { 'share.delivery.count.limit': '2' } })
    await share.produce(2)
    const [a, b] = [share.member('a'), share.member('b')]
    expect((await a.fetch()).acquisitionLockTimeoutMs).toBe(lockMs)
    await share.cluster.clock.run(lockMs / 2)
    const renewal = { isRenewAck: true, maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0 }
    expect(await a.take({ ...renewal, acks: [[1, 1, renew]] })).toEqual([])
    expect(rangesOf(await b.fetch({ maxWaitMs: lockMs }, lockMs / 2 + 1000))).toEqual([[0, 0, 2]])
    expect(await a.acknowledge([[0, 0, accept]])).toBe(INVALID_RECORD_STATE)
    expect(await a.acknowledge([[1, 1, accept]])).toBe(NONE)
    await share.cluster.clock.run(lockMs)
    expect(share.logged('share lock expired')).toMatchObject([{ records: 1 }, { records: 1 }])
    expect(share.cluster.emitted.filter(({ kind }) => kind === 'share.archived')).toMatchObject([
      {
        about: { group: groupId, topics: [{ name: 'jobs' }] },
        facts: { offset: 0, records: 1, deliveryCount: 2 },
      },
    ])
    expect((await share.administer('summarize')).startOffset).toBe(2)
  })

  test('a released record that compaction has removed does not hold up the start', async () => {
    const share = await shareCluster()
    const { cluster, topic } = share
    cluster.setTopicConfig('jobs', 'cleanup.policy', 'compact')
    for (const key of ['a', 'b', 'a'])
      await share.wait(cluster.client().produce('jobs', batchOf(['job'], { key }), { acks: -1 }))
    const a = share.member('a')
    await a.take(one)
    await a.acknowledge([[0, 0, release]])
    await share.wait(cluster.broker(1).replicas.compact(topic.id, 0, 3), 60_000)
    expect(await a.take()).toEqual([[1, 2, 1]])
    expect((await share.administer('summarize')).startOffset).toBe(1)
  })

  test('the metrics count sessions, locks and acknowledgements', async () => {
    const share = await shareCluster()
    await share.produce(6)
    const a = share.member('a')
    await a.take()
    await a.acknowledge([[0, 3, accept, accept, accept, reject]])
    const lines = share.cluster.broker(1).metrics.registry.prometheusText().split('\n')
    const expected = [
      'kafka_server_sharegroupmetrics_recordacknowledgements_total{ackType="Accept"} 3',
      'kafka_server_sharegroupmetrics_recordacknowledgements_total{ackType="Reject"} 1',
      'kafka_server_sharegroupmetrics_partitionloadtimems_count 1',
      'kafka_server_sharepartitionmetrics_inflightmessagecount 2',
      'kafka_server_sharepartitionmetrics_poisonrecords_total 0',
      'kafka_server_sharesessioncache_sharesessionscount 1',
    ]
    expect(expected.filter(line => !lines.includes(line))).toEqual([])
  })

  test('records that are deleted while they are delivered may be acknowledged (KAFKA-19859)', async () => {
    const share = await shareCluster()
    for (const count of [4, 4]) await share.produce(count)
    const a = share.member('a')
    await a.take({ maxRecords: 1 })
    const topics = [{ name: 'jobs', partitions: [{ partitionIndex: 0, offset: 6 }] }]
    await share.wait(
      share.cluster.client().call(apis.deleteRecords, 2, { topics, timeoutMs: 1000 }),
      1000,
    )
    expect(await a.acknowledge([[0, 3, release]])).toBe(NONE)
    expect(await a.take()).toEqual([[6, 7, 1]])
  })
})

describe('the first offset', () => {
  test('latest is the end at the first fetch, however long the state takes, and is stored immediately', async () => {
    const share = await shareCluster({ settings: { 'share.auto.offset.reset': 'latest' } })
    await share.produce(2)
    const read = vi.spyOn(share.persister, 'read')
    for (const _ of [1, 2, 3]) read.mockResolvedValueOnce({ errorCode: COORDINATOR_NOT_AVAILABLE })
    const delayed = share.member('a').send({ maxWaitMs: 5000 })
    await share.produce(1)
    expect(rangesOf(await share.wait(delayed, 1000))).toEqual([[2, 2, 1]])
    expect((await share.administer('summarize')).startOffset).toBe(2)
  })

  test.each([
    ['P36500D', 0],
    ['PT0S', 2],
  ])('by_duration:%s begins at %i', async (duration, first) => {
    const share = await shareCluster({
      settings: { 'share.auto.offset.reset': `by_duration:${duration}` },
    })
    await share.cluster.clock.run(2000)
    await share.produce(2)
    await share.member('a').fetch()
    expect((await share.administer('summarize')).startOffset).toBe(first)
  })

  test('a reset reaches a leader that has the old state in memory (KAFKA-20694)', async () => {
    const share = await shareCluster()
    await share.produce(3)
    const a = share.member('a')
    await a.take()
    await a.acknowledge([[0, 2, accept]])
    await share.administer('reset', { stateEpoch: 2, startOffset: 1 })
    expect(await share.member('b').take()).toEqual([[1, 2, 1]])
    expect(share.logged('share partition fenced')).toHaveLength(1)
  })

  test('a group without state gets one error, and its next fetches wait', async () => {
    const share = await shareCluster()
    const a = share.member('a')
    const [reported] = partitionsOf(await a.fetch({ groupId: 'nobody' }))
    expect(reported).toMatchObject({
      errorCode: errorCodes.UNKNOWN_SERVER_ERROR,
      errorMessage: expect.stringContaining('no state'),
    })
    expect(partitionsOf(await a.fetch({ groupId: 'nobody', maxWaitMs: 20 }))).toEqual([])
  })
})

test('the empty group id is rejected without a call to the share coordinator', async () => {
  const share = await shareCluster()
  const read = vi.spyOn(share.persister, 'read')
  const [{ errorCode }] = partitionsOf(await share.member('a').fetch({ groupId: '' }))
  expect([errorCode, read.mock.calls]).toEqual([errorCodes.UNKNOWN_SERVER_ERROR, []])
})

describe('the stored state', () => {
  test('a new leader delivers exactly what was not acknowledged (KAFKA-18494, KAFKA-20330)', async () => {
    const share = await shareCluster()
    await share.produce(8)
    const a = share.member('a')
    await a.take()
    await a.acknowledge([
      [0, 0, accept],
      [2, 4, accept, release, reject],
      [6, 6, accept],
    ])
    await a.take()
    const delayed = a.send({ maxWaitMs: 60_000 })
    await share.cluster.clock.run(10)
    share.cluster.changePartition(share.topic, 0, { leader: 2 })
    const moved = await share.wait(delayed)
    expect(partitionsOf(moved)).toMatchObject([
      { errorCode: NOT_LEADER_OR_FOLLOWER, currentLeader: { leaderId: 2 } },
    ])
    expect(moved.nodeEndpoints).toMatchObject([{ nodeId: 2, host: 'host2' }])
    expect(await a.acknowledge([[1, 1, accept]])).toBe(NOT_LEADER_OR_FOLLOWER)
    const there = share.member('a', 2)
    expect((await share.member('a', 2).fetch({ shareSessionEpoch: 5 })).errorCode).toBe(
      SHARE_SESSION_NOT_FOUND,
    )
    expect(await there.take()).toEqual([
      [1, 1, 1],
      [3, 3, 2],
      [5, 5, 1],
      [7, 7, 1],
    ])
  })

  test('locks outlast a new epoch of the same leader, as at the end of a reassignment', async () => {
    const share = await shareCluster()
    await share.produce(1)
    const a = share.member('a')
    await a.take()
    share.cluster.changePartition(share.topic, 0, { leader: 1 })
    expect(await share.member('b').take()).toEqual([])
    expect(await a.acknowledge([[0, 0, accept]])).toBe(NONE)
  })

  test('an acknowledgement gets a response when it is stored, and writes do not overtake each other', async () => {
    const share = await shareCluster()
    await share.produce(3)
    const members = ['a', 'b', 'c'].map(id => share.member(id))
    for (const member of members) await member.take(one)
    const delayed = Promise.withResolvers()
    const write = vi.spyOn(share.persister, 'write').mockReturnValueOnce(delayed.promise)
    const responded = vi.fn<() => void>()
    const acks = members.map((member, at) => member.sendAcks([[at, at, accept]]).then(responded))
    await share.cluster.clock.run(1000)
    expect([write.mock.calls.length, responded.mock.calls.length]).toEqual([1, 0])
    delayed.resolve({ errorCode: NONE })
    await share.wait(Promise.all(acks))
    expect(write.mock.calls.map(([{ startOffset }]) => startOffset)).toEqual([1, 3])
  })

  test('while the coordinator is away nothing is delivered, and a failed acknowledgement may be repeated', async () => {
    const share = await shareCluster()
    for (const count of [2, 1]) await share.produce(count)
    const a = share.member('a')
    await a.take({ maxRecords: 1 })
    const write = vi
      .spyOn(share.persister, 'write')
      .mockResolvedValue({ errorCode: COORDINATOR_NOT_AVAILABLE })
    expect(await a.acknowledge([[1, 1, accept]])).toBe(COORDINATOR_NOT_AVAILABLE)
    expect(await a.take()).toEqual([])
    write.mockRestore()
    expect(await a.acknowledge([[1, 1, accept]], {}, 2000)).toBe(NONE)
    expect(await share.administer('summarize')).toMatchObject({ deliveryCompleteCount: 1 })
    expect(await a.acknowledge([[1, 1, accept]])).toBe(INVALID_RECORD_STATE)
    expect(await a.take()).toEqual([[2, 2, 1]])
  })

  test('a lock that expires during a failing write is still released (KAFKA-19476)', async () => {
    const share = await shareCluster()
    await share.produce(2)
    const a = share.member('a')
    await a.take()
    const delayed = Promise.withResolvers()
    vi.spyOn(share.persister, 'write').mockReturnValueOnce(delayed.promise)
    const failing = a.sendAcks([[1, 1, release]])
    await share.cluster.clock.run(lockMs)
    delayed.resolve({ errorCode: COORDINATOR_NOT_AVAILABLE })
    await share.wait(failing)
    expect(rangesOf(await a.fetch({ maxWaitMs: 1000 }, 1000))).toEqual([[0, 1, 2]])
  })

  test('a leader that a later one has fenced fails the acknowledgement, and delivers no more', async () => {
    const share = await shareCluster()
    for (const count of [1, 1]) await share.produce(count)
    const a = share.member('a')
    await a.take(one)
    await share.administer('read', { leaderEpoch: 9 })
    expect(partitionsOf(await a.fetch({ acks: [[0, 0, accept]] }))).toMatchObject([
      {
        acknowledgeErrorCode: NOT_LEADER_OR_FOLLOWER,
        errorCode: NOT_LEADER_OR_FOLLOWER,
        acquiredRecords: [],
      },
    ])
  })
})

import { sleepFor } from '@trimaran/common'
import { shareGroupStateTopic } from '@trimaran/metadata'
import { apis, errorCodes, forEachBatch } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { groupId, partitionsOf, rangesOf, ShareCluster } from './support/share-cluster.ts'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'
import { tieredPartition, unavailable } from '@trimaran/test-support/replication/tiered-partition'

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at)

/** Runs the clock until the response arrives. */
async function timed({ cluster: { clock } }, pending) {
  const startMs = clock.nowMs
  let response
  void pending.then(result => (response = result))
  do {
    await new Promise(setImmediate)
    if (response !== undefined) return { ...response, elapsedMs: clock.nowMs - startMs }
  } while (clock.step(startMs + 60_000))
  throw new Error('no response within a minute')
}

const topicAt = (topic: string, fetchOffset: number, lastFetchedEpoch = -1) => ({
  topic,
  partitions: [{ partition: 0, fetchOffset, lastFetchedEpoch, partitionMaxBytes: 1e6 }],
})

/** Returns the response's last partition. */
async function fetchAt(
  tiered,
  offset: number,
  { brokerId = tiered.image.leader, ...options } = {},
) {
  const request = {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 1e8,
    topics: [topicAt('orders', offset)],
    ...options,
  }
  const response = await timed(
    tiered,
    tiered.cluster.client(brokerId).call(apis.fetch, 12, request),
  )
  const partition = partitionsOf(response).at(-1)
  const offsets = []
  forEachBatch(partition.records, ({ baseOffset }) => void offsets.push(baseOffset))
  return { ...partition, offsets, elapsedMs: response.elapsedMs }
}

async function consume(tiered, from = 0, options = {}) {
  const offsets = []
  for (let offset = from; offset < tiered.leader.highWatermark; offset = offsets.at(-1) + 1) {
    const fetched = await fetchAt(tiered, offset, options)
    expect(fetched).toMatchObject({ errorCode: errorCodes.NONE, elapsedMs: 0 })
    offsets.push(...fetched.offsets)
  }
  return offsets
}

async function lookUp(tiered, timestamp: number, timeoutMs = 0) {
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp }] }]
  const request = { replicaId: -1, timeoutMs, topics }
  const response = await timed(tiered, tiered.cluster.client(1).call(apis.listOffsets, 11, request))
  return { ...response.topics[0].partitions[0], elapsedMs: response.elapsedMs }
}

function delayReads(tiered, delayMs: number): void {
  tiered.intercept = (method, key) =>
    method === 'get' && key.includes('/topics/') && sleepFor(tiered.cluster.clock, delayMs)
}

function deleteFirstChunk({ bucket: { objects } }): void {
  objects.delete([...objects.keys()].find(key => key.endsWith('.chunk')))
}

/** Offsets 0 to 9 are only remote, in chunks of at most two, and offset 10 is only local. */
async function filledPartition(options = {}) {
  const tiered = await tieredPartition(options)
  await tiered.fill(2)
  await tiered.append()
  expect(tiered.localStarts).toEqual([10, 10, 10])
  return tiered
}

describe('Fetch', () => {
  test('leaders and followers serve the remote records and then the local ones (S7)', async () => {
    await using tiered = await filledPartition()
    await tiered.change({ leader: 2 })
    expect(await consume(tiered)).toEqual(range(0, 11))
    expect(await consume(tiered, 0, { brokerId: 3 })).toEqual(range(0, 11))
    expect(
      await fetchAt(tiered, 3, { topics: [topicAt('orders', 3, 0)], minBytes: 1e7 }),
    ).toMatchObject({ offsets: [3], logStartOffset: 0, highWatermark: 11, elapsedMs: 0 })
  })

  test('read_committed lists an abort whose marker is still local', async () => {
    await using tiered = await tieredPartition()
    await tiered.beginTransaction(7)
    await tiered.fill(1)
    await tiered.endTransaction(7, false)
    await tiered.run()
    expect(tiered.localStarts).toEqual([6, 6, 6])
    const { abortedTransactions } = await fetchAt(tiered, 0, { isolationLevel: 1 })
    expect(abortedTransactions).toMatchObject([{ producerId: 7, firstOffset: 0 }])
  })

  test('a new replica serves old records and their aborts (KAFKA-15695, Redpanda 5381)', async () => {
    await using tiered = await tieredPartition({ replicas: [1] })
    await tiered.beginTransaction(7)
    await tiered.endTransaction(7, false)
    await tiered.fill(1)
    await tiered.append()
    await tiered.change({ replicas: [1, 2] })
    expect(tiered.replica(2).log.logStartOffset).toBe(7)
    await tiered.change({ leader: 2, isr: [1, 2] })
    expect(await consume(tiered)).toEqual(range(0, 8))
    const { abortedTransactions } = await fetchAt(tiered, 0, { isolationLevel: 1 })
    expect(abortedTransactions).toMatchObject([{ producerId: 7, firstOffset: 0 }])
  })

  test('a store that is slower than the wait still makes progress (Aiven 404)', async () => {
    await using tiered = await filledPartition()
    delayReads(tiered, 700)
    for (let attempt = 0; attempt < 4; attempt++)
      expect(await fetchAt(tiered, 0, { maxWaitMs: 0, minBytes: 0 })).toMatchObject({
        errorCode: 0,
        offsets: [],
        elapsedMs: 500,
      })
    expect(await fetchAt(tiered, 0)).toMatchObject({ offsets: [0, 1], elapsedMs: 100 })
  })

  test('a hung store does not delay a local partition in the same fetch (S8)', async () => {
    await using tiered = await filledPartition()
    await tiered.cluster.addTopic('local')
    delayReads(tiered, 60_000)
    const topics = [topicAt('orders', 0), topicAt('local', 0)]
    expect(await fetchAt(tiered, 0, { topics, maxWaitMs: 20 })).toMatchObject({ elapsedMs: 20 })
    tiered.cluster.clock.after(
      30,
      () => void tiered.cluster.client().produce('local', batchOf(['a'])),
    )
    expect(await fetchAt(tiered, 0, { topics })).toMatchObject({ offsets: [0], elapsedMs: 30 })
  })

  test('a response with many remote partitions respects maxBytes (KAFKA-19795)', async () => {
    await using tiered = await tieredPartition()
    const { cluster } = tiered
    const { id } = await cluster.addTopic(
      'wide',
      range(0, 20).map(() => [1]),
    )
    cluster.setTopicConfig('wide', 'remote.storage.enable', 'true')
    cluster.setTopicConfig('wide', 'local.retention.bytes', '0')
    const logs = range(0, 20).map(index => tiered.manager.partition(id, index).log)
    for (const [index, log] of logs.entries()) {
      await timed(tiered, cluster.client().produce('wide', batchOf(['a']), { index }))
      log.roll()
    }
    await tiered.run()
    expect(logs.every(log => log.logStartOffset === 1)).toBe(true)
    let partitions = range(0, 20).map(partition => ({
      partition,
      fetchOffset: 0,
      partitionMaxBytes: 1e6,
    }))
    while (partitions.length > 0) {
      const request = {
        maxWaitMs: 500,
        minBytes: 1,
        maxBytes: 1,
        topics: [{ topic: 'wide', partitions }],
      }
      const response = await timed(tiered, cluster.client().call(apis.fetch, 12, request))
      const served = partitionsOf(response).filter(({ records }) => records.length > 0)
      expect(served).toHaveLength(1)
      partitions = partitions.filter(({ partition }) => partition !== served[0].partitionIndex)
    }
  })

  test('a fetch that races local deletion gets the remote copy (KAFKA-16073)', async () => {
    await using tiered = await tieredPartition({ configs: { 'local.retention.bytes': '-2' } })
    await tiered.fill(1)
    await tiered.append()
    const { log } = tiered.leader
    const read = log.fetchAsync.bind(log)
    log.isInMemory = () => false
    log.fetchAsync = async (...args) => {
      tiered.cluster.setTopicConfig('orders', 'local.retention.bytes', '0')
      while (log.logStartOffset === 0) await sleepFor(tiered.cluster.clock, 100)
      return read(...args)
    }
    expect(await fetchAt(tiered, 0, { maxWaitMs: 5000 })).toMatchObject({
      errorCode: 0,
      offsets: [0, 1],
    })
    expect(log.logStartOffset).toBe(5)
  })

  test('a missing object is a retriable error until DeleteRecords passes it', async () => {
    await using tiered = await filledPartition()
    deleteFirstChunk(tiered)
    expect(await fetchAt(tiered, 0)).toMatchObject({
      errorCode: errorCodes.KAFKA_STORAGE_ERROR,
      offsets: [],
      elapsedMs: 500,
    })
    expect((await fetchAt(tiered, 0, { brokerId: 2 })).errorCode).toBe(
      errorCodes.OFFSET_NOT_AVAILABLE,
    )
    const { monitor } = tiered.manager.tiering.context
    expect(monitor.problems).toMatchObject([
      { message: expect.stringContaining('before offset 2') },
    ])
    await tiered.deleteRecords(2)
    expect(await fetchAt(tiered, 0)).toMatchObject({
      errorCode: errorCodes.OFFSET_OUT_OF_RANGE,
      logStartOffset: 2,
    })
    expect(await consume(tiered, 2)).toEqual(range(2, 11))
    expect(monitor.problems).toEqual([])
  })

  test('offsets that are uploaded again after tiering was disabled stay readable', async () => {
    await using tiered = await filledPartition({
      properties: { 'test.remote.log.page.segments': '256' },
    })
    const { bucket, cluster, topic } = tiered
    await tiered.configure({ 'local.retention.bytes': '-2' })
    await tiered.fill(1)
    expect(await consume(tiered)).toEqual(range(0, 16))
    await tiered.configure({ 'remote.storage.enable': 'false' })
    cluster.controller.commit([{ kind: 'resetRemoteLogs', topicId: topic.id }])
    for (const key of bucket.objects.keys())
      if (key.includes('/topics/')) bucket.objects.delete(key)
    await tiered.configure({ 'remote.storage.enable': 'true', 'local.retention.bytes': '0' })
    expect(tiered.localStarts).toEqual([16, 16, 16])
    expect(await consume(tiered, 10)).toEqual(range(10, 16))
  })

  test('lost offsets are skipped only after their gap is committed', async () => {
    await using tiered = await tieredPartition({ replicas: [1] })
    await tiered.fill(1)
    tiered.intercept = method => method === 'put' && unavailable()
    await tiered.fill(2)
    tiered.leader.log.incrementLogStartOffset(10)
    expect((await fetchAt(tiered, 5)).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
    tiered.intercept = () => {}
    await tiered.run(30_000)
    expect(await consume(tiered)).toEqual([...range(0, 5), ...range(10, 15)])
  })

  test('reads continue past the gaps of a formerly compacted topic (KAFKA-15388)', async () => {
    const configs = { 'remote.storage.enable': 'false', 'cleanup.policy': 'compact' }
    await using tiered = await tieredPartition({
      replicas: [1],
      configs: { ...configs, 'delete.retention.ms': '0' },
    })
    const append = (key: number, value) =>
      tiered.append({
        records: [
          {
            key: Uint8Array.of(key),
            value,
            headers: [],
            timestampMs: tiered.cluster.clock.wallMs(),
          },
        ],
      })
    for (const key of [1, 2, 3, 2]) await append(key, new Uint8Array(300))
    await append(2, null)
    for (let pass = 0; pass < 2; pass++)
      await Promise.all([tiered.manager.compact(tiered.topic.id, 0, 5), tiered.run()])
    const expected = await consume(tiered)
    expect(expected).toEqual([0, 2, 4])
    await tiered.configure({ 'cleanup.policy': 'delete', 'remote.storage.enable': 'true' })
    expect(tiered.localStarts).toEqual([5])
    expect((await fetchAt(tiered, 1)).offsets[0]).toBe(2)
    // The last batch has no records, so it does not end the wait.
    expect(await fetchAt(tiered, 3)).toMatchObject({ offsets: [4], elapsedMs: 500 })
    await tiered.append()
    tiered.leader.log.isInMemory = () => false
    expect(await fetchAt(tiered, 4)).toMatchObject({ offsets: [5], elapsedMs: 0 })
  })
})

describe('ListOffsets', () => {
  test('returns the local start, the last tiered offset and the next upload', async () => {
    await using tiered = await tieredPartition()
    const special = async () => {
      const offsets = []
      for (const timestamp of [-2, -4, -5, -6])
        offsets.push((await lookUp(tiered, timestamp)).offset)
      return offsets
    }
    await tiered.append()
    expect(await special()).toEqual([0, 0, -1, -1])
    await tiered.fill(1)
    expect(await special()).toEqual([0, 6, 5, 6])
    await tiered.configure({ 'local.retention.bytes': '-2' })
    await tiered.fill(1)
    await tiered.deleteRecords(2)
    expect(await special()).toEqual([2, 6, 10, 11])
  })

  test('searches both tiers by time (S7)', async () => {
    await using tiered = await tieredPartition({ configs: { 'retention.ms': '-1' } })
    for (const timestampMs of [10, 30, 20]) await tiered.append({ timestampMs })
    await tiered.roll()
    await tiered.append({ timestampMs: 30 })
    expect(tiered.localStarts).toEqual([3, 3, 3])
    for (const target of [15, -3])
      expect(await lookUp(tiered, target)).toMatchObject({
        offset: 1,
        timestamp: 30,
        leaderEpoch: 0,
      })
    await tiered.append({ timestampMs: 40 })
    for (const target of [31, -3]) expect((await lookUp(tiered, target)).offset).toBe(4)
    expect(await lookUp(tiered, 41)).toMatchObject({ errorCode: 0, offset: -1 })
  })

  test('shutdown completes a lookup that is waiting for the store', async () => {
    await using tiered = await filledPartition()
    delayReads(tiered, 60_000)
    tiered.cluster.clock.after(100, () => void tiered.manager.shutdown())
    expect(await lookUp(tiered, 0)).toMatchObject({
      errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
      elapsedMs: 100,
    })
  })

  test('fails or times out instead of returning a later, local record', async () => {
    const properties = { 'remote.list.offsets.request.timeout.ms': '700' }
    await using tiered = await filledPartition({ properties })
    tiered.intercept = unavailable
    expect((await lookUp(tiered, 0)).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
    await tiered.run()
    delayReads(tiered, 60_000)
    const errorCode = errorCodes.REQUEST_TIMED_OUT
    expect(await lookUp(tiered, 0)).toMatchObject({ errorCode, elapsedMs: 700 })
    expect(await lookUp(tiered, 0, 50)).toMatchObject({ errorCode, elapsedMs: 50 })
  })

  test.each([false, true])(
    'a lookup that races retention finds the first survivor; object deleted: %s (Redpanda 18097)',
    async isDeleted => {
      await using tiered = await filledPartition()
      delayReads(tiered, 1000)
      tiered.cluster.clock.after(1500, () => {
        void tiered.manager.recordDeletions.delete({ ...tiered.name, offset: 6, timeoutMs: 1000 })
        if (isDeleted) deleteFirstChunk(tiered)
      })
      expect(await lookUp(tiered, 0)).toMatchObject({ errorCode: 0, offset: 6 })
    },
  )
})

describe('ShareFetch', () => {
  async function joinGroup(tiered, reset: string) {
    const { cluster, topic } = tiered
    await cluster.addTopic(shareGroupStateTopic, [[2]])
    const resource = { resourceType: 'group', resourceName: groupId }
    cluster.controller.commit([
      { kind: 'config', ...resource, key: 'share.auto.offset.reset', value: reset },
    ])
    const share = new ShareCluster(cluster, topic)
    await share.administer('initialize')
    return share.member('a')
  }

  test.each(['earliest', 'by_duration:PT1H'])(
    'delivers remote records as they arrive, from %s',
    async reset => {
      await using tiered = await filledPartition()
      const member = await joinGroup(tiered, reset)
      delayReads(tiered, 20)
      const offsets = []
      while (offsets.length < 11) {
        const response = await timed(tiered, member.send({ maxWaitMs: 5000 }))
        expect(response.elapsedMs).toBeLessThan(200)
        offsets.push(...rangesOf(response).flatMap(([first, last]) => range(first, last + 1)))
      }
      expect(offsets).toEqual(range(0, 11))
    },
  )

  test('does not skip a missing object', async () => {
    await using tiered = await filledPartition()
    const member = await joinGroup(tiered, 'earliest')
    deleteFirstChunk(tiered)
    const response = await timed(tiered, member.send({ maxWaitMs: 500 }))
    expect(response.elapsedMs).toBe(500)
    expect(partitionsOf(response)).toMatchObject([
      { errorCode: errorCodes.KAFKA_STORAGE_ERROR, acquiredRecords: [] },
    ])
    await tiered.deleteRecords(2)
    expect(rangesOf(await timed(tiered, member.send()))).toEqual([[2, 3, 1]])
  })
})

test('on-demand retention counts remote records, and deletes none during an outage', async () => {
  await using tiered = await tieredPartition()
  await tiered.append({ timestampMs: 1 })
  await tiered.fill(1)
  await tiered.append()
  const expire = () => timed(tiered, tiered.manager.expire(tiered.topic.id, 0, 5000))
  tiered.intercept = unavailable
  expect((await expire()).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  tiered.intercept = () => {}
  await tiered.run()
  expect((await expire()).lowWatermark).toBe(1)
  await tiered.configure({ 'retention.bytes': String(3 * 170) })
  expect((await expire()).lowWatermark).toBe(4)
})

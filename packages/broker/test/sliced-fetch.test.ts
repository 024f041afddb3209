import { schedulerOf } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { permanentLease } from '@trimaran/replication'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { allowInternalErrors } from '@trimaran/test-support/internal-errors'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { ConsumerSessions } from '../src/fetch/consumer-sessions.ts'
import { partitionsOf } from './support/share-cluster.ts'
import { atEachYield, countReads, track } from './support/yield-points.ts'

const { NONE, NOT_LEADER_OR_FOLLOWER, OFFSET_OUT_OF_RANGE } = errorCodes
const batchBytes = batchOf(['a']).length
let cluster, topicCount

beforeEach(async () => {
  cluster = await TestCluster.start({ brokerCount: 2 })
  topicCount = 0
})
afterEach(() => cluster.stop())

/** Creates a topic with three partitions, which broker 1 leads. */
async function newTopic(replicas = [1]) {
  const name = `topic-${topicCount++}`
  const image = await cluster.addTopic(name, Array(3).fill(replicas))
  const client = cluster.client()
  const replica = index => cluster.broker(1).replicas.partition(image.id, index)
  const append = index => cluster.client().produce(name, batchOf(['a']), { index })
  const fetch = ({ indexes = [0, 1, 2], fetchOffset = 0, by = client, ...options } = {}) => {
    const partitions = indexes.map(partition => ({
      partition,
      fetchOffset,
      partitionMaxBytes: 1e6,
    }))
    const topics = [{ topic: name, partitions }]
    const limits = { maxWaitMs: 60_000, minBytes: 1, maxBytes: 1e6 }
    return by.call(apis.fetch, 12, { replicaId: -1, ...limits, topics, ...options })
  }
  return { name, image, client, replica, append, fetch }
}

const sizesOf = response => partitionsOf(response).map(({ records }) => records.length)
const codesOf = response => partitionsOf(response).map(({ errorCode }) => errorCode)

test.each([
  [255, 0],
  [256, 1],
])('a fetch of %i partitions queues %i jobs', async (count, jobCount) => {
  const { append, fetch } = await newTopic()
  await cluster.runSlices(append(0))
  const enqueue = vi.spyOn(schedulerOf(cluster.clock), 'enqueue')
  const wakeAt = vi.spyOn(cluster.clock, 'wakeAt')
  const response = fetch({ indexes: Array(count).fill(0) })
  expect(wakeAt.mock.calls.length > 0).toBe(jobCount > 0)
  expect(sizesOf(await cluster.runSlices(response))).toEqual(Array(count).fill(batchBytes))
  expect(enqueue).toHaveBeenCalledTimes(jobCount)
})

test.each(['idle', 'in memory', 'cold'])(
  'the work per event loop iteration does not grow with the partitions (%s)',
  async state => {
    const { replica, append, fetch } = await newTopic()
    if (state !== 'idle') await cluster.runSlices(append(0))
    if (state === 'cold')
      Object.assign(replica(0).log, { isInMemory: () => false, isCold: () => true })
    const { total, iterationMax } = await countReads(cluster, [replica(0)], 'highWatermark', () =>
      fetch({ indexes: Array(10_000).fill(0), maxWaitMs: 100, maxBytes: 10 * batchBytes }),
    )
    expect(total).toBeGreaterThan(30_000)
    expect(iterationMax).toBeLessThan(1500)
  },
)

test.each([0, 2])('an append to partition %i at any step wakes an idle fetch', async index => {
  const runCount = await atEachYield(cluster, async interleave => {
    const { append, fetch } = await newTopic()
    const { value } = await interleave(fetch, () => void append(index))
    expect(sizesOf(value)).toEqual([0, 0, 0].with(index, batchBytes))
  })
  expect(runCount).toBeGreaterThanOrEqual(15)
})

test('an append at any step wakes a fetch that has found too few records', async () => {
  await atEachYield(cluster, async interleave => {
    const { append, fetch } = await newTopic()
    await cluster.runSlices(append(1))
    const { value } = await interleave(
      () => fetch({ minBytes: batchBytes + 1 }),
      () => void append(0),
    )
    expect(value, 'the fetch still waits').toBeDefined()
    expect(sizesOf(value)).toEqual([batchBytes, batchBytes, 0])
  })
})

test('a fetch returns records that leave the tail cache at any step', async () => {
  await atEachYield(cluster, async interleave => {
    const { replica, append, fetch } = await newTopic()
    // The fetch is waiting when the records arrive, so it is already watching its partitions.
    cluster.clock.stepsPerSlice = 1
    const response = fetch()
    const { value } = await interleave(
      () => append(2).then(() => response),
      () => (replica(2).log.isInMemory = () => false),
    )
    expect(sizesOf(value)).toEqual([0, 0, batchBytes])
  })
})

test('a leader change at any step completes the fetch', async () => {
  await atEachYield(cluster, async interleave => {
    const { image, fetch } = await newTopic([1, 2])
    const partitions = [0, 1, 2].map(partition => ({
      partition,
      currentLeaderEpoch: 0,
      fetchOffset: 0,
      partitionMaxBytes: 1e6,
    }))
    const { value } = await interleave(
      () => fetch({ topics: [{ topic: image.name, partitions }] }),
      () => cluster.changePartition(image, 0, { leader: 2 }),
    )
    expect(codesOf(value)).toEqual([errorCodes.FENCED_LEADER_EPOCH, NONE, NONE])
  })
})

test('a replica that is replaced at any step does not leave the fetch waiting', async () => {
  await atEachYield(cluster, async interleave => {
    const { image, replica, append, fetch } = await newTopic()
    const original = replica(2)
    const outcome = await interleave(fetch, () => {
      for (const id of [2, 1])
        cluster.changePartition(image, 2, { replicas: [id], isr: [id], leader: id })
    })
    expect(replica(2)).not.toBe(original)
    await cluster.runSlices(append(2))
    await cluster.clock.run(0)
    expect(codesOf(outcome.value)).toHaveLength(3)
  })
})

test('records that are deleted at any step are returned in full or are out of range', async () => {
  const seen = new Set()
  await atEachYield(cluster, async interleave => {
    const { name, replica, append, fetch } = await newTopic()
    await cluster.runSlices(append(1))
    replica(1).log.isInMemory = () => false
    const topics = [{ name, partitions: [{ partitionIndex: 1, offset: 1 }] }]
    const { value } = await interleave(
      fetch,
      () => void cluster.client().call(apis.deleteRecords, 2, { topics, timeoutMs: 1000 }),
    )
    seen.add(`${codesOf(value)[1]}/${sizesOf(value)[1]}`)
  })
  expect([...seen]).toEqual([`${OFFSET_OUT_OF_RANGE}/0`, `${NONE}/${batchBytes}`])
})

test('a leader that is replaced after its step reports no offset as out of range', async () => {
  permanentLease.isRequired = true
  onTestFinished(() => void (permanentLease.isRequired = false))
  const { purgatory } = cluster.broker(1).replicas.reads
  const codesDuringReads = new Set()
  await atEachYield(cluster, async interleave => {
    const { image, fetch } = await newTopic([1, 2])
    let isReading = false
    const { value } = await interleave(
      () => fetch({ fetchOffset: 5 }),
      () => {
        isReading = purgatory.size > 0
        cluster.changePartition(image, 0, { leader: 2 })
      },
    )
    if (isReading) codesDuringReads.add(codesOf(value)[0])
  })
  expect([...codesDuringReads]).toEqual([errorCodes.OFFSET_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER])
})

test.each(['maxBytes', 'the reservation'])('%s limits all steps together', async limit => {
  const limitBytes = 2.5 * batchBytes
  await atEachYield(cluster, async interleave => {
    const { client, append, fetch } = await newTopic()
    for (const index of [1, 2]) await cluster.runSlices(append(index))
    let heldBytes = 0
    client.connection.recordRoom = {
      reserve: bytes => (heldBytes = limit === 'maxBytes' ? bytes : Math.floor(limitBytes)),
      keep: bytes => (heldBytes = bytes),
    }
    const { value } = await interleave(
      () => fetch(limit === 'maxBytes' ? { maxBytes: Math.floor(limitBytes) } : {}),
      () => [0, 1, 2].map(append),
    )
    const sizeBytes = sizesOf(value).reduce((sum, each) => sum + each)
    expect([sizeBytes, heldBytes]).toEqual([2 * batchBytes, 2 * batchBytes])
  })
})

test('memory that becomes available at any step wakes the fetch', async () => {
  await atEachYield(cluster, async interleave => {
    const { name, client, fetch } = await newTopic()
    await cluster.runSlices(client.produce(name, batchOf(['a'.repeat(20_000)])))
    let isAvailable = false
    let notify = null
    client.connection.recordRoom = {
      reserve: (bytes, _, onAvailable) => (isAvailable ? bytes : ((notify = onAvailable), 0)),
      keep: () => (notify = null),
    }
    const { value } = await interleave(fetch, () => {
      isAvailable = true
      notify?.()
    })
    expect(sizesOf(value)[0]).toBeGreaterThan(20_000)
  })
})

test('a fetch whose client leaves at any step stops, and retains nothing', async () => {
  const holders = new Set()
  await atEachYield(cluster, async interleave => {
    const { client, replica, fetch } = await newTopic()
    const held = new Set()
    client.connection.partialResponses = {
      hold: job => void [held.add(job), holders.add(job.constructor.name)],
      release: job => held.delete(job),
    }
    const { error } = await interleave(fetch, () => client.connection.close())
    expect(error.message).toBe('the client has disconnected')
    expect([held.size, cluster.broker(1).replicas.reads.purgatory.size]).toEqual([0, 0])
    for (const index of [0, 1, 2]) expect(replica(index).waiters?.fetchWatches() ?? []).toEqual([])
  })
  expect([...holders]).toEqual(['RequestJob', 'FetchJob'])
})

test.each([255, 256])(
  'an internal error in a fetch of %i partitions closes only its connection',
  async count => {
    allowInternalErrors(/a bug/)
    const { replica, append, fetch } = await newTopic()
    await cluster.runSlices(append(0))
    replica(0).log.fetch = () => {
      throw new TypeError('a bug')
    }
    const outcome = track(fetch({ indexes: Array(count).fill(0) }))
    await cluster.clock.run(0)
    expect(outcome.error?.message).toBe('internal error while handling the request')
    expect(cluster.broker(1).replicas.reads.purgatory.size).toBe(0)
  },
)

test.each(['closes', 'continues', 'disconnects'])(
  'a session has all of an update or is closed, if at any step its client %s',
  async action => {
    const seen = new Set()
    const sessionFetch = vi.spyOn(ConsumerSessions.prototype, 'fetch')
    onTestFinished(() => sessionFetch.mockRestore())
    const cachedPartitionCount = () => sessionFetch.mock.contexts[0].partitionCount
    await atEachYield(cluster, async interleave => {
      const { client, fetch } = await newTopic()
      const atOnce = { maxWaitMs: 0, by: cluster.client() }
      const { sessionId } = await fetch({ ...atOnce, indexes: [0], sessionEpoch: 0 })
      const inSession = (sessionEpoch, indexes = []) => ({ indexes, sessionId, sessionEpoch })
      const indexes = [1, 2, 3, 4, 5]
      let other
      await interleave(
        () => fetch({ maxWaitMs: 0, ...inSession(1, indexes) }),
        () => {
          if (action === 'disconnects') client.connection.close()
          else other = fetch({ ...atOnce, ...inSession(action === 'closes' ? -1 : 2) })
        },
      )
      const overlapping = await other
      const errorCode = overlapping?.errorCode
      // Three of the added partitions do not exist, so every complete response lists them.
      const unknownCount = errorCode === NONE ? codesOf(overlapping).filter(Boolean).length : 0
      const count = cachedPartitionCount()
      seen.add(action === 'continues' ? `${errorCode}/${unknownCount}/${count}` : count)
      await fetch({ ...atOnce, ...inSession(-1) })
      expect(cachedPartitionCount()).toBe(0)
    })
    const expected = {
      closes: [0],
      continues: [`${errorCodes.INVALID_FETCH_SESSION_EPOCH}/0/6`, `${NONE}/3/6`],
      disconnects: [1, 0, 6],
    }
    expect([...seen]).toEqual(expected[action])
  },
)

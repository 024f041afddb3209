import { expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import { replicaConfig, topicId } from '@trimaran/test-support/replication/replica-cluster'
import { LinkedReplicas } from './support/linked-replicas.ts'

const mebibyte = 1024 * 1024

/** The follower starts to copy a backlog in partitions 1 to `partitionCount`. */
async function catchingUp(options, partitionCount, batchCount, batchBytes) {
  const cluster = await LinkedReplicas.started(options, partitionCount)
  const partitions = Array.from({ length: partitionCount }, (_, index) => index + 1)
  for (let index = 0; index < batchCount; index++)
    void cluster.write(partitions[index % partitionCount], batchBytes)
  await cluster.clock.run(10)
  for (const partition of partitions) cluster.addFollower(partition)
  const sizeAt = id => partitions.reduce((sum, each) => sum + cluster.log(id, each).sizeBytes, 0)
  return { cluster, sizeAt }
}

async function longestWriteMs(cluster, count, intervalMs) {
  const latencies = Array.from({ length: count }, () => Infinity)
  for (let index = 0; index < count; index++) {
    void cluster.write(0, 100).then(ms => (latencies[index] = ms))
    await cluster.clock.run(intervalMs)
  }
  await cluster.clock.run(1_000)
  return Math.max(...latencies)
}

const sessionCount = cluster => new Set(cluster.requests.map(each => each.sessionId)).size

test.each([1, 24])('a catch-up of %i partitions fills 500 Mbit/s at 80 ms', async count => {
  const { cluster, sizeAt } = await catchingUp({ megabits: 500 }, count, 1_200, 64_000)
  await cluster.clock.run(1_200)
  const before = sizeAt(2)
  await cluster.clock.run(5 * 80)
  expect((sizeAt(2) - before) / 5).toBeGreaterThan(0.9 * 80 * cluster.bytesPerMs)
  await cluster.clock.run(2_000)
  expect(sizeAt(2)).toBe(sizeAt(1))
  expect(cluster.sentBytes).toBe(sizeAt(1) + cluster.log(1).sizeBytes)
})

test.each([1, 7, 60, 140, 517, 3_300])(
  'an acks=all write takes one round trip, %i ms after the previous one',
  async intervalMs => {
    const cluster = await LinkedReplicas.started()
    expect(await longestWriteMs(cluster, intervalMs < 10 ? 300 : 40, intervalMs)).toBeLessThan(86)
    expect(sessionCount(cluster)).toBe(1)
  },
)

test('the follower learns the high watermark 50 ms and one message after the commit', async () => {
  const cluster = await LinkedReplicas.started()
  void cluster.write(0, 100)
  await cluster.clock.run(80 + 50 + 40 + 3)
  expect(cluster.replica(2).highWatermark).toBe(2)
})

test('the depth follows the round trip, and an idle pipeline costs no more fetches', async () => {
  const cluster = await LinkedReplicas.started({ roundTripMs: 0.2 })
  for (const [roundTripMs, depth] of [
    [0.2, 1],
    [79, 40],
    [0.2, 1],
  ]) {
    cluster.roundTripMs = roundTripMs
    await cluster.clock.run(30_000)
    cluster.requests.length = 0
    await cluster.clock.run(10_000)
    expect(cluster.requests.length).toBeLessThanOrEqual(20)
    expect(cluster.requests.at(-1).pipeline.depth).toBe(depth)
  }
})

test('small responses that wait for a busy CPU on a local link start no pipelining', async () => {
  const cluster = await LinkedReplicas.started({ roundTripMs: 0.2 })
  cluster.roundTripMs = 10
  await longestWriteMs(cluster, 100, 20)
  expect(cluster.requests.at(-1).pipeline.depth).toBe(1)
})

test.each([
  [20, false],
  [80, true],
])('if large responses on a short link take %i ms, pipelining is %s', async (ms, expected) => {
  const { cluster } = await catchingUp({ roundTripMs: 0.2 }, 1, 1_200, 64_000)
  cluster.roundTripMs = ms
  await cluster.clock.run(1_300)
  expect(cluster.requests.at(-1).pipeline.depth > 1).toBe(expected)
})

test.each([
  [30, 0.2, 16_000],
  [30, 80, 1_000_000],
  [5, 0.2, 1_000_000],
  [5, 80, 16_000],
])(
  'at %i Mbit/s and %d ms, small writes do not wait for a backlog of batches of %i bytes',
  async (megabits, roundTripMs, batchBytes) => {
    const batchCount = Math.ceil((megabits * 125 * 10_000) / batchBytes)
    const { cluster, sizeAt } = await catchingUp(
      { megabits, roundTripMs },
      20,
      batchCount,
      batchBytes,
    )
    expect(await longestWriteMs(cluster, 100, 90)).toBeLessThan(500)
    expect(sizeAt(2)).toBeGreaterThan(0.75 * 10_000 * cluster.bytesPerMs)
  },
)

test('small writes do not wait for the backlog of other in-sync partitions', async () => {
  const { cluster } = await catchingUp({ megabits: 5 }, 20, 0, 0)
  await cluster.clock.run(1_000)
  for (let index = 0; index < 400; index++) void cluster.write(1 + (index % 20), 16_000)
  await cluster.clock.run(100)
  expect(await longestWriteMs(cluster, 50, 90)).toBeLessThan(900)
})

test('replication continues with a budget of zero', async () => {
  const { cluster, sizeAt } = await catchingUp({ pendingWriteBytesMax: 0 }, 1, 5, 1_000)
  await cluster.clock.run(3_000)
  expect(sizeAt(2)).toBe(sizeAt(1))
})

test.each([
  [[], 30e6],
  [['*'], 8e6],
])('with throttled leaders %j and no rate, a catch-up exceeds %i B/s', async (listed, rate) => {
  const throttledReplicas = { leader: new Set(listed), follower: new Set() }
  const topic = () => ({ ...replicaConfig({}, 1).topic(), throttledReplicas })
  const { cluster, sizeAt } = await catchingUp({ megabits: 500, topic }, 1, 4_000, 16_000)
  await cluster.clock.run(1_200)
  const before = sizeAt(2)
  await cluster.clock.run(400)
  expect((sizeAt(2) - before) / 0.4).toBeGreaterThan(rate)
})

test('writes take one round trip from the first one after an election', async () => {
  const cluster = await LinkedReplicas.started()
  cluster.elect(1, 0)
  await cluster.clock.run(5_000)
  expect(await longestWriteMs(cluster, 2, 5)).toBeLessThan(86)
})

test('a write is acknowledged while the disk writes of later responses are pending', async () => {
  const { cluster } = await catchingUp({ roundTripMs: 20 }, 8, 0, 0)
  const { clock } = cluster
  await clock.run(2_000)
  const writes = []
  for (let index = 0; index < 300; index++) {
    clock.wakeAt(clock.monotonicMs() + 5, cluster.node(2).disk.hold('writes'))
    writes.push(cluster.write(index % 9, 100))
    await clock.run(1)
  }
  await clock.run(1_000)
  expect(Math.max(...(await Promise.all(writes)))).toBeLessThan(33)
})

test('file reads of in-sync partitions do not queue behind those of a catch-up', async () => {
  const cluster = await LinkedReplicas.started({ megabits: 30 }, 45)
  const all = Array.from({ length: 45 }, (_, index) => index + 1)
  const [inSync, behind] = [all.slice(0, 5), all.slice(5)]
  for (const partition of behind) void cluster.write(partition, 1e6)
  for (const partition of inSync) cluster.addFollower(partition)
  await cluster.clock.run(2_000)
  for (const partition of all) cluster.log(1, partition).isInMemory = () => false
  for (const partition of behind) cluster.addFollower(partition)
  await cluster.clock.run(2_500)
  const writes = inSync.map(partition => cluster.write(partition, 100))
  await cluster.clock.run(3_000)
  expect(Math.max(...(await Promise.all(writes)))).toBeLessThan(500)
})

test('records in flight and unwritten stay within the budget when the disk stalls', async () => {
  const budget = { pendingWriteBytesMax: 2 * mebibyte }
  const { cluster, sizeAt } = await catchingUp(budget, 1, 400, 64_000)
  await cluster.clock.run(1_000)
  const written = { bytes: sizeAt(2), offset: cluster.log(2, 1).logEndOffset }
  const endWrites = cluster.node(2).disk.hold('writes')
  await cluster.clock.run(3_000)
  expect(cluster.sentBytes - written.bytes).toBeGreaterThan(2 * mebibyte)
  expect(cluster.sentBytes - written.bytes).toBeLessThan(3 * mebibyte)
  expect(cluster.replica(1, 1).followers[0].logEndOffset).toBe(written.offset)
  endWrites()
  await cluster.clock.run(3_000)
  expect(sizeAt(2)).toBe(sizeAt(1))
})

test('a follower that always has a pending write acknowledges exactly what is written', async () => {
  const cluster = await LinkedReplicas.started()
  const endWrites = []
  for (let index = 0; index < 3; index++) {
    endWrites.push(cluster.node(2).disk.hold('writes'))
    void cluster.write(0, 100)
    await cluster.clock.run(200)
  }
  expect([cluster.log(2).logEndOffset, cluster.replica(1).highWatermark]).toEqual([4, 1])
  endWrites[0]()
  await cluster.clock.run(200)
  expect(cluster.replica(1).highWatermark).toBe(2)
})

test.each(['replicaFetchMaxBytes', 'replicaFetchResponseMaxBytes'])(
  '%s limits each response',
  async name => {
    const { cluster, sizeAt } = await catchingUp({ [name]: 50_000 }, 1, 300, 10_000)
    await cluster.clock.run(2_000)
    expect(sizeAt(2)).toBe(sizeAt(1))
    expect(Math.max(...cluster.responseSizes)).toBeLessThanOrEqual(50_000)
  },
)

test('a pipeline that loses all its messages times out as quickly as one fetch', async () => {
  const cluster = await LinkedReplicas.started()
  cluster.intercept = () => null
  await cluster.clock.run(2_600)
  expect(sessionCount(cluster)).toBe(2)
})

test('the leader stops sending a partition whose records the follower rejects', async () => {
  const { cluster, sizeAt } = await catchingUp({ megabits: 30 }, 1, 1_000, 16_000)
  await cluster.clock.run(1_000)
  cluster.intercept = envelope => {
    for (const { records } of envelope.body.partitions) if (records?.length) records[100] ^= 1
    return envelope
  }
  await cluster.clock.run(5_000)
  expect(cluster.sentBytes - sizeAt(2)).toBeLessThan(4_000_000)
})

test.each([1, 2, 3, 4, 5, 6])(
  'lost messages, corrupt records and elections leave no gap or duplicate (seed %i)',
  async seed => {
    const random = new Prng(seed)
    const { cluster, sizeAt } = await catchingUp({ megabits: 10 }, 3, 12, 300_000)
    cluster.intercept = envelope => {
      for (const { records } of envelope.body.partitions)
        if (records?.length > 100 && random.chance(1, 40)) records[100] ^= 1
      return random.chance(1, 400) ? null : envelope
    }
    for (let step = 0; step < 400; step++) {
      const partition = random.between(1, 3)
      void cluster.write(partition, random.pick([200, 20_000]))
      if (random.chance(1, 50)) cluster.elect(1, partition)
      if (random.chance(1, 20))
        cluster.commit({ kind: 'partitionChange', topicId, partition, isr: [1] })
      if (random.chance(1, 50)) cluster.roundTripMs = random.pick([0.2, 10, 80])
      const endWrites = cluster.node(2).disk.hold('writes')
      await cluster.clock.run(random.between(1, 60))
      const { logEndOffset } = cluster.replica(1, partition).followers[0]
      expect(logEndOffset).toBeLessThanOrEqual(cluster.log(2, partition).writtenEndOffset)
      endWrites()
    }
    cluster.intercept = envelope => envelope
    await cluster.clock.run(10_000)
    expect(sizeAt(2)).toBe(sizeAt(1))
    for (const partition of [1, 2, 3]) {
      expect(cluster.replica(1, partition).isr).toEqual([1, 2])
      expect(cluster.replica(2, partition).highWatermark).toBe(
        cluster.log(1, partition).logEndOffset,
      )
    }
  },
)

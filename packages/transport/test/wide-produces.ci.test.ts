import { errorCodes, readBatchHeader } from '@trimaran/protocol'
import { batchOf, topicId, watch } from '@trimaran/test-support/replication/replica-cluster'
import { expect, test } from 'vitest'
import { LinkedReplicas } from './support/linked-replicas.ts'

const partitionCount = 400

/** Appends one record to every partition except 0. */
async function afterWideProduce({
  count = partitionCount,
  isPaced = false,
  timeoutMs = 20_000,
  ...options
}) {
  const cluster = new LinkedReplicas(options)
  await cluster.start(Array.from({ length: 1 + count }, () => [1, 2]))
  await cluster.clock.run(3_000)
  const responses: number[][] = []
  cluster.intercept = envelope => {
    const results = envelope.body.partitions.filter(each => each.records?.length > 0)
    if (results.length > 0) responses.push(results.map(each => each.partition))
    return envelope
  }
  const { produces } = cluster.node(1).manager
  const send = () => {
    const open = produces.begin({ acks: -1, timeoutMs }, count, {})
    const appendAll = async () => {
      for (let partition = 1; partition <= count; partition++) {
        if (isPaced) for (let wait; (wait = open.window.nextWait());) await wait
        const batch = batchOf(1)
        produces.appendTo(open, { topicId, partition, batch, header: readBatchHeader(batch, 0) })
      }
      return new Promise(onResults => produces.finish(open, { onResults }))
    }
    return { open, results: watch(appendAll()) }
  }
  const { open, results } = send()
  const acknowledgedCount = () => results.value?.filter(each => each.errorCode === 0).length
  return { cluster, responses, acknowledgedCount, open, results, send }
}

test('a small write is replicated with the next chunk of a wide produce', async () => {
  const { cluster, responses, acknowledgedCount } = await afterWideProduce({ roundTripMs: 1 })
  void cluster.write(0, 100)
  await cluster.clock.run(20)
  expect(responses[0]).toContain(0)
  expect(Math.max(...responses.map(each => each.length))).toBe(65)
  expect(acknowledgedCount()).toBe(partitionCount)
})

test.each([
  ['on a long link', { roundTripMs: 80 }, 100],
  [
    'if a chunk is below replica.fetch.min.bytes',
    { roundTripMs: 1, replicaFetchMinBytes: partitionCount * batchOf(1).length },
    10,
  ],
])('chunks do not delay a wide produce %s', async (_, options, durationMs) => {
  const { cluster, acknowledgedCount } = await afterWideProduce(options)
  await cluster.clock.run(durationMs)
  expect(acknowledgedCount()).toBe(partitionCount)
})

/** The delay is due to load and not distance, so the pipeline stays shallow. */
function overloadFollower(cluster) {
  const { intercept } = cluster
  cluster.roundTripMs = 400
  cluster.intercept = envelope => {
    if (envelope.body.pipeline?.waitedUs >= 0) envelope.body.pipeline.waitedUs += 399_000
    return intercept(envelope)
  }
}

test('a follower that fetches rarely gets eight chunks at a time after a second', async () => {
  const options = { roundTripMs: 1, count: 800 }
  const { cluster, responses, acknowledgedCount } = await afterWideProduce(options)
  overloadFollower(cluster)
  await cluster.clock.run(2_100)
  expect(responses.map(each => each.length)).toEqual([64, 64, 64, 512, 96])
  expect(acknowledgedCount()).toBe(800)
})

test('with acks=all, the leader stays at most four chunks ahead of a busy follower', async () => {
  const options = { roundTripMs: 1, count: 800, isPaced: true }
  const { cluster, responses, acknowledgedCount, open } = await afterWideProduce(options)
  overloadFollower(cluster)
  for (let elapsedMs = 0; elapsedMs < 6_000; elapsedMs += 100) {
    await cluster.clock.run(100)
    expect(open.count - responses.flat().length).toBeLessThanOrEqual(4 * 64)
  }
  expect(acknowledgedCount()).toBe(800)
})

test('the limit on uncommitted chunks costs no round trip on a long link', async () => {
  const options = { roundTripMs: 80, count: 800, isPaced: true }
  const { cluster, open } = await afterWideProduce(options)
  await cluster.clock.run(40)
  expect(open.count).toBe(800)
})

test('a follower that has stopped fetching delays one request by 5 s, and not the next', async () => {
  const options = { roundTripMs: 1, count: 800, isPaced: true }
  const { cluster, open, send } = await afterWideProduce(options)
  cluster.intercept = () => null
  await cluster.clock.run(4_900)
  expect(open.count).toBe(4 * 64)
  await cluster.clock.run(200)
  expect(open.count).toBe(800)
  const next = send()
  await cluster.clock.run(100)
  expect(next.open.count).toBe(800)
})

test("the waits for commits take at most half of the request's timeout, and count against it", async () => {
  const options = { roundTripMs: 1, count: 800, isPaced: true, timeoutMs: 2_000 }
  const { cluster, open, results } = await afterWideProduce(options)
  cluster.intercept = () => null
  await cluster.clock.run(1_100)
  expect(open.count).toBe(800)
  await cluster.clock.run(800)
  expect(results.value).toBeUndefined()
  await cluster.clock.run(200)
  expect(results.value.at(-1).errorCode).toBe(errorCodes.REQUEST_TIMED_OUT)
})

test("the time of the local appends does not count against the request's timeout", async () => {
  const cluster = new LinkedReplicas({ roundTripMs: 1 })
  await cluster.start([[1, 2]])
  await cluster.clock.run(3_000)
  cluster.intercept = () => null
  const { produces } = cluster.node(1).manager
  const open = produces.begin({ acks: -1, timeoutMs: 2_000 }, partitionCount, {})
  const batch = batchOf(1)
  produces.appendTo(open, { topicId, partition: 0, batch, header: readBatchHeader(batch, 0) })
  await cluster.clock.run(2_500)
  const results = watch(new Promise(onResults => produces.finish(open, { onResults })))
  await cluster.clock.run(1_900)
  expect(results.value).toBeUndefined()
  await cluster.clock.run(200)
  expect(results.value[0].errorCode).toBe(errorCodes.REQUEST_TIMED_OUT)
})

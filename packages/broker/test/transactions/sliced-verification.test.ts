import { setImmediate } from 'node:timers/promises'
import { apis, errorCodes } from '@trimaran/protocol'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { atEachYield, countReads, track } from '../support/yield-points.ts'

const { NONE, INVALID_TXN_STATE } = errorCodes
const producer = { producerId: 1, producerEpoch: 0 }
let cluster, topicCount, transactions, replicas

beforeEach(async () => {
  cluster = await TestCluster.start({ brokerCount: 2 })
  ;({ transactions, replicas } = cluster.broker(1))
  topicCount = 0
})
afterEach(() => cluster.stop())

async function newTopic() {
  const topic = await cluster.addTopic(`topic-${topicCount++}`, Array(3).fill([1]))
  const client = cluster.client()
  const send = async (indexes = [0, 1, 2], acks = 1) => {
    const records = batchOf(['a'], { ...producer, baseSequence: 0, isTransactional: true })
    const topicData = [
      { name: topic.name, partitionData: indexes.map(index => ({ index, records })) },
    ]
    const request = { transactionalId: 't', acks, timeoutMs: 1000, topicData }
    const { responses } = await client.call(apis.produce, 11, request)
    return responses[0].partitionResponses.map(({ errorCode }) => errorCode)
  }
  return { topic, client, send, replica: index => replicas.partition(topic.id, index) }
}

test('the work per event loop iteration does not grow with the partitions', async () => {
  const { send, replica } = await newTopic()
  let callCount = 0
  transactions.addPartitions = async ({ partitions }) => {
    callCount++
    return partitions.map(() => INVALID_TXN_STATE)
  }
  const { total, iterationMax, response } = await countReads(
    cluster,
    [replica(0)],
    'producer',
    () => send(Array(5000).fill(0)),
  )
  expect([callCount, new Set(response)]).toEqual([1, new Set([INVALID_TXN_STATE])])
  expect(total).toBeGreaterThanOrEqual(15_000)
  expect(iterationMax).toBeLessThan(1000)
})

// An unhandled rejection stops the node.
test('a wide produce that fails with acks=0 closes only its connection', async () => {
  const { send, replica } = await newTopic()
  transactions.addPartitions = async ({ partitions }) => partitions.map(() => INVALID_TXN_STATE)
  const onUnhandled = vi.fn<() => void>()
  process.on('unhandledRejection', onUnhandled)
  onTestFinished(() => void process.off('unhandledRejection', onUnhandled))
  // Only reads of producer state take time, so the response fails before verification has ended.
  const { clock } = cluster
  clock.stepsPerSlice = undefined
  replica(0).producer = () => void (clock.nowMs += 0.1)
  const outcome = track(send(Array(256).fill(0), 0))
  // Node reports an unhandled rejection only between real event loop iterations.
  do await setImmediate()
  while (clock.runIteration())
  expect(outcome.error?.message).toContain('produce with acks 0 failed')
  expect(onUnhandled).not.toHaveBeenCalled()
})

test('a transaction that ends at any step is not reopened by its late batch', async () => {
  const seen = new Set()
  await atEachYield(cluster, async interleave => {
    const { topic, send, replica } = await newTopic()
    let isOngoing = true
    transactions.addPartitions = async ({ partitions }) =>
      partitions.map(() => (isOngoing ? NONE : INVALID_TXN_STATE))
    const abort = { ...producer, coordinatorEpoch: 0, isCommit: false, transactionVersion: 0 }
    const { value } = await interleave(send, () => {
      isOngoing = false
      for (const index of [0, 1, 2]) void replicas.markers.append(topic.id, index, abort)
    })
    for (const index of [0, 1, 2])
      expect(replica(index).lastStableOffset).toBe(replica(index).logEndOffset)
    seen.add(value.filter(errorCode => errorCode === NONE).length)
  })
  expect([...seen]).toEqual([0, 1, 2, 3])
})

test('a guard from an earlier leader epoch opens no transaction', async () => {
  const seen = new Set()
  await atEachYield(cluster, async interleave => {
    const { topic, send, replica } = await newTopic()
    let isVerified = false
    transactions.addPartitions = async ({ partitions }) => {
      isVerified = true
      return partitions.map(() => NONE)
    }
    let isBeforeAppend = false
    const { value } = await interleave(send, () => {
      isBeforeAppend = isVerified && replica(2).logEndOffset === 0
      cluster.changePartition(topic, 2, { leader: 1 })
    })
    if (isBeforeAppend) seen.add(`${value[2] === NONE}/${replica(2).logEndOffset}`)
  })
  expect([...seen]).toEqual(['false/0'])
})

test('the coordinator is not called after the client has left at any step', async () => {
  const closedAtCall = new Set()
  await atEachYield(cluster, async interleave => {
    const { client, send } = await newTopic()
    transactions.addPartitions = async ({ partitions }) => {
      closedAtCall.add(client.connection.closed)
      return partitions.map(() => NONE)
    }
    await interleave(send, () => client.connection.close())
  })
  expect([...closedAtCall]).toEqual([false])
})

import { must, Prng } from '@trimaran/common'
import { consumerOffsetsTopic } from '@trimaran/metadata'
import { apis, errorCodes, type OutgoingRequestOf } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import { topicOffsets } from './support/group-client.ts'
import { responseOf, producerOn, transactionCluster } from './support/transaction-cluster.ts'

const { NONE, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes
type Change = Partial<OutgoingRequestOf<typeof apis.txnOffsetCommit>>

/**
 * Broker 1 coordinates the transaction. Broker 2 coordinates the group, until `failOver` moves it
 * to broker 3.
 */
async function started(properties: Record<string, string> = {}) {
  const { cluster } = await transactionCluster(properties)
  const { id: topicId } = await cluster.addTopic(consumerOffsetsTopic, [[2, 3]])
  await cluster.clock.run(1000)
  const { identity } = await producerOn(cluster, 't')
  let leader = 2
  let client = cluster.client(leader)
  const named = () => ({ transactionalId: 't', groupId: 'g', ...identity })
  const send = async (version: number, offset: number, change: Change = {}) => {
    const topics = [topicOffsets(cluster, 'orders', offset)]
    const request = { ...named(), memberId: '', groupInstanceId: null, topics, ...change }
    const response = await client.call(apis.txnOffsetCommit, version, request)
    return response.topics.flatMap(topic => topic.partitions.map(each => each.errorCode))
  }
  const groups = () => cluster.broker(leader).groups
  return {
    cluster,
    identity,
    groups,
    send,
    stage: (...request: Parameters<typeof send>) => responseOf(cluster, send(...request)),
    add: () => responseOf(cluster, cluster.client(1).call(apis.addOffsetsToTxn, 3, named())),
    hosted: () => must(cluster.broker(leader).replicas.partition(topicId, 0), 'the partition'),
    async end(version: number, committed: boolean): Promise<void> {
      const request = { ...named(), committed }
      const ended = await responseOf(cluster, cluster.client(1).call(apis.endTxn, version, request))
      expect(ended.errorCode).toBe(NONE)
      if (version >= 5) identity.producerEpoch = ended.producerEpoch
    },
    async fetched(partition = 0, requireStable = true) {
      const topics = [{ name: 'orders', partitionIndexes: [partition] }]
      const response = await client.call(apis.offsetFetch, 7, {
        groupId: 'g',
        topics,
        requireStable,
      })
      const { errorCode, committedOffset } = must(response.topics[0]?.partitions[0], 'a response')
      return errorCode === errorCodes.UNSTABLE_OFFSET_COMMIT ? 'unstable' : committedOffset
    },
    async failOver(afterMs = 1000): Promise<void> {
      leader = leader === 2 ? 3 : 2
      client = cluster.client(leader)
      cluster.controller.commit([{ kind: 'partitionChange', topicId, partition: 0, leader }])
      await cluster.clock.run(afterMs)
    },
  }
}

const abort = { isCommit: false, coordinatorEpoch: 0, transactionVersion: 0 }

test.each([0, 1, 2, 3, 4, 5, 6])(
  'offsets of TxnOffsetCommit v%i count after a commit and not after an abort',
  async version => {
    const { add, stage, end, fetched } = await started()
    for (const [offset, committed] of [
      [7, true],
      [8, false],
    ] as const) {
      if (version < 5) await add()
      expect(await stage(version, offset)).toEqual([NONE])
      expect(await fetched()).toBe('unstable')
      await end(Math.min(version, 5), committed)
      expect(await fetched()).toBe(7)
    }
  },
)

test('v6 reports unknown topic IDs and groups with their own errors', async () => {
  const { cluster, stage } = await started()
  const unknown = { ...topicOffsets(cluster, 'orders', 7), topicId: 'unknownAAAAAAAAAAAAAAA' }
  expect(await stage(6, 7, { topics: [unknown] })).toEqual([errorCodes.UNKNOWN_TOPIC_ID])
  expect(await stage(6, 7, { generationId: 1 })).toEqual([errorCodes.GROUP_ID_NOT_FOUND])
  expect(await stage(5, 7, { generationId: 1 })).toEqual([errorCodes.ILLEGAL_GENERATION])
})

test('a commit outside the transaction, or of a fenced producer, writes nothing', async () => {
  const { cluster, stage, hosted } = await started()
  expect(await stage(3, 7)).toEqual([INVALID_TXN_STATE])
  expect(await stage(4, 7)).toEqual([errorCodes.TRANSACTION_ABORTABLE])
  expect(await stage(5, 7, { transactionalId: 'other' })).toEqual([
    errorCodes.INVALID_PRODUCER_ID_MAPPING,
  ])
  expect(await stage(5, 7, { groupId: '' })).toEqual([errorCodes.INVALID_GROUP_ID])
  await producerOn(cluster, 't')
  expect(await stage(5, 7)).toEqual([INVALID_PRODUCER_EPOCH])
  expect(hosted().logEndOffset).toBe(0)
})

test('unknown topics and partitions fail individually', async () => {
  const { cluster, stage } = await started()
  const topics = [
    topicOffsets(cluster, 'none', 7),
    ...[-1, 9, 1].map(partition => topicOffsets(cluster, 'orders', 7, partition)),
  ]
  expect(await stage(5, 0, { topics })).toEqual([
    ...Array(3).fill(UNKNOWN_TOPIC_OR_PARTITION),
    NONE,
  ])
})

test('the offsets of a producer that vanished are stable again after its timeout, and it is fenced', async () => {
  const { cluster, stage, fetched, failOver } = await started()
  await stage(5, 7)
  await failOver()
  expect(await fetched()).toBe('unstable')
  await cluster.clock.run(71_000)
  expect(await fetched()).toBe(-1)
  expect(await stage(5, 8)).toEqual([INVALID_PRODUCER_EPOCH])
})

test('a marker that overtakes the verification keeps the offsets out (KAFKA-14884)', async () => {
  const { cluster, identity, groups, add, send, fetched } = await started()
  await add()
  const late = send(3, 7)
  void groups().writeMarker(0, { ...identity, ...abort })
  expect(await responseOf(cluster, late)).toEqual([INVALID_TXN_STATE])
  expect(await fetched()).toBe(-1)
})

test('a commit that needs no verification waits behind one of its connection that does', async () => {
  const { cluster, stage, send, end, fetched } = await started()
  const other = await producerOn(cluster, 'other')
  await stage(5, 6)
  await responseOf(
    cluster,
    Promise.all([send(5, 7, { transactionalId: 'other', ...other.identity }), send(5, 8)]),
  )
  await end(5, true)
  await other.commit()
  expect(await fetched()).toBe(8)
})

test('a rejected marker returns the producer state, and leaves the offsets pending', async () => {
  const { cluster, identity, groups, stage, end, fetched } = await started()
  await end(5, false)
  await stage(5, 7)
  const stale = groups().writeMarker(0, { ...identity, ...abort, producerEpoch: 0 })
  expect(await responseOf(cluster, stale)).toMatchObject({
    errorCode: INVALID_PRODUCER_EPOCH,
    producer: { producerEpoch: 1, hasOpenTransaction: true },
  })
  expect(await fetched()).toBe('unstable')
})

test('a loading coordinator returns COORDINATOR_LOAD_IN_PROGRESS only to clients that support it', async () => {
  const { cluster, stage, failOver, send } = await started()
  await stage(5, 7)
  const loaded = failOver()
  expect(await Promise.all([send(1, 8), send(2, 8)])).toEqual([
    [errorCodes.COORDINATOR_NOT_AVAILABLE],
    [errorCodes.COORDINATOR_LOAD_IN_PROGRESS],
  ])
  await loaded
  expect(await responseOf(cluster, send(2, 8))).toEqual([NONE])
})

test('offsets that the partition aborts for a newer epoch are gone, before and after a load', async () => {
  const { cluster, stage, end, fetched, failOver } = await started({
    'transaction.partition.verification.enable': 'false',
  })
  // Without verification the coordinator does not know of this commit, so its abort sends no
  // marker.
  expect(await stage(3, 7)).toEqual([NONE])
  await end(5, false)
  expect(await fetched()).toBe('unstable')
  await stage(5, 0, { topics: [topicOffsets(cluster, 'orders', 8, 1)] })
  await end(5, true)
  expect([await fetched(0), await fetched(1)]).toEqual([-1, 8])
  await failOver()
  expect([await fetched(0), await fetched(1)]).toEqual([-1, 8])
})

test.each([1, 2, 3])(
  'the cleaner and a failover change no offset, pending or not (seed %i)',
  async seed => {
    const { cluster, groups, stage, end, fetched, failOver, hosted } = await started({
      'log.cleaner.backoff.ms': '200',
    })
    const eager = {
      'cleanup.policy': 'compact',
      'segment.ms': '50',
      'delete.retention.ms': '100',
      'min.cleanable.dirty.ratio': '0',
    }
    for (const [key, value] of Object.entries(eager))
      cluster.setTopicConfig(consumerOffsetsTopic, key, value)
    const random = new Prng(seed)
    const offsets = () => Promise.all([0, 1].flatMap(at => [fetched(at), fetched(at, false)]))
    const stagedCodes: number[] = []
    let shrinks = 0
    for (let offset = 0; offset < 60; offset++) {
      const partition = random.between(0, 1)
      const topics = [topicOffsets(cluster, 'orders', offset, partition)]
      const client = cluster.client(offset % 2 === 0 ? 2 : 3)
      const plain = { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '', topics }
      const roll = random.between(0, 9)
      if (roll < 4) stagedCodes.push(...(await stage(5, 0, { topics })))
      else if (roll < 7) await end(5, random.chance(2, 3))
      else if (roll < 8) await responseOf(cluster, groups().deleteGroup('g'))
      else await responseOf(cluster, client.call(apis.offsetCommit, 2, plain))
      const live = await offsets()
      const { sizeBytes } = hosted()
      await cluster.clock.run(500)
      if (hosted().sizeBytes < sizeBytes) shrinks++
      await failOver()
      expect(await offsets()).toEqual(live)
    }
    expect(new Set(stagedCodes)).toEqual(new Set([NONE]))
    expect(shrinks).toBeGreaterThan(3)
  },
)

/** Repeats one partition, so that the commit is encoded in steps. */
function largeCommit(cluster, offset: number): Change {
  const topic = topicOffsets(cluster, 'orders', offset)
  return {
    topics: [{ ...topic, partitions: Array.from({ length: 300 }, () => topic.partitions[0]) }],
  }
}

test('the offsets of a large commit stay pending until the transaction commits', async () => {
  const { cluster, stage, end, fetched, failOver } = await started()
  expect(new Set(await stage(5, 7, largeCommit(cluster, 7)))).toEqual(new Set([NONE]))
  await cluster.clock.run(100)
  await failOver()
  expect(await fetched()).toBe('unstable')
  await end(5, true)
  await cluster.clock.run(1000)
  expect(await fetched()).toBe(7)
})

test('a large commit is rejected if its transaction ends between its steps', async () => {
  const { cluster, add, stage, send, end, fetched, groups } = await started()
  await add()
  await stage(3, 6)
  const prepareCommit = groups().prepareCommit.bind(groups())
  const { promise: ended, resolve } = Promise.withResolvers<void>()
  const prepare = vi.spyOn(groups(), 'prepareCommit').mockImplementation(function* (...args) {
    const commit = yield* prepareCommit(...args)
    yield ended
    return commit
  })
  const codes = send(3, 7, largeCommit(cluster, 7))
  await cluster.clock.run(10)
  expect(prepare).toHaveBeenCalled()
  await end(3, true)
  await cluster.clock.run(1000)
  resolve()
  expect(new Set(await responseOf(cluster, codes))).toEqual(new Set([INVALID_TXN_STATE]))
  expect(await fetched()).toBe(6)
})

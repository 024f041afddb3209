import { runToCompletion } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'
import { expect, test, vi } from 'vitest'
import { acknowledgeTypes } from '../../src/share/acknowledgements.ts'
import { groupId, partitionsOf, rangesOf, shareCluster } from '../support/share-cluster.ts'
import { atEachYield, countReads, track } from '../support/yield-points.ts'

const longPoll = { maxWaitMs: 60_000 }

async function start(partitionCount = 3) {
  const share = await shareCluster({ partitionCount })
  const { cluster, topic } = share
  const { shares } = cluster.broker(1)
  const append = index => void cluster.client().produce('jobs', batchOf(['a']), { index })
  const sharePartitions = () =>
    topic.partitions.flatMap(
      ({ partition }) => shares.partition(groupId, { topicId: topic.id, partition }) ?? [],
    )
  /** Closes the sessions, which releases their records. */
  const leave = async (...members) => {
    for (const { client } of members) client.connection.close()
    await cluster.clock.run(0)
  }
  return { share, cluster, topic, shares, append, sharePartitions, leave }
}

/** Accepts the records of a response with the member's next request. */
function accept({ topic }, member, response) {
  const partitions = partitionsOf(response)
    .filter(({ acquiredRecords }) => acquiredRecords.length > 0)
    .map(({ partitionIndex, acquiredRecords }) => ({
      partitionIndex,
      acknowledgementBatches: acquiredRecords.map(({ firstOffset, lastOffset }) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes: [acknowledgeTypes.accept],
      })),
    }))
  return member.send({ maxRecords: 0, topics: [{ topicId: topic.id, partitions }] })
}

test('the work per event loop iteration does not grow with the partitions', async () => {
  const { share, cluster } = await start(1)
  const wide = await cluster.addTopic('wide', Array(2000).fill([1]))
  const key = { groupId, topicId: wide.id, leaderEpoch: -1, stateEpoch: 1, startOffset: 0 }
  const { persister } = cluster.broker(2).shareState
  await share.wait(
    Promise.all(
      wide.partitions.map(({ partition }) =>
        persister.submit({ kind: 'initialize', ...key, partition, batches: [] }),
      ),
    ),
  )
  share.topic = wide
  const member = share.member('a')
  await member.fetch({}, 1000)
  const { replicas } = cluster.broker(1)
  const hosted = wide.partitions.map(({ partition }) => replicas.partition(wide.id, partition))
  const { total, iterationMax } = await countReads(cluster, hosted, 'role', () => member.send())
  expect(total).toBeGreaterThan(3 * hosted.length)
  // A request's first slice has 16 steps of 32 partitions, each of which is checked three times.
  expect(iterationMax).toBeLessThan(2000)
  const partitions = wide.partitions.map(({ partition }) => ({
    partitionIndex: partition,
    acknowledgementBatches: [],
  }))
  const acknowledged = await countReads(cluster, hosted, 'role', () =>
    member.sendAcks([], { topics: [{ topicId: wide.id, partitions }] }),
  )
  expect(acknowledged.response.responses).toMatchObject([
    { partitions: partitions.map(() => ({ errorCode: 0 })) },
  ])
  expect(acknowledged.iterationMax).toBeLessThan(1000)
})

test.each([0, 2])(
  'a record for partition %i at any step goes to one of two members',
  async index => {
    const { share, cluster, append, leave } = await start()
    const runCount = await atEachYield(cluster, async (interleave, offset) => {
      const members = [share.member('a'), share.member('b')]
      let outcomes
      await interleave(
        () => {
          const responses = members.map(member => member.send(longPoll))
          outcomes = responses.map(track)
          return Promise.race(responses)
        },
        () => append(index),
      )
      const responses = outcomes.map(({ value }) => value)
      expect(responses.filter(Boolean).flatMap(rangesOf)).toEqual([[offset, offset, 1]])
      const winner = responses.findIndex(Boolean)
      await share.wait(accept(share, members[winner], responses[winner]))
      await leave(...members)
    })
    expect(runCount).toBeGreaterThan(15)
  },
)

test('a leader change at any step completes the fetch', async () => {
  const { share, cluster, topic, leave } = await start()
  await atEachYield(cluster, async interleave => {
    const member = share.member('a')
    const { value } = await interleave(
      () => member.send(longPoll),
      () => cluster.changePartition(topic, 0, { leader: 2 }),
    )
    const { errorCode } = partitionsOf(value).find(({ partitionIndex }) => partitionIndex === 0)
    expect(errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
    await leave(member)
    cluster.changePartition(topic, 0, { leader: 1 })
    await cluster.clock.run(100)
  })
})

test('a member that leaves at any step retains no partition and no lock', async () => {
  const { share, cluster, shares, sharePartitions } = await start()
  const read = vi.spyOn(share.persister, 'read')
  await atEachYield(cluster, async interleave => {
    await share.produce(1, { index: 1 })
    const member = share.member('a')
    const { value, error } = await interleave(
      () => member.send(longPoll),
      () => {
        member.client.connection.close()
        read.mockClear()
      },
    )
    expect(value ?? error).toBeDefined()
    expect(runToCompletion(shares.statusInSteps())).toMatchObject({
      sessions: 0,
      sessionPartitions: 0,
      lockedRecords: 0,
    })
    expect(sharePartitions()).toEqual([])
    expect(read).not.toHaveBeenCalled()
  })
})

test('a member that returns at any step of its closing keeps its new locks', async () => {
  const { share, cluster, shares, sharePartitions, leave } = await start()
  const remainingCounts = new Set()
  await atEachYield(cluster, async (interleave, offset) => {
    await share.produce(1, { index: 2 })
    const [old, returned] = [share.member('a'), share.member('a')]
    await old.fetch({ minBytes: 1e6 })
    let response
    await interleave(
      async () => old.client.connection.close(),
      () => {
        remainingCounts.add(sharePartitions().length)
        response = returned.send(longPoll)
      },
    )
    expect(rangesOf(await response)).toEqual([[offset, offset, 2]])
    expect([
      runToCompletion(shares.statusInSteps()).lockedRecords,
      sharePartitions().length,
    ]).toEqual([1, 3])
    await share.wait(accept(share, returned, await response))
    await leave(returned)
  })
  expect([...remainingCounts]).toEqual([2, 1, 0])
})

test('a session that is reopened at any step has only its new partitions', async () => {
  const { share, cluster, topic, shares, sharePartitions, leave } = await start()
  const codes = new Set()
  await atEachYield(cluster, async interleave => {
    const [old, reopened] = [share.member('a'), share.member('a')]
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: [] }]
    let isOpen = false
    const { value } = await interleave(
      () => old.send(longPoll),
      () => {
        isOpen = runToCompletion(shares.statusInSteps()).sessions === 1
        if (isOpen) void reopened.send({ ...longPoll, topics: [{ topicId: topic.id, partitions }] })
      },
    )
    if (isOpen) codes.add(value.errorCode)
    expect(runToCompletion(shares.statusInSteps()).sessionPartitions).toBe(isOpen ? 1 : 3)
    expect(sharePartitions().map(({ waiters }) => waiters.size)).toEqual(isOpen ? [1] : [1, 1, 1])
    await leave(old, reopened)
  })
  expect([...codes]).toEqual([errorCodes.INVALID_SHARE_SESSION_EPOCH, errorCodes.NONE])
})

test('a wide fetch that reads its limit of partitions does not wait for minBytes', async () => {
  const { share, cluster } = await start(5)
  const member = share.member('a')
  await member.fetch()
  for (const index of [0, 1, 2, 3, 4]) await share.produce(1, { index })
  cluster.clock.stepsPerSlice = 1
  const served = async request =>
    partitionsOf(await member.fetch(request)).map(({ partitionIndex }) => partitionIndex)
  expect(await served({ ...longPoll, minBytes: 1e6 })).toEqual([1, 2])
  expect(await served({ ...longPoll, minBytes: 1e6 })).toEqual([3, 4])
  expect(await served({ minBytes: 1e6 })).toEqual([0])
})

test('busy partitions do not starve those beyond the limit of a wide fetch', async () => {
  const { share, cluster } = await start(6)
  const member = share.member('a')
  await member.fetch()
  const served = []
  for (let round = 0; round < 3; round++) {
    for (let index = 0; index < 6; index++) await share.produce(1, { index })
    cluster.clock.stepsPerSlice = 1
    served.push(partitionsOf(await member.fetch()).map(({ partitionIndex }) => partitionIndex))
  }
  expect(served.flat()).toEqual([1, 2, 3, 4, 5, 0])
})

test('the records of a wide fetch add up to minBytes over several wake-ups', async () => {
  const { share, cluster } = await start(6)
  cluster.clock.stepsPerSlice = 3
  const outcome = track(share.member('a').send({ ...longPoll, minBytes: 150 }))
  for (const index of [4, 0, 2]) {
    expect(outcome.value).toBeUndefined()
    await share.produce(1, { index })
    await cluster.clock.run(0)
  }
  expect(rangesOf(outcome.value)).toHaveLength(3)
})

import { emptyImage, consumerOffsetsTopic, shareGroupStateTopic } from '@trimaran/metadata'
import {
  apis,
  shareSnapshotRecord,
  shareStateRecordSchemas,
  shareUpdateRecord,
} from '@trimaran/protocol'
import { describe, expect, test, vi } from 'vitest'
import { shareGroupLag } from '../../../testkit/src/cluster/lag.ts'
import { acknowledgeTypes } from '../../src/share/acknowledgements.ts'
import { groupId, shareCluster } from '../support/share-cluster.ts'

const { accept } = acknowledgeTypes

/** Both replicas have the offsets 0 to 3, and the group starts at 0. */
async function start() {
  const share = await shareCluster()
  const { cluster, topic } = share
  await cluster.addTopic(consumerOffsetsTopic, [[2]])
  await share.administer('delete', { leaderEpoch: 0 })
  const call = (api, version, body, at = 2) =>
    share.wait(cluster.client(at).call(api, version, body), 5000)
  let members = 0
  const queue = {
    share,
    call,
    member: () => share.member(`m${members++}`, cluster.topic('jobs').partitions[0].leader),
    async elect(leader: number, isr = [leader]) {
      cluster.changePartition(topic, 0, { leader, isr })
      await cluster.clock.run(1000)
    },
    /** From now on, only the leader has new records. */
    async stopReplication() {
      for (const broker of cluster.brokers.values())
        vi.spyOn(broker, 'replicaFetch').mockReturnValue(new Promise(() => {}))
      await queue.elect(1)
      await cluster.clock.run(15_000)
    },
    /** Accepts everything that is available, and returns its ranges. */
    async drain() {
      const member = queue.member()
      const ranges = await member.take()
      expect(await member.acknowledge(ranges.map(([first, last]) => [first, last, accept]))).toBe(0)
      return ranges
    },
    async reset(startOffset: number) {
      const topics = [{ topicName: 'jobs', partitions: [{ partitionIndex: 0, startOffset }] }]
      const { responses } = await call(apis.alterShareGroupOffsets, 0, { groupId, topics })
      expect(responses[0].partitions[0].errorCode).toBe(0)
    },
    async position() {
      const { groups } = await call(apis.describeShareGroupOffsets, 1, {
        groups: [{ groupId, topics: null }],
      })
      return groups[0].topics[0].partitions[0]
    },
    resets: () =>
      cluster.emitted.filter(({ kind }) => kind === 'share.reset').map(({ facts }) => facts),
  }
  await queue.reset(0)
  await share.produce(4)
  return queue
}

/** Only broker 1 has the offsets 4 to 9. */
async function diverged() {
  const queue = await start()
  await queue.stopReplication()
  await queue.share.produce(6)
  return queue
}

describe('after an unclean election', () => {
  test.each([2, 6, 20])('%i new records count as lag and are delivered once', async count => {
    const queue = await diverged()
    await queue.drain()
    await queue.elect(2)
    await queue.share.produce(count)
    expect(await queue.position()).toMatchObject({ startOffset: 4, lag: count })
    expect(await queue.drain()).toEqual([[4, 3 + count, 1]])
    expect(await queue.position()).toMatchObject({ startOffset: 4 + count, lag: 0 })
    expect(queue.resets()).toEqual([{ reason: 'logTruncated', fromOffset: 10, toOffset: 4 }])
  })

  test('the test kit counts new records as lag before a member fetches', async () => {
    const queue = await diverged()
    await queue.drain()
    await queue.elect(2)
    await queue.share.produce(3)
    const { cluster } = queue.share
    const liveNode = id => ({ broker: cluster.broker(id) })
    const members = { image: emptyImage, live: [liveNode(2)], liveNode }
    expect(shareGroupLag(members, groupId, cluster.topic('jobs'))).toBe(3)
  })

  test('acknowledged ranges are kept only below the divergence', async () => {
    const queue = await diverged()
    const member = queue.member()
    await member.take()
    await member.acknowledge([
      [2, 5, accept],
      [8, 8, accept],
    ])
    await queue.elect(2)
    await queue.share.produce(8)
    expect(await queue.position()).toMatchObject({ startOffset: 0, lag: 10 })
    expect(await queue.drain()).toEqual([
      [0, 1, 1],
      [4, 11, 1],
    ])
  })

  test('records that a second unclean election brings back are delivered', async () => {
    const queue = await diverged()
    await queue.elect(2)
    await queue.share.produce(3)
    await queue.drain()
    await queue.elect(1)
    expect(await queue.drain()).toEqual([[4, 9, 1]])
  })

  test.each([
    [4, 4],
    [5, 0],
  ])('losing %i epochs rewinds to offset %i', async (epochs, first) => {
    const queue = await diverged()
    for (let count = 1; count < epochs; count++) {
      await queue.elect(1)
      await queue.share.produce(1)
    }
    await queue.drain()
    await queue.elect(2)
    await queue.share.produce(1)
    expect(await queue.drain()).toEqual([[first, 4, 1]])
  })

  test('a delayed duplicate of the rewind undoes no acknowledgement', async () => {
    const queue = await diverged()
    await queue.drain()
    await queue.elect(2)
    await queue.share.produce(6)
    const { persister } = queue.share.cluster.broker(2).shareState
    const read = vi.spyOn(persister, 'read')
    await queue.drain()
    const [rewind] = read.mock.calls.find(([{ truncation }]) => truncation)
    expect(await queue.share.wait(persister.read(rewind))).toMatchObject({ startOffset: 10 })
  })

  test.each([
    [10, 4, 1],
    [2, 2, 0],
  ])('an earlier reset to %i continues at %i', async (offset, first, events) => {
    const queue = await diverged()
    await queue.reset(offset)
    await queue.elect(2)
    await queue.share.produce(8)
    expect(await queue.drain()).toEqual([[first, 11, 1]])
    expect(queue.resets()).toHaveLength(events)
  })

  test.each([
    [2, 0],
    [8, 10],
  ])('state of 0.3.0 with %i new records continues at %i', async (count, first) => {
    const queue = await diverged()
    await queue.drain()
    // The share coordinator reloads its log, and skips the tagged field as 0.3.0 does.
    const { cluster } = queue.share
    const [snapshot, update] = shareStateRecordSchemas
    using _snapshots = vi
      .spyOn(shareSnapshotRecord, 'decodeValue')
      .mockImplementation(snapshot.decodeValue)
    using _updates = vi
      .spyOn(shareUpdateRecord, 'decodeValue')
      .mockImplementation(update.decodeValue)
    for (const leader of [-1, 2]) {
      cluster.changePartition(cluster.topic(shareGroupStateTopic), 0, { leader })
      await cluster.clock.run(100)
    }
    await queue.elect(2)
    await queue.share.produce(count)
    expect(await queue.drain()).toEqual([[first, 3 + count, 1]])
  })

  test('a later reset holds', async () => {
    const queue = await diverged()
    await queue.drain()
    await queue.elect(2)
    await queue.share.produce(8)
    await queue.reset(9)
    expect(await queue.drain()).toEqual([[9, 11, 1]])
  })
})

describe('a clean failover', () => {
  test('redelivers no accepted record, even after many epochs of one leader', async () => {
    const queue = await start()
    await queue.drain()
    for (const [at, leader] of [1, 1, 1, 1, 1, 1, 2, 1, 2].entries()) {
      await queue.elect(leader, [1, 2])
      await queue.share.produce(1)
      expect(await queue.drain()).toEqual([[4 + at, 4 + at, 1]])
    }
    expect(queue.resets()).toEqual([])
  })

  test('keeps a reset beyond the log end offset', async () => {
    const queue = await start()
    await queue.reset(7)
    expect(await queue.drain()).toEqual([])
    await queue.elect(2, [1, 2])
    await queue.share.produce(5)
    expect(await queue.drain()).toEqual([[7, 8, 1]])
    expect(queue.resets()).toEqual([])
  })

  test('redelivers no record that only the previous leader has deleted', async () => {
    const queue = await start()
    await queue.stopReplication()
    const topics = [{ name: 'jobs', partitions: [{ partitionIndex: 0, offset: 4 }] }]
    await queue.call(apis.deleteRecords, 1, { topics, timeoutMs: 100 }, 1)
    await queue.reset(4)
    await queue.elect(2)
    await queue.share.produce(1)
    expect(await queue.drain()).toEqual([[4, 4, 1]])
  })
})

test("Kafka's schema reads a snapshot with a checkpoint, and the reverse", () => {
  const [kafka] = shareStateRecordSchemas
  const epochs = { snapshotEpoch: 1, stateEpoch: 2, leaderEpoch: 3 }
  const times = { createTimestamp: 5, writeTimestamp: 6 }
  const value = { ...epochs, ...times, startOffset: 4, deliveryCompleteCount: 0, stateBatches: [] }
  const checkpoint = { endOffset: 9, epochs: [{ epoch: 3, startOffset: 0 }] }
  const bytes = shareSnapshotRecord.encodeValue({ ...value, checkpoint })
  expect(kafka.decodeValue(bytes)).toEqual(value)
  expect(shareSnapshotRecord.decodeValue(bytes)).toEqual({ ...value, checkpoint })
  expect(shareSnapshotRecord.decodeValue(kafka.encodeValue(value)).checkpoint).toBeNull()
})

import { runToCompletion, uuidFromBytes } from '@trimaran/common'
import { standardAuthorizer } from '@trimaran/metadata'
import {
  aclOperations,
  aclPermissions,
  errorCodes,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import type { RecordMemory } from '@trimaran/protocol/connection'
import { describe, expect, test, vi } from 'vitest'
import { acknowledgeTypes } from '../../src/share/acknowledgements.ts'
import { sessionPartitionsMax } from '../../src/share/share-leader.ts'
import { groupId, partitionsOf, rangesOf, shareCluster } from '../support/share-cluster.ts'
import { deletionRecords } from '@trimaran/test-support/replication/stand-in-controller'

const { accept } = acknowledgeTypes
const { NONE, INVALID_REQUEST } = errorCodes
const { SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH, SHARE_SESSION_LIMIT_REACHED } =
  errorCodes
const one = { maxRecords: 1, shareAcquireMode: 1 }

describe('sessions', () => {
  test('epochs follow each other over both APIs, and the last request frees what is left', async () => {
    const share = await shareCluster()
    await share.produce(2)
    const a = share.member('a')
    await a.take()
    const stranger = share.member('a')
    for (const shareSessionEpoch of [0, 2, -2])
      expect(await stranger.acknowledge([], { shareSessionEpoch })).toBe(
        INVALID_SHARE_SESSION_EPOCH,
      )
    expect(await a.acknowledge([[0, 0, accept]], { shareSessionEpoch: -1 })).toBe(NONE)
    expect((await a.fetch()).errorCode).toBe(SHARE_SESSION_NOT_FOUND)
    expect(await share.member('b').take()).toEqual([[1, 1, 2]])
  })

  test('the epoch wraps to 1', async () => {
    const share = await shareCluster()
    const a = share.member('a')
    await a.fetch()
    const { shares } = share.cluster.broker(1)
    shares.openOrContinueSession(
      { groupId, memberId: 'a', shareSessionEpoch: 1 },
      a.client.connection,
    ).nextEpoch = 2 ** 31 - 1
    for (const shareSessionEpoch of [2 ** 31 - 1, 1])
      expect(await a.acknowledge([], { shareSessionEpoch })).toBe(NONE)
  })

  test('a group ID that no coordinator accepts opens no session', async () => {
    const share = await shareCluster()
    const response = await share.member('a').fetch({ groupId: 'x'.repeat(11_001) })
    expect(response.errorCode).toBe(INVALID_REQUEST)
  })

  test.each([
    [{ groupId: null }],
    [{ memberId: null }],
    [{ memberId: '' }],
    [{ memberId: 'x'.repeat(37) }],
    [{ acks: [[0, 0, accept]] }],
    [{ shareAcquireMode: 2 }],
    [{ isRenewAck: true }],
  ])('%j is an invalid request, and opens no session', async request => {
    const share = await shareCluster()
    expect((await share.member('a').fetch(request)).errorCode).toBe(INVALID_REQUEST)
    expect(runToCompletion(share.cluster.broker(1).shares.statusInSteps()).sessions).toBe(0)
  })

  test('only the close of its newest connection frees the locks of a member (KAFKA-19950)', async () => {
    const share = await shareCluster()
    await share.produce(2)
    const [old, renewed, b] = ['a', 'a', 'b'].map(id => share.member(id))
    await old.take(one)
    expect(await renewed.take(one)).toEqual([[1, 1, 1]])
    old.client.connection.close()
    expect(await b.take()).toEqual([])
    const delayed = renewed.send({ maxWaitMs: 60_000 })
    await share.cluster.clock.run(10)
    renewed.client.connection.close()
    expect(rangesOf(await share.wait(delayed))).toEqual([])
    expect(await b.take()).toEqual([[0, 1, 2]])
    expect(share.logged('share session evicted')).toHaveLength(1)
  })

  test('a fetch that waits is completed by the next request of its session, and by a stop', async () => {
    const share = await shareCluster()
    const a = share.member('a')
    for (const end of [() => a.acknowledge([]), () => share.cluster.broker(1).stop()]) {
      const delayed = a.send({ maxWaitMs: 60_000 })
      await share.cluster.clock.run(10)
      await end()
      expect(rangesOf(await share.wait(delayed))).toEqual([])
    }
  })

  test('a partition that is named for its acknowledgements enters the session, and can be forgotten', async () => {
    const share = await shareCluster()
    await share.produce(2)
    const a = share.member('a')
    const forgottenTopicsData = [{ topicId: share.topic.id, partitions: [0] }]
    await a.take()
    await share.produce(2)
    expect(await a.take({ forgottenTopicsData })).toEqual([])
    expect(await a.take({ ...one, acks: [[0, 0, accept]] })).toEqual([[2, 2, 1]])
    expect(await a.take({ forgottenTopicsData, acks: [[1, 2, accept]] })).toEqual([])
    expect(
      share.cluster.broker(1).shares.partition(groupId, { topicId: share.topic.id, partition: 0 }),
    ).toBeUndefined()
    expect(await share.member('b').take()).toEqual([[3, 3, 1]])
  })

  test('unknown and deleted partitions have errors of their own', async () => {
    const share = await shareCluster()
    const named = (topicId: string, partitionIndex: number) => ({
      topicId,
      partitions: [{ partitionIndex, acknowledgementBatches: [] }],
    })
    const topics = [
      named(share.topic.id, 0),
      named(share.topic.id, -1),
      named(uuidFromBytes(new Uint8Array(16).fill(7)), 0),
    ]
    const a = share.member('a')
    const codes = async request =>
      partitionsOf(await a.fetch(request))
        .map(({ errorCode }) => errorCode)
        .toSorted((x, y) => x - y)
    expect(await codes({ topics })).toEqual([
      NONE,
      errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
      errorCodes.UNKNOWN_TOPIC_ID,
    ])
    share.cluster.controller.commit([
      { kind: 'removeTopic', topicId: share.topic.id },
      ...deletionRecords(share.topic),
    ])
    expect(await codes({ maxWaitMs: 60_000 })).toEqual(Array(3).fill(errorCodes.UNKNOWN_TOPIC_ID))
  })

  test('a member beyond the limits is rejected after its maxWaitMs (bound: share sessions)', async () => {
    const share = await shareCluster({ properties: { 'group.share.max.share.sessions': '1' } })
    const a = share.member('a')
    await a.fetch()
    const { clock } = share.cluster
    const sinceMs = clock.monotonicMs()
    expect((await share.member('b').fetch({ maxWaitMs: 500 }, 1000)).errorCode).toBe(
      SHARE_SESSION_LIMIT_REACHED,
    )
    expect(clock.monotonicMs() - sinceMs).toBeGreaterThanOrEqual(500)
    const partitions = Array.from({ length: sessionPartitionsMax + 1 }, (_, partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: [],
    }))
    expect((await a.fetch({ topics: [{ topicId: share.topic.id, partitions }] })).errorCode).toBe(
      SHARE_SESSION_LIMIT_REACHED,
    )
    expect(runToCompletion(share.cluster.broker(1).shares.statusInSteps())).toMatchObject({
      sessions: 0,
      sessionPartitions: 0,
    })
  })
})

describe('limits of a client', () => {
  test('each request needs READ on the group and on the topics of the session', async () => {
    const properties = { 'authorizer.class.name': standardAuthorizer, 'super.users': 'User:admin' }
    const share = await shareCluster({ properties })
    await share.produce(2)
    const allow = (type: string, resourceName: string) => {
      const id = uuidFromBytes(new Uint8Array(16).fill(resourceTypes[type]))
      const who = {
        principal: 'User:ANONYMOUS',
        host: '*',
        operation: aclOperations.read,
        permissionType: aclPermissions.allow,
      }
      share.cluster.controller.commit([
        {
          kind: 'acl',
          id,
          resourceType: resourceTypes[type],
          resourceName,
          patternType: patternTypes.literal,
          ...who,
        },
      ])
      return id
    }
    expect((await share.member('a').fetch()).errorCode).toBe(errorCodes.GROUP_AUTHORIZATION_FAILED)
    allow('group', groupId)
    const id = allow('topic', 'jobs')
    const a = share.member('a')
    expect(await a.take(one)).toEqual([[0, 0, 1]])
    share.cluster.controller.commit([{ kind: 'removeAcl', id }])
    expect(partitionsOf(await a.fetch())).toMatchObject([
      { errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED, acquiredRecords: [] },
    ])
    expect(await a.acknowledge([[0, 0, accept]])).toBe(errorCodes.TOPIC_AUTHORIZATION_FAILED)
  })

  test('records count against consumer_byte_rate', async () => {
    const share = await shareCluster()
    for (const _ of [1, 2]) await share.produce(1, { value: 'x'.repeat(50_000) })
    const entity = { clientId: 'test' }
    share.cluster.controller.commit([
      { kind: 'clientQuota', entity, key: 'consumer_byte_rate', value: 1000 },
    ])
    const response = await share.member('a').fetch()
    expect(rangesOf(response)).toEqual([[0, 0, 1]])
    expect(response.throttleTimeMs).toBeGreaterThan(10_000)
    expect(await share.member('b').take()).toEqual([])
  })

  test('a fetch locks nothing while the node has no memory for its response, and keeps only what it sends', async () => {
    const share = await shareCluster()
    for (const _ of [1, 2]) await share.produce(1, { value: 'x'.repeat(50_000) })
    const a = share.member('a')
    const reservation = {
      reserve: vi.fn<RecordMemory['reserve']>(() => 0),
      keep: vi.fn<RecordMemory['keep']>(),
    }
    a.client.connection.recordRoom = reservation
    const delayed = a.send({ ...one, maxWaitMs: 60_000 })
    await share.cluster.clock.run(2200)
    expect(runToCompletion(share.cluster.broker(1).shares.statusInSteps())).toMatchObject({
      lockedRecords: 0,
      delayedFetches: 1,
    })
    reservation.reserve.mockReturnValue(1e6)
    reservation.reserve.mock.lastCall[2]()
    const [{ records }] = partitionsOf(await share.wait(delayed))
    expect(reservation.keep).toHaveBeenLastCalledWith(records.length)
    expect(records.length).toBeLessThan(60_000)
  })
})

import assert from 'node:assert/strict'
import { shareGroupStateTopic } from '@trimaran/metadata'
import { apis, forEachBatch } from '@trimaran/protocol'
import { expect, onTestFinished } from 'vitest'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

export const groupId = 'workers'

/**
 * Starts two brokers. Broker 1 leads the partitions of `jobs`, and broker 2 is their follower and
 * the share coordinator. The group has state, as if a member had joined, and reads from the
 * earliest offset.
 */
export async function shareCluster({ properties = {}, settings = {}, partitionCount = 1 } = {}) {
  const cluster = await TestCluster.start({ brokerCount: 2, properties })
  onTestFinished(() => cluster.stop())
  await cluster.addTopic(shareGroupStateTopic, [[2]])
  const topic = await cluster.addTopic('jobs', Array(partitionCount).fill([1, 2]))
  const all = { 'share.auto.offset.reset': 'earliest', ...settings }
  cluster.controller.commit(
    Object.entries(all).map(([key, value]) => ({
      kind: 'config',
      resourceType: 'group',
      resourceName: groupId,
      key,
      value,
    })),
  )
  const share = new ShareCluster(cluster, topic)
  for (const { partition } of topic.partitions) await share.administer('initialize', { partition })
  return share
}

export class ShareCluster {
  constructor(cluster: TestCluster, topic) {
    this.cluster = cluster
    this.topic = topic
    /** Broker 1 reads and writes its state through this. */
    this.persister = cluster.broker(1).shareState.persister
  }

  /** Lets time pass until the response is there, but no more than `withinMs`. */
  async wait<T>(response: Promise<T>, withinMs = 100): Promise<T> {
    const { clock } = this.cluster
    const deadlineMs = clock.monotonicMs() + withinMs
    let hasResponse = false
    void response.finally(() => (hasResponse = true))
    await clock.run(0)
    for (let ms = 1; clock.monotonicMs() < deadlineMs; ms = Math.min(2 * ms, 1000)) {
      if (hasResponse) break
      await clock.run(Math.min(ms, deadlineMs - clock.monotonicMs()))
    }
    assert.ok(hasResponse, `a response within ${withinMs} ms`)
    return response
  }

  /** Does what the group's coordinator would. */
  administer(kind: string, operation = {}) {
    const key = { groupId, topicId: this.topic.id, partition: 0 }
    const state = { leaderEpoch: -1, stateEpoch: 1, startOffset: -1, batches: [] }
    return this.wait(
      this.cluster.broker(2).shareState.persister.submit({ kind, ...key, ...state, ...operation }),
    )
  }

  /** Appends a batch of so many records. */
  async produce(count: number, { index = 0, value = 'job' } = {}): Promise<void> {
    const client = this.cluster.client(this.cluster.topic('jobs').partitions[index].leader)
    client.connection.principal = 'User:admin'
    const { responses } = await this.wait(
      client.produce('jobs', batchOf(Array(count).fill(value)), { acks: -1, index }),
    )
    assert.equal(responses[0].partitionResponses[0].errorCode, 0)
  }

  member(memberId: string, brokerId = 1): Member {
    return new Member(this, memberId, brokerId)
  }

  logged(phrase: string) {
    return this.cluster.events.filter(event => event.phrase === phrase).map(({ fields }) => fields)
  }
}

type Ack = readonly [firstOffset: number, lastOffset: number, ...types: number[]]

/** A share consumer with one session. What it acknowledges is in partition 0. */
class Member {
  epoch = 0

  constructor(share: ShareCluster, memberId: string, brokerId: number) {
    this.share = share
    this.memberId = memberId
    this.client = share.cluster.client(brokerId)
  }

  /** Sends a ShareFetch. The first names all partitions. */
  send({ acks = [], version = 2, ...request } = {}) {
    const limits = { maxWaitMs: 50, minBytes: 1, maxBytes: 1e7, maxRecords: 500, batchSize: 500 }
    const body = { ...this.#step(acks), ...limits, forgottenTopicsData: [], ...request }
    return this.client.call(apis.shareFetch, version, body)
  }

  fetch(request = {}, withinMs?: number) {
    return this.share.wait(this.send(request), withinMs)
  }

  async take(request = {}) {
    return rangesOf(await this.fetch(request))
  }

  sendAcks(acks: readonly Ack[], request = {}) {
    return this.client.call(apis.shareAcknowledge, 2, { ...this.#step(acks), ...request })
  }

  /** Returns the error code of the request, or else of the partition. */
  async acknowledge(acks: readonly Ack[], request = {}, withinMs?: number): Promise<number> {
    const { errorCode, responses } = await this.share.wait(this.sendAcks(acks, request), withinMs)
    return responses[0]?.partitions[0].errorCode ?? errorCode
  }

  #step(acks: readonly Ack[]) {
    const { id: topicId, partitions } = this.share.topic
    const acknowledgementBatches = acks.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes,
    }))
    const count = this.epoch === 0 ? partitions.length : Math.min(acks.length, 1)
    const named = Array.from({ length: count }, (_, partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches,
    }))
    const topics = count === 0 ? [] : [{ topicId, partitions: named }]
    return { groupId, memberId: this.memberId, shareSessionEpoch: this.epoch++, topics }
  }
}

export const partitionsOf = response => response.responses.flatMap(({ partitions }) => partitions)

/**
 * Returns the acquired ranges as [first, last, count]. Exactly the batches with acquired records
 * must have come.
 */
export function rangesOf(response): number[][] {
  expect(response.errorCode).toBe(0)
  return partitionsOf(response).flatMap(({ records, acquiredRecords, errorCode }) => {
    expect(errorCode).toBe(0)
    let uncovered = acquiredRecords.reduce(
      (sum, each) => sum + each.lastOffset - each.firstOffset + 1,
      0,
    )
    forEachBatch(records, ({ baseOffset, lastOffset }) => {
      const before = uncovered
      for (const each of acquiredRecords)
        uncovered -= Math.max(
          Math.min(each.lastOffset, lastOffset) - Math.max(each.firstOffset, baseOffset) + 1,
          0,
        )
      if (uncovered === before) throw new Error(`nothing is acquired in the batch at ${baseOffset}`)
    })
    expect(uncovered).toBe(0)
    return acquiredRecords.map(Object.values)
  })
}

import { partitionKey } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { encodeBatch, encodeMarkerBatch, readBatchHeader } from '@trimaran/protocol'
import { readChunk } from '../../../packages/tiering/src/format/chunk.ts'
import { chunkKey } from '../../../packages/tiering/src/format/keys.ts'
import {
  readIndex,
  readManifest,
  segmentsOf,
} from '../../../packages/tiering/src/format/manifest.ts'
import { vi } from 'vitest'
import { TestCluster } from '../broker/test-cluster.ts'
import { watch } from './replica-cluster.ts'

export const unavailable = () => Promise.reject(new ObjectStoreError('unavailable', 'no route'))

/** One tiered partition in a cluster of three brokers. Broker 1 leads it. */
export async function tieredPartition({
  replicas = [1, 2, 3],
  configs = {},
  properties = {},
  isNeverCompacted = false,
} = {}) {
  const bucket = new MemoryObjectStore()
  const calls = ['put', 'putIf', 'get', 'list', 'delete'].map(method => [
    method,
    async (...args) => {
      await tiered.intercept(method, args[0])
      return bucket[method](...args)
    },
  ])
  const tiered = new TieredPartition(bucket)
  tiered.cluster = await TestCluster.start({
    brokerCount: 3,
    objectStore: { location: bucket.location, ...Object.fromEntries(calls) },
    properties: {
      'remote.log.manager.task.interval.ms': '200',
      'remote.log.chunk.bytes': '400',
      'test.remote.log.page.segments': '2',
      ...properties,
    },
  })
  const { controller, clock } = tiered.cluster
  const [topic, ...partitions] = controller.topicRecords('orders', [replicas])
  controller.commit([{ ...topic, isNeverCompacted }, ...partitions])
  await clock.run(10)
  tiered.topic = tiered.cluster.topic('orders')
  await tiered.configure({
    'remote.storage.enable': 'true',
    'local.retention.bytes': '0',
    ...configs,
  })
  return tiered
}

class TieredPartition {
  /** Runs before each call to the store, and may delay or reject it. */
  intercept = (_method, _key) => undefined

  constructor(bucket) {
    this.bucket = bucket
  }

  get name() {
    return { topicId: this.topic.id, partition: 0 }
  }
  get image() {
    return this.cluster.topic('orders').partitions[0]
  }
  get remote() {
    return this.cluster.controller.image.remoteLogs.get(partitionKey(this.topic.id, 0))
  }
  get manager() {
    return this.cluster.broker(this.image.leader).replicas
  }
  get leader() {
    return this.replica(this.image.leader)
  }
  get localStarts() {
    return this.image.replicas.map(id => this.replica(id).log.logStartOffset)
  }

  replica(id) {
    return this.cluster.broker(id).replicas.partition(this.topic.id, 0)
  }

  /** An upload is a long chain of promises, so time advances in small steps. */
  async run(ms = 2000) {
    const stepMs = Math.max(10, ms / 200)
    for (let at = 0; at < ms; at += stepMs) {
      await new Promise(setImmediate)
      await this.cluster.clock.run(stepMs)
    }
  }

  async configure(configs) {
    for (const [key, value] of Object.entries(configs))
      this.cluster.setTopicConfig('orders', key, value)
    await this.run()
  }

  async change(change) {
    this.cluster.changePartition(this.topic, 0, change)
    await this.run()
  }

  async #append(batch, name = this.name) {
    const partitions = [{ ...name, batch, header: readBatchHeader(batch, 0) }]
    const results = this.manager.produces.append({ acks: 1, timeoutMs: 1_000, partitions })
    const response = watch(results)
    // An unreachable in-sync follower delays the response until it is recorded as incomplete.
    do await this.run(10)
    while (response.value === undefined)
    return response.value[0]
  }

  /** Appends one record, in a batch of 170 bytes. */
  append({ timestampMs = this.cluster.clock.wallMs(), ...options } = {}, name = this.name) {
    const records = [{ key: null, value: new Uint8Array(100), headers: [], timestampMs }]
    return this.#append(encodeBatch({ records, ...options }), name)
  }

  /** Appends the batch that compaction leaves at `offset`, without any before it. */
  async appendCompacted(offset) {
    const { log } = this.leader
    const header = { baseOffset: offset, lastOffsetDelta: 0, maxTimestampMs: offset }
    const partitionLeaderEpoch = this.image.leaderEpoch
    vi.spyOn(log, 'appendAsLeader').mockImplementationOnce(() => {
      log.appendAsFollower(encodeBatch({ records: [], partitionLeaderEpoch, ...header }))
      return { errorCode: 0, baseOffset: offset, lastOffset: offset }
    })
    await this.append()
  }

  beginTransaction(producerId) {
    return this.append({ producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true })
  }

  endTransaction(producerId, isCommit) {
    const marker = { producerId, producerEpoch: 0, coordinatorEpoch: 0, isCommit }
    return this.#append(encodeMarkerBatch(marker, this.cluster.clock.wallMs()))
  }

  async roll(brokerIds = this.image.isr) {
    for (const id of brokerIds) this.replica(id).log.roll()
    await this.run()
  }

  /** Appends segments of five records each. */
  async fill(segmentCount, options = {}) {
    for (let segment = 0; segment < segmentCount; segment++) {
      for (let record = 0; record < 5; record++) await this.append(options)
      await this.roll()
    }
  }

  async deleteRecords(offset) {
    const result = this.manager.recordDeletions.delete({ ...this.name, offset, timeoutMs: 1500 })
    await this.run()
    return result
  }

  /** Reads the committed manifest and every object that it references. */
  async uploaded() {
    const found = { ranges: [], offsets: [], aborted: [] }
    const manifest = await readManifest(this.bucket, this.remote.manifestKey)
    for await (const segment of segmentsOf(this.bucket, manifest)) {
      found.ranges.push(`${segment.baseOffset}-${segment.endOffset}`)
      for (const [number, entry] of (await readIndex(this.bucket, segment)).entries()) {
        const { records, aborted } = await readChunk(
          this.bucket,
          chunkKey(segment.key, number),
          entry,
        )
        found.aborted.push(aborted)
        for (let at = 0; at < records.length; at += readBatchHeader(records, at).sizeBytes)
          found.offsets.push(readBatchHeader(records, at).baseOffset)
      }
    }
    return found
  }

  [Symbol.asyncDispose]() {
    return this.cluster.stop()
  }
}

/**
 * Brokers that run only `Ownership` and `Sweeper`, with the real controller and a shared bucket.
 */
import { setImmediate } from 'node:timers/promises'
import { partitionKey, Prng, randomUuid } from '@trimaran/common'
import { type ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import {
  emptyRemoteLog,
  type Image,
  newTier,
  packedTierFormatVersion,
  type RemoteLog,
} from '@trimaran/metadata'
import { crc32c, encodeBatch } from '@trimaran/protocol'
import { TestCluster } from '@trimaran/test-support/controller/harness'
import { encodeProducerSnapshot } from '../../../log/src/producers/producer-snapshot.ts'
import { ProducerStates } from '../../../log/src/producers/producer-state.ts'
import { AbandonedUploads } from '../../src/audit/abandoned-uploads.ts'
import { Sweeper } from '../../src/cleanup/sweeper.ts'
import type { TierContext } from '../../src/context.ts'
import { encodeDocument, encodeJson } from '../../src/format/document.ts'
import {
  chunkKey,
  indexKey,
  newObjectName,
  partitionPrefix,
  snapshotKey,
} from '../../src/format/keys.ts'
import { readManifest, segmentsOf } from '../../src/format/manifest.ts'
import { isOperationalError } from '../../src/operational-error.ts'
import { Ownership } from '../../src/ownership/ownership.ts'
import { planTakeover } from '../../src/ownership/takeover.ts'
import { changeTier, requireAccepted, brokerIdentity } from '../../src/ownership/tier-updates.ts'
import {
  appendSegment,
  dropSegmentsBelow,
  computeManifestTotals,
} from '../../src/upload/manifest-edits.ts'

export const intervalMs = 1_000
export const deleteDelayMs = 10_000
/** Long enough for a change to be in a round's image, and for that round to finish. */
export const twoRoundsMs = 2 * deleteDelayMs + 4 * intervalMs

export const outage = () =>
  Promise.reject(new ObjectStoreError('unavailable', 'The store is down.'))

type Interceptor = (call: () => Promise<unknown>, method: string, key: string) => Promise<unknown>
export const passThrough: Interceptor = call => call()

export class World {
  readonly clock = new SimClock()
  readonly bucket: MemoryObjectStore
  readonly random: Prng
  /** Every store request of a broker, as `METHOD KEY`. */
  readonly requests: string[] = []
  /** The newest metadata format that the nodes support. */
  formatVersion = packedTierFormatVersion

  constructor({ seed = 1, keysPerPage = 3 } = {}) {
    this.random = new Prng(seed)
    this.bucket = new MemoryObjectStore(keysPerPage)
  }

  /** The promise chains of a sweep are too long for `SimClock.run`. */
  async run(ms: number): Promise<void> {
    const untilMs = this.clock.nowMs + ms
    do await setImmediate()
    while (this.clock.step(untilMs))
    this.clock.nowMs = untilMs
  }

  keys(part = '/topics/'): string[] {
    return [...this.bucket.objects.keys()].filter(key => key.includes(part)).toSorted()
  }

  /** Creates a cluster whose brokers have not started their tiering components. */
  async createCluster(): Promise<OwningCluster> {
    return new OwningCluster(this, await TestCluster.of([1, 2, 3], controllerOptions(this)))
  }

  /** Starts a cluster that has the tiered topic `orders`, which broker 1 leads. */
  async startCluster(): Promise<OwningCluster> {
    const cluster = (await this.createCluster()).start()
    await this.run(intervalMs)
    await cluster.createTopic('orders')
    return cluster
  }
}

const controllerOptions = (world: World) => ({
  seed: world.random.between(1, 1e9),
  config: { formatVersions: () => new Map([1, 2, 3].map(id => [id, world.formatVersion])) },
})

class Broker {
  readonly context: TierContext
  readonly ownership: Ownership
  readonly sweeper: Sweeper
  readonly audit: AbandonedUploads
  /** The current failures, by operation. */
  readonly problems = new Map<string, string>()
  store: ObjectStore
  onStoreCall = passThrough
  onControllerCall = passThrough
  staleImage: Image | null = null

  constructor(cluster: OwningCluster, brokerId: number) {
    const { world, metadata } = cluster
    const { clock } = world
    this.store = world.bucket
    const intercepted =
      (method: string) =>
      (key: string, ...rest: unknown[]) => {
        world.requests.push(`${method} ${key}`)
        return this.onStoreCall(() => this.store[method](key, ...rest), method, key)
      }
    const methods = ['get', 'put', 'putIf', 'list', 'delete'].map(name => [name, intercepted(name)])
    this.context = {
      brokerId,
      properties: new Map([['log.retention.bytes', '5000']]),
      clock: {
        monotonicMs: () => clock.monotonicMs(),
        wallMs: () => clock.wallMs() + cluster.clockSkewMs,
        wakeAt: (atMs, wake) => clock.wakeAt(atMs, () => cluster.isStopped || wake()),
      },
      random: world.random,
      observedLeases: new Map(),
      store: { location: world.bucket.location, ...Object.fromEntries(methods) },
      controller: {
        request: (kind, request) =>
          this.onControllerCall(() => metadata.request(kind, request), kind, ''),
      },
      monitor: {
        fail: (operation, _subject, error) => {
          if (!isOperationalError(error)) throw error
          this.problems.set(operation, error.message)
        },
        clear: operation => this.problems.delete(operation),
      },
      logEvent: (level, message, fields) => {
        if (level === 'warn') cluster.warnings.push(`${message} ${JSON.stringify(fields)}`)
      },
      image: () => this.staleImage ?? metadata.image,
      config: () => ({ taskIntervalMs: intervalMs, deleteDelayMs: cluster.deleteDelayMs }),
      brokerEpoch: () => metadata.epoch(brokerId),
      isStopped: () => cluster.isStopped,
    }
    this.ownership = new Ownership(this.context)
    this.sweeper = new Sweeper(this.context, this.ownership)
    this.audit = new AbandonedUploads(this.context, this.ownership, () =>
      [...metadata.image.topicsById.values()].flatMap(({ id: topicId, name, partitions }) =>
        partitions.flatMap(({ partition, leader, leaderEpoch }) => {
          const logEndOffset = cluster.log(name, partition).endOffset + cluster.pendingRecords
          return leader === brokerId
            ? {
                topicId,
                partition,
                leaderEpoch,
                log: { logEndOffset },
                contradicts: async () => false,
              }
            : []
        }),
      ),
    )
  }
}

export class OwningCluster {
  readonly world: World
  readonly metadata: TestCluster
  readonly brokers: Broker[]
  readonly warnings: string[] = []
  deleteDelayMs = deleteDelayMs
  segmentsPerPage = 2
  clockSkewMs = 0
  /** The records that each leader has beyond its last upload. */
  pendingRecords = 0
  isStopped = false

  constructor(world: World, metadata: TestCluster) {
    this.world = world
    this.metadata = metadata
    this.brokers = [1, 2, 3].map(id => new Broker(this, id))
  }

  get tier() {
    return this.metadata.image.tier
  }

  get context(): TierContext {
    return this.brokers[0].context
  }

  get problems(): string {
    return this.brokers.flatMap(broker => [...broker.problems.values()]).join('\n')
  }

  get healthWarnings(): string[] {
    return this.brokers.flatMap(({ audit, sweeper }) => audit.warnings(sweeper))
  }

  /** Separate from `start`, so that other tests can count the sweeper's requests. */
  startAudits(): this {
    for (const { audit } of this.brokers) void audit.run()
    return this
  }

  start(): this {
    for (const { sweeper, ownership } of this.brokers) {
      ownership.start()
      sweeper.start()
    }
    return this
  }

  interceptStore(interceptor: Interceptor): void {
    for (const broker of this.brokers) broker.onStoreCall = interceptor
  }

  /** Copies the metadata, as a snapshot of all disks does. The copy is not started. */
  clone(): OwningCluster {
    const metadata = new TestCluster(controllerOptions(this.world))
    metadata.log.entries.push(...this.metadata.log.entries)
    metadata.log.nextOffset = this.metadata.log.nextOffset
    metadata.activate()
    return new OwningCluster(this.world, metadata)
  }

  /** Stops the cluster, and returns it without its memory and not yet started. */
  restart(): OwningCluster {
    this.isStopped = true
    return this.clone()
  }

  /** Waits for the previous owners' leases to expire, as `tier take-over` does. */
  async waitForLeases(): Promise<void> {
    const targets = await planTakeover(this.context)
    await this.world.run(Math.max(0, ...targets.map(each => each.leaseRemainingMs)))
  }

  /** Changes the tier as `quorum recover` does. */
  async recover(): Promise<this> {
    const before = this.tier === null ? [] : [...this.tier.inherited, this.tier]
    const inherited = before.map(({ id }) => ({ id, isTakenOver: false }))
    await this.metadata.request('createTier', brokerIdentity(this.context))
    const id = randomUuid(this.world.random)
    await changeTier(this.context, () => ({ ...newTier(id), state: 'adopting', inherited }))
    return this
  }

  createTopic(name: string, partitionCount = 1): Promise<string> {
    const assignments = Array.from({ length: partitionCount }, () => [1, 2, 3])
    return this.metadata.topic(name, assignments, { 'remote.storage.enable': 'true' })
  }

  async deleteTopic(name = 'orders'): Promise<void> {
    const { topics } = await this.metadata.request('deleteTopics', {
      topics: [{ name, topicId: null }],
    })
    requireAccepted(topics[0], 'delete the topic')
  }

  async setTiered(isTiered: boolean, resourceName = 'orders'): Promise<void> {
    const changes = [
      { name: 'remote.storage.enable', operation: 'set', value: String(isTiered) },
      { name: 'remote.log.delete.on.disable', operation: 'set', value: 'true' },
    ]
    const resources = [{ resourceType: 'topic', resourceName, changes }]
    const response = await this.metadata.request('alterConfigs', { validateOnly: false, resources })
    requireAccepted(response.resources[0], 'alter the topic')
  }

  log(topic = 'orders', partition = 0): RemoteLog {
    const { topicsByName, remoteLogs } = this.metadata.image
    const { id } = topicsByName.get(topic)
    return remoteLogs.get(partitionKey(id, partition)) ?? emptyRemoteLog(id, partition)
  }

  /** Appends one segment, and drops those below `startOffset`. */
  async upload({
    topic = 'orders',
    partition = 0,
    records = 10,
    startOffset = 0,
    commits = true,
    value = null as string | null,
    batches = null as Uint8Array | null,
    producers = new ProducerStates(),
  } = {}): Promise<RemoteLog> {
    const { bucket: store, random } = this.world
    const base = this.log(topic, partition)
    const { leader, leaderEpoch } = this.metadata.partition(topic, partition)
    const sequence = base.sequence + 1
    const tierId = this.tier.id
    const prefix = partitionPrefix(tierId, base.topicId, partition)
    const newKey = (kind: string) =>
      `${prefix}${kind}/${newObjectName(sequence, leaderEpoch, random)}`
    const endOffset = base.endOffset + records
    const chunk =
      batches ?? (value === null ? new Uint8Array(1) : batchesOf(value, base.endOffset, records))
    const extent = {
      baseOffset: base.endOffset,
      endOffset,
      sizeBytes: chunk.length,
      maxTimestampMs: 0,
    }
    const segment = { ...extent, key: newKey('segments'), retentionTimestampMs: 0 }
    const index = [{ ...extent, recordsCrc: crc32c(chunk), abortedCrc: 0 }]
    await store.put(chunkKey(segment.key, 0), [chunk])
    await store.put(indexKey(segment.key), [encodeJson('index', index)])
    const snapshot = encodeProducerSnapshot(producers, { summary: null, epochsCrc: null })
    await store.put(snapshotKey(segment.key), [encodeDocument('producers', snapshot)])

    const writer = { store, newPageKey: () => newKey('pages') }
    const before =
      base.manifestKey === null
        ? { pages: [], segments: [] }
        : await readManifest(store, base.manifestKey)
    const kept = await dropSegmentsBelow(writer, before, startOffset)
    const list = await appendSegment(writer, kept, segment, this.segmentsPerPage)
    const log = {
      ...base,
      ...computeManifestTotals(list),
      sequence,
      manifestKey: newKey('manifests'),
      startOffset: Math.max(startOffset, base.startOffset),
      endOffset,
      epochs: [{ epoch: leaderEpoch, startOffset: 0 }],
    }
    await store.put(log.manifestKey, [
      encodeJson('manifest', {
        writtenWallMs: this.world.clock.wallMs(),
        topicName: topic,
        log,
        ...list,
      }),
    ])
    const request = {
      ...brokerIdentity(this.brokers[leader - 1].context),
      tierId,
      leaderEpoch,
      log,
    }
    if (commits) requireAccepted(await this.metadata.request('commitRemoteLog', request), 'commit')
    return log
  }

  async uploadSegments(count: number): Promise<void> {
    for (let done = 0; done < count; done++) await this.upload()
  }

  /** The keys that the committed manifests reference. */
  async liveKeys(): Promise<string[]> {
    const keys: string[] = []
    for (const { manifestKey } of this.metadata.image.remoteLogs.values()) {
      if (manifestKey === null) continue
      const manifest = await readManifest(this.world.bucket, manifestKey)
      keys.push(manifestKey, ...manifest.pages.map(({ key }) => key))
      for await (const { key } of segmentsOf(this.world.bucket, manifest))
        keys.push(...objectsOf(key))
    }
    return keys.toSorted()
  }
}

const objectsOf = (key: string): string[] => [chunkKey(key, 0), indexKey(key), snapshotKey(key)]

function batchesOf(value: string, baseOffset: number, length: number): Uint8Array {
  const records = [{ key: null, value: Buffer.from(value), headers: [], timestampMs: 0 }]
  return Buffer.concat(
    Array.from({ length }, (_, index) => encodeBatch({ records, baseOffset: baseOffset + index })),
  )
}

/** Adds backups and restores to an `OwningCluster`. Its logs are real, on simulated disks. */
import { pbkdf2Sync } from 'node:crypto'
import { assert, partitionKey } from '@trimaran/common'
import { decodeBatch, encodeBatch, forEachBatch } from '@trimaran/protocol'
import { expect } from 'vitest'
import { Bench } from '@trimaran/test-support/log/fixtures'
import { createHashing } from '../../../runtime/src/hashing.ts'
import { configuredCredentials } from '../../../server/src/node/security/configured-credentials.ts'
import { Backups } from '../../src/backup/backups.ts'
import { Restores } from '../../src/restore/restores.ts'
import { intervalMs, type OwningCluster, type World } from './owning-cluster.ts'

export const recoveryPointMs = 8 * intervalMs
const backedUpTopics = ['state', '_schemas', '__consumer_offsets', '__share_group_state']

/** Advances the clock until the work has settled. */
export async function finish<T>(world: World, work: Promise<T>): Promise<T> {
  let isSettled = false
  void Promise.allSettled([work]).then(() => (isSettled = true))
  for (let step = 0; step < 1000 && !isSettled; step++) await world.run(10)
  return work
}

export function recordsIn(batches: Uint8Array) {
  const records = []
  forEachBatch(batches, (_, at) => records.push(...decodeBatch(batches, at).records))
  return records
}

/** Returns `OFFSET:KEY=VALUE` for each record. */
export function contentOf(log): string[] {
  const records = []
  const limits = { maxBytes: 1e6, endOffset: log.logEndOffset, minOneBatch: true }
  for (
    let offset = log.logStartOffset;
    offset < log.logEndOffset;
    offset = records.at(-1).offset + 1
  )
    records.push(...recordsIn(log.read(offset, limits)))
  return records.map(
    ({ offset, key, value }) => `${offset}:${Buffer.from(key)}=${value && Buffer.from(value)}`,
  )
}

export class BackedUpCluster {
  readonly base: OwningCluster
  readonly backups: Backups[] = []
  readonly restores: Restores[] = []
  /** Overrides the high watermarks of topics. A tiered one is otherwise at its uploaded end. */
  readonly highWatermarks: Record<string, number> = {}
  readonly #logs = new Map()

  /** Starts a cluster without topics. */
  static async start(world: World, { properties = {}, hasAuthorizer = false } = {}) {
    const map = new Map(Object.entries(properties))
    // `finish` does not wait for the thread pool.
    const saltPassword = async (algorithm, password, salt, iterations) =>
      pbkdf2Sync(password, salt, iterations, algorithm === 'sha256' ? 32 : 64, algorithm)
    const credentials = { ...configuredCredentials(map, () => {}), saltPassword }
    const staticConfig = { properties: map, hasAuthorizer, credentials }
    const cluster = new BackedUpCluster((await world.createCluster()).start(), staticConfig)
    await world.run(intervalMs)
    return cluster
  }

  constructor(base: OwningCluster, staticConfig) {
    this.base = base
    for (const { context, ownership } of base.brokers) {
      const { config, brokerId } = context
      Object.assign(context, {
        clusterId: 'cluster',
        throttleCopy: async () => {},
        config: () => ({ ...config(), recoveryPointMs, chunkBytes: 200 }),
      })
      const fetchHighWatermarks = async names => names.map(name => this.#highWatermarkOf(name))
      const sources = () => (brokerId === 1 ? this.#sources() : [])
      this.backups.push(
        new Backups(context, { ownership, staticConfig, sources, fetchHighWatermarks }),
      )
      this.backups.at(-1).start()
      const findReplica = (id, partition) => ({
        log: this.#logOf(id, partition, brokerId),
        isIdle: () => true,
        markCommitted() {},
      })
      this.restores.push(new Restores(context, staticConfig, findReplica))
    }
  }

  get image() {
    return this.base.metadata.image
  }

  /** Broker 1's replica of the topic `state`. It plays the leader in every epoch. */
  get log() {
    return this.replica(1)
  }

  replica(brokerId: number, topic = 'state') {
    return this.#logOf(this.image.topicsByName.get(topic).id, 0, brokerId)
  }

  #logOf(topicId: string, partition: number, brokerId: number) {
    const key = `${partitionKey(topicId, partition)}/${brokerId}`
    if (!this.#logs.has(key)) {
      const { directory, config } = new Bench({
        config: { cleanupCompact: true, minCleanableDirtyRatio: 0, deleteRetentionMs: 20_000 },
      })
      const topicName = this.image.topicsById.get(topicId).name
      this.#logs.set(key, directory.create({ topicId, topicName, partition, config }))
    }
    return this.#logs.get(key)
  }

  #leaderEpochOf(topic: string) {
    return this.image.topicsByName.get(topic)?.partitions[0].leaderEpoch
  }

  #highWatermarkOf({ topicId, partition }) {
    const { name } = this.image.topicsById.get(topicId)
    if (name in this.highWatermarks) return this.highWatermarks[name]
    return backedUpTopics.includes(name)
      ? this.replica(1, name).logEndOffset
      : this.base.log(name, partition).endOffset
  }

  #sources() {
    return backedUpTopics.flatMap(topic => {
      const leaderEpoch = this.#leaderEpochOf(topic)
      if (leaderEpoch === undefined) return []
      const log = this.replica(1, topic)
      return {
        log,
        leaderEpoch,
        isLeader: () => this.#leaderEpochOf(topic) === leaderEpoch,
        stableOffset: () => log.lastStableOffset(log.logEndOffset),
        highWatermark: () => log.logEndOffset,
      }
    })
  }

  createState(topic = 'state'): Promise<string> {
    const replicas = topic === 'state' ? [2, 3, 1] : [1, 2, 3]
    return this.base.metadata.topic(topic, [replicas], { 'cleanup.policy': 'compact' })
  }

  async electLeader(): Promise<void> {
    const { metadata } = this.base
    const { leader } = metadata.partition('state', 0)
    metadata.kill(leader)
    await metadata.start(leader)
  }

  append(batch: Uint8Array, topic = 'state'): void {
    const { kind, errorMessage } = this.replica(1, topic).appendAsLeader(
      batch,
      this.#leaderEpochOf(topic),
    )
    assert(kind === 'appended', errorMessage)
  }

  put(key: string, value: string | null, producer = {}): void {
    const timestampMs = this.base.world.clock.wallMs()
    const records = [
      { key: Buffer.from(key), value: value === null ? null : Buffer.from(value), timestampMs },
    ]
    this.append(encodeBatch({ records, ...producer }))
  }

  async compact(topic = 'state'): Promise<void> {
    const log = this.replica(1, topic)
    log.roll()
    await log.flush()
    const pass = log.startCompaction(
      log.logEndOffset,
      this.base.world.clock.wallMs(),
      true,
      log.config,
      true,
    )
    for (let hasWork = pass !== null; hasWork;) hasWork = pass.step()
  }

  plan(options = {}) {
    const hashing = createHashing(this.base.world.random)
    const defaults = { replicationFactorMax: null, allowsNoAuthorizer: false, hashing }
    return finish(this.base.world, this.restores[0].plan({ ...defaults, ...options }))
  }

  async restore(options = {}) {
    const { tierId, report } = await this.plan(options)
    await this.restores[0].begin(tierId, [])
    for (const each of this.restores) each.check()
    await this.base.world.run(intervalMs)
    return report
  }
}

/** Stops the cluster, and restores its tier into a new one. */
export async function replace(lost: BackedUpCluster, options = {}): Promise<BackedUpCluster> {
  lost.base.isStopped = true
  const cluster = await BackedUpCluster.start(lost.base.world)
  await cluster.restore(options)
  expect(cluster.base.tier.state).toBe('active')
  return cluster
}

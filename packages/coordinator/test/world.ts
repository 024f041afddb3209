import {
  concatBytes,
  type LogEvent,
  must,
  Prng,
  runToCompletion,
  uuidFromBytes,
} from '@trimaran/common'
import { flushMicrotasks, SimClock } from '@trimaran/common/testing/sim-clock'
import {
  decodeBatch,
  encodeMarkerBatch,
  errorCodes,
  forEachBatch,
  readBatchHeader,
  assignOffsetAndEpoch,
} from '@trimaran/protocol'
import { decodeGroupRecord, type GroupRecord } from '../src/group/records.ts'
import {
  type AppendOutcomeOrPromise,
  type AppendOutcome,
  type GroupConfig,
  GroupCoordinator,
  type HeartbeatRequest,
  type JoinGroupRequest,
  type JoinGroupResponse,
  type LeaveGroupRequest,
  type LogBounds,
  type OffsetsLog,
  type SyncGroupRequest,
} from '../src/index.ts'
import type { TopicInfo, TopicsView } from '../src/modern/topics.ts'
import { beating, commitCode, committing, joining, marking, syncing, text } from './requests.ts'

const messageBytesMax = 1 << 20

interface Faults {
  /** Replication of a batch takes this long. With null it hangs until `replicate`. */
  delayMs: () => number | null
  /** A Kafka error code to reject an append with, or NONE to accept it. */
  reject: () => number
}

/** One partition of `__consumer_offsets`, replicated to all nodes and led by one. */
export class SimLog {
  readonly clock: SimClock
  readonly faults: Faults = { delayMs: () => 0, reject: () => errorCodes.NONE }
  batches: { baseOffset: number; endOffset: number; bytes: Uint8Array }[] = []
  waiting: { baseOffset: number; endOffset: number; settle: (outcome: AppendOutcome) => void }[] =
    []
  /** The high watermark of the leader. That of a new leader may be behind what is committed. */
  highWatermark = 0
  committed = 0
  /** The number of abort markers that the partition has appended by itself. */
  ownAborts = 0
  leader = -1
  epoch = 0

  constructor(clock: SimClock) {
    this.clock = clock
  }

  endOffset(): number {
    return this.batches.at(-1)?.endOffset ?? 0
  }

  /** All in-sync replicas have everything now. */
  replicate(): void {
    this.advance(this.endOffset())
  }

  advance(highWatermark: number): void {
    this.highWatermark = Math.max(this.highWatermark, Math.min(highWatermark, this.endOffset()))
    this.committed = Math.max(this.committed, this.highWatermark)
    const due = this.waiting.filter(each => each.endOffset <= this.highWatermark)
    this.waiting = this.waiting.filter(each => each.endOffset > this.highWatermark)
    for (const { baseOffset, settle: done } of due) done({ kind: 'committed', baseOffset })
  }

  /** Another node leads, with at least what is committed and at most what is in the log. */
  lead(
    node: number,
    options: { readonly keepTo?: number; readonly knownTo?: number } = {},
  ): number {
    const keepTo = Math.max(options.keepTo ?? this.endOffset(), this.committed)
    this.batches = this.batches.filter(batch => batch.endOffset <= keepTo)
    this.highWatermark = Math.min(options.knownTo ?? this.highWatermark, this.highWatermark)
    this.leader = node
    this.epoch++
    for (const { settle: done } of this.waiting.splice(0)) done({ kind: 'unknown' })
    return this.epoch
  }

  records(): GroupRecord[] {
    const records: GroupRecord[] = []
    for (const { bytes } of this.batches) {
      forEachBatch(bytes, (header, at) => {
        if (header.isControl) return
        for (const { key, value } of decodeBatch(bytes, at).records) {
          const record = key === null ? null : decodeGroupRecord(key, value)
          if (record !== null) records.push(record)
        }
      })
    }
    return records
  }

  put(bytes: Uint8Array, baseOffset: number = this.endOffset()): void {
    assignOffsetAndEpoch(bytes, 0, baseOffset, this.epoch)
    forEachBatch(bytes, header => {
      this.batches.push({ baseOffset, endOffset: header.lastOffset + 1, bytes })
    })
  }

  of(node: number): OffsetsLog {
    return {
      append: (_partition, epoch, batch) => this.#append(node, epoch, batch),
      appendMarker: async (_partition, epoch, marker) =>
        this.#append(node, epoch, encodeMarkerBatch(marker, 1)),
      read: async (_partition, from, maxBytes) => this.#read(node, from, maxBytes),
      bounds: (_partition, epoch) => this.#bounds(node, epoch),
    }
  }

  #append(node: number, epoch: number, batch: Uint8Array): AppendOutcomeOrPromise {
    if (this.leader !== node || this.epoch !== epoch) return { kind: 'unknown' }
    const errorCode =
      batch.length > messageBytesMax ? errorCodes.MESSAGE_TOO_LARGE : this.faults.reject()
    if (errorCode !== errorCodes.NONE) return { kind: 'rejected', errorCode }
    this.#abortOlderEpoch(batch)
    const baseOffset = this.endOffset()
    this.put(batch, baseOffset)
    const endOffset = this.endOffset()
    const delayMs = this.faults.delayMs()
    if (delayMs !== null) {
      this.clock.wakeAt(this.clock.monotonicMs() + delayMs, () => {
        if (this.epoch === epoch) this.advance(endOffset)
      })
    }
    return new Promise(resolve => this.waiting.push({ baseOffset, endOffset, settle: resolve }))
  }

  /**
   * Like a real partition, ends the producer's open transaction before a batch of a newer epoch.
   */
  #abortOlderEpoch(batch: Uint8Array): void {
    const { isTransactional, isControl, producerId, producerEpoch } = readBatchHeader(batch, 0)
    if (!isTransactional || isControl) return
    const last = this.batches
      .map(({ bytes }) => readBatchHeader(bytes, 0))
      .findLast(header => header.producerId === producerId)
    if (last === undefined || last.isControl || last.producerEpoch >= producerEpoch) return
    this.ownAborts++
    this.put(encodeMarkerBatch(marking(false, last), 1))
  }

  #read(node: number, from: number, maxBytes: number): Uint8Array | null {
    if (this.leader !== node) return null
    const parts: Uint8Array[] = []
    let size = 0
    for (const { endOffset, bytes } of this.batches) {
      if (endOffset <= from || endOffset > this.highWatermark) continue
      if (parts.length > 0 && size + bytes.length > maxBytes) break
      parts.push(bytes)
      size += bytes.length
    }
    return concatBytes(parts)
  }

  #bounds(node: number, epoch: number): LogBounds | null {
    if (this.leader !== node || this.epoch !== epoch) return null
    return { logStartOffset: 0, highWatermark: this.highWatermark, logEndOffset: this.endOffset() }
  }
}

/** The topics of a test. A name that is created again gets another id. */
export class SimTopics {
  readonly #byName = new Map<string, TopicInfo>()
  #created = 0
  view: TopicsView = this.#viewAt(0)

  /** Creates the topic, or grows it. */
  set(name: string, partitionCount: number): TopicInfo {
    const id = this.#byName.get(name)?.id ?? uuidFromBytes(new Prng(++this.#created, 7).bytes(16))
    const topic = { id, name, partitionCount }
    this.#byName.set(name, topic)
    this.view = this.#viewAt(this.view.version + 1)
    return topic
  }

  delete(name: string): TopicInfo {
    const topic = must(this.#byName.get(name), 'the topic exists')
    this.#byName.delete(name)
    this.view = this.#viewAt(this.view.version + 1)
    return topic
  }

  #viewAt(version: number): TopicsView {
    const byName = new Map(this.#byName)
    const byId = new Map([...byName.values()].map(topic => [topic.id, topic]))
    return {
      version,
      byName: name => byName.get(name),
      byId: id => byId.get(id),
      names: () => byName.keys(),
    }
  }
}

const testConfig: Omit<GroupConfig, 'topics' | 'topicIdOf'> = {
  offsetsPartitionCount: () => 1,
  minSessionTimeoutMs: 6000,
  maxSessionTimeoutMs: 1_800_000,
  maxSize: 1000,
  initialRebalanceDelayMs: 0,
  offsetMetadataMaxBytes: 4096,
  offsetsRetentionMs: 7 * 24 * 3_600_000,
  offsetsRetentionCheckIntervalMs: 600_000,
  offsetsCommitTimeoutMs: 5000,
  offsetsLoadBufferBytes: 4096,
}

/** The coordinators of some nodes share one partition. Node 0 leads it at first. */
export class World {
  readonly clock = new SimClock()
  readonly topics = new SimTopics()
  readonly log: SimLog
  readonly coordinators: GroupCoordinator[]
  readonly emitted = []
  readonly events: { readonly level: string; readonly phrase: string; readonly fields: unknown }[] =
    []
  leader = 0

  constructor(
    options: {
      readonly nodes?: number
      readonly seed?: number
      readonly config?: Partial<GroupConfig>
    } = {},
  ) {
    this.log = new SimLog(this.clock)
    const logEvent: LogEvent = (level, phrase, fields) =>
      void this.events.push({ level, phrase, fields })
    this.coordinators = Array.from(
      { length: options.nodes ?? 1 },
      (_, node) =>
        new GroupCoordinator({
          clock: this.clock,
          random: new Prng(options.seed ?? 1, node),
          config: {
            ...testConfig,
            topics: () => this.topics.view,
            topicIdOf: name => this.topics.view.byName(name)?.id,
            ...options.config,
          },
          log: this.log.of(node),
          logEvent,
          emit: event => `0.0.${this.emitted.push(event)}`,
        }),
    )
  }

  get coordinator(): GroupCoordinator {
    return must(this.coordinators[this.leader], 'a coordinator')
  }

  elect(node: number, options: { readonly keepTo?: number; readonly knownTo?: number } = {}): void {
    const epoch = this.log.lead(node, options)
    const old = this.leader
    this.leader = node
    if (old !== node) this.coordinators[old]?.resigned(0)
    this.coordinator.elected(0, epoch)
  }

  async start(): Promise<this> {
    this.elect(0)
    await this.clock.run(10)
    return this
  }

  get groupState(): string {
    return this.coordinator.describeGroup('g').groupState
  }

  // A method that begins with `send` lets no time pass. The others run the clock until the response
  // is there.

  sendJoin(change: Partial<JoinGroupRequest> = {}) {
    return this.coordinator.joinGroup(joining(change))
  }

  sendSync(change: Partial<SyncGroupRequest>) {
    return this.coordinator.syncGroup(syncing(change))
  }

  join(change: Partial<JoinGroupRequest> = {}) {
    return this.wait(this.sendJoin(change))
  }

  sync(change: Partial<SyncGroupRequest>) {
    return this.wait(this.sendSync(change))
  }

  async heartbeat(change: Partial<HeartbeatRequest>) {
    return (await this.wait(this.coordinator.heartbeat(beating(change)))).errorCode
  }

  sendCommit(request: Parameters<GroupCoordinator['prepareCommit']>[0]) {
    const commit = runToCompletion(this.coordinator.prepareCommit(request))
    return this.coordinator.commitOffsets(commit, () => ({
      topics: request.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partition, metadata }) => ({
          partition,
          errorCode: commit.errorCodeOf(metadata),
        })),
      })),
    }))
  }

  /** Returns the error code of the first partition. */
  async commit(...request: Parameters<typeof committing>) {
    return commitCode(await this.wait(this.sendCommit(committing(...request))))
  }

  leave(leaving: readonly Partial<LeaveGroupRequest['members'][number]>[], groupId = 'g') {
    const members = leaving.map(member => ({
      memberId: '',
      groupInstanceId: null,
      reason: null,
      ...member,
    }))
    return this.wait(this.coordinator.leaveGroup({ groupId, members }))
  }

  /** Runs time until the promise settles. */
  async wait<T>(promise: Promise<T>, maxMs = 600_000): Promise<T> {
    let outcome: { readonly value: T } | undefined
    void promise.then(value => (outcome = { value }))
    await flushMicrotasks()
    for (let leftMs = maxMs; outcome === undefined && leftMs > 0; leftMs -= 5)
      await this.clock.run(5)
    return must(outcome, 'a response in time').value
  }
}

/** Joins with an id, as clients since v4 do: two requests. */
export async function joinWithId(world: World, change: Partial<JoinGroupRequest> = {}) {
  const { memberId } = await world.join(change)
  return { memberId, joined: world.sendJoin({ ...change, memberId }) }
}

/**
 * Forms a stable group of dynamic members, each assigned its index as a text. `memberId` is the
 * first of them.
 */
export async function stableGroup(
  world: World,
  count: number,
  change: Partial<JoinGroupRequest> = {},
) {
  const memberIds: string[] = []
  for (let each = 0; each < count; each++) {
    memberIds.push((await world.join(change)).memberId)
  }
  const responses = await world.wait(
    Promise.all(memberIds.map(memberId => world.sendJoin({ ...change, memberId }))),
  )
  const { generationId, leader } = responses[0] as JoinGroupResponse
  const { groupId = 'g', protocolType = 'consumer' } = change
  const parts = memberIds.map((memberId, at) => ({ memberId, assignment: text(`part ${at}`) }))
  const syncs = memberIds.map(memberId => {
    const assignments = memberId === leader ? parts : []
    return world.sendSync({ groupId, protocolType, generationId, memberId, assignments })
  })
  await world.wait(Promise.all(syncs))
  return { memberIds, memberId: must(memberIds[0], 'a member'), generationId, leader }
}

/** Two members have their generation, and neither has sent SyncGroup. */
export async function joinedPair() {
  const world = await new World({ config: { initialRebalanceDelayMs: 100 } }).start()
  const leader = await joinWithId(world)
  const follower = await joinWithId(world)
  const { generationId } = await world.wait(leader.joined)
  return { world, leader, follower, generationId }
}

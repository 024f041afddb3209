import type { NodeId, Offset } from '@trimaran/common'
import { apis, decodeBatch, errorCodes, errorInfo, forEachBatch } from '@trimaran/protocol'
import { acknowledgeTypes, type Holder } from '../../../checkers/groups/deliveries.ts'
import {
  partitionName,
  type PartitionName,
  parsePartitionName,
} from '../../../checkers/groups/records.ts'
import type { Participant } from '../../../checkers/groups/member-responses.ts'
import { violated } from '../../../checkers/violation.ts'
import { responseOrNull, type KafkaClient } from '../kafka-client.ts'
import { parseRecordNumber } from '../values.ts'
import { type GroupContext, misbehaves } from './context.ts'

/** The type of acknowledgement of each offset. */
type AcknowledgeTypes = Map<Offset, number>
type Acknowledgements = ReadonlyMap<PartitionName, AcknowledgeTypes>

interface Acquired {
  readonly records: Uint8Array | null
  readonly acquiredRecords: readonly { readonly firstOffset: Offset; readonly lastOffset: Offset }[]
}

/**
 * Every member releases the records whose number is a multiple of this, so that they reach the
 * delivery limit.
 */
const poisonEvery = 101

/** Errors that a real client handles internally. Any other would reach the application. */
const expected: ReadonlySet<number> = new Set([
  errorCodes.NONE,
  errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorCodes.FENCED_LEADER_EPOCH,
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorCodes.UNKNOWN_TOPIC_ID,
  errorCodes.KAFKA_STORAGE_ERROR,
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.REQUEST_TIMED_OUT,
  errorCodes.INVALID_RECORD_STATE,
  // As in Kafka, returned for an acknowledgement beyond what a new leader has delivered.
  errorCodes.INVALID_REQUEST,
  errorCodes.SHARE_SESSION_NOT_FOUND,
  errorCodes.INVALID_SHARE_SESSION_EPOCH,
  errorCodes.SHARE_SESSION_LIMIT_REACHED,
])

/**
 * One member's share session with one leader. It accepts most records, and releases, rejects,
 * renews or ignores some. It occasionally acknowledges late, twice or partially, loses a response,
 * or sends a wrong epoch.
 */
export class ShareSession implements Holder {
  readonly name: string
  readonly nodeId: NodeId
  isOpen = true
  readonly #client: KafkaClient
  readonly #scene: GroupContext
  readonly #of: { readonly groupId: string; readonly memberId: string }
  readonly #version: number
  #epoch = 0
  #partitions = new Set<PartitionName>()
  readonly #pending = new Map<PartitionName, AcknowledgeTypes>()
  /** The application is busy and sends nothing until this time. */
  #busyUntilUs = 0

  constructor(client: KafkaClient, scene: GroupContext, member: Participant, nodeId: NodeId) {
    this.name = `${client.name} (${member.memberId})`
    this.nodeId = nodeId
    this.#client = client
    this.#scene = scene
    this.#of = { groupId: member.group, memberId: member.memberId }
    this.#version = client.version(apis.shareFetch)
  }

  get hasUnacknowledged(): boolean {
    return this.isOpen && this.#pending.size > 0
  }

  /** Sends one request. Returns false if the client's metadata may be outdated. */
  async step(wanted: readonly PartitionName[], mayWait: boolean): Promise<boolean> {
    const client = this.#client
    if (!this.isOpen || client.nowUs < this.#busyUntilUs) return true
    if (wanted.length === 0) return this.close(true)
    if (this.#pending.size === 0) return this.#fetch(wanted, mayWait)
    if (misbehaves(client, 25)) {
      this.#busyUntilUs =
        client.nowUs + client.random.between(0, 1_500) * this.#scene.profile.lockMs
      return true
    }
    if (this.#version >= 2 && misbehaves(client, 10)) return this.#renew()
    return misbehaves(client, 3)
      ? this.#acknowledge(this.#take(), this.#next())
      : this.#fetch(wanted, mayWait)
  }

  /** Closes the session. After an unclean close, the leader only sees the connection drop. */
  async close(isClean: boolean): Promise<boolean> {
    if (!this.isOpen) return true
    const acknowledgements = this.#take()
    this.isOpen = false
    return isClean && this.#epoch > 0 ? this.#acknowledge(acknowledgements, -1) : true
  }

  #next(): number {
    return this.#epoch++ + (this.#epoch > 1 && misbehaves(this.#client, 150) ? 1 : 0)
  }

  /** Returns the acknowledgements to send now. Some are deferred, and some will be sent again. */
  #take(): Acknowledgements {
    const client = this.#client
    const taken = new Map<PartitionName, AcknowledgeTypes>()
    for (const [name, verdicts] of this.#pending) {
      const isPart = misbehaves(client, 6)
      const now = new Map([...verdicts].filter(() => !isPart || client.random.chance(2, 3)))
      if (now.size > 0) taken.set(name, now)
      if (misbehaves(client, 25)) continue
      for (const offset of now.keys()) verdicts.delete(offset)
      if (verdicts.size === 0) this.#pending.delete(name)
    }
    return taken
  }

  #renew(): Promise<boolean> {
    const renewals = [...this.#pending].map(([name, verdicts]) => {
      const types = [...verdicts.keys()].map(offset => [offset, acknowledgeTypes.renew] as const)
      return [name, new Map(types)] as const
    })
    this.#client.shared.marks.hit('share: locks renewed')
    this.#busyUntilUs = this.#client.nowUs + 700 * this.#scene.profile.lockMs
    return this.#acknowledge(new Map(renewals), this.#next(), true)
  }

  #createAckChecks(
    acknowledgements: Acknowledgements,
  ): Map<PartitionName, (errorCode: number) => void> {
    const { deliveries } = this.#scene.checker
    return new Map(
      [...acknowledgements].map(([name, types]) => [
        name,
        deliveries.acknowledging(this, name, types),
      ]),
    )
  }

  async #acknowledge(
    acknowledgements: Acknowledgements,
    shareSessionEpoch: number,
    isRenewAck = false,
  ): Promise<boolean> {
    const checks = this.#createAckChecks(acknowledgements)
    const topics = requestTopics([...acknowledgements.keys()], acknowledgements)
    const body = { ...this.#of, shareSessionEpoch, isRenewAck, topics }
    const version = this.#version
    const response = await responseOrNull(
      this.#client.call(this.nodeId, apis.shareAcknowledge, body, { version }),
    )
    if (response === null || !this.#isFine(response.errorCode)) return (this.isOpen = false)
    let isFine = true
    for (const { topicId, partitions } of response.responses) {
      for (const { partitionIndex: partition, errorCode } of partitions) {
        checks.get(partitionName({ topicId, partition }))?.(errorCode)
        if (!this.#isFine(errorCode)) isFine = false
      }
    }
    return isFine
  }

  async #fetch(wanted: readonly PartitionName[], mayWait: boolean): Promise<boolean> {
    const client = this.#client
    const acknowledgements = this.#take()
    const checks = this.#createAckChecks(acknowledgements)
    const named = new Set([...wanted.filter(one => !this.#partitions.has(one)), ...checks.keys()])
    // A partition is forgotten once it has nothing left to acknowledge.
    const isKept = (one: string): boolean =>
      wanted.includes(one) || named.has(one) || this.#pending.has(one)
    const forgotten = [...this.#partitions].filter(one => !isKept(one))
    this.#partitions = new Set([...[...this.#partitions].filter(isKept), ...named])
    const { deliveries } = this.#scene.checker
    const fetches = new Map([...this.#partitions].map(one => [one, deliveries.fetching(this, one)]))
    const body = {
      ...this.#of,
      ...this.#drawLimits(),
      ...(!mayWait && { maxWaitMs: 0 }),
      shareSessionEpoch: this.#next(),
      topics: requestTopics([...named], acknowledgements),
      forgottenTopicsData: requestTopics(forgotten, new Map()).map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partitionIndex }) => partitionIndex),
      })),
    }
    const response = await responseOrNull(
      client.call(this.nodeId, apis.shareFetch, body, { version: this.#version }),
    )
    if (response === null) for (const fetch of fetches.values()) fetch.lost()
    if (response === null || !this.#isFine(response.errorCode)) return (this.isOpen = false)
    let isFine = true
    for (const { topicId, partitions } of response.responses) {
      for (const result of partitions) {
        const name = partitionName({ topicId, partition: result.partitionIndex })
        checks.get(name)?.(result.acknowledgeErrorCode)
        if (![result.errorCode, result.acknowledgeErrorCode].every(code => this.#isFine(code)))
          isFine = false
        if (result.acquiredRecords.length === 0) continue
        const fetch =
          fetches.get(name) ??
          violated('Q3', `${this.name} received ${name}, which is not in its session`)
        for (const run of result.acquiredRecords)
          fetch.acquired(run.firstOffset, run.lastOffset, run.deliveryCount)
        this.#process(name, result)
      }
    }
    // Simulate a lost response: the member starts a new session on the same connection.
    if (misbehaves(client, 40)) this.isOpen = false
    return isFine
  }

  #drawLimits() {
    const { random, shared } = this.#client
    const maxRecords = shared.isDraining ? 500 : random.pick([3, 50, 500, 500])
    return {
      maxWaitMs: random.pick([0, 100, 300]),
      minBytes: 1,
      maxBytes: shared.isDraining ? 1_000_000 : random.pick([500, 1_000_000]),
      maxRecords,
      batchSize: random.pick([maxRecords, 10]),
      shareAcquireMode: this.#version >= 2 ? random.between(0, 1) : 0,
    }
  }

  /** Q3: acquired offsets are within the returned batches, which match the committed log. */
  #process(name: PartitionName, { records, acquiredRecords }: Acquired): void {
    const { oracle } = this.#client.shared
    const place = parsePartitionName(name)
    const bytes = records ?? new Uint8Array(0)
    const values = new Map<Offset, number | 'marker'>()
    let [from, to] = [Infinity, -1]
    forEachBatch(bytes, ({ baseOffset, lastOffset, isControl }, at) => {
      ;[from, to] = [Math.min(from, baseOffset), lastOffset]
      for (const record of decodeBatch(bytes, at).records)
        values.set(record.offset, isControl ? 'marker' : parseRecordNumber(record))
    })
    const verdicts = this.#pending.get(name) ?? new Map<Offset, number>()
    const isForgotten = misbehaves(this.#client, 30)
    for (const { firstOffset, lastOffset } of acquiredRecords) {
      if (firstOffset < from || lastOffset > to)
        violated(
          'Q3',
          `${name}@${firstOffset}–${lastOffset} were acquired, but the response has ${from}–${to}`,
        )
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const value = values.get(offset)
        if (value === undefined) oracle.skipped({ ...place, from: offset, to: offset + 1 })
        if (typeof value === 'number') oracle.read({ ...place, offset, value })
        if (typeof value === 'number' && this.#scene.profile.readsCommitted)
          oracle.readCommitted({ ...place, offset, isShown: true })
        if (!isForgotten)
          verdicts.set(
            offset,
            typeof value === 'number' ? this.#judge(value) : acknowledgeTypes.gap,
          )
      }
    }
    if (verdicts.size > 0) this.#pending.set(name, verdicts)
  }

  #judge(value: number): number {
    if (value % poisonEvery === 0 || misbehaves(this.#client, 40)) return acknowledgeTypes.release
    const oneIn = this.#scene.profile.deadLetters === undefined ? 60 : 6
    return misbehaves(this.#client, oneIn) ? acknowledgeTypes.reject : acknowledgeTypes.accept
  }

  #isFine(errorCode: number): boolean {
    this.#client.shared.marks.countResponse('share', errorCode)
    const isCorruption =
      errorCode === errorCodes.CORRUPT_MESSAGE && this.#client.shared.nodes.get(this.nodeId)?.hasRot
    if (!expected.has(errorCode) && !isCorruption)
      violated(
        'G11',
        `node ${this.nodeId} responded to ${this.name} with ${errorInfo(errorCode).name}`,
      )
    return errorCode === errorCodes.NONE
  }
}

function requestTopics(names: readonly PartitionName[], acknowledgements: Acknowledgements) {
  return [...Map.groupBy(names, name => parsePartitionName(name).topicId)].map(
    ([topicId, all]) => ({
      topicId,
      partitions: all.map(name => ({
        partitionIndex: parsePartitionName(name).partition,
        acknowledgementBatches: toAckBatches(acknowledgements.get(name) ?? new Map()),
      })),
    }),
  )
}

/**
 * Creates one batch per contiguous offset range, with a single type if all its offsets share it.
 */
function toAckBatches(verdicts: AcknowledgeTypes) {
  const runs: { firstOffset: Offset; lastOffset: Offset; types: number[] }[] = []
  for (const [offset, type] of [...verdicts].toSorted(([a], [b]) => a - b)) {
    const last = runs.at(-1)
    if (last?.lastOffset === offset - 1) {
      last.lastOffset = offset
      last.types.push(type)
    } else runs.push({ firstOffset: offset, lastOffset: offset, types: [type] })
  }
  return runs.map(({ types, ...range }) => ({
    ...range,
    acknowledgeTypes: new Set(types).size === 1 ? types.slice(0, 1) : types,
  }))
}

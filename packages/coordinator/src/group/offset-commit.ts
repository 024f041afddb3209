import { must, type Pace, type Steps } from '@trimaran/common'
import { errorCodes, fitsShortString, type RecordToEncode, type Writer } from '@trimaran/protocol'
import type { GroupConfig } from '../config.ts'
import type { CommitOffsetsRequest, TransactionalCommitRequest } from '../requests.ts'
import { recordOverheadBytes } from '../shard/batches.ts'
import { coordinatorError } from '../shard/coordinator-log.ts'
import type { Operation, OperationQueue } from '../shard/operation-queue.ts'
import { addToBatch } from './commit-batch.ts'
import type { OrderedCommit, OrderedWrite } from './commit-order.ts'
import type { GroupShard } from './group-shard.ts'
import type { ClassicGroup } from './group.ts'
import { commitError, validateOffsetCommit, validateTransactionalOffsetCommit } from './offsets.ts'
import { encodeGroupBatch, encodeGroupRecord, type OffsetRecord } from './records.ts'

/**
 * One OffsetCommit or TxnOffsetCommit, from its encoding to its response. Commits are the most
 * frequent requests of a coordinator, so this object also serves as the operation in its group's
 * queue and as the write that awaits the log. Its stages are:
 *
 * 1. `encode` builds the records, and neither reads nor changes the group.
 * 2. `run` checks the sender in the group's operation queue.
 * 3. `append` receives the offsets that no later commit has replaced (`commit-order.ts`).
 * 4. `onComplete` or `onTimeout` receives the outcome of its batch (`commit-batch.ts`).
 */
export class OffsetCommit implements Operation<ClassicGroup>, OrderedCommit {
  readonly groupId: string
  /** The request, if it belongs to a transaction. */
  readonly transaction: TransactionalCommitRequest | undefined
  readonly requester: TransactionalCommitRequest['requester']
  readonly waitsForWrites: boolean
  readonly preservesKeyState = true
  records: OffsetRecord[] = []
  /** The encoding of each of `records`. */
  encoded: RecordToEncode[] = []
  /** Set for a wide commit, which serializes its own batch in a separate step. */
  serialized: Uint8Array | null = null
  readonly #request: CommitOffsetsRequest | TransactionalCommitRequest
  readonly #config: GroupConfig
  #keyAndValueBytes = 0
  #isTooLarge = false
  #errorCode: number = errorCodes.NONE
  /** Null before the commit is submitted and after its response. */
  #onResponse: (() => void) | null = null
  #shard: GroupShard | undefined
  #queue: OperationQueue<ClassicGroup> | undefined
  #write: OrderedWrite | null = null
  #isTimedOut = false

  constructor(request: CommitOffsetsRequest | TransactionalCommitRequest, config: GroupConfig) {
    this.groupId = request.groupId
    this.transaction = 'guard' in request ? request : undefined
    this.requester = this.transaction?.requester
    // Versions are compared with the stored offsets, so no earlier commit may be in flight.
    this.waitsForWrites = request.groupId === config.hiddenGroupId
    this.#request = request
    this.#config = config
  }

  /** An upper bound on the size of the records in a batch. */
  get bytes(): number {
    return this.#keyAndValueBytes + this.encoded.length * recordOverheadBytes
  }

  /** Returns the result of the partition with this metadata, once the commit has responded. */
  errorCodeOf(metadata: string | null): number {
    if (this.#errorCode !== errorCodes.NONE) return this.#errorCode
    return this.#accepts(metadata) ? errorCodes.NONE : errorCodes.OFFSET_METADATA_TOO_LARGE
  }

  /**
   * Kafka applies offset.metadata.max.bytes to characters, not bytes. The hidden groups hold the
   * state of mirrors, which must not depend on a limit for applications.
   */
  #accepts(metadata: string | null): boolean {
    if (!metadata) return true
    const { offsetMetadataMaxBytes, hiddenGroupId } = this.#config
    const isAllowed =
      metadata.length <= offsetMetadataMaxBytes ||
      (hiddenGroupId !== undefined && this.groupId.startsWith(hiddenGroupId))
    return isAllowed && fitsShortString(metadata)
  }

  /** Stops as soon as the records exceed `batchBytesMax`, which the log would reject. */
  *encode(writer: Writer, nowMs: number, batchBytesMax: number, pace: Pace): Steps<this> {
    const { groupId, records, encoded } = this
    const request = this.#request
    const retentionMs = 'retentionTimeMs' in request ? request.retentionTimeMs : -1
    for (const { name, topicId = this.#config.topicIdOf(name), partitions } of request.topics) {
      if (pace.endsStep()) yield
      for (const { partition, offset, leaderEpoch, metadata } of partitions) {
        if (pace.endsStep()) yield
        if (!this.#accepts(metadata)) continue
        const committed = {
          offset,
          leaderEpoch,
          metadata: metadata ?? '',
          commitTimestampMs: nowMs,
          expireTimestampMs: retentionMs < 0 ? -1 : nowMs + retentionMs,
          topicId,
        }
        const record = {
          kind: 'offset',
          groupId,
          topic: name,
          partition,
          value: committed,
        } as const
        const { key, value } = encodeGroupRecord(record, writer)
        this.#keyAndValueBytes += key.length + (value?.length ?? 0)
        this.#isTooLarge = this.#keyAndValueBytes > batchBytesMax
        if (this.#isTooLarge) return this
        records.push(record)
        encoded.push({ key, value, timestampMs: nowMs })
      }
    }
    if (pace.isWide && records.length > 0) {
      this.serialized = encodeGroupBatch(encoded, this.transaction)
      yield
    }
    return this
  }

  /** Queues the commit in its shard, or rejects it with an error code. */
  submit(destination: GroupShard | number, onResponse: () => void): void {
    this.#onResponse = onResponse
    if (typeof destination === 'number') return this.reject(destination)
    this.#shard = destination
    destination.enqueue(this.groupId, this)
  }

  run(group: ClassicGroup): void {
    const shard = must(this.#shard, 'the commit was not submitted')
    const request = this.#request
    const errorCode =
      'guard' in request
        ? validateTransactionalOffsetCommit(shard, group, request)
        : validateOffsetCommit(shard, group, request)
    if (errorCode !== errorCodes.NONE) this.#rejectSender(shard, group, errorCode)
    else if (this.#isTooLarge) this.reject(errorCodes.INVALID_COMMIT_OFFSET_SIZE)
    else if (this.records.length === 0) this.#respond(errorCodes.NONE)
    else shard.writeOffsets(this, request.arrivedMs ?? shard.monotonicMs())
  }

  /**
   * The state of a modern group may be ahead of the committed log, and a member must not be fenced
   * by a record that could still be lost.
   */
  #rejectSender(shard: GroupShard, group: ClassicGroup, errorCode: number): void {
    const reject = (code: number) => this.reject(code || errorCode)
    if (group.stored.modernGroup === null) reject(errorCode)
    else shard.whenCommitted(this.groupId, { onComplete: reject, onTimeout: reject })
  }

  reject(errorCode: number): void {
    this.#respond(errorCode)
  }

  retainRecords(isRetained: readonly boolean[]): void {
    this.records = this.records.filter((_, index) => isRetained[index])
    this.encoded = this.encoded.filter((_, index) => isRetained[index])
    this.serialized = null
  }

  /** `write` is null if the order of arrival does not apply to the group. */
  append(write: OrderedWrite | null): void {
    const shard = must(this.#shard, 'the commit was not submitted')
    this.#write = write
    this.#queue = shard.beginConcurrentWrite(this.groupId)
    addToBatch(shard.batchContext, this)
  }

  onTimeout(errorCode: number): void {
    this.#isTimedOut = true
    this.#onOutcome(errorCode)
    this.#queue?.onConcurrentWriteTimeout()
  }

  onComplete(errorCode: number): void {
    this.#onOutcome(errorCode)
    this.#queue?.endConcurrentWrite(this.#isTimedOut)
  }

  #onOutcome(errorCode: number): void {
    if (this.#write === null) this.onWritten(errorCode)
    else this.#write.complete(this, errorCode)
  }

  onWritten(errorCode: number): void {
    this.#respond(commitError(coordinatorError(errorCode)))
  }

  /** Only the first outcome counts, because a write that has timed out still completes later. */
  #respond(errorCode: number): void {
    const onResponse = this.#onResponse
    if (onResponse === null) return
    this.#onResponse = null
    this.#errorCode = errorCode
    onResponse()
  }
}

/**
 * A commit to an idle shard is appended at once. While an earlier append is in flight, the commits
 * of one event loop iteration share a batch, because a batch costs the leader and its followers far
 * more than a record.
 *
 * A commit is never split, so it stays atomic, and any other append of the shard first appends the
 * shared batch, so the log has the order of the decisions. Offsets are replayed only after they are
 * committed, so a batch that the log rejects just fails its commits.
 */
import { must } from '@trimaran/common'
import type { RecordToEncode } from '@trimaran/protocol'
import type { Append, AppendQueue } from '../shard/append-queue.ts'
import { fitsInto } from '../shard/batches.ts'
import type { AppendOutcomeOrPromise } from '../shard/coordinator-log.ts'
import type { TransactionalCommitRequest } from '../requests.ts'
import type { OffsetCommit } from './offset-commit.ts'
import { encodeGroupBatch } from './records.ts'
import type { StoredGroups } from './stored-groups.ts'

export interface CommitBatchContext {
  readonly appends: AppendQueue
  readonly stored: StoredGroups
  readonly batchBytesMax: () => number
  readonly append: (
    batch: Uint8Array,
    guard: TransactionalCommitRequest['guard'] | undefined,
  ) => AppendOutcomeOrPromise
}

export function addToBatch(context: CommitBatchContext, commit: OffsetCommit): void {
  const { appends, batchBytesMax } = context
  const { deferred } = appends
  // The header of a transactional batch names its producer.
  const mayShare = commit.transaction === undefined && commit.serialized === null
  if (!mayShare || appends.size === 0) appends.add(new CommitBatch(context, commit))
  else if (deferred instanceof CommitBatch && fitsInto(deferred, commit, batchBytesMax()))
    deferred.join(commit)
  else appends.defer(new CommitBatch(context, commit))
}

class CommitBatch implements Append {
  readonly encoded: RecordToEncode[]
  bytes: number
  readonly #context: CommitBatchContext
  readonly #commits: OffsetCommit[]

  constructor(context: CommitBatchContext, first: OffsetCommit) {
    this.encoded = first.encoded
    this.bytes = first.bytes
    this.#context = context
    this.#commits = [first]
  }

  join(commit: OffsetCommit): void {
    this.bytes += commit.bytes
    // The records move, so that only the batch retains the buffer that they are views of.
    this.encoded.push(...commit.encoded.splice(0))
    this.#commits.push(commit)
    this.#context.appends.joinedCount++
  }

  start(): AppendOutcomeOrPromise {
    const first = must(this.#commits[0], 'the batch has no commit')
    const batch = first.serialized ?? encodeGroupBatch(this.encoded, first.transaction)
    first.serialized = null
    this.encoded.length = 0
    return this.#context.append(batch, first.transaction?.guard)
  }

  replay(): void {
    const { stored } = this.#context
    for (const { records, transaction } of this.#commits) {
      if (transaction !== undefined) stored.abortOlderEpoch(transaction)
      for (const record of records) stored.replay(record, transaction)
    }
  }

  onTimeout(errorCode: number): void {
    for (const commit of this.#commits) commit.onTimeout(errorCode)
  }

  onComplete(errorCode: number): void {
    this.#context.appends.joinedCount -= this.#commits.length - 1
    for (const commit of this.#commits) commit.onComplete(errorCode)
  }
}

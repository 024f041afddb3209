import { waitAtMost } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import type { RecordPosition } from '@trimaran/log'
import { hasRemoteRecords } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { TierContext } from '@trimaran/tiering/context'
import type { RemoteReader } from '@trimaran/tiering/read/remote-reader'
import type { Partition } from '../partition.ts'

type LookupResult = RecordPosition | null | { readonly errorCode: number }

/** Looks up offsets by timestamp in both the local and the remote part of a log. */
export class RemoteLookups {
  readonly #context: TierContext
  readonly #reader: RemoteReader
  readonly #pending = new Set<(result: LookupResult) => void>()

  constructor(context: TierContext, reader: RemoteReader) {
    this.#context = context
    this.#reader = reader
  }

  /** Completes the waiting lookups, because shutdown cancels their timeouts. */
  stop(): void {
    for (const resolve of this.#pending) resolve({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
  }

  /**
   * Returns the deadline of a lookup. Without a timeout, `remote.list.offsets.request.timeout.ms`
   * applies.
   */
  deadlineMs(timeoutMs = 0): number {
    const { clock, config } = this.#context
    return clock.monotonicMs() + (timeoutMs > 0 ? timeoutMs : config().listOffsetsTimeoutMs)
  }

  /** Rejects with a `ClusterError` if the local log is unreadable. */
  async search(
    partition: Partition,
    target: number | 'largest',
    deadlineMs = this.deadlineMs(),
  ): Promise<LookupResult> {
    const { leading } = partition
    while (partition.leading === leading) {
      const { logStartOffset } = partition
      // The local search comes first, so that the remote one covers segments deleted meanwhile.
      const localMatch = await partition.log.offsetForTimestampAsync(target)
      const found = await this.#searchRemote(partition, target, localMatch, deadlineMs)
      if (found === null || ('offset' in found && found.offset >= partition.logStartOffset))
        return found
      // If retention has removed the match or its objects, search the remaining records.
      if (partition.logStartOffset === logStartOffset)
        return 'errorCode' in found ? found : { errorCode: errorCodes.OFFSET_NOT_AVAILABLE }
    }
    return { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }
  }

  async #searchRemote(
    partition: Partition,
    target: number | 'largest',
    localMatch: RecordPosition | null,
    deadlineMs: number,
  ): Promise<LookupResult> {
    const { clock } = this.#context
    const { remote: log, topicName, leaderEpoch } = partition
    const localStartOffset = partition.log.logStartOffset
    if (log === null || !hasRemoteRecords(log) || partition.logStartOffset >= localStartOffset)
      return localMatch
    const waitMs = deadlineMs - clock.monotonicMs()
    if (waitMs <= 0) return { errorCode: errorCodes.REQUEST_TIMED_OUT }
    if (this.#context.isStopped()) return { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }
    const stopped = Promise.withResolvers<LookupResult>()
    this.#pending.add(stopped.resolve)
    try {
      const query = { target, localStartOffset, localMatch }
      const search = this.#reader.search({ topicName, leaderEpoch, log }, query)
      const found = await waitAtMost(clock, waitMs, Promise.race([search, stopped.promise]))
      return found === undefined ? { errorCode: errorCodes.REQUEST_TIMED_OUT } : found
    } catch (error) {
      // The reader has reported the cause.
      if (!(error instanceof ObjectStoreError)) throw error
      return { errorCode: errorCodes.KAFKA_STORAGE_ERROR }
    } finally {
      this.#pending.delete(stopped.resolve)
    }
  }
}

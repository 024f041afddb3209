import { ClusterError } from '@trimaran/common'
import type { FetchPipelineRequest, ReplicaFetchResponse, ReplicaFetchResult } from '../channels.ts'
import { fetchSpacingMs, pendingWriteBytesMax, pipelineDepthMax } from '../fetch-limits.ts'
import type { PartitionName } from '../types.ts'
import { RoundTripFilter } from './round-trip-filter.ts'

/** Counts the fetches of one session, and decides how many of them to keep in flight. */
export class FetchPipeline {
  /** The session epoch of the next request. */
  nextEpoch = 0
  /** True once the session has had a depth above 1. */
  isActive = false
  #responseCount = 0
  #depth = 1
  /** The depth in the last request. The leader may still hold that many fetches. */
  #announcedDepth = 1
  #hasUnreportedRecords = false
  #paused: PartitionName[] = []
  readonly #roundTrips = new RoundTripFilter()
  #partial: { readonly records: Uint8Array; receivedBytes: number } | null = null

  get inFlight(): number {
    return this.nextEpoch - this.#responseCount
  }

  /** A fetch with updates may exceed the depth. The leader then completes its oldest fetch. */
  maySend(hasUpdates: boolean): boolean {
    if (this.inFlight < this.#depth) return true
    const isNeeded = hasUpdates || this.#hasUnreportedRecords || this.#paused.length > 0
    return isNeeded && this.inFlight < 2 * Math.max(this.#depth, this.#announcedDepth)
  }

  pause({ topicId, partition }: PartitionName): void {
    this.#paused.push({ topicId, partition })
  }

  /** Counts a request. If the session has no partitions left, the leader completes all fetches. */
  nextRequest(freeBytes: number, hasPartitions: boolean): FetchPipelineRequest {
    const paused = this.#paused
    this.#paused = []
    this.nextEpoch++
    this.#hasUnreportedRecords = false
    this.#announcedDepth = hasPartitions ? this.#depth : 1
    return { depth: this.#announcedDepth, responseCount: this.#responseCount, freeBytes, paused }
  }

  /**
   * Returns the complete results of a response.
   *
   * @throws ClusterError if it does not continue the previous one, which ends the session
   */
  receive(response: ReplicaFetchResponse, sessionEpoch: number): readonly ReplicaFetchResult[] {
    if (sessionEpoch !== this.#responseCount++)
      throw new ClusterError('RPC_UNAVAILABLE', 'the response to an earlier fetch was lost')
    const { partitions } = response
    // The leader's window opens only when a fetch reports that the records have arrived.
    if (this.isActive && partitions.some(hasRecords)) this.#hasUnreportedRecords = true
    return partitions.some(isFragment) ? partitions.flatMap(each => this.#join(each)) : partitions
  }

  onRoundTrip(
    sampleMs: number,
    { partitions }: ReplicaFetchResponse,
    nowMs: number,
    linkRoundTripMs: () => number | null,
  ): void {
    const sizeBytes = partitions.reduce((sum, { records }) => sum + records.length, 0)
    const roundTripMs = this.#roundTrips.add(sampleMs, sizeBytes, nowMs, linkRoundTripMs)
    // The first response is often slow, and so is the first ping of a new link.
    if (this.#responseCount === 0) return
    this.#depth = Math.min(Math.ceil(roundTripMs / fetchSpacingMs), pipelineDepthMax)
    this.isActive ||= this.#depth > 1
  }

  #join(result: ReplicaFetchResult): ReplicaFetchResult[] {
    if (!result.fragment) return [result]
    const { startByte, totalBytes } = result.fragment
    if (startByte === 0 && totalBytes > 0 && totalBytes <= pendingWriteBytesMax)
      this.#partial = { records: new Uint8Array(totalBytes), receivedBytes: 0 }
    const partial = this.#partial
    const endByte = startByte + result.records.length
    if (
      partial?.receivedBytes !== startByte ||
      partial.records.length !== totalBytes ||
      endByte > totalBytes
    )
      throw new ClusterError('RPC_INVALID', `invalid fragment of a batch of ${totalBytes} bytes`)
    partial.records.set(result.records, startByte)
    partial.receivedBytes = endByte
    if (endByte < totalBytes) return []
    this.#partial = null
    return [{ ...result, records: partial.records, fragment: null }]
  }
}

const hasRecords = ({ records }: ReplicaFetchResult): boolean => records.length > 0
const isFragment = ({ fragment }: ReplicaFetchResult): boolean => Boolean(fragment)

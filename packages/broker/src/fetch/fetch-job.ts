import type { Clock } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import type { WideFetchJob } from '@trimaran/replication'
import type { RequestQuota } from '../quotas/client-quotas.ts'

/** A pass over this many idle partitions takes about one time slice. */
const widePartitionsMin = 512
const partitionsPerStep = 32
/** An estimate of the memory that one pass allocates for a partition. */
const partitionBytes = 64

/** Divides the partitions of a Fetch or ShareFetch into steps, if they are many. */
export class FetchPace {
  readonly widePartitionsMin: number
  readonly partitionsPerStep: number

  constructor(clock: Clock) {
    // A simulated clock with short slices makes small fetches wide too.
    const sliceSteps = clock.sliceSteps?.() ?? widePartitionsMin
    this.widePartitionsMin = Math.min(widePartitionsMin, 2 * sliceSteps)
    this.partitionsPerStep = Math.min(partitionsPerStep, sliceSteps)
  }

  isWide(partitionCount: number): boolean {
    return partitionCount >= this.widePartitionsMin
  }

  /** True if a pass must yield after `count` of `totalCount` partitions, if the total is known. */
  endsStep(count: number, totalCount = count): boolean {
    return this.isWide(totalCount) && count % this.partitionsPerStep === 0
  }
}

/** The reads of a wide Fetch. They run while the request's own job waits for their results. */
export class FetchJob implements WideFetchJob {
  readonly name = apis.fetch.name
  readonly apiKey = apis.fetch.key
  readonly client: ConnectionContext
  readonly partitionsPerStep: number
  readonly #quota: RequestQuota | null
  #sliceStartMs = 0
  #heldBytes = 0

  constructor(pace: FetchPace, client: ConnectionContext, quota: RequestQuota | null) {
    this.client = client
    this.partitionsPerStep = pace.partitionsPerStep
    this.#quota = quota
  }

  isCancelled(): boolean {
    return this.client.closed
  }

  onSliceStart(nowMs: number): void {
    this.#sliceStartMs = nowMs
  }

  onSliceEnd(nowMs: number, steps: number, isPreempted: boolean): Promise<void> | undefined {
    this.#quota?.chargeWorkerTime(nowMs - this.#sliceStartMs)
    // A fetch that waits for records or a disk must not keep others waiting for memory.
    if (!isPreempted) return void this.releaseMemory()
    this.#heldBytes += steps * this.partitionsPerStep * partitionBytes
    return this.client.partialResponses?.hold(this, this.#heldBytes)
  }

  releaseMemory(): void {
    if (this.#heldBytes > 0) this.client.partialResponses?.release(this)
    this.#heldBytes = 0
  }
}

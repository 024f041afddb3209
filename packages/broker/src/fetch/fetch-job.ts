import type { Pace } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import type { WideFetchJob } from '@trimaran/replication'
import type { RequestQuota } from '../quotas/client-quotas.ts'

/** An estimate of the memory that one pass allocates for a partition. */
const partitionBytes = 64

/** The reads of a wide Fetch. They run while the request's own job waits for their results. */
export class FetchJob implements WideFetchJob {
  readonly name = apis.fetch.name
  readonly apiKey = apis.fetch.key
  readonly client: ConnectionContext
  readonly pace: Pace
  readonly #quota: RequestQuota | null
  #sliceStartMs = 0
  #heldBytes = 0

  constructor(pace: Pace, client: ConnectionContext, quota: RequestQuota | null) {
    this.client = client
    this.pace = pace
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
    this.#heldBytes += steps * this.pace.stepSize * partitionBytes
    return this.client.partialResponses?.hold(this, this.#heldBytes)
  }

  releaseMemory(): void {
    if (this.#heldBytes > 0) this.client.partialResponses?.release(this)
    this.#heldBytes = 0
  }
}

import type { SlicedJob } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'

/** Estimates of the memory that a step allocates: 64 decoded elements, or one item's result. */
const stepBytes = { decoding: 4096, authorizing: 64, reading: 128, changing: 128, encoding: 0 }

/** A client's request as a job of the scheduler. It must not retain the request's bytes. */
export class RequestJob implements SlicedJob {
  readonly name: string
  readonly client: ConnectionContext
  readonly apiKey: number
  stage: keyof typeof stepBytes = 'decoding'
  /** The part of the response that has been encoded. */
  output: { readonly sizeBytes: number } | null = null
  /** Set if the connection's next request may be waiting for this one to reach its handler. */
  onDispatched: ((hasSucceeded: boolean) => void) | null = null
  /** When the current slice began, or when its time was last taken. */
  #sinceMs = 0
  #busyMs = 0
  #allocatedBytes = 0
  #holdsMemory = false

  constructor(api: { readonly key: number; readonly name: string }, client: ConnectionContext) {
    this.name = api.name
    this.apiKey = api.key
    this.client = client
  }

  get isDispatched(): boolean {
    return this.stage !== 'decoding' && this.stage !== 'authorizing'
  }

  /** The time of the completed slices that has not been taken. */
  get busyMs(): number {
    return this.#busyMs
  }

  /** Makes the connection's later requests wait until `onDispatched` is called. */
  delayLaterRequests(): void {
    const { promise, resolve } = Promise.withResolvers<boolean>()
    this.client.pendingDispatch = promise
    this.onDispatched = hasSucceeded => {
      if (this.client.pendingDispatch === promise) this.client.pendingDispatch = undefined
      resolve(hasSucceeded)
    }
  }

  /** A handler that changes state runs to its end, so that it leaves nothing half done. */
  isCancelled(): boolean {
    // A producer with acks=0 may leave as soon as it has sent its requests, and the failure of one
    // Produce request would drop those behind it.
    if (this.apiKey === apis.produce.key) return false
    return this.client.closed && this.stage !== 'changing'
  }

  onSliceStart(nowMs: number): void {
    this.#sinceMs = nowMs
  }

  onSliceEnd(nowMs: number, steps: number, isPreempted: boolean): Promise<void> | undefined {
    this.#busyMs += nowMs - this.#sinceMs
    this.#allocatedBytes += steps * stepBytes[this.stage]
    // A request that waits for a disk or a peer must not keep others waiting for memory.
    if (!isPreempted) return void this.releaseMemory()
    this.#holdsMemory = true
    const sizeBytes = this.#allocatedBytes + (this.output?.sizeBytes ?? 0)
    return this.client.partialResponses?.hold(this, sizeBytes)
  }

  releaseMemory(): void {
    if (this.#holdsMemory) this.client.partialResponses?.release(this)
    this.#holdsMemory = false
  }

  /** Returns how long the job has run since the last call. Call it during a slice. */
  takeBusyMs(nowMs: number): number {
    const busyMs = this.#busyMs + nowMs - this.#sinceMs
    this.#busyMs = 0
    this.#sinceMs = nowMs
    return busyMs
  }
}

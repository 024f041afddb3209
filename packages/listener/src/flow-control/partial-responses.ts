import type { PartialResponseMemory, SlicedRequest } from '@trimaran/protocol/connection'

/** Partial responses get this part of the budget, so that they leave memory for fetches. */
const budgetShare = 1 / 4
/** A request that holds less never waits, so that it does not queue behind large ones. */
const unrestrictedBytes = 64 * 1024

interface Budget {
  readonly usedBytes: number
  adjustUsedBytes(count: number): void
}

/**
 * Counts the memory of requests that run in time slices against the response budget. When that is
 * short, they complete one at a time instead of all growing together.
 */
export class PartialResponses implements PartialResponseMemory {
  readonly #budget: Budget
  readonly #limitBytes: number
  readonly #isExempt: (apiKey: number) => boolean
  readonly #held = new Map<SlicedRequest, number>()
  readonly #waiting = new Map<SlicedRequest, () => void>()
  #heldBytes = 0
  #exemptBytes = 0
  /** The request that continues although memory is short. */
  #privileged: SlicedRequest | null = null

  /** The requests of an exempt API do not wait for other clients to read their responses. */
  constructor(budget: Budget, limitBytes: number, isExempt: (apiKey: number) => boolean) {
    this.#budget = budget
    this.#limitBytes = limitBytes
    this.#isExempt = isExempt
  }

  /** The bytes above the share of partial responses. Each delayed request holds one time slice. */
  get excessBytes(): number {
    return Math.max(0, this.#heldBytes - this.#limitBytes * budgetShare)
  }

  /** Like `excessBytes`, counting only the requests of exempt APIs. */
  get exemptExcessBytes(): number {
    return Math.max(0, this.#exemptBytes - this.#limitBytes * budgetShare)
  }

  hold(request: SlicedRequest, sizeBytes: number): Promise<void> | undefined {
    const addedBytes = sizeBytes - (this.#held.get(request) ?? 0)
    this.#held.set(request, sizeBytes)
    this.#add(request, addedBytes)
    if (sizeBytes < unrestrictedBytes || this.#admit(request)) return undefined
    if (this.#privileged === null) this.resume()
    return new Promise(resolve => this.#waiting.set(request, resolve))
  }

  release(request: SlicedRequest): void {
    const sizeBytes = this.#held.get(request) ?? 0
    this.#held.delete(request)
    if (this.#privileged === request) this.#privileged = null
    this.#add(request, -sizeBytes)
  }

  /** Resumes the requests that may continue, or whose client has left. */
  resume(): void {
    if (this.#waiting.size === 0) return
    for (const [request, resume] of this.#waiting) {
      if (!request.isCancelled() && !this.#admit(request)) continue
      this.#waiting.delete(request)
      resume()
    }
  }

  #add({ apiKey }: SlicedRequest, count: number): void {
    if (this.#isExempt(apiKey)) this.#exemptBytes += count
    this.#heldBytes += count
    this.#budget.adjustUsedBytes(count)
  }

  #admit(request: SlicedRequest): boolean {
    const isFull = this.#budget.usedBytes - this.#heldBytes >= this.#limitBytes
    if (isFull && !this.#isExempt(request.apiKey)) {
      if (this.#privileged === request) this.#privileged = null
      return false
    }
    if (this.#heldBytes < this.#limitBytes * budgetShare) return true
    return (this.#privileged ??= request) === request
  }
}

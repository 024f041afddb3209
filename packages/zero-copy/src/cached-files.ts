import { fstatSync } from 'node:fs'
import type { Socket } from 'node:net'
import type { DescriptorRange } from '@trimaran/common'
import type { CachedFileAccess, VerificationRange } from '@trimaran/log'
import { verifyHeaders } from '@trimaran/log/range-check'
import type { SystemCalls } from './system-calls.ts'

/** After this much time in one event loop iteration, further calls of a kind wait for the next. */
const iterationMaxMs = 1
/** Sending this much takes about half a millisecond. */
const callBytesMax = 2 * 1024 * 1024
/** A header check reads at most one header per 8 KiB, so this takes up to two milliseconds. */
const headerCheckBytesMax = 16 * 1024 * 1024

/**
 * Checks the headers of cached ranges and sends them on the event loop, where that costs less than
 * handing them to a thread and back. Checksums stay in a thread, because verifying them here saves
 * no CPU time. Each method returns null if it would have to wait for a disk or would take too long,
 * and the caller then uses a thread (decision 17).
 */
export class CachedFiles implements CachedFileAccess {
  readonly #calls: SystemCalls
  readonly #sends = new IterationBudget()
  /** Separate, because busy senders resume first and would leave no time for the checks. */
  readonly #checks = new IterationBudget()

  constructor(calls: SystemCalls) {
    this.#calls = calls
  }

  nextCheckTurn(): Promise<void> | null {
    return this.#checks.nextTurn()
  }

  nextSendTurn(): Promise<void> | null {
    return this.#sends.nextTurn()
  }

  modifiedAtMs(range: DescriptorRange): number | null {
    // Network file systems, on which `fstat` can block, reject reads that must not wait.
    if (this.#calls.readCached({ ...range, lengthBytes: 1 }) === null) return null
    try {
      return fstatSync(range.fd).mtimeMs
    } catch {
      return null
    }
  }

  verifyHeaders({ fd, lengthBytes, batches }: VerificationRange): boolean | null {
    if (lengthBytes > headerCheckBytesMax) return null
    const startMs = performance.now()
    const isValid = verifyHeaders(
      (position, count) => this.#calls.readCached({ fd, position, lengthBytes: count }),
      batches,
    )
    this.#checks.charge(startMs)
    return isValid
  }

  /** Offers the start of the range to the socket. */
  send(socket: Socket, range: DescriptorRange): Transfer | null {
    const start = { ...range, lengthBytes: Math.min(range.lengthBytes, callBytesMax) }
    if (!this.#calls.isCached(start)) return null
    const startMs = performance.now()
    const result = this.#calls.sendfileSync(socket, start)
    this.#sends.charge(startMs)
    return { result, offeredBytes: start.lengthBytes }
  }
}

class IterationBudget {
  #spentMs = 0
  #isResetScheduled = false
  #nextIteration: PromiseWithResolvers<void> | null = null

  nextTurn(): Promise<void> | null {
    if (this.#spentMs < iterationMaxMs) return null
    return (this.#nextIteration ??= Promise.withResolvers()).promise
  }

  charge(startMs: number): void {
    this.#spentMs += performance.now() - startMs
    if (this.#isResetScheduled) return
    this.#isResetScheduled = true
    setImmediate(this.#reset)
  }

  readonly #reset = (): void => {
    this.#spentMs = 0
    this.#isResetScheduled = false
    this.#nextIteration?.resolve()
    this.#nextIteration = null
  }
}

export interface Transfer {
  /** The number of bytes that were sent, or the name of an error. Null if no call was possible. */
  readonly result: number | string | null
  readonly offeredBytes: number
}

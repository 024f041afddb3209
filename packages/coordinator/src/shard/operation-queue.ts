import { assert } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'

export interface Operation<KeyState> {
  run(keyState: KeyState): void
  /**
   * Called instead of `run` if the key cannot be served. Null if `run` must happen regardless, as
   * for a timer.
   */
  readonly reject: ((errorCode: number) => void) | null
  /** Wait until the key has no concurrent writes in flight. */
  readonly waitsForWrites?: boolean
  /** Set if the operation leaves a newly created key state as it is. */
  readonly preservesKeyState?: boolean
  /**
   * The operation is rejected if this connection closes while it is queued, because the client has
   * abandoned it.
   */
  readonly requester?: { readonly closed: boolean } | undefined
}

/**
 * Runs the operations of one key (a group ID, transactional ID or share partition) one at a time
 * and in order. `keyState` is the key's in-memory state.
 *
 * An operation that waits for a write holds the operation queue, and no other runs until it is
 * released. A "concurrent write", such as an offset commit, does not hold it.
 */
export class OperationQueue<KeyState> {
  readonly keyState: KeyState
  /** True until an operation runs that may change the key state. */
  isPristine = true
  readonly #onIdle: () => void
  readonly #queue: Operation<KeyState>[] = []
  #isHeld = false
  #isRejecting = false
  #isRunning = false
  #isStopped = false
  #concurrentWrites = 0
  #timedOutWrites = 0

  constructor(keyState: KeyState, onIdle: () => void) {
    this.keyState = keyState
    this.#onIdle = onIdle
  }

  get isHeld(): boolean {
    return this.#isHeld
  }

  get isIdle(): boolean {
    const isBusy = this.#isHeld || this.#isRunning || this.#concurrentWrites > 0
    return !isBusy && this.#queue.length === 0
  }

  enqueue(operation: Operation<KeyState>, position: 'first' | 'last'): void {
    if (this.#isRejecting && operation.reject !== null) {
      operation.reject(errorCodes.COORDINATOR_NOT_AVAILABLE)
      return
    }
    if (position === 'first') this.#queue.unshift(operation)
    else this.#queue.push(operation)
    this.#drain()
  }

  hold(): void {
    assert(!this.#isHeld, 'cannot hold an operation queue that is already held')
    this.#isHeld = true
    this.isPristine = false
  }

  /**
   * Releases the hold. `first` runs before all queued operations, and may hold the operation queue
   * again.
   */
  release(first?: () => void): void {
    this.#isHeld = false
    this.#isRejecting = false
    this.#isRunning = true
    first?.()
    this.#isRunning = false
    this.#drain()
  }

  /**
   * Rejects queued operations, and new ones until the release. Operations that cannot be rejected
   * stay queued.
   */
  rejectUntilReleased(errorCode: number): void {
    this.#isRejecting = true
    this.#rejectWaiting(errorCode)
  }

  #rejectWaiting(errorCode: number): void {
    for (const operation of this.#queue.splice(0)) {
      if (operation.reject === null) this.#queue.push(operation)
      else operation.reject(errorCode)
    }
  }

  beginConcurrentWrite(): void {
    this.#concurrentWrites++
  }

  /** Called when a concurrent write times out, so that requests stop waiting for it. */
  onConcurrentWriteTimeout(): void {
    this.#timedOutWrites++
    this.#drain()
  }

  endConcurrentWrite(hasTimedOut: boolean): void {
    if (hasTimedOut) this.#timedOutWrites--
    this.#concurrentWrites--
    this.#drain()
  }

  /** Prevents any further operation from running. */
  stop(): void {
    this.#isStopped = true
  }

  #drain(): void {
    if (this.#isRunning || this.#isStopped) return
    this.#isRunning = true
    for (let head = this.#queue[0]; head !== undefined; head = this.#queue[0]) {
      if (this.#isHeld || this.#isStopped) break
      if (head.waitsForWrites === true && this.#concurrentWrites > 0) {
        if (this.#timedOutWrites > 0) this.#rejectWaiting(errorCodes.COORDINATOR_NOT_AVAILABLE)
        if (this.#queue[0] === head) break
        continue
      }
      this.#queue.shift()
      if (head.preservesKeyState !== true) this.isPristine = false
      if (head.requester?.closed === true) head.reject?.(errorCodes.COORDINATOR_NOT_AVAILABLE)
      else head.run(this.keyState)
    }
    this.#isRunning = false
    if (this.isIdle) this.#onIdle()
  }
}

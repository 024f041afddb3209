import type { Clock, Offset } from '@trimaran/common'
import type { Partition } from '../partition.ts'
import type { Acks } from '../types.ts'

/** Keeps a chunk ready for each fetch. A long link has several fetches in flight. */
const uncommittedChunksPerFetch = 3
/**
 * After a wait for a commit has timed out, no request waits for commits for this long. Each
 * request would otherwise wait in turn for the same stalled follower.
 */
const commitWaitBackoffMs = 30_000
/** Without contention, a chunk is this many times larger. */
const uncontendedChunkFactor = 16

/** The state that the wide produces of a broker share. */
interface WideProduces {
  readonly chunkSize: number
  readonly isContended: boolean
  lastCommitTimeoutMs: number
}

interface Append {
  readonly partition: Partition
  readonly log: Partition['log']
  readonly endOffset: Offset
}

/**
 * Limits a wide produce to two chunks of unwritten appends. With acks=all, it also limits the
 * uncommitted ones. Otherwise the followers would fall behind by thousands of partitions, and
 * another client's records would wait behind those.
 */
export class WriteWindow {
  readonly #clock: Clock
  readonly #chunkSize: number
  readonly #produces: WideProduces
  readonly #waitMaxMs: number
  #previous: Append[] = []
  #current: Append[] = []
  /** The appends whose acknowledgement waits for followers. The first `#committedCount` do not. */
  readonly #replicated: Append[] = []
  #committedCount = 0
  #pipelineDepth = 1
  #hasWriteTimedOut = false
  /** The time spent waiting for commits, which counts against the request's timeout. */
  commitWaitMs = 0
  readonly #commitWaitMaxMs: number

  constructor(clock: Clock, produces: WideProduces, waitMaxMs: number, timeoutMs: number) {
    // The other half is for the remaining appends, which a follower then gets in larger chunks.
    this.#commitWaitMaxMs = timeoutMs / 2
    this.#clock = clock
    this.#produces = produces
    this.#waitMaxMs = waitMaxMs
    this.#chunkSize = produces.chunkSize
  }

  add(partition: Partition, endOffset: Offset, acks: Acks): void {
    const append = { partition, log: partition.log, endOffset }
    this.#current.push(append)
    if (acks !== -1 || (partition.leading?.isrState.isr.size ?? 0) <= 1) return
    this.#replicated.push(append)
    for (const { session } of partition.followerPositions)
      this.#pipelineDepth = Math.max(this.#pipelineDepth, session.window.depth)
  }

  /** Returns null if the next append may start. Otherwise, call it again after the promise. */
  nextWait(): Promise<void> | null {
    const count = this.#current.length
    if (count === 0 || count % this.#chunkSize !== 0 || this.#hasWriteTimedOut) return null
    if (count < uncontendedChunkFactor * this.#chunkSize && !this.#produces.isContended) return null
    const wait = this.#nextWrite() ?? this.#nextCommit()
    if (wait !== null) return wait
    this.#previous = this.#current
    this.#current = []
    return null
  }

  #nextWrite(): Promise<void> | null {
    // The newest append usually completes last, so starting with it needs only one wait.
    for (let append = this.#previous.pop(); append; append = this.#previous.pop()) {
      const { log, endOffset } = append
      if (log.isClosed || !log.hasPendingWrite || log.writtenEndOffset >= endOffset) continue
      const wait = this.#startWait(this.#waitMaxMs, isTimeout => {
        this.#hasWriteTimedOut = isTimeout
      })
      // The flusher waits for the same write, and handles its failure.
      log.whenWritten({ onWritten: wait.end, onFailed: wait.end })
      return wait.promise
    }
    return null
  }

  #nextCommit(): Promise<void> | null {
    const startMs = this.#clock.monotonicMs()
    const leftMs = this.#commitWaitMaxMs - this.commitWaitMs
    if (leftMs <= 0 || startMs - this.#produces.lastCommitTimeoutMs < commitWaitBackoffMs)
      return null
    const uncommittedMax = uncommittedChunksPerFetch * this.#chunkSize * this.#pipelineDepth
    while (this.#replicated.length - this.#committedCount > uncommittedMax) {
      const { partition, endOffset } = this.#replicated[this.#committedCount++] as Append
      if (!partition.leading || partition.highWatermark >= endOffset) continue
      const wait = this.#startWait(Math.min(this.#waitMaxMs, leftMs), isTimeout => {
        const nowMs = this.#clock.monotonicMs()
        this.commitWaitMs += nowMs - startMs
        // A short timeout of one client must not disable the waits of the others.
        if (isTimeout && leftMs >= this.#waitMaxMs) this.#produces.lastCommitTimeoutMs = nowMs
      })
      // The request's own wait for this partition reports any error.
      const part = { produce: { complete: wait.end }, index: 0 }
      partition.ensureWaiters().delayUntilCommitted(endOffset, part)
      return wait.promise
    }
    return null
  }

  /** Calls `onEnd` once, at the first call of `end` or at the timeout. */
  #startWait(timeoutMs: number, onEnd: (isTimeout: boolean) => void) {
    const { promise, resolve } = Promise.withResolvers<void>()
    let hasEnded = false
    const end = (isTimeout: boolean): void => {
      if (hasEnded) return
      hasEnded = true
      cancel()
      onEnd(isTimeout)
      resolve()
    }
    const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + timeoutMs, () => end(true))
    return { promise, end: () => end(false) }
  }
}

import { arrayOfLength, type Offset, type Timer } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { ProducePart } from '../partition-waiters.ts'
import type { Partition } from '../partition.ts'
import type { Services } from '../services.ts'
import type { AppendRequest, AppendResult } from '../types.ts'
import type { WriteWindow } from './write-window.ts'

export interface ProduceOptions extends Omit<AppendRequest, 'partitions'> {
  /** This is called when the batches of a delayed produce are written and have left memory. */
  onWritten?(): void
}

/** It is called in the middle of a partition's state change, and must not append or throw. */
export interface ProduceListener {
  onResults(results: readonly AppendResult[]): void
}

/** A batch that is in its log. */
export interface AppendedPart extends ProducePart {
  readonly partition: Partition
  readonly endOffset: Offset
  isPending: boolean
}

/** What the produces of one broker share. */
export interface ProduceContext extends Services<'clock' | 'metrics' | 'timers'> {
  delayedCount: number
}

/** Most produces complete within this time, and need no check of their request memory. */
const writtenCheckIntervalMs = 100

/**
 * A produce from its first append until all of its partitions have completed. Each result is a
 * success until that partition fails. It does not retain the batches.
 */
export class OpenProduce {
  readonly options: ProduceOptions
  /** Set for a wide produce, which must consult it before each append. */
  readonly window: WriteWindow | null
  /** The number of batches so far. Until the produce is finished, the arrays may be longer. */
  count = 0
  recordBytes = 0
  readonly results: AppendResult[]
  /** Undefined for the batches that were rejected. */
  readonly parts: (AppendedPart | undefined)[]
  awaitsFollowers = false
  /** When the produce began, or last appended a batch. */
  lastStepMs: number
  readonly #context: ProduceContext
  /** Null while batches are still being appended, although earlier ones may complete. */
  #listener: ProduceListener | null = null
  #pendingCount = 0
  #timer: Timer | null = null

  constructor(
    context: ProduceContext,
    options: ProduceOptions,
    partitionCount: number,
    window: WriteWindow | null,
    nowMs: number,
  ) {
    this.#context = context
    this.options = options
    this.window = window
    this.lastStepMs = nowMs
    this.results = arrayOfLength(partitionCount)
    this.parts = arrayOfLength(partitionCount)
  }

  get isPending(): boolean {
    return this.#pendingCount > 0
  }

  /** Makes the produce wait until `complete` is called for the part, which it returns. */
  waitFor(part: AppendedPart): ProducePart {
    part.isPending = true
    this.#pendingCount++
    return part
  }

  /** Calls the listener when the last pending part has completed. */
  delay(listener: ProduceListener): void {
    this.#listener = listener
    this.#context.delayedCount++
  }

  /**
   * Fails the partitions still pending at the deadline with REQUEST_TIMED_OUT. Their records stay
   * in the log.
   */
  startTimer(deadlineMs: number, checksWrites: boolean): void {
    const { clock, timers } = this.#context
    const checkMs = checksWrites ? clock.monotonicMs() + writtenCheckIntervalMs : Infinity
    this.#timer = timers.scheduleAt(Math.min(checkMs, deadlineMs), () => {
      if (checkMs < deadlineMs) {
        const isWritten = this.#isWritten
        this.startTimer(deadlineMs, !isWritten)
        if (isWritten) this.options.onWritten?.()
        return
      }
      for (const index of this.parts.keys()) this.complete(index, errorCodes.REQUEST_TIMED_OUT)
    })
  }

  get #isWritten(): boolean {
    return this.parts.every(
      part => part?.isPending !== true || part.partition.log.writtenEndOffset >= part.endOffset,
    )
  }

  /** Records the error of one partition without completing the produce. */
  fail(index: number, errorCode: number): void {
    this.results[index] = { ...(this.results[index] as AppendResult), errorCode }
  }

  complete(index: number, errorCode: number): void {
    const part = this.parts[index]
    if (part?.isPending !== true) return
    part.isPending = false
    const { acks } = this.options
    if (errorCode !== errorCodes.NONE) this.fail(index, errorCode)
    else if (acks === 1) recordAcknowledged(part)
    if (--this.#pendingCount > 0 || this.#listener === null) return
    const context = this.#context
    if (this.#timer !== null) context.timers.cancel(this.#timer)
    context.delayedCount--
    if (acks === -1 && this.results.every(isAcknowledged))
      context.metrics.replicationTime.record(context.clock.monotonicMs() - this.lastStepMs)
    this.#listener.onResults(this.results)
  }
}

/** Records that a batch with acks=1 is acknowledged. */
export function recordAcknowledged({ partition, endOffset }: AppendedPart): void {
  partition.acknowledgedEndOffset = Math.max(partition.acknowledgedEndOffset, endOffset)
  partition.leading?.onAcknowledged(endOffset)
}

const isAcknowledged = (result: AppendResult): boolean => result.errorCode === errorCodes.NONE

import type { S3StoreConfig } from '@trimaran/config/object-store-config'
import { CallQueue, type Work } from '../call-queue.ts'
import type { Outcome } from './s3-messages.ts'

type Timeouts = Pick<S3StoreConfig, 'timeoutMs' | 'attemptTimeoutMs'>

/** One default chunk. */
const windowBytesMin = 4 * 1024 * 1024
/** With the default timeout, a fully buffered chunk then has two minutes, or needs 280 kbit/s. */
const timeoutScaleMax = 6
/** Node's timers fire at once if their delay is longer. */
const timerMaxMs = 2 ** 31 - 1

/**
 * Congestion control for large uploads. Socket buffers and proxies accept megabytes at once, so a
 * slow upload can look stalled. The window limits the bytes in flight to what the link carries well
 * within the timeout, and the timeout grows if even one upload is too slow for it.
 */
export class UploadWindow {
  attemptTimeoutMs: number
  readonly #configured: Timeouts
  readonly #windowBytesMax: number
  readonly #calls: CallQueue

  constructor(configured: Timeouts, windowBytesMax = Infinity) {
    this.#windowBytesMax = Math.max(windowBytesMax, windowBytesMin)
    this.attemptTimeoutMs = configured.attemptTimeoutMs
    this.#configured = configured
    this.#calls = new CallQueue(windowBytesMin, configured.timeoutMs)
  }

  run(request: string, send: Work<Outcome>, sizeBytes: number, isUrgent = false): Promise<Outcome> {
    const measured: Work<Outcome> = async (signal, onProgress) => {
      const startMs = performance.now()
      const outcome = await send(signal, onProgress)
      this.#adapt('result' in outcome ? sizeBytes : 0, performance.now() - startMs)
      return outcome
    }
    return this.#calls.run(request, measured, sizeBytes, isUrgent)
  }

  #adapt(storedBytes: number, elapsedMs: number): void {
    const { timeoutMs, attemptTimeoutMs } = this.#configured
    const calls = this.#calls
    const usedFraction = elapsedMs / Math.min(timeoutMs, attemptTimeoutMs)
    if (usedFraction > 1 / 2) calls.capacity = Math.max(windowBytesMin, calls.capacity / 2)
    // The window doubles per round of uploads, but only while it is what limits them.
    else if (usedFraction < 1 / 4 && calls.hasWaitingCalls)
      calls.capacity = Math.min(calls.capacity + storedBytes, this.#windowBytesMax)
    // Scale by the time that a default chunk would take, since a short chunk may precede a full
    // one.
    const chunkFraction = usedFraction * Math.max(1, windowBytesMin / (storedBytes || Infinity))
    const scale = Math.min(Math.max(1, Math.ceil(2 * chunkFraction)), timeoutScaleMax)
    this.attemptTimeoutMs = Math.min(attemptTimeoutMs * scale, timerMaxMs)
    calls.timeoutMs = Math.min(timeoutMs * scale, timerMaxMs)
  }

  close(): void {
    this.#calls.close()
  }
}

import { Worker } from 'node:worker_threads'
import { siblingModuleUrl, type LogEvent, unexpectedErrorFields } from '@trimaran/common'
import { statelessWorkerOptions } from '@trimaran/runtime/threads/light-thread'
import { batchBytesMax, countAt, newWriteBatch, ownerAt, owners, writesMax } from './write-batch.ts'

const failureMessage = 'write thread failed, falling back to the thread pool'
/** Enough for the writes of about a hundred files to reach the page cache. */
const handoverMsMax = 1
/** After a handover has timed out, this many batches do without, so a slow disk costs little. */
const batchesWithoutHandover = 32

/** Performs a batch of writes at a time on a thread. */
export class WriteThread {
  readonly #batch = newWriteBatch()
  readonly #bytes = Buffer.from(this.#batch.bytes.buffer)
  readonly #worker: Worker
  readonly #sharesCore: boolean
  #skippedHandoversLeft = 0
  #count = 0
  #sizeBytes = 0
  #state: 'starting' | 'ready' | 'ended' = 'starting'

  /** Returns null if the thread cannot be created. `sharesCore` is true if there is one core. */
  static start(logEvent: LogEvent, sharesCore: boolean): WriteThread | null {
    try {
      return new WriteThread(logEvent, sharesCore)
    } catch (err) {
      logEvent('warn', failureMessage, unexpectedErrorFields('the write thread', err))
      return null
    }
  }

  private constructor(logEvent: LogEvent, sharesCore: boolean) {
    this.#sharesCore = sharesCore
    this.#worker = new Worker(new URL(siblingModuleUrl(import.meta, 'write-worker')), {
      ...statelessWorkerOptions(),
      name: 'writes',
      workerData: this.#batch,
    })
    this.#worker.once('message', () => {
      if (this.#state === 'starting') this.#state = 'ready'
    })
    // `exit` follows every error.
    let err: unknown
    this.#worker.on('error', error => (err = error))
    this.#worker.on('exit', () => {
      if (this.#state !== 'ended')
        logEvent(
          'warn',
          failureMessage,
          unexpectedErrorFields('the write thread', err ?? new Error('the thread exited')),
        )
      this.#exited()
    })
    this.#worker.unref()
  }

  get isReady(): boolean {
    return this.#state === 'ready'
  }

  hasCapacity(sizeBytes: number): boolean {
    return this.#count < writesMax && this.#sizeBytes + sizeBytes <= batchBytesMax
  }

  /** Copies a write into the next batch, and returns its size. No batch may be in flight. */
  stage(fd: number, position: number, parts: readonly Uint8Array[]): number {
    const { descriptors, positions, sizes } = this.#batch
    const start = this.#sizeBytes
    for (const part of parts) {
      // `set` and `copy` write shared memory byte by byte, which takes five times as long.
      this.#bytes.fill(part, this.#sizeBytes, this.#sizeBytes + part.length)
      this.#sizeBytes += part.length
    }
    descriptors[this.#count] = fd
    positions[this.#count] = position
    return (sizes[this.#count++] = this.#sizeBytes - start)
  }

  /**
   * Resolves with each write's number of written bytes, or its negative libuv error code. A write
   * that the thread skipped, or had not completed when it exited, counts as 0 bytes.
   */
  async submit(): Promise<Int32Array> {
    const { control, results } = this.#batch
    results.fill(0, 0, this.#count)
    control[countAt] = this.#count
    this.#count = this.#sizeBytes = 0
    Atomics.store(control, ownerAt, owners.thread)
    Atomics.notify(control, ownerAt)
    if (this.#sharesCore && this.#handOverCore()) return results
    // Like a write in the pool, a batch keeps the process alive.
    this.#worker.ref()
    while (Atomics.load(control, ownerAt) === owners.thread)
      await Atomics.waitAsync(control, ownerAt, owners.thread).value
    this.#worker.unref()
    return results
  }

  /**
   * With one core, the event loop cannot run while the thread writes. Sleeping until the thread is
   * done therefore loses nothing, and saves a wake-up through the event loop. The sleep has a
   * timeout, so a hung disk cannot block the loop. Returns true if the batch is done.
   */
  #handOverCore(): boolean {
    if (this.#skippedHandoversLeft-- > 0) return false
    const { control } = this.#batch
    Atomics.wait(control, ownerAt, owners.thread, handoverMsMax)
    const isDone = Atomics.load(control, ownerAt) === owners.loop
    this.#skippedHandoversLeft = isDone ? 0 : batchesWithoutHandover
    return isDone
  }

  end(): void {
    this.#state = 'ended'
    void this.#worker.terminate()
  }

  #exited(): void {
    this.#state = 'ended'
    Atomics.store(this.#batch.control, ownerAt, owners.loop)
    Atomics.notify(this.#batch.control, ownerAt)
  }
}

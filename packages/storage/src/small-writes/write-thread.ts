import { realTimers } from '@trimaran/runtime/real-timers'
import * as fs from 'node:fs'
import { getSystemErrorMessage, getSystemErrorName } from 'node:util'
import { Worker } from 'node:worker_threads'
import { siblingModuleUrl, type LogEvent, unexpectedErrorFields } from '@trimaran/common'
import { statelessWorkerOptions } from '@trimaran/runtime/threads/light-thread'
import { batchBytesMax, countAt, newWriteBatch, ownerAt, owners, writesMax } from './write-batch.ts'

export interface Write {
  readonly fd: number
  readonly parts: readonly Uint8Array[]
  readonly sizeBytes: number
  readonly position: number
  readonly done: (error: NodeJS.ErrnoException | null, writtenBytes: number) => void
}

export const writeInPool = ({ fd, parts, position, done }: Write): void =>
  fs.writev(fd, parts, position, done)

/** Builds an error in the format of node:fs. */
function writeError(errno: number): NodeJS.ErrnoException {
  const code = getSystemErrorName(errno)
  const message = `${code}: ${getSystemErrorMessage(errno)}, write`
  return Object.assign(new Error(message), { errno, code, syscall: 'write' })
}

const failureMessage = 'write thread failed, falling back to the thread pool'

/**
 * Sends all writes of one event loop iteration to a thread as a batch. Writes that arrive meanwhile
 * form the next batch.
 */
export class WriteThread {
  readonly #batch = newWriteBatch()
  readonly #worker: Worker
  #waiting: Write[] = []
  #inFlight: readonly Write[] = []
  #isSendScheduled = false
  #state: 'starting' | 'ready' | 'ended' = 'starting'

  /** Returns null if the thread cannot be created. */
  static start(logEvent: LogEvent): WriteThread | null {
    try {
      return new WriteThread(logEvent)
    } catch (err) {
      logEvent('warn', failureMessage, unexpectedErrorFields('the write thread', err))
      return null
    }
  }

  private constructor(logEvent: LogEvent) {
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

  write(write: Write): void {
    this.#waiting.push(write)
    this.#scheduleSend()
  }

  /** Writes that the thread has not completed when it exits are retried in the pool. */
  end(): void {
    this.#state = 'ended'
    void this.#worker.terminate()
  }

  #scheduleSend(): void {
    if (this.#isSendScheduled || this.#inFlight.length > 0 || this.#waiting.length === 0) return
    this.#isSendScheduled = true
    realTimers.setImmediate(this.#send)
  }

  readonly #send = (): void => {
    this.#isSendScheduled = false
    const { control, descriptors, positions, sizes, bytes } = this.#batch
    let count = 0
    let byteOffset = 0
    for (const { fd, parts, sizeBytes, position } of this.#waiting) {
      if (count === writesMax || byteOffset + sizeBytes > batchBytesMax) break
      descriptors[count] = fd
      positions[count] = position
      sizes[count++] = sizeBytes
      for (const part of parts) {
        bytes.set(part, byteOffset)
        byteOffset += part.length
      }
    }
    if (count === 0) return
    this.#inFlight = this.#waiting.splice(0, count)
    control[countAt] = count
    Atomics.store(control, ownerAt, owners.thread)
    // Like a write in the pool, a batch keeps the process alive.
    this.#worker.ref()
    this.#awaitBatch()
    Atomics.notify(control, ownerAt)
  }

  readonly #awaitBatch = (): void => {
    const wait = Atomics.waitAsync(this.#batch.control, ownerAt, owners.thread)
    if (wait.async) void wait.value.then(this.#awaitBatch)
    else this.#completeBatch()
  }

  #completeBatch(): void {
    const writes = this.#inFlight
    this.#inFlight = []
    this.#worker.unref()
    for (const [index, write] of writes.entries()) {
      const result = this.#batch.sizes[index] as number
      if (result >= 0) write.done(null, result)
      else write.done(writeError(result), 0)
    }
    this.#scheduleSend()
  }

  /** Repeating a completed write is harmless: it writes the same bytes at the same position. */
  #exited(): void {
    this.#state = 'ended'
    const writes = [...this.#inFlight, ...this.#waiting]
    this.#inFlight = []
    this.#waiting = []
    for (const write of writes) writeInPool(write)
    // Release the pending `waitAsync`, which would otherwise keep the batch in memory.
    Atomics.store(this.#batch.control, ownerAt, owners.loop)
    Atomics.notify(this.#batch.control, ownerAt)
  }
}

import { type LogEvent, siblingModuleUrl, unexpectedErrorFields } from '@trimaran/common'
import type { VerificationRange } from '@trimaran/log'
import { JobThread, type Task } from '@trimaran/runtime/threads/job-thread'
import { verifyRange } from './verify-job.ts'

const idleMs = 30_000

/**
 * Verifies file ranges in a thread that runs only while it is needed. It does not use the node's
 * worker pool, because produce requests would then wait behind disk reads.
 */
export class RangeVerifier {
  readonly #logEvent: LogEvent
  readonly #entry: URL
  #thread: JobThread | null = null
  #isClosed = false

  constructor(logEvent: LogEvent, entry = new URL(siblingModuleUrl(import.meta, 'verify-worker'))) {
    this.#logEvent = logEvent
    this.#entry = entry
  }

  /** Resolves with false if the range cannot be sent unchanged, or if the thread has failed. */
  verify(range: VerificationRange): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const thread = this.#isClosed ? null : (this.#thread ??= this.#start())
      if (thread === null) return resolve(false)
      const input = { data: range, bytes: [] }
      thread.send([
        { job: verifyRange, input, resolve: ({ data }) => resolve(data === true), reject },
      ])
    })
  }

  close(): void {
    this.#isClosed = true
    this.#thread?.terminate()
  }

  #start(): JobThread | null {
    const complete = (task: Task, data: unknown): void =>
      task.resolve({ data, bytes: [], elapsedMs: 0 })
    try {
      return new JobThread(this.#entry, idleMs, {
        onCapacityAvailable: () => {},
        onJobFinished: (task, { data }) => complete(task, data?.output),
        onJobError: err =>
          this.#logEvent(
            'warn',
            'checksum job failed',
            unexpectedErrorFields('the checksum thread', err),
          ),
        onExit: (unfinished, error) => {
          this.#thread = null
          if (error !== null) this.#onFailure(error)
          for (const task of unfinished) complete(task, false)
        },
      })
    } catch (error) {
      this.#onFailure(error)
      return null
    }
  }

  #onFailure(err: unknown): void {
    this.#isClosed = true
    this.#logEvent(
      'warn',
      'checksum thread failed, copying older records instead',
      unexpectedErrorFields('the checksum thread', err),
    )
  }
}

import { type Clock, ClusterError, type Offset, SerialJob, type Steps } from '@trimaran/common'
import { leadershipLost, notController } from './term.ts'
import type { UnfinishedChanges } from './unfinished-changes.ts'

interface QueuedRequest {
  readonly reject: (error: ClusterError) => void
  /** The end of the term's entries when the request started; null until then. */
  startOffset: Offset | null
}

const asOneStep = (operation: () => void): Iterator<void> => ({
  next: () => ({ done: true, value: operation() }),
})

/**
 * Runs the operations of one controller term in order. A long one yields to the event loop, but not
 * to other operations, so nothing is decided from a partly written change. For example, no election
 * can choose a replica that a later entry of that change marks as unclean.
 *
 * Clients' requests enter the queue one at a time, so their backlog does not delay heartbeats, ISR
 * changes or fencing. None starts while a change is being written in steps, because a failover
 * would wait for one of them per step.
 */
export class OperationQueue {
  readonly #job: SerialJob
  readonly #pendingEnd: () => Offset
  readonly #requests = new Set<QueuedRequest>()
  readonly #unfinished: Pick<UnfinishedChanges, 'isEmpty'>
  readonly #clientRequests: Steps[] = []
  /** True while the first of `#clientRequests` is in the job. */
  #hasAdmitted = false

  constructor(
    clock: Clock,
    pendingEnd: () => Offset,
    unfinished: Pick<UnfinishedChanges, 'isEmpty'>,
  ) {
    this.#unfinished = unfinished
    this.#pendingEnd = pendingEnd
    // A step can be as long as a whole entry. A request for one topic takes at most three.
    this.#job = new SerialJob(clock, { name: 'controller', isUrgent: true, untimedSteps: 3 })
  }

  /** Counts the requests that a new one would wait for. */
  requestsAhead(isFromClient: boolean): number {
    const backlog = Math.max(this.#clientRequests.length - 1, 0)
    return this.#requests.size - (isFromClient ? 0 : backlog)
  }

  /** If the queue is empty, a short operation completes before this returns. */
  run(operation: Steps | (() => void)): void {
    this.#job.run(typeof operation === 'function' ? asOneStep(operation) : operation)
  }

  /** Like `run`, but reports a ClusterError or the end of the term to `reject`. */
  runRequest(steps: Steps, reject: QueuedRequest['reject'], isFromClient = false): void {
    const request = { reject, startOffset: null }
    this.#requests.add(request)
    const task = this.#serve(request, steps)
    if (!isFromClient) return this.#job.run(task)
    this.#clientRequests.push(task)
    this.admitClientRequest()
  }

  /** Must be called after each step of an unfinished change. */
  admitClientRequest(): void {
    const [next] = this.#clientRequests
    if (next === undefined || this.#hasAdmitted || !this.#unfinished.isEmpty) return
    this.#hasAdmitted = true
    this.#job.run(this.#serveClient(next))
  }

  /** The outcome of a request that has appended entries is unknown, because they may commit. */
  stop(): void {
    this.#job.stop()
    for (const { reject, startOffset } of this.#requests) {
      const hasAppended = startOffset !== null && this.#pendingEnd() > startOffset
      reject(hasAppended ? leadershipLost() : notController())
    }
    this.#requests.clear()
    this.#clientRequests.length = 0
  }

  *#serve(request: QueuedRequest, steps: Steps): Steps {
    request.startOffset = this.#pendingEnd()
    try {
      yield* steps
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      request.reject(error)
    } finally {
      this.#requests.delete(request)
    }
  }

  *#serveClient(task: Steps): Steps {
    // An operation that was ahead in the job may have started a change.
    const mayStart = this.#unfinished.isEmpty
    try {
      if (mayStart) yield* task
    } finally {
      if (mayStart) this.#clientRequests.shift()
      this.#hasAdmitted = false
      this.admitClientRequest()
    }
  }
}

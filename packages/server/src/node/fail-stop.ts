import type { Clock, LogEvent, NodeId, EmitEvent, Threads } from '@trimaran/common'
import { reportedRunMsMin, schedulerOf } from '@trimaran/common'
import { crashEvent } from '../journal/node-events.ts'
import type { ClusterNodeOptions } from './node-options.ts'

type Ports = Pick<ClusterNodeOptions, 'clock' | 'logEvent' | 'onFatal' | 'onLongRun'> & {
  readonly nodeId: NodeId
  readonly emit: EmitEvent
}

/**
 * Halts a node on its first unexpected error and prevents any of its code from running afterwards.
 * Other replicas can take over from a node that is down, but not from one that continues with
 * corrupt state (docs/internals/decisions.md, 14).
 */
export class FailStop {
  readonly #ports: Ports
  readonly #haltComponents: () => void
  /** Cancel functions of the pending timers. */
  readonly #timers = new Set<() => void>()
  #isHalted = false

  /**
   * This clock's timers are cancelled when the node halts. Otherwise they would keep the process
   * alive.
   */
  readonly clock: Clock = {
    monotonicMs: () => this.#ports.clock.monotonicMs(),
    wallMs: () => this.#ports.clock.wallMs(),
    busyMs: () => this.#ports.clock.busyMs?.(),
    sliceSteps: () => this.#ports.clock.sliceSteps?.(),
    wakeAt: (deadlineMs, wake) => {
      if (this.#isHalted) return () => {}
      const cancelWake = this.#ports.clock.wakeAt(deadlineMs, () => {
        this.#timers.delete(cancel)
        this.guard(wake, 'timers')
      })
      const cancel = (): void => {
        this.#timers.delete(cancel)
        cancelWake()
      }
      this.#timers.add(cancel)
      return cancel
    },
  }

  /** A halted node logs nothing and emits no events. */
  readonly logEvent: LogEvent = (level, phrase, fields, logger) => {
    if (!this.#isHalted) this.#ports.logEvent(level, phrase, fields, logger)
  }

  readonly emit: EmitEvent = event => (this.#isHalted ? '' : this.#ports.emit(event))

  constructor(ports: Ports, haltComponents: () => void) {
    this.#ports = ports
    this.#haltComponents = haltComponents
    if (ports.onLongRun !== undefined) schedulerOf(this.clock).observe(ports.onLongRun)
  }

  get isHalted(): boolean {
    return this.#isHalted
  }

  /** Returns threads whose jobs never settle once the node has halted. */
  threads(threads: Threads): Threads {
    const unlessHalted = (): Promise<never> | null =>
      this.#isHalted ? new Promise(() => {}) : null
    return {
      run: (job, input) => {
        const result = threads.run(job, input)
        return result instanceof Promise ? result.finally(unlessHalted) : result
      },
    }
  }

  /**
   * Runs the action unless the node has halted, and halts the node if it throws. All timers, peer
   * frames and quorum write completions go through this method.
   * `name` identifies the action if it stalls the event loop.
   */
  guard(action: () => void, name = 'quorum events'): void {
    if (this.#isHalted) return
    const { clock, onLongRun } = this.#ports
    const startMs = onLongRun === undefined ? 0 : clock.monotonicMs()
    try {
      action()
    } catch (error) {
      this.fail(error)
    }
    if (onLongRun === undefined) return
    const durationMs = clock.monotonicMs() - startMs
    if (durationMs >= reportedRunMsMin) onLongRun({ name }, startMs, durationMs)
  }

  fail(error: unknown): void {
    if (this.#isHalted) return
    this.halt()
    this.#ports.emit(crashEvent(this.#ports.nodeId, error))
    this.#ports.onFatal?.(error)
  }

  halt(): void {
    if (this.#isHalted) return
    this.#isHalted = true
    this.#haltComponents()
    for (const cancel of this.#timers) cancel()
  }
}

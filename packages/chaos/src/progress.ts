import { count } from '@trimaran/common/tool'
import { isFault, isHarm, type Action } from './faults.ts'
import type { Leaders, Target } from './targets/target.ts'

/** Where the progress of a run is shown. */
export interface Screen {
  /** Prints a permanent line. */
  say(line: string): void
  /** Shows a status line, which the next call replaces. */
  show(line: string): void
}

/** The workload's counters, for the progress output. */
export interface ProgressCounters {
  readonly acknowledged: number
  /** Partitions of the first topic without a recent acknowledgement. */
  readonly stalled: number
  readonly partitions: number
}

/** The clock and counters of the running workload. Times are history times. */
interface Measured {
  readonly nowMs: () => number
  readonly figures: () => ProgressCounters
}

export const columnsMax = 80
const showEveryMs = 1000
const timeColumns = 8

/** Each phrase completes "waiting for node 1 to". */
const outcomes: Partial<Record<Action, string>> = {
  kill: 'exit',
  stop: 'stop',
  start: 'start',
  pause: 'pause',
  resume: 'resume',
  reconnect: 'be reachable',
  'cut-power': 'exit',
}

/**
 * Prints a run's events and, once a second, what it is waiting for. Lines are at most 80 columns
 * wide.
 */
export class Progress {
  readonly #screen: Screen
  /** Waits nest and overlap. The latest one is shown. */
  readonly #waits = new Set<{ text: string }>()
  readonly #timer = setInterval(() => this.#show(), showEveryMs).unref()
  #measured: Measured | null = null
  #leaders: readonly number[] = []

  constructor(screen: Screen) {
    this.#screen = screen
  }

  close(): void {
    clearInterval(this.#timer)
  }

  /** Adds the elapsed time and counters to subsequent lines. Pass null to remove them. */
  measure(measured: Measured | null): void {
    this.#measured = measured
  }

  /** Shows "waiting for `awaited`" while `work` runs. `work` can update the text. */
  async waitFor<T>(
    awaited: string,
    work: (update: (awaited: string) => void) => Promise<T>,
  ): Promise<T> {
    const wait = { text: awaited }
    this.#waits.add(wait)
    try {
      return await work(text => (wait.text = text))
    } finally {
      this.#waits.delete(wait)
    }
  }

  event(text: string): void {
    this.#screen.say(`${this.#time()}${text}`)
  }

  /** Reports a fault or a remedy that is about to happen. */
  action(what: Action, node: number): void {
    const led = this.#leaders.filter(leader => leader === node).length
    const role = `, the leader of ${led} of ${count(this.#leaders.length, 'partition')}`
    this.event(`${what} node ${node}${isFault(what) && !isHarm(what) && led > 0 ? role : ''}`)
  }

  /** Reports that a round is over. */
  healed(): void {
    const acknowledged = this.#measured?.figures().acknowledged ?? 0
    this.event(`all replicas are in sync again; ${count(acknowledged, 'record')} acknowledged`)
  }

  /** Wraps the target so that its waits are shown. */
  watch(target: Target): Target {
    return {
      nodes: target.nodes,
      can: target.can,
      electionTimeoutMs: target.electionTimeoutMs,
      act: (action, node) => {
        const outcome = outcomes[action]
        const awaited =
          outcome === undefined ? `${action} of node ${node}` : `node ${node} to ${outcome}`
        return this.waitFor(awaited, () => target.act(action, node))
      },
      healed: () => this.waitFor('full ISRs', update => target.healed(update)),
      view: async (): Promise<Leaders> => {
        const view = await target.view()
        this.#leaders = view.leaders
        return view
      },
    }
  }

  #time(): string {
    const nowMs = this.#measured?.nowMs()
    return `${(nowMs === undefined ? '' : `${(nowMs / 1000).toFixed(1)} s`).padStart(timeColumns)}  `
  }

  #show(): void {
    const wait = [...this.#waits].at(-1)
    if (wait === undefined) return
    const facts = this.#facts()
    const lineOf = (): string => this.#time() + [...facts, `waiting for ${wait.text}`].join(' · ')
    while (facts.length > 0 && lineOf().length > columnsMax) facts.pop()
    this.#screen.show(lineOf())
  }

  /** Ordered by importance, because the last items are dropped when the line is too long. */
  #facts(): string[] {
    if (this.#measured === null) return []
    const { acknowledged, stalled, partitions } = this.#measured.figures()
    const leaders = this.#leaders.map(leader => (leader < 0 ? '-' : leader)).join(' ')
    return [
      `${acknowledged.toLocaleString('en-US')} acked`,
      ...(stalled > 0 ? [`${stalled} of ${partitions} stalled`] : []),
      ...(leaders === '' ? [] : [`leaders ${leaders}`]),
    ]
  }
}

import { formatCount } from '@trimaran/common/tool'
import { isFault, isFileFault, type Action } from './faults.ts'
import type { Leaders, Target } from './targets/target.ts'

/** Where the progress of a run is shown. */
export interface ProgressOutput {
  /** Prints a permanent line. */
  printLine(line: string): void
  /** Shows a status line, which the next call replaces. */
  showStatus(line: string): void
}

/** The workload's counters, for the progress output. */
export interface ProgressCounters {
  readonly acknowledged: number
  /** Partitions of the first topic without a recent acknowledgement. */
  readonly stalled: number
  readonly partitions: number
}

/** The clock and counters of the running workload. Times are relative to the start of the run. */
interface ProgressSource {
  readonly nowMs: () => number
  readonly counters: () => ProgressCounters
}

export const columnsMax = 80
const statusIntervalMs = 1000
const timeColumns = 8

/** Each phrase completes "waiting for node 1 to". */
const awaitedStates: Partial<Record<Action, string>> = {
  kill: 'exit',
  stop: 'stop',
  start: 'start',
  pause: 'pause',
  resume: 'resume',
  reconnect: 'be reachable',
  'cut-power': 'exit',
}

/**
 * Prints a chaos run's events and, once a second, what it is waiting for. Lines are at most 80
 * columns wide.
 */
export class Progress {
  readonly #output: ProgressOutput
  /** The waits in progress, which may overlap. The status line shows the most recent one. */
  readonly #waits = new Set<{ text: string }>()
  readonly #timer = setInterval(() => this.#show(), statusIntervalMs).unref()
  #source: ProgressSource | null = null
  #leaders: readonly number[] = []

  constructor(output: ProgressOutput) {
    this.#output = output
  }

  close(): void {
    clearInterval(this.#timer)
  }

  /** Adds the elapsed time and counters to subsequent lines. Pass null to remove them. */
  setSource(source: ProgressSource | null): void {
    this.#source = source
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

  reportEvent(text: string): void {
    this.#output.printLine(`${this.#time()}${text}`)
  }

  /** Reports that a fault is about to be injected or reverted. */
  reportAction(action: Action, node: number): void {
    const ledCount = this.#leaders.filter(leader => leader === node).length
    const role = `, the leader of ${ledCount} of ${formatCount(this.#leaders.length, 'partition')}`
    this.reportEvent(
      `${action} node ${node}${isFault(action) && !isFileFault(action) && ledCount > 0 ? role : ''}`,
    )
  }

  /** Reports that the cluster has recovered from a round of faults. */
  reportRecovery(): void {
    const acknowledged = this.#source?.counters().acknowledged ?? 0
    this.reportEvent(
      `all replicas are in sync again; ${formatCount(acknowledged, 'record')} acknowledged`,
    )
  }

  /** Wraps the target so that its waits are shown. */
  wrapTarget(target: Target): Target {
    return {
      nodes: target.nodes,
      supportedFaults: target.supportedFaults,
      electionTimeoutMs: target.electionTimeoutMs,
      applyAction: (action, node) => {
        const outcome = awaitedStates[action]
        const awaited =
          outcome === undefined ? `${action} of node ${node}` : `node ${node} to ${outcome}`
        return this.waitFor(awaited, () => target.applyAction(action, node))
      },
      awaitRecovery: () => this.waitFor('full ISRs', update => target.awaitRecovery(update)),
      currentLeaders: async (): Promise<Leaders> => {
        const view = await target.currentLeaders()
        this.#leaders = view.leaders
        return view
      },
    }
  }

  #time(): string {
    const nowMs = this.#source?.nowMs()
    return `${(nowMs === undefined ? '' : `${(nowMs / 1000).toFixed(1)} s`).padStart(timeColumns)}  `
  }

  #show(): void {
    const wait = [...this.#waits].at(-1)
    if (wait === undefined) return
    const items = this.#statusItems()
    const formatLine = (): string =>
      this.#time() + [...items, `waiting for ${wait.text}`].join(' · ')
    while (items.length > 0 && formatLine().length > columnsMax) items.pop()
    this.#output.showStatus(formatLine())
  }

  /** Ordered by importance, because the last items are dropped when the line is too long. */
  #statusItems(): string[] {
    if (this.#source === null) return []
    const { acknowledged, stalled, partitions } = this.#source.counters()
    const leaders = this.#leaders.map(leader => (leader < 0 ? '-' : leader)).join(' ')
    return [
      `${acknowledged.toLocaleString('en-US')} acked`,
      ...(stalled > 0 ? [`${stalled} of ${partitions} stalled`] : []),
      ...(leaders === '' ? [] : [`leaders ${leaders}`]),
    ]
  }
}

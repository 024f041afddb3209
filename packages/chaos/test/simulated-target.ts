import {
  faults,
  isFault,
  isFileFault,
  revertActionOf,
  restoreFaults,
  type Action,
  type Fault,
} from '../src/faults.ts'
import type { Leaders, Target } from '../src/targets/target.ts'

/**
 * A fake cluster. When a node is unavailable, the next available node takes over its partitions.
 */
export class SimulatedTarget implements Target {
  readonly nodes: readonly number[]
  readonly supportedFaults: ReadonlySet<Fault>
  readonly electionTimeoutMs = 0
  readonly #away = new Map<number, Fault>()
  readonly #leaders: number[]
  readonly #backedUp = new Set<number>()
  #controller = 1

  constructor(nodes: number, partitions: number, can: readonly Fault[] = faults) {
    this.supportedFaults = new Set(can)
    this.nodes = Array.from({ length: nodes }, (_, at) => at + 1)
    this.#leaders = Array.from({ length: partitions }, (_, at) => this.nodes[at % nodes] as number)
  }

  async applyAction(action: Action, node: number): Promise<void> {
    const fault = this.#away.get(node)
    if (action === 'back-up' || isFileFault(action)) {
      if (fault !== 'kill' && fault !== 'stop') throw new Error(`node ${node} is not down`)
      if (action === 'back-up') this.#backedUp.add(node)
      else if (restoreFaults.includes(action) && !this.#backedUp.has(node))
        throw new Error(`node ${node} has no backup`)
    } else if (isFault(action)) {
      if (!this.supportedFaults.has(action)) throw new Error(`there is no ${action} here`)
      if (fault !== undefined && revertActionOf(fault) === 'start') {
        throw new Error(`node ${node} is dead already`)
      }
      this.#away.set(node, action)
    } else {
      if (fault !== undefined && revertActionOf(fault) !== action) {
        throw new Error(`${fault} of node ${node} is not ended by ${action}`)
      }
      this.#away.delete(node)
    }
    this.#elect()
  }

  async awaitRecovery(): Promise<void> {
    if (this.#away.size > 0) throw new Error(`away: ${[...this.#away.keys()].join()}`)
  }

  async currentLeaders(): Promise<Leaders> {
    return { leaders: this.#leaders, controller: this.#controller }
  }

  #elect(): void {
    const here = this.nodes.filter(node => !this.#away.has(node))
    const next = (old: number): number =>
      here.length === 0 || here.includes(old)
        ? old
        : (here.find(node => node > old) ?? (here[0] as number))
    this.#leaders.forEach((leader, at) => (this.#leaders[at] = next(leader)))
    this.#controller = next(this.#controller)
  }
}

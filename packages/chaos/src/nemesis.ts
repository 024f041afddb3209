import { statusPollIntervalMs, until } from '@trimaran/local-cluster/processes/wait-until'
import { revertActionOf, type Action, type Fault, type RevertAction } from './faults.ts'
import type { Leaders, Target } from './targets/target.ts'

/**
 * The order in which `revertAll` applies the actions that revert faults. A node can become ready
 * only if the other nodes are reachable and not paused, so those faults are reverted first.
 */
const revertOrder: readonly RevertAction[] = [
  'reconnect',
  'resume',
  'start',
  'repair-disk',
  'repair-store',
  'repair-log-dir',
  'replace-log-dir',
]

/**
 * Injects a scenario's faults, reports each one, and tracks which are still active. The name is
 * Jepsen's term for a fault injector.
 */
export class Nemesis {
  readonly nodes: readonly number[]
  /** The faults that the target supports. */
  readonly can: ReadonlySet<Fault>
  readonly #target: Target
  readonly #report: (action: Action, node: number) => void
  readonly #faults = new Map<number, Set<Fault>>()
  readonly #backedUp = new Set<number>()

  constructor(target: Target, report: (action: Action, node: number) => void) {
    this.#target = target
    this.#report = report
    this.nodes = target.nodes
    this.can = target.supportedFaults
  }

  /** The active faults of each node. */
  get activeFaults(): ReadonlyMap<number, ReadonlySet<Fault>> {
    return this.#faults
  }

  kill(node: number): Promise<void> {
    return this.inject('kill', node)
  }

  pause(node: number): Promise<void> {
    return this.inject('pause', node)
  }

  stop(node: number): Promise<void> {
    return this.inject('stop', node)
  }

  resume(node: number): Promise<void> {
    return this.revert('resume', node)
  }

  start(node: number): Promise<void> {
    return this.revert('start', node)
  }

  reconnect(node: number): Promise<void> {
    return this.revert('reconnect', node)
  }

  /** Backs up the files of a stopped node, for `restore-data` and `restore-quorum`. */
  async backUp(node: number): Promise<void> {
    this.#report('back-up', node)
    await this.#target.applyAction('back-up', node)
    this.#backedUp.add(node)
  }

  hasBackup(node: number): boolean {
    return this.#backedUp.has(node)
  }

  /** Waits until the partition has a leader. */
  leader(partition: number): Promise<number> {
    return this.#awaitElection(
      `partition ${partition} has a leader`,
      ({ leaders }) => leaders[partition],
    )
  }

  controller(): Promise<number> {
    return this.#awaitElection('there is an active controller', ({ controller }) => controller)
  }

  #awaitElection(
    description: string,
    pick: (view: Leaders) => number | undefined,
  ): Promise<number> {
    const poll = async (): Promise<number | null> => {
      const node = pick(await this.view()) ?? -1
      return node < 0 ? null : node
    }
    return until(description, poll, this.#target.electionTimeoutMs, statusPollIntervalMs)
  }

  /**
   * Resolves when the cluster has recovered: every node is serving requests and every replica is in
   * sync.
   */
  healed(): Promise<void> {
    return this.#target.awaitRecovery()
  }

  /** Returns the current partition leaders and the active controller. */
  view(): Promise<Leaders> {
    return this.#target.currentLeaders()
  }

  /** Injects a fault into a node. */
  async inject(fault: Fault, node: number): Promise<void> {
    this.#report(fault, node)
    const faults = this.#faults.get(node) ?? new Set()
    // Terminating the process also clears its pause.
    if (revertActionOf(fault) === 'start') faults.delete('pause')
    this.#faults.set(node, faults.add(fault))
    await this.#target.applyAction(fault, node)
  }

  /** Reverts the faults of a node that the action undoes, such as `kill` for `start`. */
  async revert(action: RevertAction, node: number): Promise<void> {
    this.#report(action, node)
    await this.#target.applyAction(action, node)
    const faults = this.#faults.get(node)
    for (const fault of faults ?? []) if (revertActionOf(fault) === action) faults?.delete(fault)
    if (faults?.size === 0) this.#faults.delete(node)
  }

  /**
   * Reverts all active faults. Stopped nodes are started concurrently, because they may need a
   * quorum to become ready.
   */
  async revertAll(): Promise<void> {
    for (const action of revertOrder) {
      const affectedNodes = [...this.#faults].filter(([, faults]) =>
        [...faults].some(fault => revertActionOf(fault) === action),
      )
      await Promise.all(affectedNodes.map(([node]) => this.revert(action, node)))
    }
  }
}

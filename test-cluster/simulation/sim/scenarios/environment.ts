import type { NodeId } from '@trimaran/common'
import { toFailure } from '../failure.ts'
import type { Outcome, SimulationOptions } from '../simulation.ts'
import { createRandomStreams, type Streams } from '../swarm.ts'
import { TaskRunner } from '../task-runner.ts'
import { fieldsText, Trace } from '../trace.ts'

/** The virtual time, trace and counters of a run with several clusters. */
export class ScenarioEnvironment<Cluster extends Disposable = Disposable> {
  readonly runner: TaskRunner
  readonly streams: Streams
  /** The clusters whose disks exist. */
  readonly clusters = new Set<Cluster>()
  readonly #seed: number
  readonly counts: Record<string, number> = {}
  readonly marks: Record<string, number> = {}
  readonly #trace: Trace | null
  #lastId = 0

  constructor({ seed, trace }: SimulationOptions) {
    this.#seed = seed
    this.streams = createRandomStreams(seed)
    this.runner = new TaskRunner(this.streams.eventOrder)
    this.#trace = trace ? new Trace(200, trace === 'print' ? console.log : null) : null
  }

  get isTracing(): boolean {
    return this.#trace !== null
  }

  nextId(): number {
    return ++this.#lastId
  }

  count(name: string, by = 1): void {
    this.counts[name] = (this.counts[name] ?? 0) + by
  }

  mark(name: string): void {
    this.marks[name] = (this.marks[name] ?? 0) + 1
  }

  note(what: string, nodeId: NodeId = 0): void {
    const { nowMs, events } = this.runner.world
    this.#trace?.add(nowMs, events, nodeId, what)
  }

  log(nodeId: NodeId, label: string, phrase: string, fields: Record<string, unknown>): void {
    if (this.isTracing && phrase !== 'operation allowed')
      this.note(`${label} ${phrase} ${fieldsText(fields)}`, nodeId)
  }

  /** Never rejects. */
  async run(name: string, withinMs: number, scenario: () => Promise<void>): Promise<Outcome> {
    const { runner } = this
    const before = process.cpuUsage()
    const { stackTraceLimit } = Error
    if (!this.isTracing) Error.stackTraceLimit = 0
    process.on('unhandledRejection', runner.fail)
    const failure = await runner.run(withinMs, scenario).then(() => null, toFailure)
    for (const cluster of this.clusters) cluster[Symbol.dispose]()
    process.off('unhandledRejection', runner.fail)
    Error.stackTraceLimit = stackTraceLimit
    const { user, system } = process.cpuUsage(before)
    const { nowMs, events, hash } = runner.world
    return {
      seed: this.#seed,
      failure: failure && { ...failure, message: `${failure.message} (${name})` },
      simulatedMs: nowMs,
      cpuMs: (user + system) / 1000,
      events,
      hash,
      faults: {} as Outcome['faults'],
      counts: this.counts,
      marks: this.marks,
      states: [],
      plan: [],
      trace: this.#trace?.last ?? [],
    }
  }
}

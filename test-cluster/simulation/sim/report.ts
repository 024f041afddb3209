import type { BugName } from './mutations/mutations.ts'
import { requiredCoveragePoints } from './coverage-points.ts'
import type { RunOptions } from './options.ts'
import type { Failure, FailureKind } from './failure.ts'
import type { Outcome } from './simulation.ts'

export const exitCodes: Readonly<Record<FailureKind, number>> = {
  crash: 127,
  liveness: 128,
  correctness: 129,
}

export interface Summary {
  readonly seeds: number
  readonly failedSeeds: readonly number[]
  readonly simulatedSeconds: number
  readonly wallSeconds: number
  /** Simulated seconds per second of CPU time. */
  readonly speedPerCore: number
  readonly events: number
  readonly faults: Readonly<Record<string, number>>
  readonly counts: Readonly<Record<string, number>>
  readonly marks: Readonly<Record<string, number>>
  /** The required coverage points that no seed reached. */
  readonly marksMissed: readonly string[]
  /** The number of distinct states that leaders have been in. */
  readonly states: number
}

export class Tally {
  seeds = 0
  simulatedMs = 0
  cpuMs = 0
  events = 0
  readonly failed: Outcome[] = []
  readonly #faults: Record<string, number> = {}
  readonly #counts: Record<string, number> = {}
  readonly #marks: Record<string, number> = {}
  readonly #states = new Set<string>()

  add(outcome: Outcome): void {
    this.seeds++
    this.simulatedMs += outcome.simulatedMs
    this.cpuMs += outcome.cpuMs
    this.events += outcome.events
    if (outcome.failure !== null) this.failed.push(outcome)
    addTo(this.#faults, outcome.faults)
    addTo(this.#counts, outcome.counts)
    addTo(this.#marks, outcome.marks)
    for (const state of outcome.states) this.#states.add(state)
  }

  get marksMissed(): readonly string[] {
    return requiredCoveragePoints.filter(mark => (this.#marks[mark] ?? 0) === 0)
  }

  summary(wallMs: number): Summary {
    return {
      seeds: this.seeds,
      failedSeeds: this.failed.map(({ seed }) => seed).toSorted((a, b) => a - b),
      simulatedSeconds: Math.round(this.simulatedMs / 1000),
      wallSeconds: Math.round(wallMs / 100) / 10,
      speedPerCore: Math.round((this.simulatedMs / Math.max(1, this.cpuMs)) * 10) / 10,
      events: this.events,
      faults: this.#faults,
      counts: this.#counts,
      marks: this.#marks,
      marksMissed: this.marksMissed,
      states: this.#states.size,
    }
  }
}

function addTo(sums: Record<string, number>, values: Readonly<Record<string, number>>): void {
  for (const [name, value] of Object.entries(values)) sums[name] = (sums[name] ?? 0) + value
}

const marksText = ({ marksMissed }: Summary): string => {
  const hit = `${requiredCoveragePoints.length - marksMissed.length} of ${requiredCoveragePoints.length} hit`
  return marksMissed.length === 0 ? hit : `${hit}, missing: ${marksMissed.join('; ')}`
}

export function summaryText(summary: Summary): string {
  const { seeds, failedSeeds, simulatedSeconds, wallSeconds, speedPerCore, events } = summary
  const numbers = (of: Readonly<Record<string, number>>): string =>
    Object.entries(of)
      .map(([name, value]) => `${name} ${value}`)
      .join(' · ')
  return [
    `${seeds} seeds, ${failedSeeds.length} failed${failedSeeds.length > 0 ? `: ${failedSeeds.join(' ')}` : ''}`,
    `${simulatedSeconds} simulated seconds in ${wallSeconds} s: ${speedPerCore} per CPU second, ${events} events`,
    `faults   ${numbers(summary.faults)}`,
    `clients  ${numbers(summary.counts)}`,
    `coverage ${marksText(summary)} · ${summary.states} leader states`,
  ].join('\n')
}

/** Returns the ID of the violated invariant, or else the failure kind. */
export function noticedBy({ kind, message }: Failure): string {
  if (kind !== 'correctness') return kind
  return /^([A-Z]+\d*|log):/.exec(message)?.[1] ?? 'assertion'
}

/** The options, other than the seed and mutation, that determine a run. */
export type SeedSettings = Pick<
  RunOptions,
  'nodes' | 'seconds' | 'transactions' | 'operators' | 'groups' | 'focus'
>

/** Returns the command that reproduces a run. */
export function reproduceCommand(
  seed: number,
  settings: SeedSettings,
  bug: BugName | null,
): string {
  const { nodes, seconds, transactions, operators, groups, focus } = settings
  return (
    `node test-cluster/simulation/sim/main.ts --seed ${seed}` +
    (nodes === 3 ? '' : ` --nodes ${nodes}`) +
    (seconds === 12 ? '' : ` --seconds ${seconds}`) +
    (transactions === undefined ? '' : ` --${transactions ? '' : 'no-'}transactions`) +
    (operators === undefined ? '' : ` --${operators ? '' : 'no-'}operators`) +
    (groups === undefined ? '' : ` --${groups ? '' : 'no-'}groups`) +
    (focus === undefined ? '' : ` --focus ${focus}`) +
    (bug === null ? '' : ` --bug ${bug}`)
  )
}

/** Describes a seed's failure and how to reproduce it. */
export function failureText(outcome: Outcome, options: RunOptions): string {
  const { seed, failure, trace } = outcome
  if (failure === null) return ''
  const lines = [`seed ${seed}: ${failure.kind}: ${failure.message}`]
  if (trace.length > 0) lines.push(failure.stack, '', ...trace, '')
  lines.push(`reproduce: ${reproduceCommand(seed, options, options.bug)}`)
  return lines.join('\n')
}

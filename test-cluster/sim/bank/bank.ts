import { readFileSync, writeFileSync } from 'node:fs'
import type { RunOptions } from '../options.ts'
import type { Failure } from '../simulation.ts'
import { SimulatorProcess } from '../simulator-process.ts'
import { type BugName, bugNames } from './mutations.ts'

export interface Finding {
  readonly bug: BugName
  /** The first seed that notices the bug, counted from 1; null if none has. */
  readonly seeds: number | null
  /** The last seed that was tried, if none has noticed the bug. `--missing` goes on from there. */
  readonly tried?: number
  /** Simulated seconds with faults in each seed. */
  readonly seconds: number
  /** The promise that broke first: an id of docs/invariants.md, or assertion, liveness, log, crash. */
  readonly noticedBy: string | null
  readonly message: string
}

export interface Bank {
  readonly findings: readonly Finding[]
}

const bankUrl = new URL('../bug-bank.json', import.meta.url)
const messageMax = 160

export const readBank = (): Bank => JSON.parse(readFileSync(bankUrl, 'utf8')) as Bank

/** Returns the id of the invariant that broke, or the kind of the failure. */
export function noticedBy({ kind, message }: Failure): string {
  if (kind !== 'correctness') return kind
  return /^([A-Z]+\d*|log):/.exec(message)?.[1] ?? 'assertion'
}

/** Runs seed after seed until one notices the bug. */
export async function find(
  bug: BugName,
  { from, seeds, nodes, seconds }: Pick<RunOptions, 'from' | 'seeds' | 'nodes' | 'seconds'>,
): Promise<Finding> {
  using simulator = new SimulatorProcess(bug)
  const last = from + seeds - 1
  for (let seed = from; seed <= last; seed++) {
    const { failure } = await simulator.run({ seed, nodes, seconds })
    // A crash does not count: sources that do not load, or a process that dies, would seem to notice any bug.
    if (failure === null || failure.kind === 'crash') continue
    const message = failure.message.split('\n')[0]?.slice(0, messageMax) ?? ''
    return { bug, seeds: seed, seconds, noticedBy: noticedBy(failure), message }
  }
  return { bug, seeds: null, tried: last, seconds, noticedBy: null, message: '' }
}

/** Looks for the seeds of all bugs, of one, or of those that are missing. Writes the bank after each bug. */
export async function renewBank(options: RunOptions, say: (line: string) => void): Promise<number> {
  const stored = (): Map<BugName, Finding> =>
    new Map(readBank().findings.map(finding => [finding.bug, finding]))
  const before = stored()
  const isMissing = (bug: BugName): boolean => (before.get(bug)?.seeds ?? null) === null
  const left = bugNames.filter(
    bug => (options.bug ?? bug) === bug && (!options.missing || isMissing(bug)),
  )
  let unnoticed = 0
  const work = async (): Promise<void> => {
    for (let bug = left.shift(); bug !== undefined; bug = left.shift()) {
      const from = options.missing ? (before.get(bug)?.tried ?? 0) + 1 : options.from
      const finding = await find(bug, { ...options, from })
      const { seeds, noticedBy: check, message } = finding
      if (seeds === null) unnoticed++
      say(seeds === null ? `${bug}: NOT NOTICED` : `${bug}: ${seeds} seeds, ${check}: ${message}`)
      // Other searches run at the same time and may have written findings.
      const findings = stored().set(bug, finding)
      writeBank(findings)
    }
  }
  await Promise.all(Array.from({ length: options.workers }, work))
  writeBank(stored())
  return unnoticed > 0 ? 1 : 0
}

function writeBank(found: ReadonlyMap<BugName, Finding>): void {
  const bank: Bank = { findings: bugNames.flatMap(bug => found.get(bug) ?? []) }
  writeFileSync(bankUrl, `${JSON.stringify(bank, null, 2)}\n`)
}

import { parseArgs } from 'node:util'
import { type BugName, bugNames, isBugName } from './bank/mutations.ts'

export interface RunOptions {
  readonly from: number
  readonly seeds: number
  readonly nodes: number
  readonly seconds: number
  readonly workers: number
  /** Turns transactions on or off in all seeds. If it is undefined, each seed decides, or the bug. */
  readonly transactions: boolean | undefined
  /** True if one seed is run and reported in full. */
  readonly isSingle: boolean
  readonly trace: boolean
  readonly bug: BugName | null
  readonly json: boolean
  readonly stopsAtFirst: boolean
  /** True if the run looks for the bugs of the bank again. */
  readonly bank: boolean
  /** True if the run fails when a mark is not hit. */
  readonly marks: boolean
  readonly shrinks: boolean
  /** The file of a scenario to replay. */
  readonly replay: string | null
  /** True if the run looks only for bugs that are not in the bank yet or that no seed has noticed. */
  readonly missing: boolean
}

export const usage = `Simulates the whole cluster, seed by seed.

  node test-cluster/sim/main.ts --seeds 500 [--from 1]   so many seeds, beginning with this one
  node test-cluster/sim/main.ts --seed 7 [--trace]       one seed, reported in full; a seed always runs the same way

  node test-cluster/sim/main.ts --seed 7 --shrink        its smallest part that still fails, as a scenario in regressions/
  node test-cluster/sim/main.ts --replay FILE [--trace]  a scenario

  --nodes N      brokers (3), of which up to three are controllers
  --seconds N    simulated seconds with faults (12); recovery and checks come on top
  --workers N    processes (2)
  --transactions, --no-transactions   in all seeds or in none (in a third of them)
  --bug NAME     breaks a rule of the product on purpose and stops at the first seed that notices:
                 ${bugNames.join(' ')}
  --bank         finds the first seed that notices each bug (or --bug NAME; at most 2000 seeds of 6 s) and stores it
                 in bug-bank.json; with --missing, only for bugs that have no seed there
  --marks        goes on until every situation of marks.ts is met, and fails after three times the seeds
  --json         the summary as JSON

Exit codes: 127 crash, 128 liveness, 129 correctness.`

class UsageError extends Error {}

export function parseOptions(args: readonly string[]): RunOptions | string {
  try {
    return parsed(args)
  } catch (error) {
    if (!(error instanceof Error)) throw error
    return error.message
  }
}

function parsed(args: readonly string[]): RunOptions {
  const { values } = parseArgs({
    args: [...args],
    allowNegative: true,
    options: {
      seed: { type: 'string' },
      seeds: { type: 'string' },
      from: { type: 'string', default: '1' },
      nodes: { type: 'string', default: '3' },
      seconds: { type: 'string' },
      workers: { type: 'string', default: '2' },
      transactions: { type: 'boolean' },
      trace: { type: 'boolean', default: false },
      bank: { type: 'boolean', default: false },
      missing: { type: 'boolean', default: false },
      marks: { type: 'boolean', default: false },
      shrink: { type: 'boolean', default: false },
      replay: { type: 'string' },
      bug: { type: 'string' },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  })
  if (values.help) throw new UsageError(usage)
  const bug = values.bug ?? null
  if (bug !== null && !isBugName(bug)) {
    throw new UsageError(`there is no bug ${bug}; there are ${bugNames.join(', ')}`)
  }
  const { bank } = values
  const isSingle = values.seed !== undefined
  return {
    from: whole('--seed', values.seed ?? values.from, 0),
    seeds: isSingle ? 1 : whole('--seeds', values.seeds ?? (bank ? '2000' : '100'), 1),
    nodes: whole('--nodes', values.nodes, 3),
    seconds: whole('--seconds', values.seconds ?? (bank ? '6' : '12'), 1),
    workers: whole('--workers', values.workers, 1),
    transactions: values.transactions,
    isSingle,
    trace: values.trace,
    bug,
    json: values.json,
    stopsAtFirst: bug !== null,
    bank,
    missing: values.missing,
    marks: values.marks,
    shrinks: values.shrink,
    replay: values.replay ?? null,
  }
}

function whole(name: string, text: string, min: number): number {
  const value = Number(text)
  if (Number.isSafeInteger(value) && value >= min) return value
  throw new UsageError(`${name} must be a whole number from ${min} on, not '${text}'`)
}

import { parseArgs } from 'node:util'
import { type BugName, bugNames, isBugName, mutations } from './bank/mutations.ts'
import { type FocusName, focusNames, isFocusName } from './focus.ts'

export interface RunOptions {
  readonly from: number
  readonly seeds: number
  readonly nodes: number
  readonly seconds: number
  readonly workers: number
  /** Turns transactions on or off in all seeds. If it is undefined, each seed decides, or the bug. */
  readonly transactions: boolean | undefined
  /** Does the same for what operators do to machines. */
  readonly operators: boolean | undefined
  /** Does the same for consumer groups and share groups. */
  readonly groups: boolean | undefined
  /** The focus that was asked for, or that of the bug. */
  readonly focus: FocusName | undefined
  /** True if one seed is run and reported in full. */
  readonly isSingle: boolean
  readonly trace: boolean
  readonly bug: BugName | null
  readonly json: boolean
  readonly stopsAtFirst: boolean
  /** True if the run scores the bugs of the bank. */
  readonly bank: boolean
  /** The number of seeds that the bank gives to each bug, or null if each has its own budget. */
  readonly bankSeeds: number | null
  /** True if the run fails when a mark is not hit. */
  readonly marks: boolean
  readonly shrinks: boolean
  /** The file of a scenario to replay. */
  readonly replay: string | null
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
  --operators, --no-operators         what operators do to machines, in all seeds or in none (in half of them)
  --groups, --no-groups               consumer groups and share groups, in all seeds or in none (in a quarter of them)
  --focus NAME   bends every seed towards one kind of trouble: ${focusNames.join(', ')}
  --bug NAME     breaks a rule of the product on purpose and stops at the first seed that notices:
                 ${bugNames.join(' ')}
  --bank         says what notices each bug (or --bug NAME), and ends with the score; seeds have 6 s here, and
                 --seeds N replaces each bug's own budget
  --marks        goes on until every situation of marks.ts is met, and fails after three times the seeds
  --json         the summary as JSON

Exit codes: 1 the bank has missed a bug, 2 wrong usage, 127 crash, 128 liveness, 129 correctness.`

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
      operators: { type: 'boolean' },
      groups: { type: 'boolean' },
      trace: { type: 'boolean', default: false },
      bank: { type: 'boolean', default: false },
      missing: { type: 'boolean', default: false },
      marks: { type: 'boolean', default: false },
      shrink: { type: 'boolean', default: false },
      replay: { type: 'string' },
      focus: { type: 'string' },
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
  if (values.missing) {
    throw new UsageError(
      '--missing is gone, since the bank stores no seeds; for a longer search use --bank --bug NAME --seeds N',
    )
  }
  const { bank, focus = bug === null ? undefined : mutations[bug].focus } = values
  if (focus !== undefined && !isFocusName(focus)) {
    throw new UsageError(`there is no focus ${focus}; there are ${focusNames.join(', ')}`)
  }
  const isSingle = values.seed !== undefined
  const seeds = isSingle ? 1 : whole('--seeds', values.seeds ?? '100', 1)
  return {
    from: whole('--seed', values.seed ?? values.from, 0),
    seeds,
    nodes: whole('--nodes', values.nodes, 3),
    seconds: whole('--seconds', values.seconds ?? (bank ? '6' : '12'), 1),
    workers: whole('--workers', values.workers, 1),
    transactions: values.transactions,
    operators: values.operators,
    groups: values.groups,
    focus,
    isSingle,
    trace: values.trace,
    bug,
    json: values.json,
    stopsAtFirst: bug !== null,
    bank,
    bankSeeds: isSingle || values.seeds !== undefined ? seeds : null,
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

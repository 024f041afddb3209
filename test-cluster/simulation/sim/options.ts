import { parseArgs } from 'node:util'
import { type BugName, bugNames, isBugName, mutations } from './mutations/mutations.ts'
import { type FocusName, focusNames, isFocusName } from './focus.ts'

export interface RunOptions {
  readonly from: number
  readonly seeds: number
  readonly nodes: number
  readonly seconds: number
  readonly workers: number
  /**
   * Enables or disables transactions in all seeds. If undefined, the mutation or each seed decides.
   */
  readonly transactions: boolean | undefined
  /** Like `transactions`, for operator actions. */
  readonly operators: boolean | undefined
  /** Like `transactions`, for consumer, share and streams groups. */
  readonly groups: boolean | undefined
  /** The requested focus, or the mutation's own. */
  readonly focus: FocusName | undefined
  /** True if one seed is run and reported in full. */
  readonly isSingle: boolean
  readonly trace: boolean
  readonly bug: BugName | null
  readonly json: boolean
  readonly stopsAtFirst: boolean
  /** True to run mutation tests. */
  readonly bank: boolean
  /** The number of seeds per mutation, or null to use each mutation's own budget. */
  readonly bankSeeds: number | null
  /** True if missing a coverage point fails the run. */
  readonly marks: boolean
  readonly shrinks: boolean
  /** The file of a scenario to replay. */
  readonly replay: string | null
}

const usage = `Simulates a whole cluster deterministically, one seed at a time.

Usage: node test-cluster/simulation/sim/main.ts OPTIONS

  --seeds N [--from 1]     run N seeds (default 100)
  --seed 7 [--trace]       run one seed and report it in full
  --seed 7 --shrink        minimize a failing seed and write the scenario to regressions/
  --replay FILE [--trace]  run a scenario

  --nodes N                brokers (default 3), of which up to three are controllers
  --seconds N              simulated seconds of faults, excluding recovery (default 12)
  --workers N              worker processes (default 2)
  --[no-]transactions      transactions in all seeds or none (default: a third of the seeds)
  --[no-]operators         operator actions in all seeds or none (default: half)
  --[no-]groups            consumer, share and streams groups in all seeds or none
                           (default: a quarter)
  --focus NAME             bias every seed toward one failure scenario:
                           ${focusNames.join(', ')}
  --bug NAME               apply a mutation and stop at the first seed that detects it:
                           ${bugNames.join(' ')}
  --mutations              report what detects each mutation, or only --bug NAME, and the score;
                           seeds run for 6 s, and --seeds N overrides the budgets
  --coverage-points        continue until every coverage point is reached, and fail after three
                           times the requested seeds
  --json                   print the summary as JSON

Exit codes: 1 undetected mutation, 2 usage error, 127 crash, 128 liveness, 129 correctness.`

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
      mutations: { type: 'boolean', default: false },
      missing: { type: 'boolean', default: false },
      'coverage-points': { type: 'boolean', default: false },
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
    throw new UsageError(`unknown mutation ${bug}; choose from ${bugNames.join(', ')}`)
  }
  if (values.missing) {
    throw new UsageError(
      '--missing was removed because no seeds are stored; for a longer search, use --mutations --bug NAME --seeds N',
    )
  }
  const bank = values.mutations
  const { focus = bug === null ? undefined : mutations[bug].focus } = values
  if (focus !== undefined && !isFocusName(focus)) {
    throw new UsageError(`unknown focus ${focus}; choose from ${focusNames.join(', ')}`)
  }
  const isSingle = values.seed !== undefined
  const seeds = isSingle ? 1 : parseInteger('--seeds', values.seeds ?? '100', 1)
  return {
    from: parseInteger('--seed', values.seed ?? values.from, 0),
    seeds,
    nodes: parseInteger('--nodes', values.nodes, 3),
    seconds: parseInteger('--seconds', values.seconds ?? (bank ? '6' : '12'), 1),
    workers: parseInteger('--workers', values.workers, 1),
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
    marks: values['coverage-points'],
    shrinks: values.shrink,
    replay: values.replay ?? null,
  }
}

function parseInteger(name: string, text: string, min: number): number {
  const value = Number(text)
  if (Number.isSafeInteger(value) && value >= min) return value
  throw new UsageError(`${name} must be an integer of at least ${min}, not '${text}'`)
}

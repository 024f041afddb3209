import { tmpdir } from 'node:os'
import type { SimulatedMistakes } from '@trimaran/server/node'
import { noBugs } from '@trimaran/raft/testing'
import type { Bugs } from '@trimaran/raft/testing'
import { isMutationName, mutations } from './bank/mutations.ts'
import type { MutationName } from './bank/mutations.ts'

/** A rule that the product itself can switch off, for its own tests. */
interface Switch {
  /** The number of a real bug of another system; null: a rule of this product. */
  readonly row: string | null
  readonly rule: string
  readonly mistakes: SimulatedMistakes
}

const quorum = (bug: keyof Bugs, row: string | null, rule: string): Switch => ({
  row,
  rule,
  mistakes: { quorum: { ...noBugs, [bug]: true } },
})

const switches = {
  doubleVote: quorum('doubleVote', 'B55', 'a voter votes twice in an epoch'),
  noUpToDateCheck: quorum('noUpToDateCheck', null, 'a voter votes for any log'),
  voteBeforeDurable: quorum('voteBeforeDurable', null, 'a vote leaves before it is durable'),
  ackBeforeDurable: quorum('ackBeforeDurable', 'B47', 'a fetch acknowledges what is not durable'),
  leaderCountsUnsynced: quorum(
    'leaderCountsUnsynced',
    'B63',
    'the quorum’s leader counts what it has not synced (etcd 14370)',
  ),
  commitOlderEpochs: quorum(
    'commitOlderEpochs',
    'B57',
    'entries of older epochs are committed by counting (Raft, figure 8)',
  ),
  resumeLeadership: quorum('resumeLeadership', 'B46', 'a restarted leader leads on (KAFKA-10527)'),
  halfIsMajority: quorum('halfIsMajority', 'B59', 'half of the voters is a majority'),
  noDivergenceCheck: quorum(
    'noDivergenceCheck',
    'B58',
    'fetch offsets are believed without their epoch',
  ),
  truncateAll: quorum('truncateAll', 'B49', 'who diverges drops everything (KAFKA-12460)'),
  noCheckQuorum: quorum('noCheckQuorum', 'B48', 'a leader leads without a majority (KAFKA-15489)'),
  snapshotEndOffByOne: quorum(
    'snapshotEndOffByOne',
    'B50',
    'a snapshot claims one entry too many (KAFKA-14618)',
  ),
  acceptOldAnswers: quorum('acceptOldAnswers', 'B56', 'old answers are taken for the awaited one'),
  forgetVote: quorum('forgetVote', null, 'a vote is forgotten when its voter restarts'),
  manyChangesAtOnce: quorum(
    'manyChangesAtOnce',
    null,
    'the voters change again before the last change is committed',
  ),
  countLostDisks: quorum(
    'countLostDisks',
    'B54',
    'a voter that lost its disk counts as if it had its old one',
  ),
  removedReturns: quorum('removedReturns', null, 'a voter that was removed comes back by itself'),
  B08: {
    row: 'B08',
    rule: 'fenced brokers get into an ISR (KIP-841)',
    mistakes: { controller: new Set(['B08']) },
  },
  reassignsUnsynced: {
    row: null,
    rule: 'the target of a reassignment is taken for in sync',
    mistakes: { controller: new Set(['reassignsUnsynced']) },
  },
} as const satisfies Record<string, Switch>

type SwitchName = keyof typeof switches
export type BugName = SwitchName | MutationName

const isSwitchName = (name: string): name is SwitchName => Object.hasOwn(switches, name)
export const isBugName = (name: string): name is BugName =>
  isSwitchName(name) || isMutationName(name)

/** Rules that can be broken by name, for `--bug`: a simulator that does not notice is presumed broken. */
export const bugNames: readonly BugName[] = [
  ...(Object.keys(switches) as SwitchName[]),
  ...(Object.keys(mutations) as MutationName[]),
]

export const describeBug = (
  name: BugName,
): { readonly row: string | null; readonly rule: string } => {
  const { row, rule } = isSwitchName(name) ? switches[name] : mutations[name]
  return { row, rule }
}

/**
 * The switches that a simulation has to set. A mutation needs none, because it is in the sources that the process has
 * loaded.
 */
export const mistakesOf = (name: BugName | null): SimulatedMistakes =>
  name !== null && isSwitchName(name) ? switches[name].mistakes : {}

/** V8 drops compiled code that a few seeds do not need. Compiling it again and again costs a fifth of all time. */
const keepsCode = ['--no-flush-bytecode', '--single-threaded-gc']

/** The arguments and the environment of a process that runs with the bug. */
export function processOf(name: BugName | null): {
  readonly execArgv: string[]
  readonly env: NodeJS.ProcessEnv
} {
  // Keeps compiled code for the next process, which then starts in a third of the time.
  const env = { NODE_COMPILE_CACHE: `${tmpdir()}/trimaran-sim`, ...process.env }
  if (name === null || isSwitchName(name)) return { execArgv: [...keepsCode], env }
  return {
    execArgv: [...keepsCode, '--import', new URL('bank/mutate.ts', import.meta.url).href],
    env: { ...env, SIM_BUG: name },
  }
}

/** True if the bug is a mutation that this process has not loaded, so that another process has to run it. */
export const needsProcess = (name: BugName | null): boolean =>
  name !== null && isMutationName(name) && process.env['SIM_BUG'] !== name

/** Decides the outcome of a scenario and of a fault, for `test.underFaults` and `trimaran test`. */
import type { Fault, Skip } from '../plan/fault.ts'
import { forbiddenBy } from '../plan/planner.ts'
import { needsCommit } from '../plan/preconditions.ts'
import type { Baseline } from '../scenario.ts'
import type { RunFailure, RunResult } from './scenario-run.ts'

export interface Verdict {
  /**
   * `warned` has a failure that proves no bug. `inapplicable` means that the application does not
   * need the fault, `untested` that it may, and `incomplete` that it passed only a part of it.
   */
  readonly outcome:
    | 'passed'
    | 'warned'
    | 'incomplete'
    | 'untested'
    | 'inapplicable'
    | 'never-fired'
    | 'failed'
  /** If the outcome is `passed`, it is empty or only a remark. */
  readonly message: string
  readonly error?: Error
  /** True for duplicates, reordering and a loss of committed input, but not for a timeout. */
  readonly isProven?: boolean
}

/** The circumstances of a scenario. */
export interface Trial {
  readonly fault: Fault
  readonly isRequested: boolean
  readonly excluded: readonly Fault[]
  readonly baseline: Baseline | undefined
  /** True if the fault's first scenario has passed, and the body is the user's own code. */
  readonly followsFirstRequest: boolean
}

export const passed: Verdict = { outcome: 'passed', message: '' }
export const failed = (error: Error): Verdict => ({
  outcome: 'failed',
  message: error.message,
  error,
})

const isDefault = ({ optIn }: Fault): boolean => optIn === undefined

export function skipped(fault: Fault, { reason, fix }: Skip): Verdict {
  return fix === undefined || !isDefault(fault)
    ? {
        outcome: 'inapplicable',
        message: `The fault ${fault.name} does not apply and never fired, because ${reason}.`,
      }
    : {
        outcome: 'untested',
        message: `The fault ${fault.name} never fired, because ${reason}. ${fix}. To accept that, list it in except.`,
      }
}

type Excuse = (failure: RunFailure, trial: Trial) => string | false | null

/** This also holds for a fault that the test requests, because such a test passed in a release. */
const expectsFirstRequest: Excuse = ({ isOwnCheck }, { fault, isRequested, followsFirstRequest }) =>
  isOwnCheck &&
  isRequested &&
  followsFirstRequest &&
  fault.isOriginal === true &&
  "The test's own check failed, and it may expect the fault at the first request"

/** A shorter outage may have passed, so these leave the result open. */
const effectsOfProlonging: readonly Excuse[] = [
  ({ isOwnCheck, wasDisrupted }) =>
    isOwnCheck &&
    wasDisrupted &&
    'The test ended while the outage awaited a reaction. Raise the timeout of its check, or set outageMs',
  ({ mayBeDeadLetters }) =>
    mayBeDeadLetters &&
    'The long outage may have sent records to a dead-letter topic. Set outageMs below the retry budget',
]

const isInProcess = ({ baseline }: Trial): boolean =>
  baseline !== undefined && baseline.supervision !== 'command'

const excusesOfDefaultChecks: readonly Excuse[] = [
  // A wrong isolation level explains a duplicate, but not a loss.
  ({ isMisconfigured, violation, hasTimedOut, observed }) =>
    isMisconfigured &&
    violation !== 'loss' &&
    !hasTimedOut &&
    !observed.usesTransactions &&
    'The application uses no transactions',
  ({ mayBeDeadLetters }) =>
    mayBeDeadLetters &&
    'The application wrote to a further topic, which may be a dead-letter topic',
  ({ wasDisrupted, violation, hasTimedOut }, { fault }) =>
    fault.interruptsCalls === true &&
    wasDisrupted &&
    violation === null &&
    !hasTimedOut &&
    'The test ended during the fault (send retries calls to the application)',
  (_, trial) => {
    const { fault, excluded } = trial
    const reason =
      fault.extends &&
      forbiddenBy(
        fault.extends,
        excluded.filter(each => each.isOriginal),
      )
    return isInProcess(trial) && (reason?.replace(/^t/, 'T') ?? null)
  },
  // Its `start` may repeat all its work by design, and the test may hold the stopped instance.
  ({ violation, hasTimedOut }, trial) =>
    isInProcess(trial) &&
    trial.fault.extends !== undefined &&
    violation !== 'loss' &&
    !(hasTimedOut && trial.fault.kind === 'connection loss') &&
    !trial.baseline?.groups.some(each => each.commits) &&
    'The application made no commit, and no record is known to be lost',
]

/** Only a request runs an opt-in fault, so there it does not ask for a stricter check. */
export const isStrict = ({ fault, isRequested }: Trial): boolean =>
  isRequested && isDefault(fault) && fault.only !== 'spec'

function judgeFailure(failure: RunFailure, trial: Trial): Verdict {
  const { error, isProven, problem, wasProlonged } = failure
  const isCommandError = error.name === 'CommandError' || error.name === 'HelperError'
  const firstOf = (excuses: readonly Excuse[]): ReturnType<Excuse> | undefined =>
    !isCommandError && excuses.map(excuse => excuse(failure, trial)).find(Boolean)
  const detail = (failure.isMisconfigured && problem) || error.message.split('\n\n')[0]
  const doubt = wasProlonged && firstOf(effectsOfProlonging)
  if (doubt) return { outcome: 'incomplete', message: `${doubt}. The failure was: ${detail}` }
  const reason = firstOf([expectsFirstRequest, ...(isStrict(trial) ? [] : excusesOfDefaultChecks)])
  if (!reason) return { ...failed(error), isProven }
  return { outcome: 'warned', message: `${reason}, so this failure is only a warning: ${detail}` }
}

export function judge(result: RunResult, trial: Trial): Verdict {
  const { fault, baseline } = trial
  if (result.outcome === 'failed') return judgeFailure(result, trial)
  if (result.outcome === 'never-fired')
    return baseline?.commitsLate && needsCommit(fault)
      ? skipped(fault, {
          reason: 'the test ended before the application committed',
          fix: 'Raise the timeoutMs of its checks',
        })
      : result
  const { missReason, gapMs, remark, doubts } = result
  if (doubts.length > 0) return { outcome: 'incomplete', message: doubts.join('\n') }
  if (missReason !== null) {
    const message = `The fault ${fault.name} affected nothing, because ${missReason}.`
    return { outcome: isDefault(fault) ? 'untested' : 'inapplicable', message }
  }
  if (gapMs === null) return { outcome: 'passed', message: remark ?? '' }
  return {
    outcome: isDefault(fault) ? 'incomplete' : 'warned',
    message: `The application only waited: in an outage of ${gapMs} ms, it did not give up, exit or commit, so its error handling may be untested. If it has a longer timeout or retry budget, raise evidenceTimeoutMs. If it retries forever, set outageMs to a time above its pool and request timeouts.`,
  }
}

/** `second` is a run that suspends the crashed instance, and thus cannot drain a durable queue. */
export function unconfirmedLoss(second?: RunResult): Verdict {
  const detail =
    second?.outcome === 'failed'
      ? ` A second run, which restarts the application without calling stop, failed with "${second.error.message.split('\n')[0]}".`
      : ''
  return {
    outcome: 'warned',
    message: `Effects appeared after the crash, although their input was already committed. That is safe only if the work waits in durable storage. If it does not, a real crash loses it: use include: ['crash-in-flight'] to fail this test, or run({ command }) to kill a real process.${detail}`,
  }
}

export const hasNotRun = (verdict: Verdict | undefined): boolean =>
  ['inapplicable', 'untested', 'never-fired', undefined].includes(verdict?.outcome)

/** `gap` is what the run lacked, although some scenarios had an effect. */
export function combine(
  results: readonly (Verdict & { readonly scenario: string })[],
  gap: Skip | null,
): Verdict {
  const last = results.at(-1)
  if (last?.error !== undefined) return { ...failed(last.error), isProven: last.isProven ?? false }
  if (last !== undefined && results.every(hasNotRun)) {
    const { outcome, message } = results.findLast(each => each.outcome === 'never-fired') ?? last
    const advice = outcome === 'untested' ? ' Add input that reaches it, or list it in except.' : ''
    return { outcome, message: message.endsWith('in except.') ? message : message + advice }
  }
  const lines = results.flatMap(({ scenario, message }) =>
    message === '' ? [] : results.length === 1 ? message : `${scenario}: ${message}`,
  )
  if (gap !== null) lines.push(`The result is incomplete, because ${gap.reason}. ${gap.fix}.`)
  const isIncomplete = gap !== null || results.some(({ outcome }) => outcome === 'incomplete')
  const isClean = results.every(({ outcome }) => outcome === 'passed')
  return {
    outcome: isIncomplete ? 'incomplete' : isClean ? 'passed' : 'warned',
    message: lines.join('\n'),
  }
}

/** The first failure may also have been a rare bug, so it stays visible. */
export function afterOverload<Result extends Verdict>(result: Result, first: Verdict): Result {
  if (result.outcome === 'failed') return result
  const message = `It did not fail alone, but did while the test cluster was overloaded. Use fewer --jobs. The failure was: ${first.message.split('\n\n')[0]}`
  const outcome =
    result.outcome === 'passed' || result.outcome === 'inapplicable' ? 'warned' : result.outcome
  return { ...result, outcome, message: `${result.message}\n${message}`.trim() }
}

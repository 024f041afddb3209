/** Decides the outcome of a scenario and of a fault, for `test.underFaults` and `trimaran test`. */
import { inspect } from 'node:util'
import type { Fault, Skip } from '../plan/fault.ts'
import { scenarioName } from '../plan/planner.ts'
import { needsCommit } from '../plan/preconditions.ts'
import type { Baseline, Scenario } from '../scenario.ts'
import type { UnderFaultsOptions } from './options.ts'
import type { RunResult } from './scenario-run.ts'

export interface Verdict {
  /**
   * `inapplicable` means that the fault cannot affect the application, and `untested` that it can
   * but was not exercised. Only `passed` and `inapplicable` let a test succeed.
   */
  readonly outcome: 'passed' | 'failed' | 'untested' | 'inapplicable'
  /** If the outcome is `passed`, it is empty or only a remark. */
  readonly message: string
  readonly error?: Error
  /** True for a violation or a failed assertion of the test's own, but not for a timeout. */
  readonly isProven?: boolean
  /** The faults or scenarios that a test must exclude to accept what is untested. */
  readonly exclusions?: readonly string[]
}

export interface ScenarioResult extends Omit<Verdict, 'outcome'> {
  /** A scenario is `missed` if its fault never fired, or affected nothing. */
  readonly outcome: Verdict['outcome'] | 'missed'
  readonly scenario: string
  /** True for a `missed` scenario whose fault fired, but affected nothing. */
  readonly hasFired?: boolean
}

export const passed: Verdict = { outcome: 'passed', message: '' }
export const failed = (error: Error): Verdict => ({
  outcome: 'failed',
  message: error.message,
  error,
})
export const untested = (message: string, exclusions: readonly string[] = []): Verdict => ({
  outcome: 'untested',
  message,
  exclusions,
})

export function skipped({ name }: Fault, { reason, fix }: Skip): Verdict {
  return fix === undefined
    ? { outcome: 'inapplicable', message: `The fault ${name} does not apply, because ${reason}.` }
    : untested(`The fault ${name} never fired, because ${reason}. ${fix}.`, [name])
}

export function judge(
  result: RunResult,
  fault: Fault,
  planned: Scenario,
  { commitsLate }: Baseline,
): ScenarioResult {
  const scenario = planned.label
  const exclusions = [scenarioName(fault.name, planned)]
  // No other scenario of a fault outlasts the application's retries, or leaves a write unrepaired.
  const isRequired = planned.outageMsMax !== undefined || planned.lastWrite !== undefined
  const missed = (message: string): ScenarioResult => ({
    outcome: 'missed',
    message,
    scenario,
    hasFired: result.outcome === 'passed',
    ...(isRequired && { exclusions }),
  })
  if (result.outcome === 'failed')
    return { ...failed(result.error), isProven: result.isProven, scenario }
  if (result.outcome === 'never-fired')
    return missed(
      commitsLate && needsCommit(fault)
        ? `The fault ${fault.name} never fired, because the test ended before the application committed. Raise the timeoutMs of its checks.`
        : planned.lastWrite === undefined
          ? result.message
          : `${result.message} A key's last write is recognized by its value or by the number of writes, so one of them must be the same in every run.`,
    )
  const { missReason, remark, doubts } = result
  if (doubts.length > 0) return { ...untested(doubts.join('\n'), exclusions), scenario }
  if (missReason !== null)
    return missed(`The fault ${fault.name} affected nothing, because ${missReason}.`)
  return { ...passed, message: remark ?? '', scenario }
}

/**
 * A fault passes if a scenario has exercised it. An application's batching and timers decide which
 * of the later points exist in a run, so the scenarios that missed theirs are only listed. `gap` is
 * what all scenarios lacked.
 */
export function combine(
  fault: Fault,
  results: readonly ScenarioResult[],
  gap: Skip | null,
): Verdict {
  const failure = results.find(({ error }) => error !== undefined)
  if (failure?.error) return { ...failed(failure.error), isProven: failure.isProven ?? false }
  if (results.every(({ outcome }) => outcome === 'missed')) {
    const message = [...new Set(results.map(each => each.message))].join('\n')
    return fault.mayFindNoTarget && results.every(({ hasFired }) => hasFired)
      ? { outcome: 'inapplicable', message }
      : untested(`${message}\nAdd input that reaches the fault.`, [fault.name])
  }
  const lines = results.flatMap(({ scenario, message }) =>
    message === '' ? [] : results.length === 1 ? message : `${scenario}: ${message}`,
  )
  if (gap !== null) lines.push(`The fault is untested, because ${gap.reason}. ${gap.fix}.`)
  const message = lines.join('\n')
  const exclusions = gap === null ? results.flatMap(each => each.exclusions ?? []) : [fault.name]
  return exclusions.length > 0 ? untested(message, exclusions) : { ...passed, message }
}

/** The lines include the present values, so that they can replace those of the test or spec. */
export function describeExclusions(
  names: readonly string[],
  options: UnderFaultsOptions,
  place: 'spec' | 'options of test.underFaults',
): string {
  const quote = (name: string): string => {
    if (place !== 'spec') return inspect(name)
    return name.includes('/') ? JSON.stringify(name) : name
  }
  const added = Map.groupBy(names, name => (name.includes('/') ? 'exceptScenarios' : 'except'))
  const lines = [...added].map(
    ([key, list]) =>
      `  ${key}: [${[...new Set([...(options[key] ?? []), ...list])].map(quote).join(', ')}]`,
  )
  return `To accept the gap, set this in the ${place}:\n${lines.join('\n')}`
}

/**
 * A busy machine can explain a timeout that did not recur alone. Only shared state or a rare bug
 * explains a proven violation, so that leaves the result open.
 */
export function afterUnconfirmedFailure<Result extends Verdict>(
  alone: Result,
  first: Verdict,
): Result {
  const message = `It failed beside other faults, but not alone. The runs may share state, the machine may be too busy, or the bug may be rare. Use --jobs 1, or jobs: 1 in a test. The failure was: ${first.message.split('\n\n')[0]}`
  return {
    ...alone,
    outcome: first.isProven ? 'untested' : alone.outcome,
    message: `${alone.message}\n${message}`.trim(),
  }
}

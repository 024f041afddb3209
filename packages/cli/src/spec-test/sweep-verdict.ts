import { exitCodes } from '@trimaran/common/tool'
import type { TestReport } from '@trimaran/testkit/runners/command/spec-sweep'

interface Verdict {
  readonly exitCode: number
  readonly text: string
}

const untestedExitCode = 5

export const interruptedVerdict: Verdict = { exitCode: 130, text: 'Interrupted.' }

export const testName = (fault: string | null): string => fault ?? 'without faults'

/** A command that works without faults, and then fails under one, has a bug instead. */
export const isSetupFailure = ({ fault, error }: TestReport): boolean =>
  error?.name === 'StaleEffectsError' ||
  (fault === null && (error?.name === 'CommandError' || error?.name === 'HelperError'))

export const isUntested = ({ outcome }: TestReport): boolean =>
  outcome === 'untested' || outcome === 'incomplete'

export function verdictOf(reports: readonly TestReport[], isStrict: boolean): Verdict {
  const faultsWith = (...outcomes: readonly TestReport['outcome'][]): string =>
    reports
      .flatMap(({ fault, outcome }) => (outcomes.includes(outcome) ? (fault ?? []) : []))
      .join(', ')
  if (reports.some(({ error }) => error?.name === 'StaleEffectsError'))
    return { exitCode: exitCodes.unreachable, text: 'State is not reset between scenarios.' }
  if (reports.some(isSetupFailure))
    return {
      exitCode: exitCodes.unreachable,
      text: 'A command is missing or does not work, so no fault was tested.',
    }
  if (reports.some(({ fault, outcome }) => fault === null && outcome === 'failed'))
    return {
      exitCode: exitCodes.failed,
      text: 'Failed without faults. Check that the spec describes the application.',
    }
  const failed = faultsWith('failed')
  if (failed !== '') return { exitCode: exitCodes.partialFailure, text: `Failed under ${failed}.` }
  const neverFired = faultsWith('never-fired')
  if (neverFired !== '')
    return {
      exitCode: exitCodes.failed,
      text: `Inconclusive: ${neverFired} never fired. See above, or use except in the spec.`,
    }
  const gaps = [
    ['Untested', faultsWith('untested')],
    ['Incomplete', faultsWith('incomplete')],
  ]
    .flatMap(([label, names]) => (names === '' ? [] : `${label}: ${names}.`))
    .join(' ')
  const advice = `${gaps} Each result above names the setting to change.`
  if (isStrict && gaps !== '')
    return { exitCode: untestedExitCode, text: `Not fully tested. ${advice}` }
  if (faultsWith('passed', 'warned', 'incomplete') === '')
    return {
      exitCode: exitCodes.failed,
      text: gaps === '' ? 'Inconclusive: no selected fault applies.' : `Inconclusive. ${advice}`,
    }
  if (gaps !== '')
    return { exitCode: exitCodes.done, text: `Passed, but not fully tested. ${advice}` }
  return { exitCode: exitCodes.done, text: 'Passed.' }
}

import { exitCodes } from '@trimaran/common/tool'
import { describeExclusions, type TestReport } from '@trimaran/testkit/runners/command/spec-sweep'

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

export function verdictOf(
  reports: readonly TestReport[],
  options: Parameters<typeof describeExclusions>[1],
  hasFaultFlag: boolean,
): Verdict {
  const faultsWith = (outcome: TestReport['outcome']): string =>
    reports.flatMap(each => (each.outcome === outcome ? testName(each.fault) : [])).join(', ')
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
  if (hasFaultFlag && reports.every(each => each.fault === null || each.outcome === 'inapplicable'))
    return { exitCode: untestedExitCode, text: 'Nothing was tested: no selected fault applies.' }
  const untested = faultsWith('untested')
  if (untested === '') return { exitCode: exitCodes.done, text: 'Passed.' }
  const exclusions = reports.flatMap(each => each.exclusions ?? [])
  const advice = exclusions.length > 0 ? ` ${describeExclusions(exclusions, options, 'spec')}` : ''
  const override = hasFaultFlag ? ' --fault runs a fault even if the spec excludes it.' : ''
  return {
    exitCode: untestedExitCode,
    text: `Untested: ${untested}. Each result above says what to change.${override}${advice}`,
  }
}

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'

export type Check = readonly [isOk: boolean, text: string]

export const checkEmpty = (problems: readonly string[], success: string): Check =>
  problems.length === 0
    ? [true, success]
    : [false, [`${problems.length} problems:`, ...problems.slice(0, 3)].join('\n     ')]

export const formatCheck = ([isOk, text]: Check): string => `${isOk ? 'ok  ' : 'FAIL'} ${text}`

/** Writes `verdict.txt`, and returns the checks that failed. */
export function writeVerdict(directory: string, checks: readonly Check[]): string[] {
  const failures = checks.filter(([isOk]) => !isOk).map(formatCheck)
  const lines = [failures.length === 0 ? 'PASSED' : 'FAILED', ...checks.map(formatCheck), '']
  writeFileSync(join(directory, 'verdict.txt'), lines.join('\n'))
  return failures
}

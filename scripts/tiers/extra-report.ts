import { writeFileSync } from 'node:fs'
import type { SerializedError } from 'vitest'
import type { Reporter, TestModule } from 'vitest/node'
import type { Tally } from './tally.ts'

export const extraReportVariable = 'TRIMARAN_TEST_REPORT'

/** The results that Vitest's JSON report omits. */
export interface ExtraReport {
  /** Hook failures and uncaught errors. They fail a run even if all tests pass. */
  readonly errors: readonly string[]
  /** Passed tests that took more than half of their timeout, including their own hooks. */
  readonly nearTimeout: readonly string[]
  /** The duration of each file, including its imports and hooks. */
  readonly files: Tally['files']
}

export default class ExtraReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], uncaught: readonly SerializedError[]): void {
    const path = process.env[extraReportVariable]
    if (path === undefined) return
    const report: ExtraReport = {
      errors: [
        ...uncaught.map(error => `uncaught error\n${formatError(error)}`),
        ...modules.flatMap(errorsOutsideTests),
      ],
      nearTimeout: modules.flatMap(testsNearTimeout),
      files: modules.map(module => {
        const { collectDuration, duration } = module.diagnostic()
        return { name: module.relativeModuleId, ms: collectDuration + duration }
      }),
    }
    writeFileSync(path, JSON.stringify(report))
  }
}

const formatError = ({ stack, message }: SerializedError): string => stack ?? message

const errorsOutsideTests = (module: TestModule): string[] =>
  [module, ...module.children.allSuites()]
    .flatMap(where => where.errors())
    .map(error => `${module.relativeModuleId}: error outside a test\n${formatError(error)}`)

function testsNearTimeout(module: TestModule): string[] {
  return [...module.children.allTests('passed')].flatMap(test => {
    const durationMs = test.diagnostic()?.duration ?? 0
    // A timeout of 0 disables it.
    const timeoutMs = test.options.timeout || Infinity
    if (durationMs <= timeoutMs / 2) return []
    const usage = `${Math.round(durationMs / 1000)} of ${timeoutMs / 1000} s`
    return [`${module.relativeModuleId}: ${test.fullName} (${usage})`]
  })
}

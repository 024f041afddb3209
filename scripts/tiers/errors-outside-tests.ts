import { writeFileSync } from 'node:fs'
import type { SerializedError } from 'vitest'
import type { Reporter, TestModule } from 'vitest/node'

export const errorsFileVariable = 'TRIMARAN_TEST_ERRORS'

/**
 * Reports errors that belong to no test: those of hooks, and those that nobody caught. They fail a run whose tests have
 * all passed, and the JSON report has none of them.
 */
export default class ErrorsOutsideTests implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], uncaught: readonly SerializedError[]): void {
    const path = process.env[errorsFileVariable]
    if (path === undefined) return
    const told = uncaught.map(error => `nobody caught it\n${textOf(error)}`)
    for (const module of modules) {
      const errors = [module, ...module.children.allSuites()].flatMap(where => where.errors())
      for (const error of errors) {
        told.push(`${module.relativeModuleId}: outside its tests\n${textOf(error)}`)
      }
    }
    writeFileSync(path, JSON.stringify(told))
  }
}

const textOf = ({ stack, message }: SerializedError): string => stack ?? message

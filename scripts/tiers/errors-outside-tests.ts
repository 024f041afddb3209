import { writeFileSync } from 'node:fs'
import type { SerializedError } from 'vitest'
import type { Reporter, TestModule } from 'vitest/node'

export const errorsFileVariable = 'TRIMARAN_TEST_ERRORS'

/**
 * Reports hook failures and uncaught errors. They fail a run even if all tests pass, but Vitest's
 * JSON report omits them.
 */
export default class ErrorsOutsideTests implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], uncaught: readonly SerializedError[]): void {
    const path = process.env[errorsFileVariable]
    if (path === undefined) return
    const messages = uncaught.map(error => `uncaught error\n${formatError(error)}`)
    for (const module of modules) {
      const errors = [module, ...module.children.allSuites()].flatMap(where => where.errors())
      for (const error of errors) {
        messages.push(`${module.relativeModuleId}: error outside a test\n${formatError(error)}`)
      }
    }
    writeFileSync(path, JSON.stringify(messages))
  }
}

const formatError = ({ stack, message }: SerializedError): string => stack ?? message

import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export const testdata = join(import.meta.dirname, '../../testdata')
const resultsPath = join(testdata, 'kafka-dump-log-4.4.0.txt')

/** The output of Apache's tool when run in `testdata` with these arguments. */
export interface ApacheResult {
  readonly command: string
  readonly stdout: string
  readonly stderr: string
  readonly exitCode: number
}

/**
 * Writes one block per command: arguments, standard output, standard error prefixed with `!`, and
 * the exit code.
 */
export function formatResults(responses: readonly ApacheResult[]): string {
  return responses
    .map(({ command, stdout, stderr, exitCode }) => {
      const errors = stderr.replaceAll(testdata, '<testdata>').replaceAll(/^/gm, '!')
      return `$ ${command}\n${stdout}${stderr === '' ? '' : errors.slice(0, -1)}= ${exitCode}\n`
    })
    .join('\n')
}

export function readResults(): ApacheResult[] {
  const responses: ApacheResult[] = []
  const blocks = /^\$ (.*)\n((?:(?![!=]).*\n)*)((?:!.*\n)*)= (\d)$/gm
  for (const [, command, stdout, errors, exitCode] of readFileSync(resultsPath, 'utf8').matchAll(
    blocks,
  )) {
    const stderr = errors!.replaceAll(/^!/gm, '').replaceAll('<testdata>', testdata)
    responses.push({ command: command!, stdout: stdout!, stderr, exitCode: Number(exitCode) })
  }
  return responses
}

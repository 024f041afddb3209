/** Runs individual package tests, with or without a mutation, and parses the vitest report. */
import { execFile, type ExecFileException } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { buildProcessOptions } from '../simulator-process.ts'
import type { TestFailure } from './detection.ts'
import { packagesUrl, type ScriptedTest } from './mutation.ts'
import type { BugName } from './mutations.ts'

/** The fields of vitest's JSON report that are used here. */
interface TestReport {
  readonly testResults: readonly {
    readonly name: string
    /** The error of a file that did not load. */
    readonly message: string
    readonly assertionResults: readonly {
      readonly title: string
      readonly status: string
      readonly failureMessages: readonly string[] | null
    }[]
  }[]
}

const vitestManifest = createRequire(import.meta.url).resolve('vitest/package.json')
const vitestPath = join(dirname(vitestManifest), 'vitest.mjs')
const configPath = fileURLToPath(new URL('vitest.config.ts', import.meta.url))
/** A test takes seconds, so a run this long is in an infinite loop. */
const hangAfterMs = 300_000

const testFilePath = ({ file }: ScriptedTest): string => fileURLToPath(new URL(file, packagesUrl))
const toTitlePattern = ({ title }: ScriptedTest): string =>
  title.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll(/%[sij]/g, '.*')

/** Runs the test in its own process. Returns null if it passed. */
export async function runScriptedTest(
  test: ScriptedTest,
  bug: BugName | null,
  timeoutMs = hangAfterMs,
): Promise<TestFailure | null> {
  const directory = await mkdtemp(join(tmpdir(), 'trimaran-mutation-'))
  const reportPath = join(directory, 'report.json')
  const args = [
    vitestPath,
    'run',
    `--config=${configPath}`,
    '--reporter=json',
    `--outputFile=${reportPath}`,
    `--testNamePattern=${toTitlePattern(test)}`,
    testFilePath(test),
  ]
  const options = {
    env: buildProcessOptions(bug).env,
    timeout: timeoutMs,
    killSignal: 'SIGKILL' as const,
  }
  try {
    // The exit code does not distinguish a failed test from a failed run, so read the report.
    const outcome = await promisify(execFile)(process.execPath, args, options).then(
      () => 'exited with code 0',
      (error: ExecFileException) =>
        error.killed ? `timed out after ${timeoutMs} ms` : error.message,
    )
    if (!existsSync(reportPath))
      return { kind: 'broken', message: `vitest wrote no report: ${outcome}` }
    return failureIn(JSON.parse(await readFile(reportPath, 'utf8')) as TestReport, test)
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

/**
 * Returns null if the test passed. A TypeError or timeout may be caused by a malformed mutation.
 */
export function failureIn(report: TestReport, test: ScriptedTest): TestFailure | null {
  const file = report.testResults.find(({ name }) => name === testFilePath(test))
  const pattern = new RegExp(`^${toTitlePattern(test)}$`)
  const cases = file?.assertionResults.filter(({ title }) => pattern.test(title)) ?? []
  const failed = cases.find(({ status }) => status !== 'passed')
  if (cases.length > 0 && failed === undefined) return null
  const message = failed?.failureMessages?.[0] ?? (file?.message || 'the test did not run')
  return { kind: message.startsWith('AssertionError') ? 'assertion' : 'broken', message }
}

/** Runs individual package tests, with or without a mutation, and parses the vitest report. */
import { execFile } from 'node:child_process'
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
export interface TestReport {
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
/** The tests take seconds, so a run this long is in an infinite loop. */
const hangAfterMs = 300_000

const testFilePath = ({ file }: ScriptedTest): string => fileURLToPath(new URL(file, packagesUrl))
const toTitlePattern = ({ title }: ScriptedTest): string =>
  title.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll(/%[sij]/g, '.*')

/** Runs the tests in one process. Returns an empty report if vitest wrote none. */
export async function runTests(
  tests: readonly ScriptedTest[],
  bug: BugName | null,
): Promise<TestReport> {
  const directory = await mkdtemp(join(tmpdir(), 'trimaran-bank-'))
  const reportPath = join(directory, 'report.json')
  const args = [
    vitestPath,
    'run',
    `--config=${configPath}`,
    '--reporter=json',
    `--outputFile=${reportPath}`,
    `--testNamePattern=${tests.map(toTitlePattern).join('|')}`,
    ...new Set(tests.map(testFilePath)),
  ]
  const options = {
    env: buildProcessOptions(bug).env,
    timeout: hangAfterMs,
    killSignal: 'SIGKILL' as const,
  }
  try {
    // The exit code does not distinguish a failed test from a failed run, so read the report.
    await promisify(execFile)(process.execPath, args, options).catch(() => {})
    const text = await readFile(reportPath, 'utf8').catch(() => '{ "testResults": [] }')
    return JSON.parse(text) as TestReport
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

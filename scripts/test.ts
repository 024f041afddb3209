/**
 * The whole check of the repository: format, lint, types, layers, then every test that this machine can run. Ends with
 * `N passed, N failed, N skipped`. In CI (CI=true) nothing that the machine can run is skipped.
 */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { createInterface } from 'node:readline'
import { errorsFileVariable } from './errors-outside-tests.ts'

const root = join(import.meta.dirname, '..')
const bin = join(root, 'node_modules', '.bin')
const checksOnly = process.argv.includes('--checks-only')
const totals = { passed: 0, failed: 0, skipped: 0 }
/** The end of the output names each failure again, since an early one is hard to find in it. */
const failures: string[] = []
/** Tests that passed at the second try are named, too: each is a mistake of the test or of the product. */
const unsteady: string[] = []
/**
 * Tests with real processes get a second try: if the machine stands still for a second, one of three thousand
 * fails. The simulator and the chaos tests, which judge whether a record was lost, are never tried again.
 */
const twice = ['--retry=1']

function say(text: string): void {
  process.stdout.write(`${text}\n`)
}

function failed(what: string): void {
  totals.failed++
  failures.push(what)
}

/** Runs a check that counts as one test, and prints its output only if it fails. */
function check(name: string, command: string, args: readonly string[]): void {
  const started = performance.now()
  const result = spawnSync(join(bin, command), args, {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: 64 << 20,
  })
  const seconds = ((performance.now() - started) / 1000).toFixed(1)
  if (result.status === 0) {
    totals.passed++
    say(`✓ ${name} (${seconds} s)`)
  } else {
    failed(name)
    say(`✗ ${name} (${seconds} s)\n${result.stdout ?? ''}${result.stderr ?? ''}`)
  }
}

interface VitestReport {
  readonly numPassedTests: number
  readonly numPendingTests: number
  readonly numTodoTests: number
  readonly testResults: readonly {
    readonly name: string
    readonly status: string
    readonly message: string
    readonly assertionResults: readonly {
      readonly status: string
      readonly fullName: string
      readonly failureMessages: readonly string[] | null
    }[]
  }[]
}

/** The first lines of a failure's message say what was expected, and where. */
const messageLines = 12

function printFailures(report: VitestReport): number {
  const before = totals.failed
  for (const file of report.testResults) {
    const path = relative(root, file.name)
    for (const test of file.assertionResults) {
      const message = (test.failureMessages ?? []).join('\n')
      const told = `${path}: ${test.fullName}\n${firstLines(message)}`
      if (test.status === 'failed') failed(told)
      else if (message !== '') unsteady.push(told)
    }
    if (file.status === 'failed' && file.assertionResults.length === 0) {
      failed(`${path}: cannot be run\n${firstLines(file.message)}`)
    }
  }
  return totals.failed - before
}

function firstLines(message: string): string {
  const lines = message.split('\n').filter(line => !line.includes('node_modules'))
  return lines
    .slice(0, messageLines)
    .map(line => `    ${line}`)
    .join('\n')
}

function vitest(name: string, filters: readonly string[], extra: readonly string[] = []): void {
  say(`\n— ${name}`)
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-test-'))
  const report = join(directory, 'report.json')
  const errors = join(directory, 'errors.json')
  const args = [
    'run',
    '--config',
    'scripts/vitest.config.ts',
    '--reporter=default',
    '--reporter=json',
    '--reporter=./scripts/errors-outside-tests.ts',
  ]
  const result = spawnSync(
    join(bin, 'vitest'),
    [...args, `--outputFile.json=${report}`, ...extra, ...filters],
    {
      cwd: root,
      stdio: 'inherit',
      env: { ...process.env, [errorsFileVariable]: errors },
    },
  )
  try {
    const read = JSON.parse(readFileSync(report, 'utf8')) as VitestReport
    totals.passed += read.numPassedTests
    totals.skipped += read.numPendingTests + read.numTodoTests
    const outside = JSON.parse(readFileSync(errors, 'utf8')) as string[]
    for (const error of outside) failed(`${name}: ${firstLines(error).trimStart()}`)
    if (printFailures(read) + outside.length === 0 && result.status !== 0) {
      failed(`${name}: every test passed, and the runner ended with ${String(result.status)}`)
    }
  } catch {
    failed(`${name}: the test runner left no report (exit code ${String(result.status)})`)
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Fewer seeds than this do not meet every situation that a campaign must have been in. */
const seedsOfMarks = 500

async function simulate(seeds: number): Promise<void> {
  say(`\n— simulation: ${seeds} seeds of a whole cluster under faults`)
  const args = ['test-cluster/sim/main.ts', '--seeds', String(seeds)]
  if (seeds >= seedsOfMarks) args.push('--marks')
  const child = spawn(join(bin, 'node'), args, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] })
  const ended = once(child, 'close') as Promise<[number | null]>
  const complaints = new Set<string>()
  for await (const line of createInterface({ input: child.stdout })) {
    say(line)
    if (/^seed \d+: |^marks .*, not: /.test(line)) complaints.add(line)
  }
  const [status] = await ended
  if (status === 0) totals.passed++
  else {
    const what = [...complaints].map(line => `\n    ${line}`).join('')
    failed(`simulation ended with ${String(status)}; what it said of each seed is above${what}`)
  }
}

check('format', 'oxfmt', ['--check'])
check('lint', 'oxlint', ['--quiet'])
check('types', 'tsc', ['-b', 'packages', 'test-cluster', 'scripts'])
check('types of tests', 'tsc', ['-p', 'packages/tsconfig.tests.json'])
check('package', 'node', ['scripts/package/main.ts', '--check'])
if (!checksOnly) {
  vitest(
    'packages and scripts',
    ['packages/', 'examples/', 'scripts/', 'test-cluster/bench'],
    twice,
  )
  vitest('cluster: simulator and checkers', [
    'test-cluster/sim',
    'test-cluster/checkers',
    'test-cluster/soak',
  ])
  await simulate(process.env['CI'] === undefined ? 100 : seedsOfMarks)
  vitest('package: installed by a stranger', ['test-cluster/install'], twice)
  vitest('cluster: bad input', ['test-cluster/hostile'], ['--no-file-parallelism', ...twice])
  vitest(
    'cluster: real clients and tools',
    ['test-cluster/compat'],
    ['--no-file-parallelism', ...twice],
  )
  vitest("cluster: the commands of Kafka's tutorials", ['test-cluster/walkthrough'])
  vitest(
    'cluster: processes and containers that die',
    ['test-cluster/chaos'],
    ['--no-file-parallelism'],
  )
}
if (unsteady.length > 0) {
  say(
    `\nFailed once, and passed when tried again:\n${unsteady.map(what => `! ${what}`).join('\n')}`,
  )
}
if (failures.length > 0) say(`\nFailed:\n${failures.map(what => `✗ ${what}`).join('\n')}`)
say(`\n${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped`)
process.exitCode = totals.failed === 0 ? 0 : 1

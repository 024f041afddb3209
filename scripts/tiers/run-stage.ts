/** Runs one stage and adds its results to the tally. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { lowerPriority, needsOwnSession } from './background.ts'
import { type ExtraReport, extraReportVariable } from './extra-report.ts'
import { measuresMemory, needsIsolation } from './isolation.ts'
import { root, type TestRun, testRunVariable } from './projects.ts'
import { acceptedSkipReason } from './requirements.ts'
import type { SelectedStage, SelectedTests } from './selection.ts'
import { type CommandStage, projectOf } from './stages.ts'
import type { Tally } from './tally.ts'

/** The number of lines that the summary shows for each failure. */
const messageLines = 12
/** How much of a command's output is kept until it can be printed. */
const outputLengthMax = 1 << 20

const indented = (lines: readonly string[]): string => lines.map(line => `\n    ${line}`).join('')

/** The first lines of a failure contain the expectation and its location. */
const firstLines = (message: string): string =>
  indented(
    message
      .split('\n')
      .filter(line => !line.includes('node_modules'))
      .slice(0, messageLines),
  )

/**
 * Integration tests start commands and nodes from the built package. It is what users run, and it
 * starts twice as fast as the sources.
 */
export const usesBuiltPackage = ({ tier, files }: SelectedTests): boolean =>
  tier !== 'test' || files.some(file => file.startsWith('test-cluster/'))

/** Bypasses the shims in node_modules/.bin, which Windows can run only through a shell. */
export function toNodeArguments(program: string, args: readonly string[]): string[] {
  if (program === 'node') return [...args]
  const directory = join(root, 'node_modules', program === 'tsc' ? 'typescript' : program)
  const { bin } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as {
    bin: Record<string, string>
  }
  const script = bin[program]
  if (script === undefined) throw new Error(`${directory} has no executable named ${program}`)
  return [join(directory, script), ...args]
}

export async function runStage(stage: SelectedStage, tally: Tally, bails = false): Promise<void> {
  await record(stage, tally, () =>
    'command' in stage ? startCommand(stage, false)(tally) : runTests(stage, tally, bails),
  )
}

/**
 * Starts a command with the lowest priority. The returned function prints its output and waits for
 * it, and only that wait counts as the stage's time.
 */
export function startInBackground(stage: CommandStage): (tally: Tally) => Promise<void> {
  const finish = startCommand(stage, true)
  return tally => record(stage, tally, () => finish(tally))
}

async function record(stage: SelectedStage, tally: Tally, run: () => Promise<void>): Promise<void> {
  process.stdout.write(`\n— ${stage.name}: ${stage.about}\n`)
  const startedMs = performance.now()
  const failuresBefore = tally.failures.length
  await run()
  const ok = tally.failures.length === failuresBefore
  tally.stages.push({ name: stage.name, ms: performance.now() - startedMs, ok })
}

/** The returned function adds the result to the tally, in which a command counts as one test. */
function startCommand(
  { name, command: [program, ...args], isExternal, env }: CommandStage,
  isBackground: boolean,
): (tally: Tally) => Promise<void> {
  if (isExternal && spawnSync(program, ['--version']).error !== undefined)
    return async tally => void tally.skipped.push(`${name}: ${program} is not installed`)
  const argv = isExternal ? args : toNodeArguments(program, args)
  const child = spawn(isExternal ? program : process.execPath, argv, {
    cwd: root,
    env: { ...env, ...process.env },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: isBackground && needsOwnSession,
  })
  if (isBackground) lowerPriority(child)
  let output = ''
  let isPrinting = false
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      if (isPrinting) process.stdout.write(text)
      output = (output + text).slice(-outputLengthMax)
    })
  }
  const closed = once(child, 'close') as Promise<[number | null, string | null]>
  return async tally => {
    process.stdout.write(output)
    isPrinting = true
    const [code, signal] = await closed
    const lastLines = indented(output.trimEnd().split('\n').slice(-messageLines))
    if (code === 0) tally.passed++
    else tally.failures.push(`${name} exited with ${String(code ?? signal)}${lastLines}`)
  }
}

interface VitestReport {
  readonly numPassedTests: number
  readonly testResults: readonly {
    readonly name: string
    readonly status: string
    readonly message: string
    readonly assertionResults: readonly {
      readonly status: string
      readonly tags: readonly string[]
      readonly fullName: string
      readonly failureMessages: readonly string[] | null
    }[]
  }[]
}

async function runTests(stage: SelectedTests, tally: Tally, bails: boolean): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-test-'))
  const report = join(directory, 'report.json')
  const extraReport = join(directory, 'extra-report.json')
  const runFile = join(directory, 'run.json')
  const { tier, files, workers, sharesModules = false } = stage
  const shared = files.filter(file => sharesModules && !needsIsolation(file))
  const untuned = files.filter(file => !sharesModules || measuresMemory(file))
  const run: TestRun = { project: projectOf[tier], files, workers, shared, untuned }
  writeFileSync(runFile, JSON.stringify(run))
  const args = [
    'run',
    '--reporter=default',
    '--reporter=json',
    '--reporter=./scripts/tiers/extra-report.ts',
    `--outputFile.json=${report}`,
    ...(bails ? ['--bail=1'] : []),
  ]
  const vitest = spawn(process.execPath, toNodeArguments('vitest', args), {
    cwd: root,
    stdio: 'inherit',
    env: {
      ...process.env,
      TRIMARAN_TIER: stage.tier,
      [testRunVariable]: runFile,
      [extraReportVariable]: extraReport,
      ...(usesBuiltPackage(stage) && { TRIMARAN_TEST_CLI: join(root, 'generated/main.js') }),
    },
  })
  const [status] = (await once(vitest, 'exit')) as [number | null]
  const failuresBefore = tally.failures.length
  const skippedBefore = tally.skipped.length
  try {
    countResults(JSON.parse(readFileSync(report, 'utf8')) as VitestReport, tally, bails)
    // Vitest reports the tests that it canceled as skipped.
    if (bails && status !== 0) tally.skipped.length = skippedBefore
    const extra = JSON.parse(readFileSync(extraReport, 'utf8')) as ExtraReport
    tally.files.push(...extra.files)
    tally.nearTimeout.push(...extra.nearTimeout)
    for (const error of extra.errors) tally.failures.push(`${stage.name}:${firstLines(error)}`)
    if (status !== 0 && tally.failures.length === failuresBefore)
      tally.failures.push(`${stage.name}: no test failed, but vitest exited with ${String(status)}`)
  } catch {
    tally.failures.push(`${stage.name}: vitest exited with ${String(status)} without a report`)
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

function countSkip(name: string, tags: readonly string[], tally: Tally): void {
  const reason = acceptedSkipReason(tags)
  if (reason === null) tally.skipped.push(name)
  else tally.acceptedSkips.push(`${name} (${reason})`)
}

export function countResults(report: VitestReport, tally: Tally, bails: boolean): void {
  tally.passed += report.numPassedTests
  for (const file of report.testResults) {
    const path = relative(root, file.name)
    for (const test of file.assertionResults) {
      const message = (test.failureMessages ?? []).join('\n')
      const text = `${path}: ${test.fullName}${firstLines(message)}`
      if (test.status === 'failed') tally.failures.push(text)
      else if (test.status !== 'passed') countSkip(`${path}: ${test.fullName}`, test.tags, tally)
      else if (message !== '') tally.flaky.push(text)
    }
    // Vitest reports a file that it canceled while loading as failed, without an error.
    if (bails && file.message === '') continue
    if (
      file.status === 'failed' &&
      !file.assertionResults.some(({ status }) => status === 'failed')
    )
      tally.failures.push(`${path}: failed to run${firstLines(file.message)}`)
  }
}

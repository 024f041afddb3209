/**
 * Runs all stages of a tier, or the named ones, and prints a summary that ends with
 * `N passed, N failed, N skipped`.
 *
 *   node scripts/tiers/main.ts check|test|ci|extended [STAGE|FOLDER|FILE…] [--list]
 *     [--tally FILE] [--fail-on-skip] [--only commands|tests] [--notice TEXT] [--shuffle]
 *
 * With --tally, the summary includes earlier runs that used the same file. --fail-on-skip
 * accepts only the skips of tests that need root or the release fixtures. --jobs FILE runs only
 * the jobs in the file, as `.ci/run --list` prints them. --bail stops at the first failure.
 * For --only, a command that runs in the background of a test stage counts as a test.
 */
import { randomInt } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { shuffleVariable } from './projects.ts'
import { runStage, startInBackground, usesBuiltPackage } from './run-stage.ts'
import { restrictToJobs, select, type SelectedStage, stagesOf } from './selection.ts'
import { type CommandStage, type Tier, tiers } from './stages.ts'
import { emptyTally, summaryText, type Tally } from './tally.ts'

const tierCommands: Readonly<Record<Tier, string>> = {
  check: 'npm run check',
  test: 'npm test',
  ci: 'npm run test:ci',
  extended: 'npm run test:extended',
}

const listText = (listed: readonly SelectedStage[]): string =>
  listed.map(({ name, about }) => `  ${name.padEnd(20)}${about}\n`).join('')

function usageError(message: string): never {
  process.stderr.write(`error: ${message}\n`)
  process.exit(2)
}

function parse() {
  try {
    const options = {
      bail: { type: 'boolean' },
      jobs: { type: 'string' },
      list: { type: 'boolean' },
      notice: { type: 'string' },
      only: { type: 'string' },
      shuffle: { type: 'boolean' },
      tally: { type: 'string' },
      'fail-on-skip': { type: 'boolean' },
    } as const
    return parseArgs({ options, allowPositionals: true })
  } catch (error) {
    return usageError(`${(error as Error).message.split('. ')[0]}. Use --list to list the stages.`)
  }
}

const build: CommandStage = {
  tier: 'ci',
  name: 'build',
  about: 'the package under test',
  command: ['node', 'scripts/package/main.ts'],
}

const { values, positionals } = parse()
const [tierName, ...names] = positionals
const tier =
  tiers.find(each => each === tierName) ?? usageError('specify a tier: check, test, ci or extended')
const unknown = names.find(name => select(tier, [name]).length === 0)
if (unknown !== undefined) {
  const other = tiers.find(each => select(each, [unknown]).length > 0)
  if (other !== undefined)
    usageError(`"${unknown}" is in another tier. Run: ${tierCommands[other]} -- ${unknown}`)
  const list = listText(stagesOf(tier)).trimEnd()
  usageError(`this tier has no stage, folder or test file "${unknown}". Its stages are:\n${list}`)
}
const { only } = values
if (only !== undefined && only !== 'commands' && only !== 'tests')
  usageError('--only must be "commands" or "tests"')
const jobs = values.jobs === undefined ? null : readFileSync(values.jobs, 'utf8').split('\n')
const named = select(tier, names)
const selected = jobs === null ? named : restrictToJobs(tier, named, new Set(jobs))
const parallel = selected.filter(stage => 'workers' in stage && stage.workers > 1)
// A background stage reports late, and --bail asks for the earliest failure.
const background = (values.bail || parallel.length === 0 ? [] : selected)
  .filter(stage => 'command' in stage)
  .filter(({ isBackground }) => isBackground)
const kindOf = (stage: SelectedStage): string =>
  'command' in stage && !background.includes(stage) ? 'commands' : 'tests'
const chosen = selected.filter(stage => only === undefined || only === kindOf(stage))

if (values.list) {
  process.stdout.write(listText(chosen))
} else {
  const file = values.tally
  const tally =
    file !== undefined && existsSync(file)
      ? (JSON.parse(readFileSync(file, 'utf8')) as Tally)
      : emptyTally()
  if (values.notice !== undefined) tally.notices.push(values.notice)
  if (values.shuffle) process.env[shuffleVariable] ||= String(randomInt(1_000_000))
  const seed = process.env[shuffleVariable]
  if (seed) tally.notices.push(`To repeat this order of files, set ${shuffleVariable}=${seed}.`)
  const needsBuild = chosen.some(stage => 'files' in stage && usesBuiltPackage(stage))
  const started: ReturnType<typeof startInBackground>[] = []
  for (const stage of needsBuild ? [build, ...chosen] : chosen) {
    if (values.bail && tally.failures.length > 0) break
    if ('command' in stage && background.includes(stage)) continue
    if (stage === parallel[0]) started.push(...background.map(startInBackground))
    await runStage(stage, tally, values.bail)
    if (stage === parallel.at(-1)) for (const finish of started) await finish(tally)
  }
  if (values['fail-on-skip'] && tally.skipped.length > 0)
    tally.failures.push('Tests were skipped. Install the tools listed in CONTRIBUTING.md.')
  if (file !== undefined) writeFileSync(file, JSON.stringify(tally))
  process.stdout.write(`\n${summaryText(tally)}\n`)
  process.exitCode = tally.failures.length === 0 ? 0 : 1
}

/** Runs the fault scenarios on Kafka and Trimaran. README.md has the options. */
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { runOk, seconds } from '../../support/run.ts'
import { compare, healthViolations, type Result, type Side, sides } from './comparison.ts'
import { describeResult, publish, type Row } from './report.ts'
import type { Job } from './run-scenario.ts'
import { scenarios } from './scenarios.ts'

const scenarioTimeoutMs = 900_000
const downloadTimeoutMs = 600_000

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    side: { type: 'string' },
    results: { type: 'string' },
    resume: { type: 'boolean' },
    publish: { type: 'boolean' },
  },
})

function usageError(message: string): never {
  console.error(message)
  process.exit(2)
}

function fail(message: string): void {
  console.log(`FAILED ${message}`)
  process.exitCode = 1
}

const knownNames = scenarios.map(({ name }) => name)
for (const name of names.filter(each => !knownNames.includes(each)))
  usageError(`Unknown scenario ${name}. Choose from: ${knownNames.join(', ')}.`)
const selected = scenarios.filter(({ name }) => names.length === 0 || names.includes(name))
const selectedSides = sides.filter(side => side === (options.side ?? side))
if (selectedSides.length === 0) usageError('--side must be kafka or trimaran.')
if (options.resume && options.results === undefined) usageError('--resume needs --results.')

/** The script may download the jars, so it runs outside the private network. */
async function findKafkaJars(): Promise<string> {
  const script = process.env['TRIMARAN_APACHE_KAFKA']
  if (!script) usageError('Set TRIMARAN_APACHE_KAFKA (CONTRIBUTING.md) or --side trimaran.')
  const env = { KAFKA_VERSION: kafkaVersion, ...process.env }
  return (await runOk(script, ['libs'], { env, timeoutMs: downloadTimeoutMs })).stdout.trim()
}

const kafkaJars = selectedSides.includes('kafka') ? await findKafkaJars() : ''
const results = resolve(options.results ?? fs.mkdtempSync(join(tmpdir(), 'trimaran-differential-')))
const resultFile = (side: Side, name: string): string => join(results, side, name, 'result.json')

function readResult(side: Side, name: string): Result | null {
  const file = resultFile(side, name)
  return fs.existsSync(file) ? (JSON.parse(fs.readFileSync(file, 'utf8')) as Result) : null
}

function runInNamespaces(side: Side, name: string): void {
  const directory = join(results, side, name)
  fs.rmSync(directory, { recursive: true, force: true })
  fs.mkdirSync(directory, { recursive: true })
  const job: Job = {
    side,
    scenario: name,
    directory,
    resultFile: resultFile(side, name),
    kafkaJars,
    kafkaCache: join(results, 'kafka-cache'),
  }
  const namespaces = ['--net', '--pid', '--mount-proc', '--kill-child']
  if (process.getuid?.() !== 0) namespaces.push('--map-root-user')
  const program = [process.execPath, join(import.meta.dirname, 'run-scenario.ts')]
  const logFile = join(directory, 'scenario.log')
  const log = fs.openSync(logFile, 'w')
  const startedMs = performance.now()
  const { error } = spawnSync('unshare', [...namespaces, ...program, JSON.stringify(job)], {
    stdio: ['ignore', log, log],
    timeout: scenarioTimeoutMs,
    killSignal: 'SIGKILL',
  })
  fs.closeSync(log)
  const label = `${name} on ${side} (${seconds(performance.now() - startedMs)})`
  const result = readResult(side, name)
  if (result === null) fail(`${label}: ${error?.message ?? 'did not finish'}; see ${logFile}`)
  else console.log(`${label}: ${describeResult(result)}`)
}

console.log(`Results, logs and data directories are in ${results}`)
const rows: Row[] = []
for (const scenario of selected) {
  const { name } = scenario
  for (const side of selectedSides)
    if (!options.resume || readResult(side, name) === null) runInNamespaces(side, name)
  const trimaran = readResult('trimaran', name)
  const kafka = readResult('kafka', name)
  if (trimaran === null) continue
  const violations = kafka === null ? [] : compare(trimaran, kafka).violations
  for (const violation of [...violations, ...healthViolations(trimaran, scenario.endsHealthy)])
    fail(`${name}: Trimaran ${violation}`)
  if (scenario.losesNothing && trimaran.lost !== 0)
    fail(`${name}: Trimaran does not serve every acknowledged record`)
  if (kafka !== null) rows.push({ scenario, trimaran, kafka })
}
console.log(`Compared ${rows.length} of ${scenarios.length} scenarios.`)
if (options.publish) {
  if (rows.length === scenarios.length) publish(rows)
  else fail('--publish needs the results of both sides for every scenario')
}

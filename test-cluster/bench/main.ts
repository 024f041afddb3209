/** Runs the benchmarks for docs/reference/benchmarks.md as an external client; see --help. */
import { join } from 'node:path'
import { parseOptions, usage, UsageError, type BenchOptions } from './arguments.ts'
import { ComparisonCluster } from './comparison-cluster.ts'
import type { ClusterFacts } from './cluster.ts'
import { readConditions } from './conditions.ts'
import { measurements } from './measurements.ts'
import { writePages } from './page.ts'
import { runRatios } from './ratios/main.ts'
import { findRelease, type Release } from './release.ts'
import { allHold, jsonReport, textReport, type Results } from './report.ts'
import { Run } from './run.ts'
import { assertSameRun, readSamples, saveSamples, rotateSamples, withAttempt } from './samples.ts'

const root = join(import.meta.dirname, '..', '..')

const say = (text: string): void => {
  process.stderr.write(`${text}\n`)
}

/** Errors here are usage errors, so this runs before any measurement. */
async function describeBeside(cluster: ComparisonCluster): Promise<ClusterFacts> {
  say('— inspecting the comparison cluster')
  try {
    return await cluster.describe()
  } catch (error) {
    await cluster.stop().catch(() => null)
    throw new UsageError((error as Error).message, { cause: error })
  }
}

/**
 * Returns the initial results: the saved samples with --again, otherwise only the current
 * conditions.
 */
async function firstResults(
  options: BenchOptions,
  beside: ComparisonCluster | null,
  release: Release | null,
): Promise<Results> {
  const { samples, isRepeat, besideName } = options
  const conditions = {
    ...readConditions(root),
    ...(release !== null && { release: release.commit }),
  }
  const saved = isRepeat && samples !== null ? readSamples(samples) : null
  if (saved !== null) assertSameRun(saved.conditions, conditions, beside !== null)
  const facts = beside === null ? null : await describeBeside(beside)
  if (saved !== null) return saved
  if (samples !== null) rotateSamples(samples)
  const other = facts === null ? {} : { beside: facts, ...(besideName !== null && { besideName }) }
  return { conditions: { ...conditions, ...other }, outcomes: [], failures: [] }
}

async function measureAll(options: BenchOptions): Promise<Results> {
  const { beside, besideControl, only, samples } = options
  const besideCluster = beside === null ? null : new ComparisonCluster(beside, besideControl)
  const release = options.release === null ? null : findRelease(root, options.release)
  const run = new Run({ ...options, root, besideCluster, say })
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      say('Stopping and cleaning up…')
      void run.end().finally(() => process.exit(130))
    })
  }
  // A concurrent load may fail before it is awaited. That must not abort the run.
  process.on('unhandledRejection', error => say(`    background task failed: ${String(error)}`))
  const chosen = measurements.filter(({ name, isOnDemand = false }) =>
    only.length === 0 ? !isOnDemand : only.includes(name),
  )
  try {
    if (release !== null) await run.addRelease(release)
    let results = await firstResults(options, besideCluster, release)
    if (samples !== null) {
      saveSamples(samples, results)
      say(`Saving samples to ${samples}.`)
    }
    for await (const attempt of run.attempts(chosen)) {
      results = withAttempt(results, attempt)
      if (samples !== null) saveSamples(samples, results)
    }
    return results
  } finally {
    await run.end()
  }
}

async function main(): Promise<number> {
  if (process.argv.includes('--ratios')) return runRatios(process.argv.slice(2), root, say)
  const options = parseOptions(
    process.argv.slice(2),
    measurements.map(({ name }) => name),
  )
  if (options.help) {
    process.stdout.write(usage(measurements))
    return 0
  }
  const { samples, isMeasuring } = options
  const results = isMeasuring || samples === null ? await measureAll(options) : readSamples(samples)
  process.stdout.write(
    options.json ? `${JSON.stringify(jsonReport(results), null, 2)}\n` : `\n${textReport(results)}`,
  )
  if (options.writesPages) {
    const problems = writePages(root, results)
    say(problems.length === 0 ? 'Updated the results in the documentation.' : problems.join('\n'))
    if (problems.length > 0) return 1
  }
  return allHold(results) ? 0 : 1
}

try {
  process.exitCode = await main()
} catch (error) {
  if (!(error instanceof UsageError)) throw error
  say(`error: ${error.message}\n(run with --help for usage)`)
  process.exitCode = 2
}

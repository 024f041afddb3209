/** Runs the benchmarks of docs/reference/benchmarks.md; see --help. */
import { existsSync, mkdtempSync, realpathSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { backgroundCoresMax, measureBackgroundCores } from './background-load.ts'
import { root } from './builds.ts'
import { type Options, parseOptions, usage, UsageError } from './options.ts'
import { runApply } from './apply.ts'
import { runDisks } from './disks.ts'
import { runHungFollower } from './hung-follower.ts'
import { runMirrorBenchmark } from './mirror.ts'
import { runNetwork } from './network/main.ts'
import { runPerCore } from './per-core/main.ts'
import { runSchemaValidation } from './schema-validation.ts'
import { runScrub } from './scrub.ts'
import { runRatios } from './ratios/main.ts'
import { runRegistry } from './registry.ts'
import { runRestProxy } from './rest-proxy.ts'
import { checkTargets, publish, textReport } from './report.ts'
import {
  assertSameSetup,
  loadResults,
  readConditions,
  type Results,
  saveResults,
} from './results.ts'
import { roundsMin, type RunOptions, runWorkload, type Workload, WorkloadRun } from './runner.ts'
import { Testbed } from './testbed.ts'

const log = (text: string): void => void process.stderr.write(`${text}\n`)

/** Returns the saved results for --again, and otherwise starts a new file. */
function openResults({ samples, isRepeat }: Options, empty: Results): Results {
  if (samples === null) return empty
  log(`Saving results to ${samples}.`)
  if (isRepeat) {
    const saved = loadResults(samples)
    assertSameSetup(saved, empty)
    return saved
  }
  if (existsSync(samples)) renameSync(samples, `${samples}.old`)
  saveResults(samples, empty)
  return empty
}

function runOptions(workload: Workload, options: Options): RunOptions {
  const { rounds, isSmoke, isFullRun, profileDirectory } = options
  // A workload has fewer rounds than the minimum only if they are too long to repeat by default.
  const general = workload.rounds < roundsMin ? undefined : rounds.get(null)
  return { rounds: rounds.get(workload.name) ?? general, isSmoke, isFullRun, profileDirectory, log }
}

async function prepareLaterWorkloads(
  next: Workload,
  testbed: Testbed,
  options: Options,
): Promise<void> {
  for (const later of options.workloads) {
    if (later.preparation?.before !== next.name) continue
    log(`Writing the data of ${later.name}…`)
    try {
      await later.preparation.prepare(new WorkloadRun(later, testbed, runOptions(later, options)))
    } catch (error) {
      // The workload tries again on new clusters when its turn comes.
      log(`  failed: ${String(error)}`)
      await testbed.stopAll()
    }
  }
}

async function measure(options: Options): Promise<Results> {
  const { release, samples, isSmoke } = options
  const conditions = readConditions()
  if (options.isPublishing && (await measureBackgroundCores([])) > backgroundCoresMax)
    throw new Error('the machine is busy, so the results could not be published. Stop other work')
  const testbed = new Testbed(realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-'))))
  const interrupted = Promise.withResolvers<never>()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.once(signal, () => interrupted.reject(new Error(`interrupted by ${signal}`)))
  // Requests of a failed workload can still be pending, and must not abort the other workloads.
  process.on('unhandledRejection', error => log(`  background task failed: ${String(error)}`))
  try {
    log('Building…')
    await Promise.race([testbed.prepare(release, options.hasKafka), interrupted.promise])
    const versions = { release: release?.commit ?? null, kafka: testbed.kafka?.version ?? null }
    const results = openResults(options, { conditions, ...versions, isSmoke, workloads: {} })
    for (const workload of options.workloads) {
      await Promise.race([prepareLaterWorkloads(workload, testbed, options), interrupted.promise])
      const running = runWorkload(workload, testbed, runOptions(workload, options))
      const result = await Promise.race([running, interrupted.promise])
      if (result.error === undefined) results.workloads[workload.name] = result
      else {
        // A failed repeat keeps the earlier result.
        results.workloads[workload.name] ??= result
        process.exitCode = 1
      }
      if (samples !== null) saveResults(samples, results)
    }
    return results
  } finally {
    await testbed.stopAll()
    rmSync(testbed.directory, { recursive: true, force: true, maxRetries: 5 })
  }
}

async function main(args: string[]): Promise<void> {
  for (const [flag, run] of Object.entries({
    '--apply': runApply,
    '--disks': runDisks,
    '--hung-follower': runHungFollower,
    '--registry': runRegistry,
    '--schema-validation': runSchemaValidation,
    '--rest-proxy': runRestProxy,
    '--scrub': runScrub,
  })) {
    if (!args.includes(flag)) continue
    if (args.length > 1) throw new UsageError(`${flag} cannot be combined with other options.`)
    process.exitCode = await run()
    return
  }
  if (args.includes('--tiering')) {
    // The other benchmarks do not need the AWS SDK.
    process.exitCode = await (await import('./tiering/main.ts')).runTiering(args)
    return
  }
  if (args.includes('--bulk')) {
    process.exitCode = await (await import('./bulk/main.ts')).runBulk(args)
    return
  }
  if (args.includes('--console')) {
    process.exitCode = await (await import('./console/main.ts')).runConsole(args)
    return
  }
  if (args.includes('--stalls')) {
    process.exitCode = await (await import('./stalls/main.ts')).runStalls(args)
    return
  }
  if (args.includes('--client-rates')) {
    process.exitCode = await (await import('./client-rates.ts')).runClientRates(args)
    return
  }
  if (args.includes('--mirror')) {
    process.exitCode = await runMirrorBenchmark(args)
    return
  }
  if (args.includes('--network')) {
    process.exitCode = await runNetwork(args)
    return
  }
  if (args.includes('--per-core')) {
    process.exitCode = await runPerCore(args)
    return
  }
  if (args.includes('--ratios')) {
    process.exitCode = await runRatios(args, root, log)
    return
  }
  const options = parseOptions(args)
  if (options.help) process.stdout.write(usage)
  if (options.help || options.workloads.length === 0) return
  const { samples, isMeasuring } = options
  const results = isMeasuring || samples === null ? await measure(options) : loadResults(samples)
  const targets = checkTargets(results)
  const report = options.json
    ? JSON.stringify({ ...results, targets }, null, 2)
    : textReport(results)
  process.stdout.write(`${report}\n`)
  const missing = options.isPublishing ? publish(root, results) : []
  if (options.isPublishing) log('Updated docs/reference/benchmarks.md and README.md.')
  if (missing.length > 0)
    log(`Some results are missing. Add --again ${missing.join()} to the command.`)
  if (missing.length > 0 || (isMeasuring && targets.some(({ isMet }) => !isMet)))
    process.exitCode = 1
}

await main(process.argv.slice(2)).catch((error: unknown) => {
  const isUsage = error instanceof UsageError
  log(`error: ${(error as Error).message}${isUsage ? '\n(run with --help for usage)' : ''}`)
  // Exit explicitly, because an interrupted workload is still running.
  process.exit(isUsage ? 2 : 1)
})

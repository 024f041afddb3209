/** `npm run sim` runs seeds through the simulator, as docs/internals/simulator.md describes. */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runMutations } from './mutations/run.ts'
import {
  type BugName,
  enablesGroups,
  enablesOperators,
  enablesTransactions,
} from './mutations/mutations.ts'
import { SeedRunner } from './seed-runner.ts'
import { parseOptions, type RunOptions } from './options.ts'
import { exitCodes, failureText, summaryText, Tally } from './report.ts'
import { runSeed } from './run-seed.ts'
import { parseScenario, shrink } from './shrink.ts'
import type { Failure } from './failure.ts'
import type { Outcome, SimulationOptions } from './simulation.ts'
import { SimulatorProcess } from './simulator-process.ts'

const regressionsUrl = new URL('regressions/', import.meta.url)
const progressEveryMs = 5_000

/** Unmutated runs stay in this process, so that a debugger or profiler can attach. */
async function simulate(bug: BugName | null, options: SimulationOptions): Promise<Outcome> {
  if (bug === null) return runSeed(options)
  using simulator = new SimulatorProcess(bug)
  return await simulator.run(options)
}

async function runOne(options: RunOptions): Promise<number> {
  const {
    from: seed,
    nodes,
    seconds,
    bug,
    trace,
    json,
    transactions,
    operators,
    groups,
    focus,
  } = options
  const startedMs = performance.now()
  const outcome = await simulate(bug, {
    seed,
    nodes,
    seconds,
    transactions,
    operators,
    groups,
    focus,
    trace: trace ? 'print' : 'keep',
  })
  const tally = new Tally()
  tally.add(outcome)
  const summary = tally.summary(performance.now() - startedMs)
  const hash = outcome.hash.toString(16).padStart(8, '0')
  if (json) console.log(JSON.stringify({ ...summary, hash, failure: outcome.failure }))
  else {
    if (outcome.failure !== null) console.log(failureText(outcome, options))
    console.log(summaryText(summary))
    console.log(`hash     ${hash}`)
  }
  return outcome.failure === null ? 0 : exitCodes[outcome.failure.kind]
}

async function runMany(options: RunOptions): Promise<number> {
  const { seeds, json, stopsAtFirst, bug } = options
  const tally = new Tally()
  const startedMs = performance.now()
  const say = (line: string): void => {
    if (!json) console.log(line)
  }
  const runner = new SeedRunner(options, outcome => {
    tally.add(outcome)
    if (outcome.failure === null) return
    say(failureText(outcome, options))
    if (stopsAtFirst) runner.stop()
  })
  const progress = setInterval(() => {
    const perSecond = tally.simulatedMs / (performance.now() - startedMs)
    const done =
      tally.seeds <= seeds
        ? `${tally.seeds} of ${seeds} seeds`
        : `${tally.seeds} seeds (coverage points missing: ${tally.marksMissed.length})`
    say(`… ${done}, ${Math.round(perSecond)} simulated seconds per second`)
  }, progressEveryMs)
  await runner.run(() => options.marks && tally.failed.length === 0 && tally.marksMissed.length > 0)
  clearInterval(progress)
  const summary = tally.summary(performance.now() - startedMs)
  const [first] = tally.failed.toSorted((a, b) => a.seed - b.seed)
  if (json) {
    const failures = tally.failed.map(({ seed, failure }) => ({ seed, ...failure }))
    console.log(JSON.stringify({ ...summary, failures }))
  } else {
    if (first !== undefined && bug === null) say(await lastMoments(first, options))
    console.log(summaryText(summary))
  }
  if (first?.failure) return exitCodes[first.failure.kind]
  return options.marks && summary.marksMissed.length > 0 ? exitCodes.liveness : 0
}

/** Reruns a failed seed to get its trace, because tracing every seed would be too slow. */
async function lastMoments(
  { seed, failure, simulatedMs }: Outcome,
  options: RunOptions,
): Promise<string> {
  if (failure === null || simulatedMs === 0) return ''
  const { nodes, seconds, transactions, operators, groups, focus } = options
  const settings = { nodes, seconds, transactions, operators, groups, focus }
  const outcome = await runSeed({ seed, ...settings, trace: 'keep' })
  return failureText(outcome, options)
}

/** Minimizes a failing seed. */
async function runShrink(options: RunOptions): Promise<number> {
  const { from: seed, nodes, seconds, bug, transactions, operators, groups, focus } = options
  const scenario = await shrink(
    {
      seed,
      nodes,
      seconds,
      bug,
      transactions: transactions ?? enablesTransactions(bug),
      operators: operators ?? enablesOperators(bug),
      groups: groups ?? enablesGroups(bug),
      focus,
    },
    console.log,
  )
  if (scenario === null) {
    console.log(`seed ${seed} does not fail`)
    return 0
  }
  const name = `${bug ?? 'seed'}-${seed}.json`
  const text = `${JSON.stringify(scenario, null, 2)}\n`
  if (bug === null) {
    mkdirSync(regressionsUrl, { recursive: true })
    writeFileSync(new URL(name, regressionsUrl), text)
    console.log(
      `written to test-cluster/simulation/sim/regressions/${name}, which regressions.test.ts runs`,
    )
  } else {
    // Any code change may stop this scenario from failing, so it is not stored in the repository.
    const path = join(mkdtempSync(join(tmpdir(), 'trimaran-scenario-')), name)
    writeFileSync(path, text)
    console.log(`written to ${path}; run it with --replay`)
  }
  return exitCodes.correctness
}

async function runReplay(options: RunOptions): Promise<number> {
  const scenario = parseScenario(readFileSync(options.replay ?? '', 'utf8'))
  const trace = options.trace ? 'print' : 'keep'
  const { failure } = await simulate(scenario.bug, { ...scenario, trace })
  console.log(failure === null ? 'the scenario passes' : formatFailure(failure))
  return failure === null ? 0 : exitCodes[failure.kind]
}

const formatFailure = ({ kind, message, stack }: Failure): string => `${kind}: ${message}\n${stack}`

function selectRunner(options: RunOptions): (options: RunOptions) => Promise<number> {
  if (options.replay !== null) return runReplay
  if (options.bank) return runMutations
  if (options.shrinks) return runShrink
  return options.isSingle ? runOne : runMany
}

const options = parseOptions(process.argv.slice(2))
if (typeof options === 'string') {
  console.error(options)
  process.exitCode = options.startsWith('Simulates') ? 0 : 2
} else {
  process.exitCode = await selectRunner(options)(options)
}

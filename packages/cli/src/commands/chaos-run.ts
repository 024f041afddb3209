/**
 * `trimaran chaos run`: injects the faults of a scenario into a cluster under load, records every
 * client operation in a history file, and checks that history for lost, duplicated or reordered
 * records. The result of the check is the verdict.
 */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { errorCodes } from '@trimaran/protocol'
import { HistoryFile, readHistory } from '@trimaran/chaos/history-file'
import { checkHistory, type Verdict } from '@trimaran/chaos/history'
import {
  groupTypes,
  prepareGroups,
  removeGroups,
  type GroupType,
} from '@trimaran/chaos/load/groups'
import { singleTopic, topicsWithCompaction, type LoadTopic } from '@trimaran/chaos/load/topics'
import { FaultEvents } from '@trimaran/chaos/fault-events'
import { isFault, isStoreFault, mechanismOf } from '@trimaran/chaos/faults'
import { withTiering } from '@trimaran/chaos/load/tiered-topics'
import { Progress } from '@trimaran/chaos/progress'
import { runChaos } from '@trimaran/chaos/run'
import { scenarios } from '@trimaran/chaos/scenarios'
import { pauseUnsupportedReason } from '@trimaran/runtime/platform/process-control'
import { leaderKill } from '@trimaran/chaos/scenarios/leader-kill'
import type { Scenario } from '@trimaran/chaos/scenarios/scenario'
import { formatKafkaError } from '@trimaran/client'
import { formatCount, CliError, UsageError, exitCodes } from '@trimaran/common/tool'
import { type CompletedRun, writeReport } from './chaos-html-report.ts'
import { InternalErrorWatch, type InternalErrorReport } from './chaos-internal-errors.ts'
import { verdictLines } from './chaos-verdict.ts'
import { ChaosScreen } from './chaos-screen.ts'
import {
  selectCluster,
  type RunOutcome,
  type ChaosCluster,
  type ChaosClusterOptions,
} from './chaos-cluster.ts'
import { bold, dim, printJson, printLine } from '@trimaran/terminal/output'
import type { Compression } from '@trimaran/protocol'
import { withClient } from '@trimaran/terminal/with-client'
import { createTopics } from '@trimaran/admin/topics'
import { onInterrupt } from '@trimaran/runtime/platform/interrupts'

export interface ChaosRunOptions extends ChaosClusterOptions {
  readonly duration?: number
  readonly rate: number
  readonly seed?: number
  readonly acks: 'all' | '1'
  readonly compression?: Compression
  readonly partitions: number
  readonly producers: number
  readonly consumers: number
  readonly history?: string
  readonly report?: string
  readonly json?: boolean
}

/**
 * The history is checked in memory. Each record appears once when sent and once per consumer that
 * reads it. An entry takes 250 bytes, so this limit is about 1.5 GB.
 */
const historyEntriesMax = 6_000_000

/**
 * The scenario without `--scenario`: leader-kill without compacted topics, whose replicas take
 * several times longer to rejoin the ISR.
 */
const defaultScenario: Scenario = { ...leaderKill, compacts: false }
/** A run without options is a short demo; a run with --scenario is a full test. */
const defaultSeconds = { demonstration: 20, test: 60 }
/**
 * The minimum number of rounds (repetitions of the scenario's faults) in a demo. On a slow machine,
 * a single round could otherwise use up the whole duration.
 */
const demonstrationRoundsMin = 3

const isDemonstration = ({ scenario, duration }: ChaosRunOptions): boolean =>
  scenario === undefined && duration === undefined

export async function runChaosCommand(options: ChaosRunOptions): Promise<void> {
  const seconds =
    options.duration ?? defaultSeconds[isDemonstration(options) ? 'demonstration' : 'test']
  const scenario =
    options.scenario === undefined ? defaultScenario : await loadScenario(options.scenario)
  const isTiered = scenario.needs.some(isStoreFault)
  validateOptions(options, seconds, isTiered)
  const seed = options.seed ?? Math.floor(Math.random() * 1_000_000)
  const screen = new ChaosScreen(options.json === true ? process.stderr : process.stdout)
  const print = (line: string): void => screen.printLine(line)
  const progress = new Progress(screen)
  const path = options.history ?? `chaos-${scenario.name}-${seed}.jsonl`
  const interrupt = new AbortController()
  const removeSignalHandlers = onSignals(interrupt, print)
  const topic = `chaos-${scenario.name}-${seed}-${Date.now().toString(36)}`
  const topics = (scenario.compacts === true ? topicsWithCompaction : singleTopic)(
    topic,
    options.partitions,
    scenario.topicConfigs ?? {},
  ).map(each => (isTiered ? withTiering(each) : each))
  const names = topics.map(({ name }) => name)
  let outcome: RunOutcome = 'notStarted'
  let chaosCluster: ChaosCluster | null = null
  let result: RunResult | null = null
  let notes: readonly string[] = []
  try {
    try {
      chaosCluster = await selectCluster(options, {
        scenario,
        seed,
        topics: names,
        progress,
        print,
      })
      requireFaults(scenario, chaosCluster)
      print(`${bold('Scenario')}  ${scenario.name} for ${seconds} s ${dim(`(seed ${seed})`)}`)
      print(`          ${dim(scenario.words)}`)
      print('')
      await chaosCluster.prepare?.()
      const cluster = chaosCluster
      await progress.waitFor("the run's topics", () => createLoadTopics(cluster, topics))
      // The topics now exist. Until the verdict passes (`kept`), any exit keeps them for debugging.
      outcome = 'failed'
      result = await executeRunWithGroups(options, print, {
        scenario,
        seconds,
        seed,
        topics,
        chaosCluster,
        path,
        interrupt,
        progress,
      })
      if (result.verdict.kept) outcome = 'passed'
    } finally {
      notes = (await chaosCluster?.cleanUp(outcome)) ?? []
    }
  } finally {
    progress.close()
    screen.clear()
    // Print the verdict last, even if cleanup failed.
    if (result !== null && chaosCluster !== null) {
      const cluster = { kind: chaosCluster.kind, bootstrapServers: chaosCluster.bootstrapServers }
      printVerdict(options, result, path, { scenario: scenario.name, seed, topic, cluster })
    }
    for (const line of notes) print(line)
    removeSignalHandlers()
  }
}

function validateOptions(
  { rate, groups, transactions, acks, report, history, ...options }: ChaosRunOptions,
  seconds: number,
  hasRemoteConsumer: boolean,
): void {
  const consumers =
    options.consumers + Number(hasRemoteConsumer) + (groups === true ? groupTypes.length : 0)
  if (rate * seconds * (2 + consumers) > historyEntriesMax) {
    throw new UsageError(
      `${rate} records/s for ${seconds} s with ${formatCount(consumers + 1, 'consumer')} produce a history too large to check. --rate times --duration must not exceed ${Math.floor(historyEntriesMax / (2 + consumers))}.`,
    )
  }
  if (report !== undefined && resolve(report) === resolve(history ?? ''))
    throw new UsageError('--report and --history must be different files.')
  if (transactions === true && acks !== 'all')
    throw new UsageError('--transactions requires --acks all.')
}

/** Throws unless the cluster has enough nodes and supports every fault that the scenario needs. */
function requireFaults(
  { name, needs, nodesMin = 1 }: Scenario,
  { kind, target, diskFaultsHint }: ChaosCluster,
): void {
  if (target.nodes.length < nodesMin)
    throw new UsageError(`${name} needs at least ${nodesMin} nodes, not ${target.nodes.length}.`)
  const missing = needs.filter(capability => !target.supportedFaults.has(capability))
  if (missing.length === 0) return
  const pauseProblem = kind === 'local' || kind === 'temporary' ? pauseUnsupportedReason() : null
  if (pauseProblem !== null && missing.includes('pause'))
    throw new UsageError(`Scenario ${name} pauses nodes. ${pauseProblem}`)
  // Disk faults use the `route` mechanism: an HTTP endpoint that needs `test.faults=true`.
  const needsDiskFaults = missing.every(
    capability => isFault(capability) && mechanismOf(capability) === 'route',
  )
  const advice =
    needsDiskFaults && diskFaultsHint !== undefined
      ? `If its data is disposable, enable disk faults by starting it with: ${diskFaultsHint}`
      : 'A temporary cluster (omit --here, --dir and -b) supports all faults.'
  throw new UsageError(
    `Scenario ${name} requires support for ${missing.join(' and ')}, but this cluster supports ${[...target.supportedFaults].join(', ') || 'no faults'}. ${advice}`,
  )
}

function printVerdict(
  { json, acks }: ChaosRunOptions,
  { verdict, report }: RunResult,
  path: string,
  run: object,
): void {
  if (json === true) printJson({ ...run, ...verdict, history: path, report })
  else
    printLine(
      ['', ...verdictLines(verdict, path, { countLeaderAcks: acks === '1' }, report)].join('\n'),
    )
  if (!verdict.kept) process.exitCode = exitCodes.failed
}

interface ChaosRun {
  readonly scenario: Scenario
  readonly seconds: number
  readonly seed: number
  readonly topics: readonly LoadTopic[]
  readonly chaosCluster: ChaosCluster
  readonly path: string
  readonly interrupt: AbortController
  readonly progress: Progress
}

interface RunResult {
  readonly verdict: Verdict
  /** The path of the HTML file; null if it could not be written. */
  readonly report: string | null
}

/** Like the run's topics, its groups are deleted afterwards unless the run fails. */
async function executeRunWithGroups(
  options: ChaosRunOptions,
  print: (line: string) => void,
  chaosRun: ChaosRun,
): Promise<RunResult> {
  if (options.groups !== true) return executeRun(options, [], chaosRun)
  const { chaosCluster, topics, progress } = chaosRun
  const cluster = {
    bootstrapServer: chaosCluster.bootstrapServers,
    security: chaosCluster.security,
  }
  const topic = topics[0]?.name ?? ''
  const types = await progress.waitFor("the run's groups", () =>
    withClient(cluster, client => prepareGroups(client, topic)),
  )
  for (const type of groupTypes.filter(each => !types.includes(each)))
    print(`This cluster does not support ${type} groups, so they are skipped.`)
  const result = await executeRun(options, types, chaosRun)
  if (result.verdict.kept) {
    await withClient(cluster, client => removeGroups(client, topic, types)).catch((error: Error) =>
      print(`The run's groups could not be deleted: ${error.message}`),
    )
  }
  return result
}

async function executeRun(
  options: ChaosRunOptions,
  groups: readonly GroupType[],
  { scenario, seconds, seed, topics, chaosCluster, path, interrupt, progress }: ChaosRun,
): Promise<RunResult> {
  const { acks, rate, partitions, producers, consumers, transactions = false } = options
  const { bootstrapServers, security, target } = chaosCluster
  // Wait until the cluster is healthy before starting the load.
  await progress.wrapTarget(target).awaitRecovery()
  const file = new HistoryFile(path)
  const sinceMs = Date.now()
  const faults = new FaultEvents('chaos')
  const names = topics.map(({ name }) => name)
  file.writeMetadata({
    scenario: scenario.name,
    seed,
    topics: names,
    acks,
    rate,
    transactions,
    groups,
  })
  const watch = await InternalErrorWatch.start(chaosCluster)
  let inconclusiveReasons: readonly string[] = []
  let errors: InternalErrorReport
  try {
    inconclusiveReasons = await runChaos({
      scenario,
      target,
      restoreNodeOnExit: chaosCluster.restoreNodeSync,
      onAction: faults.add,
      seed,
      durationMs: seconds * 1000,
      roundsMin: isDemonstration(options) ? demonstrationRoundsMin : 1,
      signal: interrupt.signal,
      progress,
      bootstrapServers,
      security,
      topics,
      partitions,
      producers,
      consumers,
      compression: options.compression,
      transactions,
      groups,
      file,
      acks: acks === '1' ? 1 : -1,
      recordsPerSecond: rate,
    })
  } finally {
    errors = await watch.finish()
    file.close()
  }
  // Check the history as read back from the file, so that `chaos check` reaches the same verdict.
  // The check blocks the event loop, so announce it first.
  progress.reportEvent('checking the history')
  const countLeaderAcks = acks === '1'
  const checked = checkHistory(await readHistory(path), { countLeaderAcks })
  const verdict = runVerdict(checked, inconclusiveReasons, errors)
  const run = {
    scenario,
    seed,
    chaosCluster,
    verdict,
    countLeaderAcks,
    faults: faults.all,
    sinceMs,
  }
  return { verdict, report: await saveReport(options, run) }
}

/** `kept` means that the run passed, and `doubts` lists why it is inconclusive. */
function runVerdict(
  checked: Verdict,
  inconclusiveReasons: readonly string[],
  errors: InternalErrorReport,
): Verdict & InternalErrorReport {
  const unread =
    errors.internalErrorsUnchecked === null ? [] : ["not every node's journal could be read"]
  const reasons = [...inconclusiveReasons, ...unread]
  return {
    ...checked,
    ...errors,
    kept: checked.kept && reasons.length === 0 && errors.internalErrors.length === 0,
    doubts: [...new Set([...reasons, ...checked.doubts])],
  }
}

/** A report that cannot be written does not change the verdict. */
async function saveReport(
  { report, history }: ChaosRunOptions,
  run: CompletedRun,
): Promise<string | null> {
  const base =
    history?.endsWith('.jsonl') === true
      ? history.slice(0, -'.jsonl'.length)
      : `chaos-${run.scenario.name}-${run.seed}`
  const path = report ?? `${base}.html`
  try {
    await writeReport(path, run)
    return path
  } catch (error) {
    process.stderr.write(`The report cannot be written: ${(error as Error).message}\n`)
    return null
  }
}

async function loadScenario(name: string): Promise<Scenario> {
  const builtIn = scenarios.find(scenario => scenario.name === name)
  if (builtIn !== undefined) return builtIn
  if (existsSync(name)) {
    const exported = Object.values(
      (await import(pathToFileURL(resolve(name)).href)) as object,
    ).find(isScenario)
    if (exported !== undefined) return exported
    throw new UsageError(`${name} does not export a scenario.`)
  }
  throw new UsageError(
    `Unknown scenario "${name}". Specify a scenario file or one of: ${scenarios.map(scenario => scenario.name).join(', ')}.`,
  )
}

const isScenario = (value: unknown): value is Scenario =>
  typeof value === 'object' &&
  value !== null &&
  typeof (value as Partial<Scenario>).name === 'string' &&
  typeof (value as Partial<Scenario>).round === 'function' &&
  Array.isArray((value as Partial<Scenario>).needs)

/**
 * The first signal stops the run early and still prints a verdict. The second exits immediately.
 */
function onSignals(interrupt: AbortController, print: (line: string) => void): () => void {
  return onInterrupt(() => {
    interrupt.abort()
    print('Interrupted. Restoring the nodes and checking the history recorded so far.')
  })
}

async function createLoadTopics(
  { bootstrapServers: bootstrapServer, security, target }: ChaosCluster,
  topics: readonly LoadTopic[],
): Promise<void> {
  const nodes = target.nodes.length
  const commonConfigs = { 'min.insync.replicas': nodes >= 3 ? '2' : '1' }
  const newTopics = topics.map(({ name, partitions, configs }) => ({
    name,
    partitions,
    replicationFactor: Math.min(3, nodes),
    configs: Object.entries({ ...commonConfigs, ...configs }),
  }))
  const created = await withClient({ bootstrapServer, security }, client =>
    createTopics(client, newTopics),
  )
  for (const { name, errorCode, errorMessage } of created) {
    if (errorCode === errorCodes.NONE) continue
    throw new CliError(
      `The topic ${name} could not be created: ${formatKafkaError(errorCode, errorMessage)}`,
    )
  }
}

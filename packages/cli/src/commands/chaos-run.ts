import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { errorCodes } from '@trimaran/protocol'
import { HistoryFile, readHistory } from '@trimaran/chaos/history-file'
import { judge, type Verdict } from '@trimaran/chaos/history'
import { onlyTopic, topicsWithCompaction, type LoadTopic } from '@trimaran/chaos/load/topics'
import { runChaos } from '@trimaran/chaos/run'
import { scenarios } from '@trimaran/chaos/scenarios'
import type { Scenario } from '@trimaran/chaos/scenarios/scenario'
import { outcomeText } from '@trimaran/client'
import { count, CliError, UsageError, exitCodes } from '@trimaran/common/tool'
import { verdictLines } from './chaos-report.ts'
import { stageOf, type Stage, type StageOptions } from './chaos-stage.ts'
import { bold, dim, printJson, printLine } from '../output.ts'
import { withClient } from '../admin/client.ts'
import { createTopics } from '../admin/topics.ts'

export interface ChaosRunOptions extends StageOptions {
  readonly scenario: string
  readonly duration: number
  readonly rate: number
  readonly seed?: number
  readonly acks: 'all' | '1'
  readonly partitions: number
  readonly producers: number
  readonly consumers: number
  readonly history?: string
  readonly json?: boolean
}

/**
 * A history is judged in memory. It mentions a record once as sent and once for each consumer that reads it. A mention
 * takes 250 bytes, so this many take 1.5 GB.
 */
const mentionsMax = 6_000_000

export async function runVerb(options: ChaosRunOptions): Promise<void> {
  const mentions = options.rate * options.duration * (2 + options.consumers)
  if (mentions > mentionsMax) {
    throw new UsageError(
      `${options.rate} records/s for ${options.duration} s, sent and read by ${count(options.consumers + 1, 'consumer')}, are more than can be judged; --rate times --duration may be ${Math.floor(mentionsMax / (2 + options.consumers))}.`,
    )
  }
  if (options.transactions === true && options.acks !== 'all')
    throw new UsageError('Transactions are written with --acks all; leave out --acks 1.')
  const scenario = await scenarioOf(options.scenario)
  const seed = options.seed ?? Math.floor(Math.random() * 1_000_000)
  const say = (line: string): void =>
    options.json === true ? void process.stderr.write(`${line}\n`) : printLine(line)
  const path = options.history ?? `chaos-${scenario.name}-${seed}.jsonl`
  const interrupt = new AbortController()
  const release = onSignals(interrupt, say)
  const topic = `chaos-${scenario.name}-${seed}-${Date.now().toString(36)}`
  const topics = (scenario.compacts === true ? topicsWithCompaction : onlyTopic)(
    topic,
    options.partitions,
    scenario.topicConfigs ?? {},
  )
  const names = topics.map(({ name }) => name)
  let kept = false
  let stage: Stage | null = null
  try {
    stage = await stageOf(options, scenario, say)
    say(`${bold(scenario.name)}: ${scenario.words} ${dim(`(seed ${seed}, ${options.duration} s)`)}`)
    const verdict = await perform(options, { scenario, seed, topics, stage, path, interrupt, say })
    kept = verdict.kept
    if (options.json === true)
      printJson({ scenario: scenario.name, seed, topic, ...verdict, history: path })
    else
      for (const line of [
        '',
        ...verdictLines(verdict, path, { countLeaderAcks: options.acks === '1' }),
      ])
        printLine(line)
    if (!kept) process.exitCode = exitCodes.failed
  } finally {
    for (const line of (await stage?.leave(kept, names)) ?? []) say(line)
    release()
  }
}

interface Performance {
  readonly scenario: Scenario
  readonly seed: number
  readonly topics: readonly LoadTopic[]
  readonly stage: Stage
  readonly path: string
  readonly interrupt: AbortController
  readonly say: (line: string) => void
}

async function perform(
  { acks, duration, rate, partitions, producers, consumers, transactions = false }: ChaosRunOptions,
  { scenario, seed, topics, stage, path, interrupt, say }: Performance,
): Promise<Verdict> {
  const { bootstrapServers } = stage
  const names = topics.map(({ name }) => name)
  const target = await stage.target(names)
  const missing = scenario.needs.filter(need => !target.can.has(need))
  if (missing.length > 0) {
    throw new UsageError(
      `${scenario.name} needs a cluster that can be given ${missing.join(' and ')}, and this one can be given ${[...target.can].join(', ') || 'nothing'}. A temporary cluster (neither --dir nor -b) can be given everything.`,
    )
  }
  await createLoadTopics(bootstrapServers, topics, target.nodes.length)
  await target.healed()
  const file = new HistoryFile(path)
  file.note({ scenario: scenario.name, seed, topics: names, acks, rate, transactions })
  let doubts: readonly string[] = []
  try {
    doubts = await runChaos({
      scenario,
      target,
      seed,
      durationMs: duration * 1000,
      signal: interrupt.signal,
      say,
      bootstrapServers,
      topics,
      partitions,
      producers,
      consumers,
      transactions,
      file,
      acks: acks === '1' ? 1 : -1,
      recordsPerSecond: rate,
    })
  } finally {
    file.close()
  }
  // The file is read back and judged, so that `chaos check` comes to the same verdict.
  const verdict = judge(await readHistory(path), { countLeaderAcks: acks === '1' })
  return {
    ...verdict,
    kept: verdict.kept && doubts.length === 0,
    doubts: [...new Set([...doubts, ...verdict.doubts])],
  }
}

async function scenarioOf(name: string): Promise<Scenario> {
  const known = scenarios.find(scenario => scenario.name === name)
  if (known !== undefined) return known
  if (existsSync(name)) {
    const own = Object.values((await import(pathToFileURL(resolve(name)).href)) as object).find(
      isScenario,
    )
    if (own !== undefined) return own
    throw new UsageError(`${name} exports no scenario.`)
  }
  throw new UsageError(
    `There is no scenario "${name}"; there are ${scenarios.map(scenario => scenario.name).join(', ')}, and files of your own.`,
  )
}

const isScenario = (value: unknown): value is Scenario =>
  typeof value === 'object' &&
  value !== null &&
  typeof (value as Partial<Scenario>).name === 'string' &&
  typeof (value as Partial<Scenario>).round === 'function' &&
  Array.isArray((value as Partial<Scenario>).needs)

/** The first signal ends the run early, with a verdict; the second one ends the process. */
function onSignals(interrupt: AbortController, say: (line: string) => void): () => void {
  const stop = (): void => {
    if (interrupt.signal.aborted) process.exit(130)
    interrupt.abort()
    say('Interrupted: nodes are brought back, and what happened until now is judged.')
  }
  const names = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
  for (const name of names) process.on(name, stop)
  return () => {
    for (const name of names) process.removeListener(name, stop)
  }
}

async function createLoadTopics(
  bootstrapServer: string,
  topics: readonly LoadTopic[],
  nodes: number,
): Promise<void> {
  const always = { 'min.insync.replicas': nodes >= 3 ? '2' : '1' }
  const wanted = topics.map(({ name, partitions, configs }) => ({
    name,
    partitions,
    replicationFactor: Math.min(3, nodes),
    configs: Object.entries({ ...always, ...configs }),
  }))
  const created = await withClient({ bootstrapServer }, client => createTopics(client, wanted))
  for (const { name, errorCode, errorMessage } of created) {
    if (errorCode === errorCodes.NONE) continue
    throw new CliError(
      `The topic ${name} could not be created: ${outcomeText(errorCode, errorMessage)}`,
    )
  }
}

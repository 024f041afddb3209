/** Measures synchronous producers on running clusters and on the baseline (see floor/node.ts). */
import type { Figure } from '../figures.ts'
import { launchFloor } from '../floor/launch.ts'
import { buildGoProgram } from '../go-program.ts'
import { makeTopic, partitionCount } from '../load.ts'
import { isThere } from '../loads.ts'
import { deleteTopics } from '../many-topics.ts'
import type { BenchContext } from '../measurement.ts'
import { pidsOf, processesAt, processorMs } from '../processes.ts'
import {
  figureOf,
  inRunningTurns,
  running,
  type FigureRow,
  type RunningCluster,
} from '../running.ts'
import type { Turns } from '../sides.ts'
import { warmUntilSteady, type Pace } from '../steady.ts'
import {
  franzGo,
  kafkajs,
  recordBytes,
  type AwaitedReport,
  type AwaitingClient,
} from './clients.ts'

const manyClients = 32
const usualRounds = { 'franz-go': 3, kafkajs: 2 } as const
const roundMs = { 'franz-go': 3_000, kafkajs: 2_000 } as const
/**
 * An unmeasured lead-in, because each client and concurrency level exercises different code paths
 * than the warm-up.
 */
const uncountedMs = 1_500
/**
 * V8 keeps optimizing for 40 s or more under this load, so shorter intervals would mistake a slow
 * rise for a steady rate.
 */
const ownPace: Pace = { stretchMs: 6_000, limitMs: 60_000 }
const topic = `awaited-${process.pid}`

type Marks = Pick<FigureRow, 'headline' | 'ratioMust' | 'releaseMust'>

export interface AwaitedRows {
  readonly nodeCount: 1 | 3
  /** The warm-up of the comparison cluster. */
  readonly besidePace: Pace
  /**
   * The targets and headlines of franz-go's rows. kafkajs has none, since its single thread may be
   * the limit.
   */
  readonly rateOfMany: Marks
  readonly p50OfOne: Marks
}

interface Round extends AwaitedReport {
  /** The CPU time of all nodes per record, or null if their processes are not visible. */
  readonly costMicros: number | null
}

export async function measureAwaited(
  context: BenchContext,
  brokers: readonly RunningCluster[],
  rows: AwaitedRows,
): Promise<{ readonly figures: readonly Figure[]; readonly settings: string }> {
  const hasGo = await isThere('go', 'version')
  if (!hasGo) context.progress('skipped: franz-go (Go is not installed)')
  const first = hasGo ? franzGo(await buildGoProgram(context, 'awaited-load')) : kafkajs
  const clusters = [...brokers, running('floor', await launchFloor(context, rows.nodeCount))]
  await Promise.all(brokers.map(({ addresses }) => makeTopic(addresses, topic)))
  const paces = { own: ownPace, beside: rows.besidePace }
  const warmed = await warmUntilSteady(context, clusters, paces, async (cluster, durationMs) => {
    return (await measureRound(first, cluster, manyClients, durationMs)).perSecond
  })
  const figures: Figure[] = []
  for (const client of new Set([first, kafkajs])) {
    for (const count of [manyClients, 1]) {
      const turns = await measureTurns(context, clusters, client, count)
      figures.push(...figuresOf(turns, rows, client, count))
    }
  }
  await Promise.all(brokers.map(({ addresses }) => deleteTopics(addresses, [topic])))
  return {
    figures,
    settings:
      `Each producer has its own connections and awaits each ${recordBytes} B record before ` +
      `sending the next, round-robin over ${partitionCount} partitions (acks=all, linger 0, ` +
      `no compression). By default, franz-go is idempotent and kafkajs is not. All kafkajs ` +
      `producers share one thread, which may limit their rate. Rounds are interleaved and ` +
      `last ${roundMs['franz-go'] / 1000} s (kafkajs: ${roundMs.kafkajs / 1000} s). A load of ` +
      `${manyClients} ${first.name} producers ${warmed}`,
  }
}

async function measureTurns(
  context: BenchContext,
  clusters: readonly RunningCluster[],
  client: AwaitingClient,
  count: number,
): Promise<Turns<Round>> {
  const rounds = context.rounds(usualRounds[client.name])
  return inRunningTurns(clusters, rounds, async (cluster, at) => {
    if (at === 1) await measureRound(client, cluster, count, uncountedMs)
    const round = await measureRound(client, cluster, count, roundMs[client.name])
    const { perSecond, p50Ms, p99Ms, costMicros } = round
    context.progress(
      `${count} × ${client.name} ${at}/${rounds}${cluster.label}: ${perSecond.toFixed(0)}/s, p50 ${p50Ms.toFixed(2)} p99 ${p99Ms.toFixed(1)} ms, ${costMicros?.toFixed(0) ?? '?'} µs of CPU time per record`,
    )
    return round
  })
}

async function measureRound(
  client: AwaitingClient,
  { addresses }: RunningCluster,
  clients: number,
  durationMs: number,
): Promise<Round> {
  const pids = pidsOf(await processesAt(addresses))
  const usedMs: number[] = []
  const mark = (): void => {
    if (pids !== null) usedMs.push(pids.reduce((sum, pid) => sum + processorMs(pid), 0))
  }
  const report = await client.run({ addresses, topic, clients, durationMs, mark })
  const [beforeMs = 0, afterMs] = usedMs
  const costMicros = afterMs === undefined ? null : ((afterMs - beforeMs) * 1000) / report.records
  return { ...report, costMicros }
}

function figuresOf(
  turns: Turns<Round>,
  rows: AwaitedRows,
  client: AwaitingClient,
  count: number,
): Figure[] {
  const group = `${rows.nodeCount === 1 ? 'one node' : 'three nodes'}, ${client.name}`
  const who = count === 1 ? 'one producer' : `${count} producers`
  const row = (what: string, unit: Figure['unit']) => ({ group, name: `${who}, ${what}`, unit })
  const marked = (ofCount: number, marks: Marks): Marks =>
    client.name === 'franz-go' && count === ofCount ? marks : {}
  const cost = {
    ...row('CPU time per record', 'µs'),
    ...marked(1, { releaseMust: { below: 0.75 } }),
  }
  return [
    figureOf(
      turns,
      { ...row('rate', 'per s'), ...marked(manyClients, rows.rateOfMany) },
      round => round.perSecond,
    ),
    figureOf(turns, { ...row('p50', 'ms'), ...marked(1, rows.p50OfOne) }, round => round.p50Ms),
    figureOf(turns, row('p99', 'ms'), round => round.p99Ms),
    figureOf(turns, cost, round => round.costMicros),
  ]
}

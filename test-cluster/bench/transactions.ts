/** Measures transactions from an application's point of view, with franz-go. */
import { runOk } from '../support/run.ts'
import { createTopic, layoutOf, untilGiven, withConnection } from './client.ts'
import { median, quantile, type Figure } from './figures.ts'
import { buildGoProgram } from './go-program.ts'
import { bootstrapOf } from './load.ts'
import { isThere } from './loads.ts'
import { deleteTopics } from './many-topics.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import {
  besideNote,
  figureOf,
  inRunningTurns,
  withRunning,
  type RunningCluster,
} from './running.ts'
import type { Turns } from './sides.ts'

const usualRounds = 2
const partitions = 3
const recordBytes = 100
const writtenRecords = 100
/** This is the default of `max.poll.records` in Apache's consumer. */
const copiedRecords = 500
const sourceRecords = 1_000_000
const seconds = { write: 6, paused: 2, copy: 4 } as const
/**
 * After this pause the markers of the transaction before are written, so the next one does not wait
 * for them.
 */
const pauseMs = 30
/**
 * A JVM compiles a method after thousands of calls. Many producers make them sooner than one, and
 * it gets more time.
 */
const warmUp = { clientsOfMode: 6, seconds: 10, besideSeconds: 50 } as const
const loadTimeoutMs = 300_000

const topic = `transactions-${process.pid}`
const source = `${topic}-source`

interface LoadReport {
  readonly records: number
  readonly elapsedMs: number
  /** The time of each transaction. */
  readonly tookMs: readonly number[]
}
type Load = (flags: Readonly<Record<string, string | number>>) => Promise<LoadReport>

interface Taken {
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly pausedP50Ms: number
  readonly copiedPerSecond: number
}

export const transactions: Measurement = {
  name: 'transactions',
  title: 'transaction rate and latency of one producer, and consume-transform-produce',
  areRunning: true,
  async measure(context) {
    if (!(await isThere('go', 'version')))
      return { figures: [], settings: 'not measured, because its client needs Go.' }
    const program = await buildGoProgram(context, 'transaction-load')
    const turns = await withRunning(context, clusters =>
      measureClusters(context, clusters, program),
    )
    return {
      figures: figuresOf(turns),
      settings:
        `One franz-go producer repeatedly commits ${writtenRecords} records of ${recordBytes} B ` +
        `to ${partitions} partitions for ${seconds.write} s (no compression, RF 3, ` +
        `min.insync.replicas=2). Except in the row with a pause, a transaction may wait for the ` +
        `previous one's markers. Kafka then backs off for 20 ms, as it does when two leaders ` +
        `add partitions concurrently. That probably dominates its time, so the ratios say ` +
        `little about many producers. The copy test runs for ${seconds.copy} s: a group member ` +
        `reads up to ${copiedRecords} records, reverses them and commits them with its offsets. ` +
        `After the earlier loads, ${2 * warmUp.clientsOfMode} such clients warm up Trimaran for ` +
        `${warmUp.seconds} s and Kafka for ${warmUp.besideSeconds} s.${besideNote(context)}`,
    }
  },
}

function figuresOf(turns: Turns<Taken>): Figure[] {
  const latency = 'transaction latency'
  const half = { unit: 'ms', ratioMust: { below: 0.5 } } as const
  const rate = `transactions of one producer, ${writtenRecords} records each`
  const copy = 'records copied with their offsets'
  return [
    figureOf(
      turns,
      { name: rate, headline: 'transactions', unit: 'per s', ratioMust: { atLeast: 1.5 } },
      each => each.perSecond,
    ),
    figureOf(turns, { name: `${latency}, p50`, ...half }, each => each.p50Ms),
    figureOf(turns, { name: `${latency}, p99`, ...half }, each => each.p99Ms),
    figureOf(
      turns,
      { name: `${latency} after a pause of ${pauseMs} ms, p50`, unit: 'ms' },
      each => each.pausedP50Ms,
    ),
    figureOf(
      turns,
      { name: copy, unit: 'records/s', ratioMust: { atLeast: 1.2 } },
      each => each.copiedPerSecond,
    ),
  ]
}

/**
 * Each run has a transactional id and a group of its own, so a copy begins at the start of the
 * source.
 */
function loadOf(program: string, { addresses }: RunningCluster): Load {
  const servers = bootstrapOf(addresses)
  const common = { servers, topic, source, 'source-records': sourceRecords, bytes: recordBytes }
  let runs = 0
  return async flags => {
    const all = Object.entries({ ...common, id: `${topic}-${++runs}`, ...flags })
    const args = all.map(([name, value]) => `-${name}=${value}`)
    const { stdout } = await runOk(program, args, { timeoutMs: loadTimeoutMs })
    return JSON.parse(stdout) as LoadReport
  }
}

async function measureClusters(
  context: BenchContext,
  clusters: readonly RunningCluster[],
  program: string,
): Promise<Turns<Taken>> {
  const rounds = context.rounds(usualRounds)
  const loaded = clusters.map(cluster => ({ ...cluster, load: loadOf(program, cluster) }))
  try {
    for (const cluster of loaded) {
      context.progress(`warm-up${cluster.label}`)
      await prepare(cluster, cluster.load)
    }
    return await inRunningTurns(loaded, rounds, async ({ load, label }, at) => {
      const taken = await measureRound(load)
      context.progress(
        `${at}/${rounds}${label}: ${Math.round(taken.perSecond)}/s, p50 ${taken.p50Ms.toFixed(1)} p99 ${taken.p99Ms.toFixed(1)} ms, copy ${Math.round(taken.copiedPerSecond)} records/s`,
      )
      return taken
    })
  } finally {
    // A cleanup error must not mask the measurement's error.
    for (const { addresses } of clusters)
      await deleteTopics(addresses, [topic, source]).catch(() => null)
  }
}

/** Creates the topics, fills the source, and warms the cluster up. */
async function prepare({ addresses, side }: RunningCluster, load: Load): Promise<void> {
  await withConnection(addresses, async admin => {
    for (const name of [topic, source]) {
      await createTopic(admin, { name, partitions })
      await untilGiven(`topic ${name} is in sync`, () => layoutOf(admin, name, { inSync: true }))
    }
  })
  await load({ mode: 'fill' })
  const time = `${side === 'ours' ? warmUp.seconds : warmUp.besideSeconds}s`
  const clients = ['write', 'copy'].flatMap(mode =>
    Array.from({ length: warmUp.clientsOfMode }, () =>
      load({ mode, records: writtenRecords, for: time }),
    ),
  )
  await Promise.all(clients)
}

async function measureRound(load: Load): Promise<Taken> {
  const write = { mode: 'write', records: writtenRecords }
  const copied = await load({ mode: 'copy', records: copiedRecords, for: `${seconds.copy}s` })
  const paused = await load({ ...write, for: `${seconds.paused}s`, pause: `${pauseMs}ms` })
  const { tookMs, elapsedMs } = await load({ ...write, for: `${seconds.write}s` })
  return {
    perSecond: (tookMs.length * 1000) / elapsedMs,
    p50Ms: median(tookMs),
    p99Ms: quantile(tookMs, 0.99),
    pausedP50Ms: median(paused.tookMs),
    copiedPerSecond: (copied.records * 1000) / copied.elapsedMs,
  }
}

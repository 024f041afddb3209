import { setTimeout as sleep } from 'node:timers/promises'
import { runEndToEnd } from 'trimaran/perf'
import type { Address } from './client.ts'
import { untilHealthy } from './cluster.ts'
import type { Figure } from './figures.ts'
import { abuses, type Abuse, type Series } from './hostile/abuses.ts'
import { startAbuser } from './hostile/abuser-process.ts'
import { metricsOf, valueOf } from './hostile/scrape.ts'
import { bootstrapOf, makeTopic } from './load.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { fillCompileCache, OwnCluster } from './own-cluster.ts'
import { peakMegabytes, residentMegabytes, watchPeaks } from './processes.ts'

const usualRounds = 2
/** The load of the well-behaved client. */
const recordsPerSecond = 500
const recordBytes = 200
const warmUpMs = 1_000
const durationMs = 3_000
/** The warm-up before the first round, in which the nodes' code is compiled. */
const firstWarmUpMs = 3_000
/** The pause after an abuse, in which nodes close its connections and throw its responses away. */
const settleMs = 500

interface Percentiles {
  readonly ackMs: number
  readonly endToEndMs: number
}

export interface HostileRound {
  readonly alone: Percentiles
  readonly beside: Percentiles
  /** The RSS of the three nodes together: before the abuse, and at most during it. */
  readonly aloneMb: number
  readonly peakMb: number
}

/** Measures how clients that misbehave affect a well-behaved one. */
export const hostile: Measurement = {
  name: 'hostile',
  title: 'six hostile clients: effect on p99 of a normal client, memory and /metrics',
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    await fillCompileCache(context)
    const figures: Figure[] = []
    for (const abuse of abuses)
      figures.push(...figuresOf(abuse, await measureAbuse(context, abuse, rounds)))
    return {
      figures,
      settings:
        `Each test has a new cluster, which the misbehaving and the measured client share. ` +
        `They use separate processes and topics. The measured client ` +
        `sends ${recordsPerSecond} records/s of ${recordBytes} B to one consumer (acks=all, RF ` +
        `3). A round lasts ${durationMs / 1000} s after ${warmUpMs / 1000} s of warm-up. The ` +
        `baseline is the preceding round without the misbehaving client. All processes share ` +
        `the CPUs. \`test-cluster/bench/hostile/abuses.ts\` lists the metric that reveals each ` +
        `behavior.`,
    }
  },
}

export function figuresOf(abuse: Abuse, rounds: readonly HostileRound[]): readonly Figure[] {
  const { words, growthMaxMb } = abuse
  const name = `with ${words}`
  const timesOf = (pick: (each: Percentiles) => number): readonly number[] =>
    rounds.map(({ alone, beside }) => pick(beside) / pick(alone))
  return [
    {
      group: 'produce p99, relative to baseline',
      name,
      unit: 'times',
      samples: timesOf(({ ackMs }) => ackMs),
      must: [{ of: 'median', below: 2 }],
    },
    {
      group: 'end-to-end p99, relative to baseline',
      name,
      unit: 'times',
      samples: timesOf(({ endToEndMs }) => endToEndMs),
      must: [{ of: 'median', below: 2 }],
    },
    {
      group: 'peak RSS above baseline',
      name,
      unit: 'MB',
      samples: rounds.map(({ aloneMb, peakMb }) => peakMb - aloneMb),
      must: [{ of: 'max', below: growthMaxMb }],
    },
  ]
}

async function measureAbuse(
  context: BenchContext,
  abuse: Abuse,
  rounds: number,
): Promise<readonly HostileRound[]> {
  const cluster = new OwnCluster(context)
  await cluster.launch()
  try {
    await untilHealthy(cluster.addresses)
    const client = `client-${process.pid}`
    const topic = `hostile-${process.pid}`
    await makeTopic(cluster.addresses, client)
    await abuse.prepare?.(cluster.addresses, topic)
    await percentiles(cluster.addresses, client, firstWarmUpMs)
    const taken: HostileRound[] = []
    for (let at = 1; at <= rounds; at++) {
      const alone = await percentiles(cluster.addresses, client)
      const { pids } = await cluster.processes()
      const aloneMb = residentMegabytes(pids)
      const { beside, peakMb, told } = await besideAbuse(context, abuse, cluster, {
        client,
        topic,
        pids,
      })
      taken.push({ alone, beside, aloneMb, peakMb })
      context.progress(
        `${abuse.name} ${at}/${rounds}: acknowledged p99 ${pairText(alone.ackMs, beside.ackMs)}, end to end ${pairText(alone.endToEndMs, beside.endToEndMs)}, RSS ${aloneMb.toFixed(0)} → ${peakMb.toFixed(0)} MB (${told})`,
      )
      await sleep(settleMs)
    }
    return taken
  } finally {
    await cluster.stop()
  }
}

const pairText = (aloneMs: number, besideMs: number): string =>
  `${aloneMs.toFixed(1)} → ${besideMs.toFixed(1)} ms`

async function percentiles(
  addresses: readonly Address[],
  topic: string,
  beforeMs = warmUpMs,
): Promise<Percentiles> {
  const report = await runEndToEnd({
    bootstrapServers: bootstrapOf(addresses),
    topic,
    throughput: recordsPerSecond,
    recordSizeBytes: recordBytes,
    warmUpMs: beforeMs,
    durationMs,
  })
  return { ackMs: report.acknowledged.p99Ms, endToEndMs: report.endToEnd.p99Ms }
}

interface Beside {
  readonly beside: Percentiles
  readonly peakMb: number
  /** The abusive client's own report. */
  readonly told: string
}

async function besideAbuse(
  context: BenchContext,
  abuse: Abuse,
  cluster: OwnCluster,
  {
    client,
    topic,
    pids,
  }: { readonly client: string; readonly topic: string; readonly pids: readonly number[] },
): Promise<Beside> {
  const { addresses } = cluster
  const before = await levelsOf(cluster, abuse.series)
  const abuser = await startAbuser({
    abuse: abuse.name,
    target: { addresses, topic },
  })
  context.onEnd(async () => abuser.kill())
  watchPeaks(pids)
  const startMs = performance.now()
  try {
    const beside = await percentiles(addresses, client)
    const peakMb = peakMegabytes(pids)
    assertShown(abuse, before, await levelsOf(cluster, abuse.series))
    const tookMs = performance.now() - startMs
    const { told, cpuMs } = await abuser.stop()
    const words = Object.entries(told).map(([what, count]) => `${what} ${count}`)
    return {
      beside,
      peakMb,
      told: [...words, `${(cpuMs / tookMs).toFixed(2)} cores`].join(', '),
    }
  } finally {
    abuser.kill()
  }
}

/** Returns the sum of a series over all nodes. */
async function levelsOf({ state }: OwnCluster, series: Series): Promise<number> {
  return sumOf(await Promise.all(state.nodes.map(metricsOf)), series)
}

/** Sums a series over these metrics pages. A counter that was never incremented is absent. */
export const sumOf = (pages: readonly string[], { name, labels }: Series): number =>
  pages.reduce((sum, page) => sum + (valueOf(page, name, labels) ?? 0), 0)

/** Throws if an abuse is not visible in the metrics, since an operator could not diagnose it. */
export function assertShown({ name, series }: Abuse, before: number, after: number): void {
  if (after - before >= series.grows) return
  throw new Error(
    `${name} is not reflected in /metrics: ${series.name} went from ${before} to ${after}, expected an increase of at least ${series.grows}`,
  )
}

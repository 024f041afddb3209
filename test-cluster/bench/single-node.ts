import { measureAwaited, type AwaitedRows } from './awaited/rows.ts'
import { untilHealthy } from './cluster.ts'
import { compressedRate, writePayload } from './compression.ts'
import type { Figure } from './figures.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { ownClusters } from './own-cluster.ts'
import type { Outcome } from './report.ts'
import { figureOf, inRunningTurns, running, type RunningCluster } from './running.ts'
import { warmUntilSteady } from './steady.ts'
import { noteOf } from './turns.ts'

const usualRounds = 3
const codecs = ['zstd', 'gzip'] as const
const warmUpMs = 500
const roundMs = 3_000
/** Each interval covers both codecs. Each load has its own topic, to keep the logs small. */
const paces = {
  own: { stretchMs: 2_000, limitMs: 20_000 },
  beside: { stretchMs: 6_000, limitMs: 60_000 },
}

const awaitedRows: AwaitedRows = {
  nodeCount: 1,
  besidePace: { stretchMs: 8_000, limitMs: 96_000 },
  rateOfMany: { headline: 'awaitedSingleNode', ratioMust: { atLeast: 1 } },
  p50OfOne: {},
}

/**
 * On a small machine, three JVMs compete for cores, while three Trimaran nodes spread their work
 * over them. A single node approximates a server with spare cores.
 */
export const singleNode: Measurement = {
  name: 'single-node',
  title: 'compressed batches and synchronous produce with only one node running',
  async measure(context) {
    const clusters = await launchAll(context)
    const compressed = await measureCompressed(
      context,
      clusters.filter(({ side }) => side !== 'release'),
    )
    const awaited = await measureAwaited(context, clusters, awaitedRows)
    const note = noteOf(context.besideCluster, { needsControl: true, needsProcesses: true })
    return {
      figures: [...compressed.figures, ...awaited.figures],
      settings:
        `Each cluster has one node and RF 1. ${compressed.settings} Synchronous producers run ` +
        `next. ${awaited.settings}${note}`,
    }
  },
}

async function launchAll(context: BenchContext): Promise<readonly RunningCluster[]> {
  const own = ownClusters(context, { nodes: 1 })
  for (const cluster of own) {
    await cluster.launch()
    await untilHealthy(cluster.addresses)
  }
  const { besideCluster } = context
  if (besideCluster?.isControlled !== true) return own
  return [...own, running('beside', await besideCluster.launchSingleNode())]
}

async function measureCompressed(
  context: BenchContext,
  clusters: readonly RunningCluster[],
): Promise<Omit<Outcome, 'name'>> {
  const rounds = context.rounds(usualRounds)
  const payloadFile = writePayload(context)
  let loads = 0
  const rate = (
    { addresses }: RunningCluster,
    compression: (typeof codecs)[number],
    times: { readonly warmUpMs: number; readonly durationMs: number },
  ): Promise<number> => {
    const topic = `single-node-${++loads}-${process.pid}`
    return compressedRate(addresses, topic, { compression, payloadFile, ...times })
  }
  const warmed = await warmUntilSteady(context, clusters, paces, async (cluster, stretchMs) => {
    const times = { warmUpMs: 0, durationMs: stretchMs / codecs.length }
    let sum = 0
    for (const codec of codecs) sum += await rate(cluster, codec, times)
    return sum / codecs.length
  })
  const figures: Figure[] = []
  for (const codec of codecs) {
    const turns = await inRunningTurns(clusters, rounds, async (cluster, at) => {
      const megabytes = await rate(cluster, codec, { warmUpMs, durationMs: roundMs })
      context.progress(`${codec} ${at}/${rounds}${cluster.label}: ${megabytes.toFixed(0)} MB/s`)
      return megabytes
    })
    const row = {
      group: 'one node, compressed batches',
      name: `produce, ${codec}`,
      ...(codec === 'zstd' && ({ headline: 'singleNode' } as const)),
      unit: 'MB/s',
      ratioMust: { atLeast: 0.8 },
    } as const
    figures.push(figureOf(turns, row, megabytes => megabytes))
  }
  return {
    figures,
    settings:
      `Compressed batches use the load of \`compression\`, in interleaved rounds of ` +
      `${roundMs / 1000} s after ${warmUpMs / 1000} s of warm-up. Beforehand, a load of both ` +
      `codecs ${warmed}`,
  }
}

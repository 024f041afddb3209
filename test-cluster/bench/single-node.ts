import type { Address } from './client.ts'
import { untilHealthy } from './cluster.ts'
import { compressedRate, writePayload } from './compression.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { OwnCluster } from './own-cluster.ts'
import { figureOf, inRunningTurns, type RunningCluster } from './running.ts'
import { noteOf } from './turns.ts'

const usualRounds = 3
/** The warm-up is a row of loads like the measured one, so that no log grows large. A JVM gets more of them. */
const warmUpLoads = { ours: 1, beside: 4 } as const
const warmUpLoadMs = 15_000
const times = { warmUpMs: 1_000, durationMs: 5_000 }

/**
 * Three JVMs on a small machine take the cores from each other, and three of our nodes spread their work over them. A
 * single node shows what a server with cores to spare would see: Kafka uses them all, and our node unpacks on one.
 */
export const singleNode: Measurement = {
  name: 'single-node',
  title: 'produce zstd batches to a single node that has the machine to itself',
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    const payloadFile = writePayload(context)
    const load = { compression: 'zstd', payloadFile } as const
    let loads = 0
    const rate = (addresses: readonly Address[], lasting: typeof times): Promise<number> =>
      compressedRate(addresses, `single-node-${++loads}-${process.pid}`, { ...load, ...lasting })
    const clusters = await launchBoth(context)
    for (const { addresses, label } of clusters) {
      for (let at = 0; at < warmUpLoads[label === '' ? 'ours' : 'beside']; at++) {
        const megabytes = await rate(addresses, { warmUpMs: 0, durationMs: warmUpLoadMs })
        context.progress(`warm-up${label}: ${megabytes.toFixed(0)} MB/s`)
      }
    }
    const turns = await inRunningTurns(clusters, rounds, async ({ addresses, label }, at) => {
      const megabytes = await rate(addresses, times)
      context.progress(`${at}/${rounds}${label}: ${megabytes.toFixed(0)} MB/s`)
      return megabytes
    })
    const row = {
      name: 'produce, zstd, one node',
      headline: 'singleNode',
      unit: 'MB/s',
      ratioMust: { atLeast: 0.8 },
    } as const
    const seconds = (count: number): number => (count * warmUpLoadMs) / 1000
    return {
      figures: [figureOf(turns, row, megabytes => megabytes)],
      settings: `one node of each kind, replication factor 1, and the zstd load of \`compression\`: MB of values before compression. ${times.durationMs / 1000} s after ${times.warmUpMs / 1000} s, in turns. The same load has warmed ours up for ${seconds(warmUpLoads.ours)} s, and Kafka for ${seconds(warmUpLoads.beside)} s.${noteOf(context.besideCluster, { needsControl: true, needsProcesses: false })}`,
    }
  },
}

async function launchBoth(context: BenchContext): Promise<readonly RunningCluster[]> {
  const own = new OwnCluster(context, { nodes: 1 })
  await own.launch()
  await untilHealthy(own.addresses)
  const { besideCluster } = context
  if (besideCluster?.isControlled !== true) return [own]
  return [own, { label: besideCluster.label, addresses: await besideCluster.launchSingleNode() }]
}

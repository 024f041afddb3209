import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  megabytesPerSecond,
  partitionCount,
  produceTo,
  withTopic,
  type ProduceLoad,
} from './load.ts'
import type { Address } from './client.ts'
import type { Figure } from './figures.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { besideNote, figureOf, inRunningTurns, withRunning } from './running.ts'

const usualRounds = 1
/** Earlier loads have not warmed up the JVM's decompression code. */
const warmUpMs = 8_000
const durationMs = 5_000
const batchBytes = 64 * 1024
const codecs = ['lz4', 'zstd'] as const
const payloadLines = 1_000
const lineItems = 7

/**
 * Brokers store and replicate compressed batches unchanged, and decompress them only if the topic
 * requires it.
 */
export const compression: Measurement = {
  name: 'compression',
  title: 'produce 1 KB JSON records with client-side lz4 and zstd compression',
  areRunning: true,
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    const payloadFile = writePayload(context)
    const figures = await withRunning(context, async clusters => {
      const all: Figure[] = []
      for (const codec of codecs) {
        const turns = await inRunningTurns(clusters, rounds, async (cluster, at) => {
          const topic = `compression-${codec}-${at}-${process.pid}`
          const load = { compression: codec, payloadFile, warmUpMs, durationMs }
          const megabytes = await compressedRate(cluster.addresses, topic, load)
          context.progress(`${codec} ${at}/${rounds}${cluster.label}: ${megabytes.toFixed(0)} MB/s`)
          return megabytes
        })
        const name = `produce, ${codec}`
        all.push(
          figureOf(
            turns,
            { name, unit: 'MB/s', ratioMust: { atLeast: 1.2 } },
            megabytes => megabytes,
          ),
        )
      }
      return all
    })
    return {
      figures,
      settings:
        `The setup is that of \`throughput\`, with JSON records of about 1 KB in precompressed ` +
        `${batchBytes / 1024} KiB batches, on ${partitionCount} partitions. Rates count ` +
        `uncompressed values. A round lasts ${durationMs / 1000} s after ${warmUpMs / 1000} s ` +
        `of warm-up.${besideNote(context)}`,
    }
  },
}

/** Produces compressed batches to a topic of their own, and returns the MB of values per second. */
export async function compressedRate(
  addresses: readonly Address[],
  topic: string,
  load: ProduceLoad,
): Promise<number> {
  const produce = () => produceTo(addresses, topic, { ...load, batchBytes })
  return megabytesPerSecond(await withTopic(addresses, topic, produce))
}

/** Writes orders as a shop would log them, with names that repeat and numbers that do not. */
export function writePayload({ directory }: BenchContext): string {
  const path = join(directory, 'orders.jsonl')
  const line = (order: number): string => {
    const items = Array.from({ length: lineItems }, (_, at) => ({
      sku: `SKU-${(order * 7919 + at * 104_729) % 1_000_000}`,
      title: ['tea pot', 'wool blanket', 'oak table', 'desk lamp'][(order + at) % 4],
      quantity: 1 + ((order * (at + 3)) % 5),
      cents: 199 + ((order * 6151 + at * 389) % 25_000),
    }))
    const customer = {
      id: (order * 48_271) % 2_147_483_647,
      country: ['DE', 'FR', 'PL'][order % 3],
    }
    return JSON.stringify({ order, customer, items, at: 1_700_000_000_000 + order * 37 })
  }
  writeFileSync(path, Array.from({ length: payloadLines }, (_, at) => line(at)).join('\n'))
  return path
}

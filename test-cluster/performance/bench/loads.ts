/** The loads on topics of six partitions. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ProduceOptions, runEndToEnd, runProduce } from 'trimaran/perf'
import { formatBootstrap } from './client.ts'
import { TrimaranCluster } from './cluster.ts'
import {
  CpuMeter,
  measureByteRate,
  measureRate,
  recordBytes,
  runFranzGo,
  toRecords,
} from './load-client.ts'
import type { Sample } from './results.ts'
import { addresses, type Load, type Round, roundMs } from './rounds.ts'

/** Bounds the disk use of a produce round, including all replicas. */
const producedBytesMax = 4e9
/** Far larger than the CPU caches and than the log tail that a node keeps in memory. */
const consumedBytes = { single: 500e6, replicated: 250e6, smoke: 30e6 }

export const bulkProduce: Load = round => {
  const records = toRecords(producedBytesMax / addresses(round).length)
  return measureByteRate(round, { mode: 'produce', clients: 3, records })
}

export const syncProduce: Load = round =>
  measureRate(round, { mode: 'sync', clients: 32, bytes: 300 })

export const offsetCommits: Load = round => measureRate(round, { mode: 'commit', clients: 16 })

export const transactions: Load = round =>
  measureRate(round, { mode: 'transact', clients: 8, bytes: 200 })

/** A node that cannot use zero-copy falls back to copying, which is another benchmark. */
export async function measureConsumers(
  round: Round,
  clients: number,
  records: number,
): Promise<Sample> {
  const measure = () => measureByteRate(round, { mode: 'consume', clients, records })
  const cluster = round.run.testbed.cluster(round.side)
  if (round.side !== 'current' || !(cluster instanceof TrimaranCluster)) return measure()
  const beforeBytes = await cluster.zeroCopyBytes()
  const sample = await measure()
  const sentBytes = (await cluster.zeroCopyBytes()) - beforeBytes
  // The tail caches serve some records, and can hold all those of a smoke round.
  if (!round.run.isSmoke && sentBytes < (records * recordBytes) / 4)
    throw new Error(`zero-copy fetch sent only ${sentBytes} bytes. Is its binding installed?`)
  return sample
}

/** Every round writes its own data, so that its age does not depend on the other sides. */
export const consume =
  (groups: number): Load =>
  async round => {
    const size = addresses(round).length === 1 ? 'single' : 'replicated'
    const records = toRecords(consumedBytes[round.run.isSmoke ? 'smoke' : size])
    await runFranzGo(round, { mode: 'fill', records })
    return measureConsumers(round, groups, records)
  }

function perfOptions(round: Round) {
  const { topic } = round
  // Only records acknowledged within the duration count, and a smoke round could have none.
  const durationMs = Math.max(round.durationMs, roundMs)
  return {
    bootstrapServers: formatBootstrap(addresses(round)),
    topic,
    durationMs,
    warmUpMs: durationMs / 4,
  }
}

async function perfProduce(round: Round, options: Partial<ProduceOptions>): Promise<Sample> {
  const meter = new CpuMeter(round)
  meter.mark('start')
  const report = await runProduce({ ...perfOptions(round), producers: 4, ...options })
  meter.mark('stop')
  const value = report.bytes / 1000 / report.elapsedMs
  return { value, ...meter.costs(report.totalBytes / 1e9, report.cpuMs) }
}

export const smallRecordProduce: Load = round =>
  perfProduce(round, { recordSizeBytes: 100, batchBytes: 16 * 1024 })

/** `trimaran perf` compresses batches in advance. With franz-go, the client would be the limit. */
export const zstdProduce: Load = round => {
  const payloadFile = join(round.run.testbed.directory, 'orders.jsonl')
  writeFileSync(payloadFile, Array.from({ length: 1000 }, (_, id) => formatOrder(id)).join('\n'))
  return perfProduce(round, { payloadFile, compression: 'zstd', batchBytes: 64 * 1024 })
}

/** Returns JSON that compresses like application data: the names repeat and the numbers do not. */
function formatOrder(order: number): string {
  const items = Array.from({ length: 14 }, (_, at) => ({
    sku: `SKU-${(order * 7919 + at * 104_729) % 1_000_000}`,
    title: ['tea pot', 'wool blanket', 'oak table', 'desk lamp'][(order + at) % 4],
    quantity: 1 + ((order * (at + 3)) % 5),
    cents: 199 + ((order * 6151 + at * 389) % 25_000),
  }))
  return JSON.stringify({ order, customer: (order * 48_271) % 2_147_483_647, items })
}

export const endToEndLatency: Load = async round => {
  const meter = new CpuMeter(round)
  meter.mark('start')
  const options = { ...perfOptions(round), throughput: 1000, recordSizeBytes: 200 }
  const { endToEnd, totalRecords, cpuMs } = await runEndToEnd(options)
  meter.mark('stop')
  return { value: endToEnd.p50Ms, p99: endToEnd.p99Ms, ...meter.costs(totalRecords / 1000, cpuMs) }
}

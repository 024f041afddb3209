/** Measures throughput and latency, with the brokers' CPU time. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '@trimaran/common'
import { type ProduceOptions, runEndToEnd, runProduce } from 'trimaran/perf'
import { Running, runOk } from '../../support/run.ts'
import { formatBootstrap } from './client.ts'
import { createLoadTopic, deleteLoadTopic, TrimaranCluster } from './cluster.ts'
import { cpuTimeMs, jitTimeMs, mainThreadTimeMs, sum } from './processes.ts'
import type { Sample, Side } from './results.ts'
import type { WorkloadRun } from './runner.ts'
import type { Topology } from './testbed.ts'

const roundMs = 2_000
const smokeRoundMs = 200
/** Longer than a measured round, so that less of the warm-up is spent on creating topics. */
const warmUpRoundMs = 4_000
/** New processes need a longer warm-up than those that have served another workload. */
const coldWarmUpSeconds = { min: 20, max: 60 }
/** Kafka is warm after two consecutive rounds in which compilation is below this CPU share. */
const warmJitPercent = 5
const recordBytes = 1024
/** Bounds the disk use of a produce round, including all replicas. */
const producedBytesMax = 4e9
/** Far larger than the CPU caches and than the log tail that a node keeps in memory. */
const consumedBytes = { single: 500e6, replicated: 250e6, smoke: 30e6 }
/** The old data on each side, which is divided among the rounds. */
const backlogBytes = 2.4e9
/** Exceeds the 60 s after which a zero-copy fetch verifies checksums again. */
const backlogAgeMs = 65_000

interface Round {
  readonly run: WorkloadRun
  readonly side: Side
  readonly topic: string
  readonly durationMs: number
}

type Load = (round: Round) => Promise<Sample>

/** Accumulates the brokers' CPU time over the measured intervals of a round. */
class CpuMeter {
  readonly #pids: readonly number[]
  readonly #isKafka: boolean
  #totalMs = 0
  /** The JIT compiler threads of Kafka, or the main threads of Trimaran. */
  #threadMs = 0

  constructor({ run, side }: Round) {
    this.#pids = run.testbed.cluster(side).pids
    this.#isKafka = side === 'kafka'
  }

  mark(event: 'start' | 'stop'): void {
    const sign = event === 'start' ? -1 : 1
    this.#totalMs += sign * sum(this.#pids.map(cpuTimeMs))
    this.#threadMs += sign * sum(this.#pids.map(this.#isKafka ? jitTimeMs : mainThreadTimeMs))
  }

  /** `units` is the work done, in GB or in thousands of records. */
  costs(units: number, clientMs: number): Omit<Sample, 'value'> {
    if (units === 0) throw new Error('the round transferred no records')
    const costs = { cpu: this.#totalMs / units, clientCpu: clientMs / units }
    return this.#isKafka
      ? { ...costs, jitPercent: (100 * this.#threadMs) / Math.max(1, this.#totalMs) }
      : { ...costs, eventLoop: this.#threadMs / units }
  }
}

const addresses = ({ run, side }: Round) => run.testbed.cluster(side).addresses

/** Runs compat/clients/go/load, which documents the flags and the protocol. */
async function runFranzGo(round: Round, flags: Record<string, string | number>) {
  const { testbed } = round.run
  const args = Object.entries({
    servers: formatBootstrap(addresses(round)),
    ca: addresses(round)[0]?.security === undefined ? '' : testbed.caFile,
    topic: round.topic,
    duration: `${round.durationMs}ms`,
    bytes: recordBytes,
    ...flags,
  }).map(([name, value]) => `-${name}=${value}`)
  const meter = new CpuMeter(round)
  const client = new Running(await testbed.loadProgram(), args)
  let clientMs = 0
  let report = ''
  const readEvents = async (): Promise<void> => {
    for await (const line of createInterface(must(client.child.stdout, 'stdout'))) {
      if (line === 'start' || line === 'stop') {
        meter.mark(line)
        clientMs += (line === 'start' ? -1 : 1) * cpuTimeMs(must(client.child.pid, 'pid'))
        await client.write('\n')
      } else report = line
    }
  }
  const [{ code, stderr }] = await Promise.all([client.outcome(), readEvents()]).finally(() =>
    client.kill(),
  )
  if (code !== 0) throw new Error(`franz-go failed on ${round.side}: ${stderr}`)
  return { ...(JSON.parse(report) as { records: number; seconds: number }), meter, clientMs }
}

async function measureByteRate(
  round: Round,
  flags: Record<string, string | number>,
): Promise<Sample> {
  const { records, seconds, meter, clientMs } = await runFranzGo(round, flags)
  const bytes = records * recordBytes
  return { value: bytes / 1e6 / seconds, ...meter.costs(bytes / 1e9, clientMs) }
}

const toRecords = (bytes: number): number => Math.ceil(bytes / recordBytes)

export const bulkProduce: Load = round => {
  const records = toRecords(producedBytesMax / addresses(round).length)
  return measureByteRate(round, { mode: 'produce', clients: 3, records })
}

export const syncProduce: Load = async round => {
  const flags = { mode: 'sync', clients: 32, bytes: 300 }
  const { records, seconds, meter, clientMs } = await runFranzGo(round, flags)
  return { value: records / seconds, ...meter.costs(records / 1000, clientMs) }
}

/** A node that cannot use zero-copy falls back to copying, which is another benchmark. */
async function measureConsumers(round: Round, clients: number, records: number): Promise<Sample> {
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

async function runRound(
  run: WorkloadRun,
  side: Side,
  load: Load,
  durationMs: number,
): Promise<Sample> {
  const cluster = run.testbed.cluster(side)
  const topic = await createLoadTopic(cluster)
  const sample = await load({ run, side, topic, durationMs })
  await deleteLoadTopic(cluster, topic)
  return sample
}

/** A rate is too noisy to show when a JVM is warm, so this watches its compiler threads. */
async function warmUp(
  run: WorkloadRun,
  load: Load,
  seconds: { min: number; max: number },
): Promise<void> {
  if (run.isSmoke) return
  for (const side of run.testbed.sides) {
    const startMs = performance.now()
    let elapsedMs = 0
    let warmRounds = 0
    const isCompiling = (): boolean => side === 'kafka' && warmRounds < 2
    while (elapsedMs <= 1000 * (isCompiling() ? seconds.max : seconds.min)) {
      const { value, jitPercent = 0 } = await runRound(run, side, load, warmUpRoundMs)
      warmRounds = jitPercent < warmJitPercent ? warmRounds + 1 : 0
      elapsedMs = performance.now() - startMs
      const jit = side === 'kafka' ? `, JIT ${jitPercent.toFixed(0)}% of CPU time` : ''
      run.log(`  warm-up, ${side}: ${value.toFixed(1)}${jit}`)
    }
    run.result.warmUpSeconds[side] = Math.round(elapsedMs / 1000)
  }
}

export const underLoad =
  (topology: Topology, load: Load, warmUpSecondsMax: number) =>
  async (run: WorkloadRun): Promise<void> => {
    const isReused = await run.testbed.use(topology)
    const { min, max } = isReused ? { min: 0, max: 0 } : coldWarmUpSeconds
    await warmUp(run, load, { min, max: Math.max(max, warmUpSecondsMax) })
    await run.interleave(side => runRound(run, side, load, run.isSmoke ? smokeRoundMs : roundMs))
  }

/** Reads each topic exactly once, because a second read would find the data already verified. */
export async function consumeBacklog(run: WorkloadRun): Promise<void> {
  const { testbed, isSmoke } = run
  const warmUpSeconds = (await testbed.use('single')) ? { min: 0, max: 25 } : coldWarmUpSeconds
  const records = toRecords(isSmoke ? consumedBytes.smoke : backlogBytes / run.rounds)
  const pending: Record<Side, Round[]> = { kafka: [], current: [], release: [] }
  for (const side of testbed.sides) {
    while (pending[side].length < run.rounds) {
      const round = {
        run,
        side,
        topic: await createLoadTopic(testbed.cluster(side)),
        durationMs: 0,
      }
      await runFranzGo(round, { mode: 'fill', records })
      pending[side].push(round)
    }
  }
  if (!isSmoke) {
    // Otherwise the kernel could still be writing this data back during the rounds.
    const flushed = runOk('sync', ['-f', testbed.directory], { timeoutMs: 2 * backlogAgeMs })
    await Promise.all([
      sleep(backlogAgeMs),
      flushed.then(() => warmUp(run, consume(1), warmUpSeconds)),
    ])
  }
  await run.interleave((side, round) =>
    measureConsumers(must(pending[side][round - 1], 'a topic'), 1, records),
  )
  await testbed.stopAll()
}

/**
 * Measures sustained load. The disk takes minutes to write what the page cache absorbs in seconds.
 */
import { runProduce } from 'trimaran/perf'
import type { Address } from './client.ts'
import type { Figure } from './figures.ts'
import { bootstrapOf, partitionCount, withTopic } from './load.ts'
import { loadsOf, recordBytes, stretchCount, stretchMs, type Load } from './loads.ts'
import { withMachinePause } from './machine-pauses.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { pidsOf, processesAt, processorMs } from './processes.ts'
import { besideNote, inRunningTurns, withRunning } from './running.ts'
import { samplesOf, type Turns } from './sides.ts'
import { withEventLoopStall } from './event-loop-stalls.ts'
import { warmUpText } from './warm-up.ts'

/** The records per second of a second, latency-sensitive client. */
const modestRate = 500
/** Retention keeps the disk from filling, and its deletions are a part of such a load. */
const settings = {
  'retention.bytes': String(1024 * 1024 * 1024),
  'segment.bytes': String(256 * 1024 * 1024),
  'file.delete.delay.ms': '1000',
}

interface Round {
  readonly rate: number
  /** The rate of the slowest interval as a fraction of the mean. */
  readonly lowest: number
  readonly modestP99Ms: number
  /** The longest delay of an event loop, or null if the cluster does not report it. */
  readonly standstillMs: number | null
  /** The longest delay of a thread that only sleeps. */
  readonly machinePauseMs: number
  /** The CPU time of all nodes, or null if it is unavailable. */
  readonly cpuMsPerMegabyte: number | null
}

/** Measures what minutes at full load do to the rate, to another client and to the event loops. */
export const sustained: Measurement = {
  name: 'sustained',
  title: 'sustained produce throughput, and latency of a concurrent low-rate client',
  areRunning: true,
  async measure(context) {
    const figures: Figure[] = []
    for (const load of await loadsOf(context)) {
      try {
        // The last and fastest load is the first on the page.
        figures.unshift(...figuresOf(load, await measureLoad(context, load)))
      } catch (error) {
        context.fail(new Error(`${load.name}: ${(error as Error).message}`, { cause: error }))
      }
    }
    return {
      figures,
      settings:
        `Idempotent producers send 1 KiB records to ${partitionCount} partitions (RF 3, ` +
        `acks=all). Rounds of ${(stretchCount * stretchMs) / 1000} s follow each other with no ` +
        `pause for disk writeback. franz-go uses its defaults without compression; the others ` +
        `linger 5 ms and fill 64 KiB batches. kcat's rate includes its process starts. The ` +
        `additional client lingers 5 ms and has its own topic. An event loop stall is the worst ` +
        `delay of a 100 ms timer in a node, rounded up to a power of two if a longer one ` +
        `preceded the round. Machine stalls are measured by a sleeping thread. The load ` +
        `generator first warms up ${warmUpText}.${besideNote(context)}`,
    }
  },
}

function measureLoad(context: BenchContext, load: Load): Promise<Turns<Round>> {
  const rounds = context.rounds(load.usualRounds)
  return withRunning(context, clusters =>
    inRunningTurns(
      clusters,
      rounds,
      async ({ addresses, label }, at) => {
        const round = await measureRound(addresses, load, at)
        context.progress(`${load.name} ${at}/${rounds}${label}: ${told(round)}`)
        return round
      },
      { hasBusyDisk: true },
    ),
  )
}

function figuresOf(load: Load, turns: Turns<Round>): Figure[] {
  const { name: group, headline, ratioMin } = load
  return [
    {
      group,
      name: 'rate',
      ...(headline !== undefined && { headline }),
      unit: 'MB/s',
      ...samplesOf(turns, ({ rate }) => rate),
      must: [],
      ratioMust: { atLeast: ratioMin },
    },
    {
      group,
      name: 'slowest 10 s, relative to the mean',
      unit: 'share',
      ...samplesOf(turns, ({ lowest }) => lowest),
      must: [{ of: 'min', atLeast: 0.7 }],
    },
    {
      group,
      name: `p99 of another client at ${modestRate} records/s`,
      unit: 'ms',
      ...samplesOf(turns, ({ modestP99Ms }) => modestP99Ms),
      must: [],
      ratioMust: { below: 0.5 },
    },
    {
      group,
      name: 'broker CPU time per MB',
      unit: 'ms',
      ...samplesOf(turns, ({ cpuMsPerMegabyte }) => cpuMsPerMegabyte),
      must: [{ of: 'median', below: 20 }],
    },
    {
      group,
      name: 'longest event loop stall',
      unit: 'ms',
      ...samplesOf(turns, ({ standstillMs }) => standstillMs),
      must: [{ of: 'max', below: 100 }],
    },
    {
      group,
      name: 'longest machine stall',
      unit: 'ms',
      ...samplesOf(turns, ({ machinePauseMs }) => machinePauseMs),
      must: [],
    },
  ]
}

const told = ({
  rate,
  lowest,
  modestP99Ms,
  standstillMs,
  machinePauseMs,
  cpuMsPerMegabyte,
}: Round): string =>
  `${rate.toFixed(0)} MB/s, minimum ${(lowest * 100).toFixed(0)} % of that rate; low-rate client p99 ${modestP99Ms.toFixed(0)} ms, longest stall ${standstillMs?.toFixed(0) ?? '?'} ms (machine pause ${machinePauseMs.toFixed(0)} ms), ${cpuMsPerMegabyte?.toFixed(1) ?? '?'} ms of CPU per MB`

async function measureRound(addresses: readonly Address[], load: Load, at: number): Promise<Round> {
  const topic = `sustained-${at}-${process.pid}-${load.name.replaceAll(/\W/g, '')}`
  const modestTopic = `${topic}-modest`
  const pids = pidsOf(await processesAt(addresses))
  const processorTime = (): number => pids?.reduce((sum, pid) => sum + processorMs(pid), 0) ?? 0
  const bothAtOnce = async (): Promise<Omit<Round, 'machinePauseMs'>> => {
    const beforeMs = processorTime()
    const startMs = performance.now()
    const modest = runProduce({
      bootstrapServers: bootstrapOf(addresses),
      topic: modestTopic,
      recordSizeBytes: recordBytes,
      throughput: modestRate,
      lingerMs: 5,
      durationMs: stretchCount * stretchMs,
    })
    const { result: rates, standstillMs } = await withEventLoopStall(addresses, () =>
      load.produce(addresses, topic),
    )
    const usedMs = processorTime() - beforeMs
    const elapsedSeconds = (performance.now() - startMs) / 1000
    const { latency } = await modest
    const rate = rates.reduce((sum, each) => sum + each, 0) / rates.length
    return {
      rate,
      lowest: Math.min(...rates) / rate,
      modestP99Ms: latency.p99Ms,
      standstillMs,
      cpuMsPerMegabyte: pids === null ? null : usedMs / (rate * elapsedSeconds),
    }
  }
  return withTopic(
    addresses,
    topic,
    () => withTopic(addresses, modestTopic, () => withMachinePause(bothAtOnce)),
    settings,
  )
}

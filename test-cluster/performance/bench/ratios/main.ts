/** Runs each job at a base size and at ten times that, and compares what they cost the nodes. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { allocatePorts } from '@trimaran/test-support/ports'
import { TrimaranCluster } from '../cluster.ts'
import { UsageError } from '../options.ts'
import { formatConditions, writeBlock } from '../report.ts'
import { readConditions } from '../results.ts'
import { jobTimeoutMs, type Series } from './job.ts'
import type { Cost } from './meter.ts'
import { connections, groups, keys, producers } from './one-node.ts'
import { partitions } from './partitions.ts'
import { isLinear, ratioMax, ratiosMarkdown, type Row } from './table.ts'

const allSeries = [partitions, keys, groups, producers, connections]
const jobNames = allSeries.flatMap(({ jobs }) => jobs.map(([name]) => name))

/** Avoids idle waits, and avoids fencing a node that other programs delay, which would add work. */
const settings = {
  'group.initial.rebalance.delay.ms': '0',
  'auto.leader.rebalance.enable': 'false',
  'replica.lag.time.max.ms': String(jobTimeoutMs),
  'broker.session.timeout.ms': '60000',
  'controller.quorum.fetch.timeout.ms': '60000',
}

const usage = `Compares the nodes' CPU time and memory for each job at 1× and 10× its base size.

  npm run bench -- --ratios [--only JOB,…] [--scale FACTOR] [--port PORT] [--readme]

  --only JOB,…     Run only these jobs. Valid names:
                   ${jobNames.join(', ')}.
  --scale FACTOR   Multiply the job sizes by FACTOR. Use 0.1 for a quick run.
  --port PORT      First of the ten ports that the nodes use.
  --readme         Run all jobs at full size and update the table in docs/reference/benchmarks.md.

Exits with code 1 if a ratio exceeds ${ratioMax} or a job fails, and 2 on a usage error.
`

interface Options {
  readonly only: readonly string[]
  readonly scale: number
  readonly port: number | undefined
  readonly writesPage: boolean
  readonly help: boolean
}

export function parseRatioOptions(args: readonly string[]): Options {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const
  const options = { ratios: flag, only: text, scale: text, port: text, readme: flag, help: flag }
  try {
    const { values } = parseArgs({ args: [...args], options })
    const only = values.only?.split(',') ?? jobNames
    const unknown = only.find(name => !jobNames.includes(name))
    if (unknown !== undefined)
      throw new Error(`Unknown job "${unknown}". Valid jobs: ${jobNames.join(', ')}.`)
    const scale = Number(values.scale ?? 1)
    if (!(scale > 0 && scale < Infinity))
      throw new Error(`--scale must be a positive number, got "${values.scale}".`)
    const port = values.port === undefined ? undefined : Number(values.port)
    if (port !== undefined && !Number.isInteger(port))
      throw new Error(`--port must be an integer, got "${values.port}".`)
    const { readme = false, help = false } = values
    if (readme && (only !== jobNames || scale !== 1))
      throw new Error('--readme requires a full run and cannot be combined with --only or --scale.')
    return { only, scale, port, writesPage: readme, help }
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error })
  }
}

/** The sizes of a job and of its warm-up, as multiples of the base one. */
interface Run {
  readonly factor: number
  readonly warmUpFactor: number
}

/**
 * The normal size runs twice. Without a warm-up, JIT compilation would understate the CPU time
 * ratio. With one, the job reuses memory freed by the warm-up, and a linear job would have a memory
 * ratio of 9.7 / 0.7 or more.
 */
const runs = {
  baseTime: { factor: 1, warmUpFactor: 0.3 },
  baseMemory: { factor: 1, warmUpFactor: 0 },
  tenfold: { factor: 10, warmUpFactor: 0 },
} satisfies Record<string, Run>

let defaultPort: Promise<number> | undefined

type Log = (text: string) => void

/**
 * Returns the costs of the jobs up to the last chosen one, on a new cluster. There are fewer if a
 * job has failed.
 */
async function measureCosts(
  series: Series,
  { factor, warmUpFactor }: Run,
  { only, scale, port }: Options,
  log: Log,
): Promise<(Cost | null)[]> {
  const count = series.jobs.findLastIndex(([name]) => only.includes(name)) + 1
  const costs: (Cost | null)[] = []
  if (count === 0) return costs
  const sizeOf = (times: number): number => Math.ceil(series.baseSize * scale * times)
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-')))
  const remove = (): void => rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  const cluster = new TrimaranCluster({
    parent: directory,
    nodes: series.nodeCount,
    settings: { ...settings, ...series.settings },
    port: port ?? (await (defaultPort ??= allocatePorts())),
  })
  process.once('exit', remove)
  const label = (): string =>
    `${series.jobs[costs.length]?.[0]} at size ${sizeOf(factor)}${warmUpFactor > 0 ? ', warm' : ''}`
  try {
    await cluster.launch()
    for await (const cost of series.run(cluster, sizeOf(factor), sizeOf(warmUpFactor), only)) {
      if (cost !== null)
        log(`— ${label()}: ${Math.round(cost.cpuTimeMs)} ms, ${Math.round(cost.megabytes)} MB`)
      if (costs.push(cost) === count) break
    }
  } catch (error) {
    log(`— ${label()} failed: ${(error as Error).message}`)
  } finally {
    cluster.destroy()
    remove()
    process.off('exit', remove)
  }
  return costs
}

/** Returns the exit code. */
export async function runRatios(args: readonly string[], root: string, log: Log): Promise<number> {
  const options = parseRatioOptions(args)
  if (options.help) {
    process.stdout.write(usage)
    return 0
  }
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
  // A concurrent request may fail before it is awaited.
  process.on('unhandledRejection', error => log(`    background task failed: ${String(error)}`))
  const conditions = formatConditions(readConditions())
  const rows: Row[] = []
  for (const series of allSeries) {
    const warmCosts = await measureCosts(series, runs.baseTime, options, log)
    const coldCosts = await measureCosts(series, runs.baseMemory, options, log)
    const tenfoldCosts = await measureCosts(series, runs.tenfold, options, log)
    const size = Math.ceil(series.baseSize * options.scale)
    for (const [at, [name, title]] of series.jobs.entries()) {
      const [warm, cold, tenfold] = [warmCosts[at], coldCosts[at], tenfoldCosts[at]]
      if (!warm || !cold || !tenfold || !options.only.includes(name)) continue
      const base = { cpuTimeMs: warm.cpuTimeMs, megabytes: cold.megabytes }
      rows.push({ title, size, base, tenfold })
    }
  }
  const text = `${ratiosMarkdown(rows)}\n\n${conditions}`
  process.stdout.write(`\n${text}\n`)
  const isComplete = rows.length === new Set(options.only).size
  if (options.writesPage && isComplete) {
    const page = join(root, 'docs/reference/benchmarks.md')
    // Missed targets are marked in the terminal only.
    const block = `${ratiosMarkdown(rows).replaceAll(' ✗', '')}\n\n${conditions}`
    writeBlock(page, 'bench-ratios', block)
  }
  return isComplete && rows.every(isLinear) ? 0 : 1
}

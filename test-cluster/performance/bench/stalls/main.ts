/** Measures how long large jobs keep a node's event loop from serving other clients. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { allocatePorts } from '@trimaran/test-support/ports'
import { buildPackage, root } from '../builds.ts'
import { probeEnvironment, type Stalls, watchStalls } from '../bystander/stalls.ts'
import { untilHealthy, withConnection } from '../client.ts'
import { TrimaranCluster } from '../cluster.ts'
import { medianOf } from '../figures.ts'
import { UsageError } from '../options.ts'
import { formatConditions } from '../report.ts'
import { readConditions } from '../results.ts'
import type { Item, Measure } from './item.ts'
import { compaction, shareGroup, transaction } from './partition-items.ts'
import { acls, handshakes } from './security-items.ts'

const items = new Map(
  Object.entries({ transaction, acls, compaction, 'share-group': shareGroup, handshakes }),
)
const roundCount = 3
const stallCpuMsMax = 25

const usage = `Measures the longest event loop stall of large jobs, in CPU time.
Requires Linux and openssl.

  npm run bench -- --stalls [options]

  --only ITEM,…    Measure only these items.
  --package DIR    Measure this built package, such as the generated folder of another checkout.

Items:
${[...items].map(([name, { title }]) => `  ${name.padEnd(16)} ${title}`).join('\n')}

Exits with code 1 if an item fails or its median exceeds ${stallCpuMsMax} ms, and 2 on a usage error.
`

function parseStallOptions(args: string[]) {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const
  const options = { only: text, package: text, stalls: flag, help: flag }
  try {
    const flags = parseArgs({ args, options }).values
    const names = [...items.keys()]
    const only = flags.only?.split(',') ?? names
    const unknown = only.find(name => !items.has(name))
    if (unknown !== undefined)
      throw new Error(`Unknown item "${unknown}". Valid items: ${names.join(', ')}.`)
    return { ...flags, only }
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error })
  }
}

interface Sample extends Stalls {
  readonly durationMs: number
}

async function measureItem(item: Item, main: string, port: number): Promise<Sample[]> {
  const parent = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-')))
  const { settings = {}, security } = (await item.setUp?.(parent)) ?? {}
  const env = probeEnvironment(parent)
  const cluster = new TrimaranCluster({ nodes: 1, port, parent, settings, main, env }, security)
  const samples: Sample[] = []
  const measure: Measure = async work => {
    const stop = await watchStalls(parent, cluster.pids)
    const startMs = performance.now()
    await work()
    samples.push({ durationMs: performance.now() - startMs, ...(await stop()) })
  }
  try {
    await cluster.launch()
    await untilHealthy(cluster.addresses)
    await withConnection(cluster.addresses, async admin => {
      const runRound = await item.prepare({ admin, address: cluster.address(1) })
      for (let round = 0; round < roundCount; round++) await runRound(round, measure)
    })
    return samples
  } finally {
    await cluster.stop()
    rmSync(parent, { recursive: true, force: true, maxRetries: 5 })
  }
}

const tableHead =
  '| job | longest stall (ms of CPU time) | in each round | longest GC pause (ms) | duration (ms) |\n' +
  '| --- | ---: | ---: | ---: | ---: |'

const medianStallMs = (samples: readonly Sample[]): number =>
  medianOf(samples.map(({ stallCpu }) => stallCpu))

function tableRow({ title }: Item, samples: readonly Sample[]): string {
  const cells = [
    title,
    medianStallMs(samples).toFixed(1),
    samples.map(({ stallCpu }) => stallCpu.toFixed(1)).join(', '),
    Math.max(...samples.map(({ gc }) => gc)).toFixed(1),
    Math.round(medianOf(samples.map(({ durationMs }) => durationMs))).toLocaleString('en-US'),
  ]
  return `| ${cells.join(' | ')} |`
}

const print = (text: string): boolean => process.stdout.write(`${text}\n`)

/** Returns the exit code. */
export async function runStalls(args: string[]): Promise<number> {
  const options = parseStallOptions(args)
  if (options.help === true) {
    process.stdout.write(usage)
    return 0
  }
  // The exit handlers stop the node, which is a detached process.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
  const conditions = formatConditions(readConditions())
  const main = resolve(options.package ?? (await buildPackage(root)), 'bin/trimaran')
  const port = await allocatePorts()
  let exitCode = 0
  print(tableHead)
  for (const [name, item] of items) {
    if (!options.only.includes(name)) continue
    try {
      const samples = await measureItem(item, main, port)
      print(tableRow(item, samples))
      if (medianStallMs(samples) > stallCpuMsMax) exitCode = 1
    } catch (error) {
      process.stderr.write(`${name} failed: ${(error as Error).message}\n`)
      exitCode = 1
    }
  }
  print(`\n${conditions}`)
  return exitCode
}

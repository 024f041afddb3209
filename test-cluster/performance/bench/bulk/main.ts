/** Measures the CPU time of each command and library call that handles bulk data. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { allocatePorts } from '@trimaran/test-support/ports'
import { buildPackage, root } from '../builds.ts'
import { medianOf } from '../figures.ts'
import { findKafkaJars, logOption } from '../kafka.ts'
import { UsageError } from '../options.ts'
import { formatConditions, writeBlock } from '../report.ts'
import { readConditions } from '../results.ts'
import { BulkRun, type RunSetup } from './bulk-run.ts'
import { type Item, items } from './items.ts'

const names = [...items.keys()]

/** The most CPU time that an item may take at its usual size, relative to kcat's. */
const targets = new Map([
  ['produce', 1.8],
  ['consume', 3],
  ['consume-json', 2],
])
/** The first round of a command also fills Node's compile cache. */
const targetRounds = 3

const usage = `Measures the CPU time of bulk commands at a usual size and at ten times that.
Requires Linux and kcat.

  npm run bench -- --bulk [options]

  --only ITEM,…    Measure only these items.
  --scale FACTOR   Multiply the sizes by FACTOR. Use 0.1 for a quick run.
  --kafka          Also measure Apache Kafka's tools. Requires Java, and Maven, KAFKA_HOME or
                   TRIMARAN_APACHE_KAFKA.
  --package DIR    Measure this built package, such as the generated folder of another checkout.
  --readme         Run all items with --kafka, and publish them in docs/reference/benchmarks.md.
  --port PORT      First of the five ports that the node and the console use.

Items:
${names.map(name => `  ${name}`).join('\n')}

Exits with code 1 if an item fails or misses its target, and 2 on a usage error.
`

function parseBulkOptions(args: string[]) {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const
  const values = { only: text, scale: text, package: text, port: text }
  const options = { ...values, bulk: flag, kafka: flag, readme: flag, help: flag }
  try {
    const flags = parseArgs({ args, options }).values
    if (flags.readme === true && (flags.only ?? flags.scale ?? flags.package) !== undefined)
      throw new Error('--readme cannot be combined with --only, --scale or --package.')
    const only = flags.only?.split(',') ?? names
    const unknown = only.find(name => !items.has(name))
    if (unknown !== undefined)
      throw new Error(`Unknown item "${unknown}". Valid items: ${names.join(', ')}.`)
    const scale = Number(flags.scale ?? 1)
    if (!(scale > 0 && scale < Infinity))
      throw new Error(`--scale must be a positive number, got "${flags.scale}".`)
    const port = flags.port === undefined ? undefined : Number(flags.port)
    if (port !== undefined && !Number.isInteger(port))
      throw new Error(`--port must be an integer, got "${flags.port}".`)
    return { ...flags, only, scale, port }
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error })
  }
}

interface Sample {
  readonly size: number
  readonly trimaranMs: number
  readonly referenceMs: number | undefined
}

async function measureItem(
  item: Item,
  setup: Omit<RunSetup, 'directory'>,
  hasKafka: boolean,
  rounds: number,
): Promise<Sample> {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-')))
  const remove = (): void => rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  process.once('exit', remove)
  const run = new BulkRun({ ...setup, directory })
  try {
    const { trimaran, reference } = await item.prepare(run)
    const hasReference = reference !== undefined && (item.reference !== 'Kafka' || hasKafka)
    const [times, referenceTimes]: [number[], number[]] = [[], []]
    while (times.length < rounds) {
      times.push(await trimaran())
      if (hasReference) referenceTimes.push(await reference())
    }
    const referenceMs = hasReference ? medianOf(referenceTimes) : undefined
    return { size: setup.size, trimaranMs: medianOf(times), referenceMs }
  } finally {
    await run.stopNode()
    remove()
    process.off('exit', remove)
  }
}

const tableHead =
  '| item | records | CPU seconds | compared with | its CPU seconds | ratio |\n' +
  '| --- | ---: | ---: | --- | ---: | ---: |'

function tableRow(name: string, { reference }: Item, samples: readonly Sample[]): string {
  const cell = (format: (sample: Sample) => string): string => samples.map(format).join(' → ')
  const seconds = (timeMs = 0): string => (timeMs / 1000).toFixed(2)
  const comparison = samples.some(({ referenceMs }) => referenceMs === undefined)
    ? ['', '', '']
    : [
        reference ?? '',
        cell(({ referenceMs }) => seconds(referenceMs)),
        // A time below the clock's resolution is 0.
        cell(({ trimaranMs, referenceMs }) =>
          referenceMs ? (trimaranMs / referenceMs).toFixed(1) : '-',
        ),
      ]
  const sizes = cell(({ size }) => size.toLocaleString('en-US'))
  return `| ${[name, sizes, cell(({ trimaranMs }) => seconds(trimaranMs)), ...comparison].join(' | ')} |`
}

const print = (text: string): boolean => process.stdout.write(`${text}\n`)

/** Returns the exit code. */
export async function runBulk(args: string[]): Promise<number> {
  const options = parseBulkOptions(args)
  if (options.help === true) {
    process.stdout.write(usage)
    return 0
  }
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
  const conditions = formatConditions(readConditions())
  const hasKafka = options.kafka === true || options.readme === true
  const classPath = hasKafka ? join(await findKafkaJars(), '*') : ''
  const setup = {
    packageDirectory: resolve(options.package ?? (await buildPackage(root))),
    port: options.port ?? (await allocatePorts()),
    kafkaTool: ['java', logOption, '-cp', classPath],
  }
  let exitCode = 0
  const [rows, verdicts]: [string[], string[]] = [[], []]
  print(tableHead)
  for (const [name, item] of items) {
    if (!options.only.includes(name)) continue
    const size = Math.ceil(item.size * options.scale)
    try {
      const usual = await measureItem(
        item,
        { ...setup, size },
        hasKafka,
        targets.has(name) ? targetRounds : 1,
      )
      const tenfold = await measureItem(item, { ...setup, size: 10 * size }, hasKafka, 1)
      const row = tableRow(name, item, [usual, tenfold])
      rows.push(row)
      print(row)
      const required = options.scale === 1 ? targets.get(name) : undefined
      if (required === undefined) continue
      const ratio = usual.trimaranMs / (usual.referenceMs ?? NaN)
      const verdict = ratio <= required ? 'met' : 'MISSED'
      verdicts.push(`${name} ÷ kcat: ${ratio.toFixed(2)}, required ≤ ${required}, ${verdict}`)
      if (verdict !== 'met') exitCode = 1
    } catch (error) {
      process.stderr.write(`${name} failed: ${(error as Error).message}\n`)
      exitCode = 1
    }
  }
  print(['', ...verdicts, conditions].join('\n'))
  if (options.readme === true && rows.length < items.size)
    print('Nothing was published, because not every item was measured.')
  else if (options.readme === true) {
    const block = [tableHead, ...rows, '', conditions].join('\n')
    writeBlock(join(root, 'docs/reference/benchmarks.md'), 'bench-bulk', block)
  }
  return exitCode
}

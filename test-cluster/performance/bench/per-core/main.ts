/** Measures how much work a broker does on one core, while the load runs on another. */
import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { must } from '@trimaran/common'
import { allocatePorts } from '@trimaran/test-support/ports'
import { buildPackage, buildRelease, findRelease, root } from '../builds.ts'
import { absent, format, formatRatio, formatSpread, medianOf } from '../figures.ts'
import { installKafka } from '../kafka.ts'
import { UsageError } from '../options.ts'
import type { Side } from '../results.ts'
import { measureBudget, writeProbedPackage } from './budget.ts'
import { type Load, loads } from './loads.ts'
import { defaultTiming, measureLoad, type Sample, type Timing } from './measure.ts'
import { allSides, PinnedServers, portsPerSide } from './servers.ts'

const usage = `Pins a broker to one core and a load of prebuilt requests to another. Requires Linux.
The results are not saved. The main benchmark publishes these loads as the workloads per-core-*.

  npm run bench -- --per-core [options]

  --only LOAD,…        Run these loads. The default is all of them.
  --sides SIDE,…       Measure only these of ${allSides.join(', ')}. The floor is a
                       Node.js server that only appends and responds.
  --kafka              Add Apache Kafka, which is warmed up until it has stopped compiling.
  --release COMMIT|DIR Add the build of a commit or of a checkout, or a copy of generated/.
  --sync               Sync before each acknowledgement, which is Trimaran's default on one machine.
  --override KEY=VALUE Change a setting of the Trimaran nodes. Can be repeated.
  --seconds N          The duration of a round (${defaultTiming.seconds}).
  --warm-up N          The seconds of load on a new process (${defaultTiming.warmUpSeconds}). Further loads get half.
  --rounds N           The number of rounds, in which the sides alternate (${defaultTiming.rounds}).
  --profile DIR        Save a CPU profile of each Trimaran node, from an additional round.
  --budget             Also print the CPU time and the allocations of each layer, for the loads
                       with one node. Trimaran then runs from its sources.
  --port PORT          The first of the ${allSides.length * portsPerSide} ports that the servers use.

Loads:
${loads.map(({ name, title }) => `  ${name.padEnd(20)} ${title}`).join('\n')}

Exits with code 1 if a response is wrong, and 2 on a usage error.
`

function parseList<T extends string>(flag: string, text: string, valid: readonly T[]): T[] {
  const unknown = text.split(',').find(name => !valid.includes(name as T))
  if (unknown === undefined) return text.split(',') as T[]
  throw new Error(`Unknown ${flag} value "${unknown}". Valid values: ${valid.join(', ')}.`)
}

function parsePositive(flag: string, text: string | number): number {
  if (Number(text) > 0 && Number(text) < Infinity) return Number(text)
  throw new Error(`${flag} must be a positive number, got "${text}".`)
}

function parseOverride(text: string): [key: string, value: string] {
  const [, key, value = ''] = /^([^=]+)=(.*)$/.exec(text) ?? []
  if (key === undefined) throw new Error(`--override must be KEY=VALUE, got "${text}".`)
  return [key, value]
}

function parseOptions(args: string[]) {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean', default: false }] as const
  const flags = { 'per-core': flag, kafka: flag, sync: flag, budget: flag, help: flag }
  const texts = { only: text, sides: text, release: text, profile: text, port: text }
  const numbers = { seconds: text, 'warm-up': text, rounds: text }
  const override = { type: 'string', multiple: true } as const
  try {
    const { values } = parseArgs({ args, options: { ...flags, ...texts, ...numbers, override } })
    const { release, kafka, port } = values
    const loadNames = loads.map(({ name }) => name)
    const only = parseList('--only', values.only ?? loadNames.join(), loadNames)
    const available = allSides.filter(
      side => (side !== 'release' || release !== undefined) && (side !== 'kafka' || kafka),
    )
    return {
      loads: loads.filter(({ name }) => only.includes(name)),
      sides: parseList('--sides', values.sides ?? available.join(), available),
      release,
      isSynced: values.sync,
      overrides: Object.fromEntries((values.override ?? []).map(parseOverride)),
      seconds: parsePositive('--seconds', values.seconds ?? defaultTiming.seconds),
      warmUpSeconds: parsePositive('--warm-up', values['warm-up'] ?? defaultTiming.warmUpSeconds),
      rounds: parsePositive('--rounds', values.rounds ?? defaultTiming.rounds),
      profileDirectory: values.profile,
      port: port === undefined ? undefined : parsePositive('--port', port),
      hasBudget: values.budget,
      help: values.help,
    }
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error })
  }
}

async function buildOf(name: string): Promise<string> {
  if (existsSync(join(name, 'main.js')) && existsSync(join(name, 'bin/trimaran')))
    return resolve(name)
  const release = findRelease(name)
  if (release !== null) return buildRelease(release)
  throw new UsageError(`Invalid --release value "${name}": expected a commit, checkout or build.`)
}

function formatTable({ title, unit }: Load, results: ReadonlyMap<string, Sample[]>): string {
  const column = (side: string, key: keyof Sample): number[] =>
    results.get(side)?.map(sample => sample[key]) ?? []
  const rows = [...results.keys()].map(side => [
    side,
    formatSpread(column(side, 'perSecond')),
    formatSpread(column(side, 'processMicros')),
    side === 'kafka' ? absent : formatSpread(column(side, 'loopMicros')),
    format(Math.round(100 * medianOf(column(side, 'loadShare'))), '%'),
    formatRatio(column(side, 'processMicros'), column('current', 'processMicros')),
  ])
  const header = [title, `${unit}/s`, 'CPU µs each', 'event loop', 'load CPU', 'CPU ÷ current']
  const lines = [header, header.map((_, index) => (index === 0 ? '---' : '---:')), ...rows]
  return `${lines.map(cells => `| ${cells.join(' | ')} |`).join('\n')}\n\n`
}

const printsBudget =
  (
    load: Load,
    directory: string | null,
    { cores }: PinnedServers,
  ): NonNullable<Timing['afterRounds']> =>
  async ({ side, servers, samples }, runRound) => {
    if (directory === null || side !== 'current' || load.nodeCount > 1) return
    const pid = must(servers.pids[0], 'the process ID of the node')
    const processMicros = medianOf(samples.map(sample => sample.processMicros))
    process.stdout.write(
      await measureBudget(load, { pid, directory, cores, processMicros }, runRound),
    )
  }

export async function runPerCore(args: string[]): Promise<number> {
  const options = parseOptions(args)
  if (options.help) {
    process.stdout.write(usage)
    return 0
  }
  const { sides, release, isSynced, overrides } = options
  const port = options.port ?? (await allocatePorts())
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-')))
  const interrupted = Promise.withResolvers<never>()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.once(signal, () => interrupted.reject(new Error(`interrupted by ${signal}`)))
  let pinned: PinnedServers | undefined
  try {
    const packages = new Map<Side, string>()
    const probed = options.hasBudget ? writeProbedPackage(join(directory, 'probed')) : null
    if (sides.includes('current')) packages.set('current', probed ?? (await buildPackage(root)))
    if (sides.includes('release') && release !== undefined)
      packages.set('release', await buildOf(release))
    const kafka = sides.includes('kafka') ? await installKafka(directory, port) : null
    pinned = new PinnedServers({ directory, port, packages, kafka, isSynced, overrides })
    for (const load of options.loads) {
      const afterRounds = printsBudget(load, probed, pinned)
      const measuring = measureLoad(load, pinned, sides, { ...options, afterRounds })
      const runs = await Promise.race([measuring, interrupted.promise])
      process.stdout.write(formatTable(load, new Map(runs.map(run => [run.side, run.samples]))))
    }
    return 0
  } finally {
    await pinned?.stop()
    rmSync(directory, { recursive: true, force: true })
  }
}

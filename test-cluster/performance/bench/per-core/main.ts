/** Measures how much work a broker does on one core, while the load runs on another. */
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { must } from '@trimaran/common'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../../support/run.ts'
import { buildPackage, buildRelease, findRelease, root } from '../builds.ts'
import { absent, format, formatRatio, formatSpread, medianOf } from '../figures.ts'
import { installKafka } from '../kafka.ts'
import { UsageError } from '../options.ts'
import { type Load, loads } from './loads.ts'
import { measureLoad, type Sample } from './measure.ts'
import {
  floorServer,
  kafkaServers,
  portsPerSide,
  type ServerOptions,
  type Servers,
  trimaranServers,
} from './servers.ts'

const allSides = ['current', 'release', 'kafka', 'floor']

const usage = `Pins a broker to one core and a load of prebuilt requests to another. Requires Linux.

  npm run bench -- --per-core [options]

  --only LOAD,…        Run these loads. The default is all of them.
  --sides SIDE,…       Measure only these of ${allSides.join(', ')}. The floor is a
                       Node.js server that only appends and responds.
  --kafka              Add Apache Kafka, which is warmed up until it has stopped compiling.
  --release COMMIT|DIR Add the build of a commit or of a checkout, or a copy of generated/.
  --sync               Sync before each acknowledgement, which is Trimaran's default on one machine.
  --override KEY=VALUE Change a setting of the Trimaran nodes. Can be repeated.
  --seconds N          The duration of a round (5).
  --warm-up N          The seconds of load before the first round (10).
  --rounds N           The number of rounds, in which the sides alternate (3).
  --profile DIR        Save a CPU profile of each Trimaran node, from an additional round.
  --port PORT          The first of the ${allSides.length * portsPerSide} ports that the servers use.

Loads:
${loads.map(({ name, title }) => `  ${name.padEnd(20)} ${title}`).join('\n')}

Exits with code 1 if a response is wrong, and 2 on a usage error.
`

function parseList(flag: string, text: string, valid: readonly string[]): string[] {
  const unknown = text.split(',').find(name => !valid.includes(name))
  if (unknown === undefined) return text.split(',')
  throw new Error(`Unknown ${flag} value "${unknown}". Valid values: ${valid.join(', ')}.`)
}

function parsePositive(flag: string, text: string): number {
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
  const flags = { 'per-core': flag, kafka: flag, sync: flag, help: flag }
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
      seconds: parsePositive('--seconds', values.seconds ?? '5'),
      warmUpSeconds: parsePositive('--warm-up', values['warm-up'] ?? '10'),
      rounds: parsePositive('--rounds', values.rounds ?? '3'),
      profileDirectory: values.profile,
      port: port === undefined ? undefined : parsePositive('--port', port),
      help: values.help,
    }
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error })
  }
}

/** Returns the first and the last core that this process may use. */
function chooseCores(): { readonly loadCore: number; readonly brokerCore: number } {
  const status = readFileSync('/proc/self/status', 'utf8')
  const cores = /^Cpus_allowed_list:\s*(.+)$/m.exec(status)?.[1]?.split(/[,-]/) ?? []
  if (cores.length < 2) throw new Error('the per-core benchmark needs two cores')
  return { loadCore: Number(cores[0]), brokerCore: Number(cores.at(-1)) }
}

async function buildOf(name: string): Promise<string> {
  if (existsSync(join(name, 'main.js')) && existsSync(join(name, 'bin/trimaran')))
    return resolve(name)
  const release = findRelease(name)
  if (release !== null) return buildRelease(release)
  throw new UsageError(`Invalid --release value "${name}": expected a commit, checkout or build.`)
}

type ServersOf = (load: Load, options: ServerOptions) => Servers

async function prepareSide(
  side: string,
  { release, overrides }: ReturnType<typeof parseOptions>,
  parent: string,
  port: number,
): Promise<ServersOf> {
  if (side === 'floor') return (_, options) => floorServer(options)
  if (side === 'kafka') {
    const kafka = await installKafka(parent, port)
    return (_, options) => kafkaServers(kafka, options)
  }
  const built = await (side === 'current'
    ? buildPackage(root)
    : buildOf(must(release, 'a release')))
  return (load, options) => trimaranServers(built, options, { ...load.settings, ...overrides })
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
  const header = [title, `${unit}/s`, `CPU µs/${unit}`, 'event loop', 'load CPU', 'CPU ÷ current']
  const lines = [header, header.map((_, index) => (index === 0 ? '---' : '---:')), ...rows]
  return `${lines.map(cells => `| ${cells.join(' | ')} |`).join('\n')}\n\n`
}

export async function runPerCore(args: string[]): Promise<number> {
  const options = parseOptions(args)
  if (options.help) {
    process.stdout.write(usage)
    return 0
  }
  const { loadCore, brokerCore: core } = chooseCores()
  const firstPort = options.port ?? (await allocatePorts())
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-')))
  const interrupted = Promise.withResolvers<never>()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.once(signal, () => interrupted.reject(new Error(`interrupted by ${signal}`)))
  const remove = (path: string): void => rmSync(path, { recursive: true, force: true })
  try {
    const factories = new Map<string, ServersOf>()
    for (const side of options.sides)
      factories.set(side, await prepareSide(side, options, directory, firstPort))
    await runOk('taskset', ['--all-tasks', '-cp', String(loadCore), String(process.pid)])
    for (const load of options.loads) {
      const parent = mkdtempSync(join(directory, 'load-'))
      const shared = { nodeCount: load.nodeCount, core, parent, isSynced: options.isSynced }
      const sides = new Map<string, Servers>()
      for (const [side, serversOf] of factories) {
        const port = firstPort + allSides.indexOf(side) * portsPerSide
        if (side !== 'floor' || load.hasFloor) sides.set(side, serversOf(load, { ...shared, port }))
      }
      try {
        const results = await Promise.race([measureLoad(load, sides, options), interrupted.promise])
        process.stdout.write(formatTable(load, results))
      } finally {
        await Promise.all([...sides.values()].map(servers => servers.stop()))
        remove(parent)
      }
    }
    return 0
  } finally {
    remove(directory)
  }
}

import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { Address } from './client.ts'

export interface BenchOptions {
  /** The measurements to run, or empty for a full run. */
  readonly only: readonly string[]
  /** False to report the saved samples without measuring. */
  readonly isMeasuring: boolean
  /** True if the measurements go into the saved samples of an earlier run. */
  readonly isRepeat: boolean
  /** The file of the samples, or null if they are not saved. */
  readonly samples: string | null
  readonly rounds: Rounds
  /** The brokers of a comparison cluster to measure in the same run, or null. */
  readonly beside: readonly Address[] | null
  /**
   * A shell command that starts, stops and kills the comparison cluster's nodes, or null if that
   * cluster is managed externally.
   */
  readonly besideControl: string | null
  /** The comparison cluster's software, for the report, or null if not given. */
  readonly besideName: string | null
  /**
   * The commit or the checkout of an earlier release to measure in the same run, or null if there
   * is none.
   */
  readonly release: string | null
  /** A shell command that runs kafka-producer-perf-test; null means that there is none. */
  readonly perfTest: string | null
  /** The loads of `sustained`. */
  readonly loads: readonly LoadName[]
  readonly json: boolean
  readonly writesPages: boolean
  readonly help: boolean
}

export const loadNames = ['franz-go', 'apache', 'kcat', 'perf'] as const
export type LoadName = (typeof loadNames)[number]

/** Overrides for each measurement's default number of rounds. */
export interface Rounds {
  readonly ofAll: number | null
  /** The rounds of single measurements by name. They override `ofAll`. */
  readonly of: ReadonlyMap<string, number>
}

/** Git ignores this file. */
const usualSamples = join(import.meta.dirname, 'samples.json')

export class UsageError extends Error {
  override readonly name = 'UsageError'
}

export function parseOptions(args: readonly string[], names: readonly string[]): BenchOptions {
  const { values } = parse(args)
  const only = namesFrom(values.only, names)
  const again = namesFrom(values.again, names)
  const { readme = false, pages = false } = values
  if (only.length > 0 && (readme || again.length > 0))
    throw new UsageError(
      '--only cannot be combined with --readme or --again. Use --again to repeat part of a run.',
    )
  if (pages && (readme || only.length > 0 || again.length > 0))
    throw new UsageError('--pages cannot be combined with --readme, --only or --again.')
  if (pages && values.release !== undefined)
    throw new UsageError('--pages cannot be combined with --release.')
  const besideControl = values['beside-control'] ?? null
  if (besideControl !== null && values.beside === undefined)
    throw new UsageError(
      '--beside-control requires --beside HOST:PORT,… with the broker addresses.',
    )
  if (besideControl?.trim() === '')
    throw new UsageError('--beside-control requires a non-empty shell command.')
  return {
    only: [...only, ...again],
    isMeasuring: !pages,
    isRepeat: again.length > 0,
    samples: values.samples ?? (readme || pages || again.length > 0 ? usualSamples : null),
    rounds: roundsFrom(values.rounds, names),
    beside: values.beside === undefined ? null : values.beside.split(',').map(addressOf),
    besideControl,
    besideName: values['beside-name'] ?? null,
    release: values.release ?? null,
    perfTest: values['perf-test'] ?? null,
    loads: values.loads?.split(',').map(loadNamed) ?? loadNames,
    json: values.json ?? false,
    writesPages: readme || pages,
    help: values.help ?? false,
  }
}

/** Parses an option that lists measurements. If present, it must name at least one. */
function namesFrom(lists: readonly string[] | undefined, names: readonly string[]): string[] {
  const named = (lists ?? []).flatMap(list => list.split(','))
  for (const name of named) assertMeasured(name, names)
  return named
}

function loadNamed(name: string): LoadName {
  const known = loadNames.find(each => each === name)
  if (known !== undefined) return known
  throw new UsageError(`Unknown load "${name}" in --loads. Valid loads: ${loadNames.join(', ')}.`)
}

function assertMeasured(name: string, names: readonly string[]): void {
  if (names.includes(name)) return
  throw new UsageError(`Unknown measurement "${name}". Valid measurements: ${names.join(', ')}.`)
}

/** Parses a list of `N` and `NAME=N`. */
function roundsFrom(text: string | undefined, names: readonly string[]): Rounds {
  let ofAll: number | null = null
  const of = new Map<string, number>()
  for (const part of text?.split(',') ?? []) {
    const [, name, count] = /^(?:([^=]+)=)?(\d+)$/.exec(part.trim()) ?? []
    if (count === undefined || Number(count) < 1) {
      throw new UsageError(
        `Invalid --rounds value "${part}": expected N or NAME=N, where N is a positive integer.`,
      )
    }
    if (name === undefined) ofAll = Number(count)
    else {
      assertMeasured(name, names)
      of.set(name, Number(count))
    }
  }
  return { ofAll, of }
}

function addressOf(text: string): Address {
  const [, host = '', port = ''] = /^(.+):(\d{1,5})$/.exec(text.trim()) ?? []
  if (host === '' || Number(port) > 65_535)
    throw new UsageError(`Invalid --beside address "${text}": expected HOST:PORT.`)
  return { host, port: Number(port) }
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        only: { type: 'string', multiple: true },
        again: { type: 'string', multiple: true },
        samples: { type: 'string' },
        rounds: { type: 'string' },
        beside: { type: 'string' },
        'beside-control': { type: 'string' },
        'beside-name': { type: 'string' },
        release: { type: 'string' },
        'perf-test': { type: 'string' },
        loads: { type: 'string' },
        json: { type: 'boolean' },
        readme: { type: 'boolean' },
        pages: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    })
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error })
  }
}

export function usage(
  measurements: readonly {
    readonly name: string
    readonly title: string
    readonly isOnDemand?: boolean
  }[],
): string {
  const width = Math.max(...measurements.map(({ name }) => name.length))
  return `Starts a Trimaran cluster and benchmarks it as an external client, using the Kafka protocol.

  node test-cluster/bench/main.ts [--only NAME,…] [--rounds N,NAME=N,…] [--loads NAME,…]
      [--beside HOST:PORT,… [--beside-control COMMAND]] [--beside-name TEXT]
      [--release COMMIT|FOLDER] [--perf-test COMMAND] [--json]
      [--readme] [--again NAME,…] [--pages] [--samples FILE]

  --only NAME,…    Run only these measurements. The default is all except those marked *.
  --loads NAME,…   Load generators for "sustained": ${loadNames.join(', ')}.
  --rounds N,NAME=N,…
                   Override the number of rounds: N for all measurements, NAME=N for one.
  --beside HOST:PORT,…
                   Compare with another Kafka cluster; list all of its brokers. Rounds alternate
                   between the clusters with the same client and load, and the report shows the
                   ratio of the medians. Broker processes are identified by their ports.
  --beside-control COMMAND
                   Shell command that controls the comparison cluster. One of these actions
                   replaces {}, or is appended if the command has no {}:
                     up              start all nodes, creating missing data directories, and
                                     return when they are listening
                     up --nodes 1    start only the first node, as a single-node cluster
                     … --set K=V     after either form of up, add a setting to every node
                     down --wipe     stop all nodes and delete their data
                     kill N          send SIGKILL to node N
                     start N         restart node N
                   With this option, startup, memory and failover are measured on both clusters,
                   and one is stopped while the other is measured. The comparison cluster must have
                   no topics, and is stopped and wiped afterward. Without this option, it must
                   already be running, and those measurements cover only Trimaran.
  --beside-name TEXT
                   Name of the comparison software in the report, such as 'Apache Kafka 4.3.1'.
  --release COMMIT|FOLDER
                   Install an earlier release from a commit of this clone or a checkout, and
                   compare with it in alternating rounds. Applies to start, failover, memory,
                   throughput, and the synchronous produce rows of awaited and single-node.
  --perf-test COMMAND
                   Command that runs kafka-producer-perf-test, to cross-check produce throughput.
                   kcat is also used if it is installed.
  --json           Print one JSON document with every sample instead of the table.
  --readme         Do a full run, save its samples, and update docs/reference/benchmarks.md and
                   README.md. Takes about 22 minutes, or 55 with --beside and --release.
  --again NAME,…   Rerun these measurements and update the saved samples, which must come from the
                   same commit and machine.
  --pages          Update both pages from the saved samples without measuring.
  --samples FILE   Save samples to FILE after each measurement. With --readme, --again or --pages,
                   the default is test-cluster/bench/samples.json. A new run keeps the previous
                   samples as FILE.old.
  --ratios         Run the scaling benchmark for CPU time and memory instead; see --ratios --help.

Measurements:
${measurements.map(({ name, title, isOnDemand = false }) => `  ${name.padEnd(width)} ${isOnDemand ? '*' : ' '} ${title}`).join('\n')}

Examples:
  $ npm run bench
  $ npm run bench -- --only failover --rounds 5
  $ npm run bench -- --rounds 1,hostile=3
  $ npm run bench -- --only awaited,memory --release HEAD~10
  $ npm run bench -- --readme --again latency
  $ npm run bench -- --only throughput --beside localhost:19092,localhost:19093,localhost:19094
  $ npm run bench -- --beside localhost:19092,localhost:19093,localhost:19094 \\
      --beside-control './my-kafka.sh {}'
  $ node test-cluster/bench/main.ts --only start,in-process --json | jq .measurements

Uses ports 25000–27999 and a temporary directory, which is removed on exit.
Exits with code 1 if a measurement fails or misses its target, and 2 on a usage error.
`
}

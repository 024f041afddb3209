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
      '--only begins a run of its own. --readme takes a whole run, and --again repeats a part of it.',
    )
  if (pages && (readme || only.length > 0 || again.length > 0))
    throw new UsageError(
      '--pages measures nothing, so it goes without --readme, --only and --again.',
    )
  if (pages && values.release !== undefined)
    throw new UsageError('--pages measures nothing, so it goes without --release.')
  const besideControl = values['beside-control'] ?? null
  if (besideControl !== null && values.beside === undefined)
    throw new UsageError(
      '--beside-control needs --beside HOST:PORT,…: where its nodes listen once they are up.',
    )
  if (besideControl?.trim() === '')
    throw new UsageError('--beside-control takes a shell command, and it is empty.')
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
  throw new UsageError(
    `--loads takes some of ${loadNames.join(', ')}, and "${name}" is none of them.`,
  )
}

function assertMeasured(name: string, names: readonly string[]): void {
  if (names.includes(name)) return
  throw new UsageError(`There is no measurement "${name}"; there are ${names.join(', ')}.`)
}

/** Parses a list of `N` and `NAME=N`. */
function roundsFrom(text: string | undefined, names: readonly string[]): Rounds {
  let ofAll: number | null = null
  const of = new Map<string, number>()
  for (const part of text?.split(',') ?? []) {
    const [, name, count] = /^(?:([^=]+)=)?(\d+)$/.exec(part.trim()) ?? []
    if (count === undefined || Number(count) < 1) {
      throw new UsageError(
        `--rounds takes N or NAME=N, whole numbers of at least 1, and "${part}" is neither.`,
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
    throw new UsageError(`--beside takes HOST:PORT,…, and "${text}" is not of that form.`)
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
  return `Measures Trimaran from outside, over its own raw Kafka connections, on a cluster that it starts itself.

  node test-cluster/bench/main.ts [--only NAME,…] [--rounds N,NAME=N,…] [--beside HOST:PORT,… [--beside-control COMMAND]]
                           [--beside-name TEXT] [--release COMMIT|FOLDER] [--perf-test COMMAND] [--loads NAME,…] [--json]
                           [--readme] [--again NAME,…] [--pages] [--samples FILE]

  --only NAME,…    these measurements instead of a whole run, which leaves out those with a *
  --loads NAME,…   some of the loads of sustained: ${loadNames.join(', ')}
  --rounds N,NAME=N,…
                   instead of each measurement's own number of rounds; N of all, NAME=N of one
  --beside HOST:PORT,…
                   another Kafka cluster, every one of its brokers: measured in turns with ours, with the same client and
                   load, and printed with the ratio of the medians. Its processes are found by their ports
  --beside-control COMMAND
                   how that cluster is started and stopped: a shell command in which {} is replaced by one of
                     up              starts all nodes and returns when they listen, on empty directories if there are none
                     up --nodes 1    the same with only the first node, as a cluster of its own
                     … --set K=V     after either, adds a setting to every node
                     down --wipe     stops all nodes and removes their data
                     kill N, start N SIGKILL to node N, start it again
                   (without {} they go to the end). With it start, memory and fail-over are measured on both, and one
                   cluster is down while the other is measured. It is left stopped and wiped; one that holds topics at
                   the beginning is refused. Without it the cluster has to run, and those figures are ours alone
  --beside-name TEXT
                   the software of that cluster, as the conditions name it: 'Apache Kafka 4.3.1'
  --release COMMIT|FOLDER
                   an earlier release, as a commit of this clone or a checkout: installed, and measured in turns with
                   ours in start, failover, memory, throughput and the awaited records of awaited and single-node
  --perf-test COMMAND
                   how kafka-producer-perf-test is called here, for a second opinion on produce; kcat gives another if it
                   is installed
  --json           one JSON document instead of the table, with every sample
  --readme         a whole run that saves its samples and rewrites the figures of docs/reference/benchmarks.md and README.md
                   (about 22 minutes, with --beside and --release 55)
  --again NAME,…   repeats these measurements into the saved samples, which must be of this commit and machine
  --pages          rewrites the two pages from the saved samples, and measures nothing
  --samples FILE   where samples are saved after each measurement (test-cluster/bench/samples.json for the three
                   options above); a new run keeps those of the last one as FILE.old
  --ratios         another benchmark: how time and memory grow with the job; see --ratios --help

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

Ports 25000–27999 and a directory in the system's temporary folder are used and given back.
Ends with 1 if a figure is not what it must be, with 2 if it was called wrongly.
`
}

import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { findRelease } from './builds.ts'
import { workloads } from './workloads.ts'

export class UsageError extends Error {
  override readonly name = 'UsageError'
}

export const usage = `Builds the package and benchmarks it over the Kafka protocol. Requires Linux and Go.

  npm run bench -- [options]

  --only NAME,…        Run these workloads. The default is all except those marked *.
                       per-core, bystander, replicated-bystander and large-bystander each select
                       all workloads whose names start with them.
  --kafka              Compare with Apache Kafka. Requires Java, and Maven, KAFKA_HOME or
                       TRIMARAN_APACHE_KAFKA.
  --release COMMIT|DIR Compare with the build of a commit, which is cached, or of a checkout.
                       Without --only, this applies to startup, failover, memory and bystander.
  --rounds N,NAME=N,…  Set the number of rounds for all workloads, or for one. N alone does not
                       apply to long-produce.
  --smoke              Run one short round without a warm-up, to test the setup.
  --profile DIR        Save a CPU profile of each node after the rounds of a bystander workload.
  --json               Print every sample as JSON instead of the table.
  --samples FILE       Save the results after each workload, and keep the previous file as
                       FILE.old. Without --only and --smoke, the default is
                       test-cluster/performance/bench/samples.json.
  --again NAME,…       Repeat these workloads and update the saved results.
  --pages              Publish the saved results in docs/reference/benchmarks.md and README.md.
  --readme             Run with --kafka, and then publish.
  --disks              Run the benchmark of multiple log directories instead.
  --hung-follower      Measure acks=1 latency while a follower's disk hangs instead.
  --mirror             Compare trimaran mirror with MirrorMaker 2 instead. Accepts --smoke and
                       --release.
  --client-rates       Measure the cost of recording client rates instead.
  --registry           Run the benchmark of the schema registry instead.
  --schema-validation  Run the benchmark of schema ID validation instead.
  --apply              Run the benchmark of trimaran diff and apply instead.
  --rest-proxy         Run the benchmark of producing over HTTP instead.
  --scrub              Run the benchmark of the scrubber and trimaran verify instead.
  --network            Run the benchmark of slow and faulty links instead; see --network --help.
  --per-core           Run the per-core loads with other settings; see --per-core --help.
  --tiering            Run the benchmark of tiered storage instead; see --tiering --help.
  --bulk               Measure the CPU time of bulk commands instead; see --bulk --help.
  --console            Measure the web console's screens instead; see --console --help.
  --stalls             Measure the event loop stalls of large jobs instead; see --stalls --help.
  --ratios             Run the scalability benchmark instead; see --ratios --help.

Workloads:
${workloads.map(({ name, title, isOptional }) => `  ${name.padEnd(32)} ${isOptional ? '*' : ' '} ${title}`).join('\n')}

Exits with code 1 if a measured workload fails or misses a target, and 2 on a usage error.
`

function resolveName(name: string): string[] {
  const matches = workloads.filter(workload => workload.name === name || workload.suite === name)
  if (matches.length === 0) throw new UsageError(`Unknown workload "${name}".`)
  return matches.map(workload => workload.name)
}

/** Returns the rounds by workload name. The key of the value for all workloads is null. */
function parseRounds(text: string | undefined): Map<string | null, number> {
  const rounds = new Map<string | null, number>()
  for (const part of text?.split(',') ?? []) {
    const [, name, count] = /^(?:([^=]+)=)?(\d+)$/.exec(part.trim()) ?? []
    if (!(Number(count) >= 1))
      throw new UsageError(`Invalid --rounds value "${part}": expected N or NAME=N, with N ≥ 1.`)
    for (const key of name === undefined ? [null] : resolveName(name))
      rounds.set(key, Number(count))
  }
  return rounds
}

function parseFlags(args: string[]) {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean', default: false }] as const
  const list = { type: 'string', multiple: true } as const
  const options = {
    only: list,
    again: list,
    samples: text,
    rounds: text,
    profile: text,
    release: text,
    kafka: flag,
    smoke: flag,
    json: flag,
    readme: flag,
    pages: flag,
    help: { ...flag, short: 'h' },
  }
  try {
    return parseArgs({ args, options }).values
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error })
  }
}

export type Options = ReturnType<typeof parseOptions>

export function parseOptions(args: string[]) {
  const flags = parseFlags(args)
  const { only, again, readme, pages, smoke } = flags
  if (only && (readme || again))
    throw new UsageError('--only cannot be combined with --readme or --again.')
  if (pages && (readme || only || again || flags.release !== undefined))
    throw new UsageError('--pages cannot be combined with --readme, --only, --again or --release.')
  if (smoke && (readme || pages)) throw new UsageError('A --smoke run cannot be published.')
  const release = flags.release === undefined ? null : findRelease(flags.release)
  if (flags.release !== undefined && release === null)
    throw new UsageError(
      `Invalid --release value "${flags.release}": expected a Trimaran checkout or a commit. ` +
        'In a shallow clone, run git fetch --unshallow.',
    )
  const names = (only ?? again)?.flatMap(list => list.split(',')).flatMap(name => resolveName(name))
  const isSavedByDefault = again !== undefined || (only === undefined && !smoke)
  return {
    workloads: workloads.filter(({ name, isOptional }) => names?.includes(name) ?? !isOptional),
    rounds: parseRounds(flags.rounds),
    samples: flags.samples ?? (isSavedByDefault ? join(import.meta.dirname, 'samples.json') : null),
    release,
    profileDirectory: flags.profile,
    hasKafka: flags.kafka || readme,
    isSmoke: smoke,
    isFullRun: only === undefined,
    isRepeat: again !== undefined,
    isMeasuring: !pages,
    isPublishing: readme || pages,
    json: flags.json,
    help: flags.help,
  }
}

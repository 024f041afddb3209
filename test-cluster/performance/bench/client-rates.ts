/**
 * Measures the cost of recording client rates. One node runs a copy of the built package in which a
 * signal turns the recording off and on. Separate processes would add their own differences,
 * such as in the compiled code, to that small cost.
 */
import {
  cpSync,
  globSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { must } from '@trimaran/common'
import { allocatePorts } from '@trimaran/test-support/ports'
import { buildPackage, root } from './builds.ts'
import { medianOf } from './figures.ts'
import { UsageError } from './options.ts'
import { loads } from './per-core/loads.ts'
import { measureLoad, type Sample } from './per-core/measure.ts'
import { PinnedServers } from './per-core/servers.ts'
import type { Side } from './results.ts'

const ratioMin = 0.97
/** The smallest requests, for which recording is the largest part of the work. */
const defaultLoad = 'writers'
const warmUpSeconds = 10
const roundSeconds = 0.2
const pairCount = 100
/** It ends a process that has no handler, so a copy without the switch cannot pass. */
const toggleSignal = 'SIGUSR2'

const usage = `Measures produce with client rates recorded, divided by without. Requires Linux.

  npm run bench -- --client-rates [--only LOAD]

  --only LOAD   A produce load of --per-core, such as partitions-5000 (${defaultLoad}).

Exits with code 1 if the ratio is below ${ratioMin}.
`

/** The product has no setting for this, so the switch is added to the copy's code. */
function copyWithSwitch(built: string, directory: string): string {
  const copy = join(directory, 'generated')
  cpSync(built, copy, { recursive: true })
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'))
  const method = /^\s*recordProduce\([^)]*\) \{/m
  const hasMethod = (path: string): boolean => method.test(readFileSync(path, 'utf8'))
  const file = must(globSync(join(copy, '**/*.js')).find(hasMethod), 'the method recordProduce')
  const code = readFileSync(file, 'utf8')
  writeFileSync(
    file,
    `${code.replace(method, '$& if (isRecordingOff) return;')}
    var isRecordingOff = false;
    process.on('${toggleSignal}', () => { isRecordingOff = !isRecordingOff });`,
  )
  return copy
}

interface Pair {
  readonly recorded: Sample
  readonly unrecorded: Sample
}

/** Each order is used in half of the pairs, which cancels a drift of the machine's speed. */
async function measurePairs(pid: number, runRound: (seconds: number) => Promise<Sample>) {
  const pairs: Pair[] = []
  for (let isRecording = true; pairs.length < pairCount; isRecording = !isRecording) {
    const first = await runRound(roundSeconds)
    process.kill(pid, toggleSignal)
    const second = await runRound(roundSeconds)
    const [recorded, unrecorded] = isRecording ? [first, second] : [second, first]
    pairs.push({ recorded, unrecorded })
  }
  return pairs
}

function parseOptions(args: string[]) {
  const [flag, only] = [{ type: 'boolean' }, { type: 'string', default: defaultLoad }] as const
  try {
    const { values } = parseArgs({ args, options: { 'client-rates': flag, help: flag, only } })
    const load = loads.find(({ name }) => name === values.only)
    if (load?.nodeCount !== 1) throw new Error(`"${values.only}" is not a load with one node.`)
    return { load, help: values.help === true }
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error })
  }
}

export async function runClientRates(args: string[]): Promise<number> {
  const { load, help } = parseOptions(args)
  if (help) {
    process.stdout.write(usage)
    return 0
  }
  const built = await buildPackage(root)
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-')))
  const interrupted = Promise.withResolvers<never>()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.once(signal, () => interrupted.reject(new Error(`interrupted by ${signal}`)))
  let pinned: PinnedServers | undefined
  try {
    const packages = new Map<Side, string>([['current', copyWithSwitch(built, directory)]])
    const setup = { directory, port: await allocatePorts(), packages }
    pinned = new PinnedServers({ ...setup, kafka: null, isSynced: false, overrides: {} })
    let pairs: Pair[] = []
    const measuring = measureLoad(load, pinned, ['current'], {
      warmUpSeconds,
      seconds: roundSeconds,
      rounds: 0,
      async afterRounds({ servers }, runRound) {
        pairs = await measurePairs(must(servers.pids[0], 'the process ID of the node'), runRound)
      },
    })
    await Promise.race([measuring, interrupted.promise])
    const ratioOf = (key: keyof Sample): number =>
      medianOf(pairs.map(({ recorded, unrecorded }) => recorded[key] / unrecorded[key]))
    const rateOf = (side: keyof Pair): string =>
      `${Math.round(medianOf(pairs.map(pair => pair[side].perSecond)))} ${load.unit}/s`
    process.stdout.write(
      `${load.title}: ${rateOf('recorded')} with client rates, ${rateOf('unrecorded')} without\n` +
        `Rate with ÷ without: ${ratioOf('perSecond').toFixed(3)} (target: at least ${ratioMin})\n` +
        `CPU time with ÷ without: ${ratioOf('processMicros').toFixed(3)}\n`,
    )
    return ratioOf('perSecond') >= ratioMin ? 0 : 1
  } finally {
    await pinned?.stop()
    rmSync(directory, { recursive: true, force: true })
  }
}

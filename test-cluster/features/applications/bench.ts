/** Compares the duration of fault sweeps with that of a release. `--help` lists the options. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Command, Option } from 'commander'
import {
  buildPackage,
  buildRelease,
  cacheDirectory,
  findRelease,
  root,
} from '../../performance/bench/builds.ts'
import { absent, format, medianOf } from '../../performance/bench/figures.ts'
import { markdownTable, writeBlock } from '../../performance/bench/report.ts'
import { readConditions } from '../../performance/bench/results.ts'
import { createProject, sweeps } from './bench-sweeps.ts'

/** The elapsed seconds of each sweep. */
type Times = Record<string, number>

const page = 'docs/reference/benchmarks.md'
const names = Object.keys(sweeps)
const command = new Command('node test-cluster/features/applications/bench.ts')
  .option('--release <commit>', 'the commit or checkout to compare with', '0a70170')
  .addOption(new Option('--only <rows...>', 'the rows to measure').choices(names))
  .addOption(new Option('--side <side>', 'measure only one side').choices(['release', 'current']))
  .option('--reuse', "use the release's saved times, and measure only those that are missing")
  .addOption(new Option('--publish', `write the figures to ${page}`).conflicts(['only', 'side']))
  .parse()
const options = command.opts()
const selected: string[] = options.only ?? names
const release =
  findRelease(options.release) ?? command.error(`${options.release} is not a checkout or a commit`)
const conditions = readConditions()
const savedPath = join(cacheDirectory, `sweep-times-${release.commit}.json`)
const divisorOf = (name: string): string => sweeps[name].comparedWith ?? name

/** Times from another machine or Node version are not comparable. */
function loadReleaseTimes(): Times {
  if (!existsSync(savedPath)) return {}
  const { machine, node, times } = JSON.parse(readFileSync(savedPath, 'utf8'))
  return machine === conditions.machine && node === conditions.node ? times : {}
}

function saveReleaseTimes(added: Times): void {
  const { machine, node } = conditions
  const times = { ...loadReleaseTimes(), ...added }
  mkdirSync(cacheDirectory, { recursive: true })
  writeFileSync(savedPath, JSON.stringify({ machine, node, times }))
}

/** A sweep with the wrong result has no time, and the remaining ones still run. */
async function measure(side: string, rows: string[], build: () => Promise<string>): Promise<Times> {
  const times: Times = {}
  if (rows.length === 0 || (options.side ?? side) !== side) return times
  const project = mkdtempSync(join(tmpdir(), 'trimaran-sweeps-'))
  try {
    createProject(project, await build())
    for (const name of rows) {
      console.log(`Measuring ${name} on the ${side} side`)
      const { rounds = 1, measure: measureMs } = sweeps[name]
      try {
        const samplesMs: number[] = []
        while (samplesMs.length < rounds) samplesMs.push(await measureMs(project))
        times[name] = medianOf(samplesMs) / 1000
      } catch (error) {
        console.error(error)
        process.exitCode = 1
      }
    }
  } finally {
    rmSync(project, { recursive: true, force: true })
  }
  return times
}

const saved = options.reuse ? loadReleaseTimes() : {}
const missing = [...new Set(selected.map(divisorOf))].filter(name => !(name in saved))
const measured = await measure('release', missing, () => buildRelease(release))
saveReleaseTimes(measured)
const released = { ...saved, ...measured }
const current = await measure('current', selected, () => buildPackage(root))
const isComplete = process.exitCode === undefined

const rows = selected.map(name => {
  const { title, required, goal } = sweeps[name]
  const [before, after] = [released[divisorOf(name)] ?? NaN, current[name] ?? NaN]
  const ratio = after / before
  if (ratio > required) process.exitCode = 1
  const verdict = ratio > required ? 'missed' : ratio <= (goal ?? 0) ? 'goal met' : 'met'
  const isKnown = !Number.isNaN(ratio)
  return {
    figures: [title, format(before, 's'), format(after, 's'), isKnown ? ratio.toFixed(2) : absent],
    targets: [String(required), String(goal ?? absent), isKnown ? verdict : absent],
  }
})
const header = ['run', `commit ${release.commit}`, `Trimaran ${conditions.version}`, 'ratio']
console.log(
  markdownTable(
    [...header, 'required', 'goal', 'result'],
    rows.map(({ figures, targets }) => [...figures, ...targets]),
  ),
)
if (options.publish) {
  if (!isComplete) command.error(`A sweep had the wrong result, so ${page} is unchanged.`)
  const table = markdownTable(
    header,
    rows.map(({ figures }) => figures),
  )
  const { date, node, machine } = conditions
  const note = `Measured on ${date} with Node ${node}, on ${machine}.`
  writeBlock(join(root, page), 'bench-sweeps', `${table}\n\n${note}`)
}

/** Compares parts of the data path with naive baseline implementations; see --help. */
import { globSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { parseArgs } from 'node:util'
import type { Microbenchmark } from '@trimaran/common/testing/microbenchmark'
import { tuneHeapGrowth, MemoryDisk, NodeDisk, systemClock } from '@trimaran/server/testing'
import { measure, paces, type Outcome } from './contest.ts'
import { jsonReport, textReport } from './report.ts'

const usage = `Compares parts of the data path with naive baselines over the same bytes, alternating in one
process. Measures CPU time, so that other load on the machine does not affect the result.

  npm run bench:micro -- [--quick] [--only TEXT] [--json] [--directory DIR]

  --quick          run fewer and shorter rounds, which takes a few seconds
  --only TEXT      run benchmarks whose name contains TEXT, or a package: protocol, log, broker
  --json           print JSON, with times in µs of CPU time per step
  --directory DIR  write files in DIR (default: the system's temporary directory)
  --help           show this help

Examples:
  npm run bench:micro -- --quick
  npm run bench:micro -- --only append

Exit codes: 0 every ratio meets its minimum, 1 a ratio is too low, 2 usage error.
`
const root = join(import.meta.dirname, '..', '..')

async function loadMeasures(
  only: string,
): Promise<{ readonly area: string; readonly of: Microbenchmark }[]> {
  const found: { readonly area: string; readonly of: Microbenchmark }[] = []
  for (const file of globSync('packages/*/bench/*.bench.ts', { cwd: root }).toSorted()) {
    const area = file.split('/')[1] as string
    const { measures } = (await import(join(root, file))) as { measures: readonly Microbenchmark[] }
    for (const of of measures) if (area === only || of.name.includes(only)) found.push({ area, of })
  }
  return found
}

async function measureAll(options: {
  readonly quick: boolean
  readonly only: string
  readonly directory: string
}): Promise<Outcome[]> {
  // Use the heap settings of a node. Otherwise continuous marking would dominate the result.
  tuneHeapGrowth()
  const outcomes: Outcome[] = []
  const pace = options.quick ? paces.quick : paces.whole
  const scratch = realpathSync(mkdtempSync(join(options.directory, 'trimaran-micro-bench-')))
  try {
    for (const { area, of } of await loadMeasures(options.only)) {
      process.stderr.write(`${area}: ${of.name}…\n`)
      const directory = join(scratch, String(outcomes.length))
      mkdirSync(directory)
      const disks = { disk: new NodeDisk(directory), memory: new MemoryDisk() }
      const lab = { clock: systemClock, ...disks, directory }
      const comparison = await of.prepare(lab)
      outcomes.push(await measure(of, comparison, pace))
      await comparison.close?.()
      rmSync(directory, { recursive: true, force: true })
    }
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
  return outcomes
}

function parse() {
  try {
    return parseArgs({
      options: {
        quick: { type: 'boolean', default: false },
        only: { type: 'string', default: '' },
        json: { type: 'boolean', default: false },
        directory: { type: 'string', default: tmpdir() },
        help: { type: 'boolean', short: 'h', default: false },
      },
    }).values
  } catch (error) {
    process.stderr.write(
      `${basename(import.meta.dirname)}: ${(error as Error).message}\n\n${usage}`,
    )
    return null
  }
}

const options = parse()
if (options === null) process.exitCode = 2
else if (options.help) process.stdout.write(usage)
else {
  const outcomes = await measureAll(options)
  if (outcomes.length === 0) {
    process.stderr.write(`No benchmark name contains "${options.only}".\n`)
    process.exitCode = 2
  } else {
    process.stdout.write(options.json ? jsonReport(outcomes) : textReport(outcomes))
    process.exitCode = outcomes.every(({ holds }) => holds) ? 0 : 1
  }
}

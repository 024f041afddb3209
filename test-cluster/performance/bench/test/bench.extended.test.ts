import { spawn } from 'node:child_process'
import { pbkdf2 } from 'node:crypto'
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { installed, runOk } from '../../../support/run.ts'
import { backgroundCoresMax, measureBackgroundCores } from '../background-load.ts'
import { root } from '../builds.ts'
import { parseOptions, UsageError } from '../options.ts'
import { cpuTimeMs, mainThreadTimeMs } from '../processes.ts'
import { checkTargets, publish, textReport } from '../report.ts'
import { assertSameSetup, loadResults, readConditions, type Results } from '../results.ts'
import { runWorkload, type Workload } from '../runner.ts'
import { targets } from '../targets.ts'
import { Testbed } from '../testbed.ts'
import { workloads } from '../workloads.ts'

const isLinux = process.platform === 'linux'
const samples = (...values: number[]) => values.map(value => ({ value, cpu: 500, eventLoop: 200 }))
const result = {
  samples: {
    current: samples(90, 150, 100),
    kafka: samples(200, 200, 200),
    release: samples(777, 777, 777),
  },
  warmUpSeconds: {},
  seconds: 1,
  backgroundCores: [0.1, 0],
}
const results: Results = {
  conditions: readConditions(),
  release: '0a701700',
  kafka: '4.3.1',
  isSmoke: false,
  workloads: { produce: result, start: result, backlog: { ...result, error: 'disk full' } },
}

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-bench-test-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

test.each([
  '--only typo',
  '--loads kcat',
  '--rounds 0',
  '--smoke --readme',
  '--release no-such-commit',
])('%s is a usage error', args => {
  expect(() => parseOptions(args.split(' '))).toThrow(UsageError)
})

test('a default run covers the main targets, and repeats all but the longest round', () => {
  const names = parseOptions([]).workloads.map(({ name }) => name)
  const omitted = targets.filter(([name, , side]) => side !== 'release' && !names.includes(name))
  expect(omitted.map(([name]) => name).filter(name => !name.startsWith('large-'))).toEqual([
    'tls',
    'tailing',
  ])
  expect(workloads.filter(({ rounds }) => rounds < 3)).toMatchObject([{ name: 'long-produce' }])
})

test('targets compare medians, and the terminal shows misses and failures', () => {
  expect(checkTargets(results)).toMatchObject([
    { name: 'backlog', side: 'kafka', isMet: false },
    { name: 'produce', side: 'kafka', actual: 0.5, isMet: false },
    { name: 'start', actual: 100 / 777, required: 1.1, isMet: true },
    { name: 'produce', side: 'release', required: 0.9, isMet: false },
    { name: 'backlog', side: 'release', isMet: false },
  ])
  expect(textReport(results)).toMatch(/777.*MISSED.*backlog FAILED: disk full/s)
})

const pages = ['README.md', 'docs/reference/benchmarks.md']

function copyPages(): string {
  const directory = temporaryDirectory()
  for (const page of pages) cpSync(join(root, page), join(directory, page))
  return directory
}

test.each([[[0, 1]], [undefined]])(
  'a background load of %j cores prevents publishing',
  backgroundCores => {
    const busy = {
      ...results,
      workloads: { start: result, produce: { ...result, backgroundCores } },
    }
    expect(() => publish(copyPages(), busy)).toThrow(/--again produce$/)
    expect(textReport(busy)).toContain('the machine was busy: produce.')
  },
)

test.runIf(isLinux)('another process counts as background load', async () => {
  const child = spawn(process.execPath, ['--eval', 'for (;;);'])
  onTestFinished(() => void child.kill())
  expect(await measureBackgroundCores([])).toBeGreaterThan(backgroundCoresMax)
})

test('the pages show wins and losses, but no release, target or failed workload', () => {
  const directory = copyPages()
  expect(publish(directory, results)).toContain('backlog')
  for (const page of pages) {
    const text = readFileSync(join(directory, page), 'utf8')
    expect(text).toMatch(/bulk produce \| 100 MB\/s.*2\.00 × worse/)
    expect(text).toMatch(/acknowledgement \| 100 ms.*2\.00 × better/)
    expect(text).not.toMatch(/\b777\b|0a70170|MISSED|disk full|60 s \| 100/)
  }
  expect(() => publish(directory, { ...results, isSmoke: true })).toThrow('--smoke')
})

test('results of different commits are not merged', () => {
  const { conditions } = results
  assertSameSetup(results, { ...results, conditions: { ...conditions, loadAverage: 99 } })
  const other = { ...results, conditions: { ...conditions, commit: 'other' } }
  expect(() => assertSameSetup(results, other)).toThrow('the saved results are from')
})

test.runIf(isLinux)('sides take turns, and a failure keeps the earlier samples', async () => {
  const testbed = new Testbed(temporaryDirectory())
  testbed.packages.set('current', '').set('release', '')
  let value = 0
  const measure: Workload['measure'] = run =>
    run.interleave(async (_, round) => {
      if (round === 3) throw new Error('broken')
      return { value: ++value }
    })
  const workload: Workload = { name: 'test', title: '', unit: 'ms', rounds: 3, measure }
  const options = { rounds: undefined, isSmoke: false, log: () => {} }
  expect(await runWorkload(workload, testbed, options)).toMatchObject({
    samples: { current: [{ value: 1 }, { value: 4 }], release: [{ value: 2 }, { value: 3 }] },
    error: 'Error: broken',
  })
})

test.runIf(isLinux)('event-loop time excludes the thread pool', async () => {
  const [totalMs, mainMs] = [cpuTimeMs(process.pid), mainThreadTimeMs(process.pid)]
  while (cpuTimeMs(process.pid) - totalMs < 300)
    await promisify(pbkdf2)('a', 'b', 300_000, 32, 'sha256')
  expect(mainThreadTimeMs(process.pid)).toBeGreaterThan(mainMs)
  expect(mainThreadTimeMs(process.pid)).toBeLessThan(mainMs + 100)
})

test.runIf(isLinux && installed('go', ['version'], 'the benchmark needs Go'))(
  'a smoke run measures and saves every default workload',
  { timeout: 900_000 },
  async () => {
    const file = join(temporaryDirectory(), 'samples.json')
    const args = [join(import.meta.dirname, '../main.ts'), '--smoke', '--samples', file]
    await runOk(process.execPath, args, { timeoutMs: 890_000 })
    const saved = loadResults(file).workloads
    for (const { name } of parseOptions([]).workloads)
      expect(saved[name]?.samples.current[0]?.value).toBeGreaterThan(0)
  },
)

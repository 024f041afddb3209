import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Figure } from '../figures.ts'
import { detailsMarkdown, headlineMarkdown, readmeMarkdown } from '../markdown.ts'
import { measurements } from '../measurements.ts'
import { blocks, writePages } from '../page.ts'
import type { Results } from '../report.ts'
import { subjects } from '../subjects.ts'
import { conditions, figure, scratchDirectory } from './fixtures.ts'

const shown = subjects.flatMap(subject => subject.measurements)

/** Returns a whole run, in which only the named measurements have figures. */
const runWith = (figuresOf: Readonly<Record<string, readonly Figure[]>>): Results => ({
  conditions,
  outcomes: shown.map(name => ({ name, figures: figuresOf[name] ?? [], settings: 'as it is.' })),
  failures: [],
})

const won: Figure = { ...figure([50, 58, 70]), headline: 'failover', beside: [11_000, 12_600] }
const lost: Figure = {
  name: 'zstd',
  headline: 'singleNode',
  unit: 'MB/s',
  samples: [430],
  beside: [940],
  must: [],
  ratioMust: { atLeast: 0.8 },
}
const level: Figure = { ...figure([1.6]), headline: 'latencyP50', beside: [1.7] }
const run = runWith({ failover: [won], 'single-node': [lost], latency: [level] })

/** Returns a root with copies of the repository's own pages. */
function copyOfPages(): string {
  const root = scratchDirectory()
  for (const { page } of blocks)
    cpSync(join(import.meta.dirname, '../../..', page), join(root, page))
  return root
}

test('every measurement of a whole run has one place on the page', () => {
  const taken = measurements.filter(({ isOnDemand }) => isOnDemand !== true)
  expect(shown.toSorted()).toEqual(taken.map(({ name }) => name).toSorted())
})

test('the summary table shows wins and losses alike, whether higher or lower is better', () => {
  const text = headlineMarkdown(run)
  expect(text).toContain('killed](#failover) | **58 ms** | 11.8 s | 203 × better |')
  expect(text).toContain('node](#single-node) | 430 MB/s | **940 MB/s** | 2.2 × worse |')
  expect(text).toContain('p50](#latency) | 1.6 ms | 1.7 ms | about equal |')
})

test('the README has five rows, shows a loss and names the release', () => {
  const text = readmeMarkdown(runWith({ throughput: [{ ...lost, headline: 'consume' }] }))
  expect(text.split('\n').slice(2)).toHaveLength(5)
  expect(text).toContain('| Trimaran 1.2.3 | Kafka |')
  expect(text).toContain('consumer | 430 MB/s | **940 MB/s** | 2.2 × worse |')
})

test('saved samples without a version still render', () => {
  const { version: _version, ...saved } = conditions
  const results = { ...run, conditions: saved }
  expect(readmeMarkdown(results)).toContain('| Trimaran | Kafka |')
  expect(headlineMarkdown(results)).toContain('Measured on Trimaran: ')
})

test('a row of the first table is not repeated below it, but its range is there', () => {
  const text = detailsMarkdown(run)
  expect(text).not.toMatch(/58 ms|430|940/)
  expect(text).toContain('Trimaran 3 rounds of 50–70 ms, Kafka 2 rounds of 11.0–12.6 s.')
  expect(text).toContain('Method of `failover`: as it is.')
})

test('the pages show each median once, and omit targets, the earlier release and the floor', () => {
  const rate: Figure = {
    group: 'three nodes',
    name: 'rate',
    headline: 'awaited',
    unit: 'per s',
    samples: [6_000],
    beside: [4_000],
    release: [5_000],
    floor: [12_000],
    must: [],
    releaseMust: { atLeast: 1.4 },
  }
  const unjudged = { ...figure([2]), release: [4] }
  const taken = runWith({ awaited: [rate, unjudged], failover: [{ ...won, release: [100, 132] }] })
  const results = { ...taken, conditions: { ...conditions, release: 'b01e947' } }
  const text = blocks.map(({ textOf }) => textOf(results)).join('\n')
  expect(text.match(/6,000\/s/g)).toHaveLength(1)
  expect(text).not.toMatch(/b01e947|release|floor|target|[✓✗]|5,000|12,000/i)
})

test('each group of figures has a table, without the columns that it does not need', () => {
  const hostile = [
    { ...figure([5]), group: 'p99' },
    { ...figure([1_900, 2_100]), group: 'worst' },
  ]
  const text = detailsMarkdown(runWith({ hostile }))
  expect(text).toContain(
    '| p99 | Trimaran | rounds |\n| --- | ---: | ---: |\n| kill → ack | 5.0 ms | 1 |',
  )
  expect(text).toContain('| kill → ack | 2.0 s (1,900 ms–2.1 s) | 2 |')
})

test('both pages have their markers, and writing them twice changes nothing more', () => {
  const root = copyOfPages()
  const read = (): string[] => blocks.map(({ page }) => readFileSync(join(root, page), 'utf8'))
  expect(writePages(root, run)).toEqual([])
  const once = read()
  for (const text of once) expect(text).toContain('**58 ms**')
  writePages(root, run)
  expect(read()).toEqual(once)
})

test('a page says what was not measured and keeps no older figure for it, and the errors stay off it', () => {
  const root = copyOfPages()
  writePages(root, run)
  const outcomes = run.outcomes.filter(({ name }) => name !== 'single-node')
  const failures = [{ name: 'sustained', error: '/home/me/kcat ended with 1' }]
  expect(writePages(root, { conditions, outcomes, failures })).toEqual([
    expect.stringContaining('--again sustained,single-node'),
  ])
  const text = readFileSync(join(root, 'docs/reference/benchmarks.md'), 'utf8')
  expect(text).toContain('| produce zstd batches to a single node | not measured |')
  expect(text).toContain('`single-node` was not measured')
  expect(text).not.toMatch(/940 MB|\/home\/me/)
})

test('a page without markers is reported, and the other one is still written', () => {
  const root = copyOfPages()
  writeFileSync(join(root, 'README.md'), 'no markers\n')
  expect(writePages(root, run)).toEqual([
    expect.stringContaining('README.md has no <!-- bench:start'),
  ])
  expect(readFileSync(join(root, 'docs/reference/benchmarks.md'), 'utf8')).toContain('**940 MB/s**')
})

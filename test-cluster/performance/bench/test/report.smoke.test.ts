import { expect, test } from 'vitest'
import { formatComparison } from '../figures.ts'
import { checkTargets, readmeMarkdown, resultsMarkdown } from '../report.ts'

test.each([
  [[172], [11_600], false, '67.4 × better'],
  [[7790, 6510, 9650], [9380, 11_300, 7920], true, '1.20 × worse (0.82–1.74)'],
  // The figures are shown as 100 and 101, although they differ by only 0.2%.
  [[100.4], [100.6], true, '1.01 × worse'],
  [[100.4], [99.99], true, '1.00 ×'],
  [[10, 10, 5, 5, 5], [100, 100], false, '20.0 × better (10.0–20.0)'],
  [[1], [], true, '–'],
])('a comparison of %j and %j divides the figures shown', (values, baseline, isRate, text) => {
  expect(formatComparison(values, baseline, isRate)).toBe(text)
})

const repeat = (sample, length) => (sample ? Array.from({ length }, () => sample) : [])
const measured = (current, kafka, rounds = 3) => ({
  samples: { current: repeat(current, rounds), kafka: repeat(kafka, rounds), release: [] },
  warmUpSeconds: {},
})
const results = {
  conditions: {},
  release: null,
  kafka: '4.3.1',
  workloads: {
    'wide-produce': measured({ value: 100_400 }, { value: 200_400 }),
    'wide-latency': measured({ value: 1, p99: 30 }, { value: 2, p99: 10 }),
    'long-produce': measured({ value: 100, stall: 400 }, { value: 100, stall: 200 }, 1),
    'synced-wide-produce': measured({ value: 150_000 }, { value: 50_000 }),
    'per-core-writers': {
      samples: {
        current: repeat({ value: 60_000, eventLoop: 15 }, 7),
        kafka: repeat({ value: 30_000 }, 7),
        floor: repeat({ value: 90_000 }, 7),
      },
      warmUpSeconds: {},
    },
    'per-core-partitions-30': measured({ value: 1, eventLoop: 2 }),
    'per-core-partitions-5000': measured({ value: 1, eventLoop: 2.5 }),
  },
}

test('the README shows the wide workloads, whatever their results', () => {
  const table = readmeMarkdown(results)
  expect(table).toContain('| 100,000 records/s | 200,000 records/s | 2.00 × worse (2.00–2.00) |')
  expect(table).toContain('100 partitions, p99 | 30 ms | 10 ms | 3.00 × worse')
  expect(table).toContain('consume 500 partitions | – | – | not measured')
})

test('the results show the longest stall and the cost of more partitions', () => {
  const tables = resultsMarkdown(results)
  expect(tables).toContain('longest stall | 400 ms | 200 ms | 2.00 × worse |')
  expect(tables).toContain('| 2.5 µs/batch |')
  expect(tables).toContain('at 5,000 partitions ÷ at 30: 1.25 (1.25–1.25).')
})

test.each([readmeMarkdown, resultsMarkdown])('synced writes are compared twice (%#)', markdown => {
  const [, defaults, synced] = markdown(results).split(/defaults against defaults|equal guarantees/)
  expect(defaults).toMatch(/500 partitions \| 150,000 .* 200,000 .* 1\.33 × worse/)
  expect(defaults).toContain('bulk produce | – | – | not measured')
  expect(synced).toMatch(/^: both sync.*500 partitions \| 150,000 .* 50,000 .* 3\.00 × better/s)
})

test('the pages show the work per core, and the results show its floor', () => {
  expect(readmeMarkdown(results)).toContain(
    '| 60,000 requests/s | 30,000 requests/s | 2.00 × better',
  )
  expect(resultsMarkdown(results)).toContain(
    '| 2.00 (2.00–2.00) | 90,000 (90,000–90,000) | 15 µs/request |',
  )
})

test('targets use the published quotients', () => {
  expect(checkTargets(results)).toMatchObject([
    { name: 'per-core-writers', actual: 2, isMet: true },
    { name: 'per-core-partitions-5000', actual: 1.25, isMet: true },
    { name: 'wide-produce', actual: 0.5, isMet: false },
    { name: 'wide-latency', actual: 3, isMet: false },
    { name: 'synced-wide-produce', side: 'wide-produce:kafka', actual: 0.75, isMet: true },
    { name: 'synced-wide-produce', side: 'kafka', actual: 3, isMet: true },
  ])
})

const withBystander = (lagP99, largeStall = 10) => ({
  ...results,
  workloads: {
    'bystander-idle': measured({ value: 4 }, { value: 3 }),
    'bystander-lag': measured({ value: lagP99, job: 50, stall: 5 }, { value: 6, job: 25 }),
    'large-bystander-lag': measured({ value: 777, stall: largeStall }),
  },
})

test.each([
  [12, 10, true],
  [13, 11, false],
])('a bystander p99 of %i ms and a stall of %i ms meet their targets: %s', (p99, stall, isMet) => {
  expect(checkTargets(withBystander(p99, stall))).toMatchObject([
    { metric: 'value', side: 'kafka', alternative: { actual: p99 / 4 }, isMet },
    { metric: 'job', actual: 2, isMet: false },
    { name: 'large-bystander-lag', actual: stall / 5, isMet },
  ])
})

test('the pages show the bystander, whatever its result', () => {
  expect(readmeMarkdown(withBystander(12))).toContain('exporter | 12 ms | 6 ms | 2.00 × worse')
  expect(resultsMarkdown(withBystander(12))).toContain('worse (2.00–2.00) | 50 | 25 | – | 5 |')
})

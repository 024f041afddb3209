import { expect, test } from 'vitest'
import { parseOptions, usage, UsageError } from '../arguments.ts'
import { median, quantile, ratioVerdict, verdict, type Figure } from '../figures.ts'
import { detailsMarkdown, headlineMarkdown } from '../markdown.ts'
import { replaceBlock } from '../page.ts'
import { allHold, jsonReport, textReport, type Results } from '../report.ts'
import { conditions, figure } from './fixtures.ts'

const results = (...figures: readonly Figure[]): Results => ({
  conditions,
  outcomes: [{ name: 'failover', figures, settings: 'as it is.' }],
  failures: [],
})

test('the median of an even number of samples lies between the middle two', () => {
  expect(median([4, 1, 3, 2])).toBe(2.5)
  expect(median([9, 1, 5])).toBe(5)
})

test('a quantile is a sample that was taken', () => {
  const samples = Array.from({ length: 100 }, (_, at) => at + 1)
  expect(quantile(samples, 0.99)).toBe(99)
  expect(quantile(samples, 0.5)).toBe(50)
  expect(quantile([7], 0.99)).toBe(7)
})

test('a figure passes only if it meets all its targets', () => {
  const must = [
    { of: 'median', below: 500 },
    { of: 'max', below: 1000 },
  ] as const
  expect(verdict(figure([100, 200, 999], must))).toBe(true)
  expect(verdict(figure([100, 200, 1000], must))).toBe(false)
  expect(verdict(figure([600, 700, 800], must))).toBe(false)
  expect(verdict(figure([30, 31], [{ of: 'median', atLeast: 30 }]))).toBe(true)
  expect(verdict(figure([29, 29.9], [{ of: 'median', atLeast: 30 }]))).toBe(false)
})

test('a missed target or a failed measurement fails the benchmark; a figure without targets never does', () => {
  const kept = results(figure([1]))
  expect(allHold(kept)).toBe(true)
  expect(allHold(results(figure([2], [{ of: 'median', below: 1 }])))).toBe(false)
  expect(allHold({ ...kept, failures: [{ name: 'memory', error: 'no /proc' }] })).toBe(false)
})

test('a comparison cluster is shown with the ratio of the medians, and omitted if there is none', () => {
  const both = results({ ...figure([30, 20, 40]), beside: [60, 40, 90] }, figure([5]))
  const text = textReport(both)
  expect(text).toMatch(/figure .*beside +range +ratio +must\n/)
  expect(text).toMatch(/30 ms +20 ms – 40 ms .*60 ms +40 ms – 90 ms +0\.50\n/)
  expect(detailsMarkdown(both)).toContain('| **30 ms** (20–40 ms) | 60 ms (40–90 ms) | 0.50 |')
  expect(JSON.stringify(jsonReport(both))).toContain('"ratio":0.5')
  expect(textReport(results(figure([5])))).not.toContain('beside')
})

test('a ratio target applies only with a comparison cluster, and can fail the benchmark', () => {
  const ours = { ...figure([30]), ratioMust: { below: 0.5 } }
  expect(ratioVerdict(ours)).toBeNull()
  expect(allHold(results(ours))).toBe(true)
  expect(ratioVerdict({ ...ours, beside: [61] })).toBe(true)
  const slow = { ...ours, beside: [60] }
  expect(ratioVerdict(slow)).toBe(false)
  expect(verdict(slow)).toBeNull()
  expect(allHold(results(slow))).toBe(false)
  expect(ratioVerdict({ ...figure([12]), ratioMust: { atLeast: 1.2 }, beside: [10] })).toBe(true)
  expect(ratioVerdict({ ...figure([11]), ratioMust: { atLeast: 1.2 }, beside: [10] })).toBe(false)
})

test('a release target applies only if a release was measured, and can fail the benchmark', () => {
  const ours = { ...figure([30]), releaseMust: { below: 0.75 }, beside: [10] }
  expect(allHold(results(ours))).toBe(true)
  expect(allHold(results({ ...ours, release: [41] }))).toBe(true)
  const slow = results({ ...ours, release: [40], floor: [15] })
  expect(allHold(slow)).toBe(false)
  expect(textReport(slow)).toMatch(/10 ms +3\.00 +40 ms +0\.75 +< 0\.75 +✗ +15 ms +2\.00\n/)
  expect(jsonReport(slow)).toMatchObject({
    measurements: [{ figures: [{ releaseRatio: 0.75, releaseHolds: false, floor: [15] }] }],
  })
})

test('the terminal and JSON reports show the target of a ratio and whether it is met', () => {
  const kept = {
    ...figure([2], [{ of: 'median', below: 1 }]),
    beside: [40],
    ratioMust: { below: 0.06 },
  }
  const missed = { ...figure([11]), beside: [10], ratioMust: { atLeast: 1.2 } }
  const taken = results(kept, missed)
  const text = textReport(taken)
  expect(text).toMatch(/< 1\.0 ms +✗ +40 ms +0\.050 +< 0\.06 +✓\n/)
  expect(text).toMatch(/10 ms +1\.10 +≥ 1\.2 +✗\n/)
  expect(detailsMarkdown(taken)).toContain('| 40 ms | 0.050 | 1 |\n')
  expect(detailsMarkdown(taken)).toContain('| --- | ---: | ---: | ---: | ---: |\n')
  expect(jsonReport(taken)).toMatchObject({
    measurements: [
      {
        figures: [
          { ratio: 0.05, ratioMust: { below: 0.06 }, holds: false, ratioHolds: true },
          { ratioMust: { atLeast: 1.2 }, holds: null, ratioHolds: false },
        ],
      },
    ],
  })
})

test('the conditions describe the comparison cluster', () => {
  const taken = results(figure([1]))
  const beside = { clusterId: '4L6g', brokerCount: 3, metadataVersion: 30 }
  const both = { ...taken, conditions: { ...taken.conditions, beside } }
  const words = 'load before 0.5; beside: cluster 4L6g, 3 brokers, metadata.version 30'
  for (const report of [textReport(both), headlineMarkdown(both)])
    expect(report.replaceAll('\n', ' ')).toContain(words)
  expect(jsonReport(both)).toMatchObject({ conditions: { beside } })
  expect(textReport(taken)).not.toContain('beside')
  const named = { ...both.conditions, besideName: 'Apache Kafka 4.3.1' }
  expect(textReport({ ...taken, conditions: named })).toContain(
    'beside: Apache Kafka 4.3.1, 3 brokers',
  )
  const without = { ...both.conditions, beside: { ...beside, metadataVersion: null } }
  expect(textReport({ ...taken, conditions: without })).toContain('cluster 4L6g, 3 brokers\n')
})

test('the comparison brokers must be host:port', () => {
  expect(parseOptions(['--beside', 'a:19092,[::1]:19093'], []).beside).toEqual([
    { host: 'a', port: 19_092 },
    { host: '[::1]', port: 19_093 },
  ])
  expect(parseOptions([], []).beside).toBeNull()
  for (const wrong of ['', 'a', 'a:', ':1', 'a:99999', 'a:1,'])
    expect(() => parseOptions(['--beside', wrong], [])).toThrow(UsageError)
})

test('all loads are taken unless some are named', () => {
  expect(parseOptions([], []).loads).toEqual(['franz-go', 'apache', 'kcat', 'perf'])
  expect(parseOptions(['--loads', 'kcat,perf'], []).loads).toEqual(['kcat', 'perf'])
  expect(() => parseOptions(['--loads', 'kcat,java'], [])).toThrow('Unknown load "java"')
})

test('a control command needs brokers to control, and is not empty', () => {
  const command = './my-kafka.sh {} --dir /tmp/k'
  const given = parseOptions(['--beside', 'a:1', '--beside-control', command], [])
  expect(given.besideControl).toBe(command)
  expect(parseOptions(['--beside', 'a:1'], []).besideControl).toBeNull()
  expect(() => parseOptions(['--beside-control', command], [])).toThrow(UsageError)
  expect(() => parseOptions(['--beside', 'a:1', '--beside-control', ' '], [])).toThrow(UsageError)
  expect(usage([{ name: 'start', title: 'a title' }])).toContain(
    `--beside-control './my-kafka.sh {}`,
  )
})

test('every report names conditions, median and spread, and the terminal report adds targets', () => {
  const taken = results(figure([80, 100, 300], [{ of: 'median', below: 90 }]))
  for (const report of [textReport(taken), headlineMarkdown(taken) + detailsMarkdown(taken)]) {
    for (const part of ['abc1234', '2 cores', '100 ms', /80( ms )?– ?300 ms/])
      expect(report).toMatch(part)
  }
  expect(textReport(taken)).toMatch(/< 90 ms +✗/)
  expect(jsonReport(taken)).toMatchObject({
    conditions: { commit: 'abc1234' },
    measurements: [{ figures: [{ median: 100, min: 80, max: 300, count: 3, holds: false }] }],
  })
})

test('only the text between the markers of a page is replaced', () => {
  const text = 'a\n<!-- bench:start -->\nold\n<!-- bench:end -->\nb\n'
  const once = replaceBlock(text, 'new')
  expect(once).toBe('a\n<!-- bench:start -->\n\nnew\n\n<!-- bench:end -->\nb\n')
  expect(replaceBlock(once ?? '', 'new')).toBe(once)
  expect(replaceBlock('a\nb\n', 'new')).toBeNull()
  expect(replaceBlock('<!-- bench:end --><!-- bench:start -->', 'new')).toBeNull()
})

test('wrong arguments are refused before anything starts', () => {
  const names = ['start', 'memory']
  expect(parseOptions(['--only', 'start,memory', '--rounds', '3'], names)).toMatchObject({
    only: ['start', 'memory'],
    rounds: { ofAll: 3, of: new Map() },
  })
  expect(parseOptions(['--rounds', '1,memory=3'], names).rounds).toEqual({
    ofAll: 1,
    of: new Map([['memory', 3]]),
  })
  expect(parseOptions([], names).rounds).toEqual({ ofAll: null, of: new Map() })
  for (const wrong of [
    ['--only', 'nothing'],
    ['--rounds', '0'],
    ['--rounds', ''],
    ['--rounds', '1,'],
    ['--rounds', 'x'],
    ['--rounds', 'memory=0'],
    ['--rounds', 'nothing=2'],
    ['--fast'],
    ['--readme', '--only', 'start'],
    ['--again', 'nothing'],
    ['--again', ''],
    ['--again', 'start', '--only', 'memory'],
    ['--pages', '--again', 'start'],
    ['--pages', '--readme'],
    ['--pages', '--release', 'HEAD'],
  ])
    expect(() => parseOptions(wrong, names)).toThrow(UsageError)
  expect(usage([{ name: 'start', title: 'a title' }])).toContain('a title')
})

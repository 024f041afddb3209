import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { faults, requireFault } from '../src/checker/faults/catalog.ts'
import { findScenarios, forbiddenBy, planScenarios } from '../src/checker/plan/planner.ts'
import { commitTimeoutMs } from '../src/checker/plan/timing.ts'
import { combine, describeExclusions, judge, skipped } from '../src/checker/sweep/verdict.ts'

const group = {
  name: 'billing',
  records: 9,
  protocol: 'classic',
  commits: true,
  hasStandardAssignor: true,
}
/** A command that reads a topic, writes another, and stores rows in a database. */
const relay = {
  scope: {},
  platform: 'linux',
  supervision: 'command',
  asserts: 'effects',
  canStopGracefully: true,
  hasConnected: true,
  mayCommit: true,
  commitsAllInput: true,
  callCount: 0,
  commitDelayMs: 10,
  firstCommitMs: 500,
  evidenceTimeoutMs: 70_000,
  inputs: [{ name: 'orders', records: 9, partitions: 3, isStream: true, isCommitted: true }],
  outputs: [{ name: 'invoices', records: 9, awaitsReplication: true }],
  finalOutputs: [],
  groups: [group],
  dependencies: [
    { kind: 'tcp', name: 'DB', requestCount: 18, isHttp: true },
    { kind: 'disk', name: 'file writes' },
  ],
}
const calls = { inputs: [], groups: [], mayCommit: false, callCount: 5 }

function plan(name: string, { except = [], include = [], ...changes } = {}) {
  const facts = { ...relay, ...changes }
  const excluded = except.map(each => requireFault('', each))
  return planScenarios(requireFault('', name), {
    ...facts,
    isRequested: each => include.includes(each),
    forbids: kind => forbiddenBy(kind, excluded, facts),
  })
}

test('the exported type names exactly the defined faults', () => {
  const source = readFileSync(new URL('../src/cluster/fault-names.ts', import.meta.url), 'utf8')
  const names = [...source.matchAll(/\| '(.+)'/g)].map(([, name]) => name)
  expect(faults.map(({ name }) => name).sort()).toEqual(names.sort())
})

test.for(faults.filter(({ only }) => only !== 'spec').map(({ name }) => name))(
  'the scenarios of %s have distinct names, and can be sent to another process',
  name => {
    const scenarios = plan(name, { usesTransactions: true })
    expect(new Set(scenarios.map(({ label }) => label)).size).toBe(scenarios.length)
    expect(JSON.parse(JSON.stringify(scenarios))).toEqual(scenarios)
  },
)

test.for([
  [{}, ['graceful restart', 'crash', 'rebalance']],
  [{ except: ['graceful-restart'] }, ['crash', 'rebalance']],
  [{ except: ['crash-before-commit'] }, ['rebalance']],
  [{ except: ['crash-in-flight', 'eviction'] }, []],
  [{ except: ['scale-out', 'tombstone'] }, ['graceful restart', 'crash', 'rebalance']],
  [{ canStopGracefully: false }, ['crash', 'rebalance']],
  [{ supervision: 'in-process' }, []],
  [calls, []],
  [{ ...calls, include: ['crash-in-flight'] }, ['graceful restart', 'crash']],
])('with %j, an outage overlaps %j', ([options, overlaps]) => {
  const labels = plan('disk-full', options).map(({ label }) => label.split(', ')[1])
  expect(labels.slice(2)).toEqual(overlaps)
})

test.for([
  [
    'dependency-outage',
    {},
    ['DB, topic orders, mid-stream', 'DB, rebalance, topic orders, mid-stream'],
  ],
  ['dependency-outage', { outageMs: 100 }, []],
  ['produce-outage', {}, ['topic invoices, mid-stream']],
  ['cluster-outage', {}, ['topic invoices, mid-stream']],
  ['cluster-outage', { except: ['eviction'] }, []],
  [
    'cluster-outage',
    { supervision: 'in-process', isIdentified: true },
    ['topic invoices, mid-stream'],
  ],
  ['cluster-outage', { supervision: 'in-process', isIdentified: true, hasShortRetries: true }, []],
])('%s with %j awaits a reaction in %j', ([name, options, labels]) => {
  expect(plan(name, options).flatMap(each => (each.outageMsMax ? each.label : []))).toEqual(labels)
})

test.for([
  [
    'crash-after-commit',
    { groups: [{ ...group, commits: false }] },
    'untested',
    'evidenceTimeoutMs',
  ],
  [
    'redelivery',
    { groups: [{ ...group, commits: false }], asserts: null },
    'untested',
    'cluster.assert',
  ],
  ['crash-after-commit', { groups: [] }, 'untested', 'evidenceTimeoutMs'],
  ['crash-after-commit', { groups: [], mayCommit: false }, 'inapplicable', 'commits no offsets'],
  [
    'redelivery',
    { groups: [{ ...group, commits: false }], deniesCommits: true },
    'inapplicable',
    'commits no',
  ],
  ['rolling-restart', { nodeCount: 1 }, 'untested', 'nodes'],
  ['rolling-restart', { nodeCount: 1, supervision: 'in-process' }, 'inapplicable', 'command'],
  ['crash-after-commit', { supervision: null }, 'untested', 'with run'],
  ['graceful-restart', { ...calls, supervision: null }, 'inapplicable', 'with run'],
  ['eviction', calls, 'inapplicable', 'fetches no input'],
  ['eviction', { ...calls, usesShareGroups: true }, 'inapplicable', 'share group'],
  ['rebalance', { groups: [{ ...group, protocol: 'consumer' }] }, 'inapplicable', 'classic group'],
  ['scale-out', { groups: [{ ...group, hasStandardAssignor: false }] }, 'inapplicable', 'assignor'],
  ['graceful-restart', { canStopGracefully: false }, 'inapplicable', 'Windows'],
  ['dependency-outage', { dependencies: [] }, 'untested', 'Declare'],
  ['dependency-outage', { dependencies: [], asserts: 'topics' }, 'inapplicable', 'no declared'],
  ['dependency-hang', { dependencies: [] }, 'untested', 'Declare'],
  ['disk-full', { platform: 'darwin' }, 'inapplicable', 'Linux'],
  ['transaction-timeout', {}, 'inapplicable', 'no transactions'],
])('%s with %j is %s', ([name, options, outcome, text]) => {
  const message = expect.stringContaining(text)
  expect(skipped(requireFault('', name), plan(name, options))).toMatchObject({ outcome, message })
})

const ran = { outcome: 'passed', missReason: null, remark: null, doubts: [] }
const runs = {
  ran,
  missed: { ...ran, missReason: 'it was idle' },
  unfired: { outcome: 'never-fired', message: 'It never fired.' },
  doubtful: { ...ran, doubts: ['A retry may explain it.'] },
}

test.for([
  ['eviction', 'ran ran', 'passed', undefined],
  ['eviction', 'ran unfired', 'passed', undefined],
  ['eviction', 'missed unfired', 'untested', ['eviction']],
  ['eviction', 'ran doubtful', 'untested', ['eviction/1']],
  ['cluster-outage', 'ran missed', 'untested', ['cluster-outage/1']],
  ['fatal-produce-error', 'unfired ran', 'untested', ['fatal-produce-error/0']],
  ['worker-crash', 'missed missed', 'inapplicable', undefined],
  ['worker-crash', 'missed unfired', 'untested', ['worker-crash']],
  ['disk-full', 'missed missed', 'untested', ['disk-full']],
])('%s, whose scenarios %s, is %s', ([name, kinds, outcome, exclusions]) => {
  const fault = requireFault('', name)
  const details = { 'cluster-outage': { outageMsMax: 1 }, 'fatal-produce-error': { lastWrite: {} } }
  const results = kinds
    .split(' ')
    .map((kind, at) => judge(runs[kind], fault, { label: `${at}`, ...details[name] }, relay))
  const verdict = combine(fault, results, null)
  expect([verdict.outcome, verdict.exclusions]).toEqual([outcome, exclusions])
  expect(verdict.message === '').toBe(kinds === 'ran ran')
})

test.for([
  ['spec', 'except: [backlog, eviction]\n  exceptScenarios: ["rebalance/group a, early"]'],
  ['options', "except: ['backlog', 'eviction']\n  exceptScenarios: ['rebalance/group a, early']"],
])('the exclusions for the %s keep the present ones', ([place, lines]) => {
  const names = ['eviction', 'rebalance/group a, early']
  expect(describeExclusions(names, { except: ['backlog'] }, place)).toContain(lines)
})

test('a commit timer is awaited for a whole interval, even if the records arrived late in it', () => {
  expect(commitTimeoutMs({ ...relay, commitDelayMs: 5000, firstCommitMs: 15_000 })).toBeGreaterThan(
    15_000,
  )
  expect(commitTimeoutMs({ ...relay, firstCommitMs: 15_000 })).toBe(6000)
})

test.for([
  [
    'group app-5f2a9c1e, early',
    ['group app-77b0d3aa, early', 'group app-77b0d3aa, mid-stream'],
    [0],
  ],
  ['topic logs-2026, early', ['topic logs-2025, early', 'topic logs-2026, early'], [1]],
  ['topic orders1, early', ['topic orders2, early'], []],
  ['topic orders, early', ['topic invoices, early'], []],
  ['DB, crash after request 2', ['DB, crash after request 1'], []],
])('the name "%s" selects from %j the scenarios %j', ([name, labels, indexes]) => {
  const scenarios = labels.map((label, index) => ({ label, index }))
  expect(findScenarios(`eviction/${name}`, 'eviction', scenarios).map(each => each.index)).toEqual(
    indexes,
  )
})

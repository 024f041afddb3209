import { runToCompletion } from '@trimaran/common'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { expect, test } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { DiskEvents } from '../src/journal/disk-events.ts'
import { crashEvent, NodeEvents } from '../src/journal/node-events.ts'
import { SlowDiskDetector } from '../../storage/src/write-behind/slow-disk-detector.ts'
import { about, allPages, begun, gone, moved, replicated } from './support/journals.ts'

const kindsOf = journal => runToCompletion(journal.eventsInSteps()).map(({ kind }) => kind)

test('a log line names its event and its cause, and only the log line has the details', () => {
  const { journal, lines, emit } = begun()
  const facts = { reason: 'corrupt', code: 'CORRUPT' }
  const details = { err: new Error('bad crc') }
  const causeId = emit({ kind: 'replica.damaged', about: about('a', 3), facts, details })
  const eventId = emit({ kind: 'replica.reset', about: about('a', 3), facts: {} })
  expect(lines).toMatchObject([
    { level: 'error', phrase: 'replica damaged', topic: 'a', partition: 3, ...details },
    { phrase: 'rebuilding corrupt replica', eventId, causeId },
  ])
  expect(runToCompletion(journal.eventsInSteps())[0]).not.toHaveProperty('details')
})

test('only the deciding process logs a replicated event, in a line of bounded length', () => {
  const { journal, clock, lines } = begun()
  const time = clock.wallMs()
  const fenced = { about: { nodes: [2] }, facts: { reason: 'linkBroken' } }
  journal.record(replicated(1, 'broker.fenced', { ...fenced, node: 1, time: time - 1 }))
  journal.record(replicated(2, 'broker.fenced', { ...fenced, node: 3, time }))
  journal.record(replicated(3, 'broker.fenced', { ...fenced, node: 1, time }))
  const partitions = Array.from({ length: 50 }, (_, n) => [3 * n, 3 * n + 1])
  const topics = Array.from({ length: 1000 }, (_, n) => ({ name: `t${n}`, partitions }))
  const lost = { about: { topics }, facts: { reason: 'uncleanElection' }, cause: 'm3.0' }
  journal.record(replicated(4, 'records.lost', { ...lost, node: 1, time }))
  expect(lines).toMatchObject([
    { phrase: 'broker fenced', brokerId: 2, why: 'peerGone', eventId: 'm3.0' },
    { phrase: 'unclean leader elected', level: 'warn', topicCount: 1000, causeId: 'm3.0' },
  ])
  expect(JSON.stringify(lines).length).toBeLessThan(1200)
})

test('two processes that start in the same millisecond give different ids', () => {
  const { journal, clock, emit } = begun()
  const first = emit(gone())
  expect(begun(journal, clock).emit(gone())).not.toBe(first)
})

test('the fifth repeat within a minute absorbs the rest, and the count restarts in the next minute', async () => {
  const { journal, clock, emit } = begun()
  for (let second = 0; second < 61; second++) {
    emit(gone())
    await clock.run(1000)
  }
  emit(gone(3))
  const events = runToCompletion(journal.eventsInSteps())
  expect(events.map(({ count }) => count ?? 1)).toEqual([1, 1, 1, 1, 56, 1, 1])
  expect(events[4].lastTime - events[4].time).toBe(55_000)
})

test('10,000 logs truncated for one election are one event with that cause', () => {
  const { journal, emit } = begun()
  const topics = [{ name: 'a', partitions: [[0, 9999]] }]
  journal.record(replicated(7, 'partition.leader', { about: { topics } }))
  journal.record(replicated(8, 'partition.leader', { about: about('b', 0) }))
  const facts = { reason: 'diverged', leader: 2, leaderEpoch: 1, from: 5, to: 3, records: 2 }
  for (let partition = 0; partition < 10_000; partition++)
    emit({ kind: 'log.truncated', about: about('a', partition), facts })
  expect(runToCompletion(journal.eventsInSteps()).filter(({ node }) => node === 1)).toMatchObject([
    { about: { topics }, cause: 'm7.0', count: 10_000, facts: { records: 20_000 } },
  ])
})

test('scattered partitions become several events, and none is left out', () => {
  const { journal, emit } = begun()
  for (let n = 0; n < 150; n++) emit({ kind: 'replica.reset', about: about('a', 3 * n), facts: {} })
  expect(
    runToCompletion(journal.eventsInSteps()).map(each => each.about.topics[0].partitions.length),
  ).toEqual([64, 64, 22])
})

const setting = key => ({
  about: { topics: [{ name: 'a' }] },
  facts: { resource: 'topic', changes: [{ key, from: '9', to: '3' }] },
})
const rejected = (fullNode = null) => ({
  kind: 'writes.refused',
  about: about('a', 0),
  facts: { fullNode },
})
const ofA = { about: about('a', 0) }

test.each([
  [
    'the smaller ISR',
    rejected(),
    [
      ['isr.shrunk', ofA],
      ['config.changed', setting('retention.ms')],
    ],
    'm0.0',
  ],
  [
    'a higher minimum',
    rejected(),
    [
      ['isr.shrunk', ofA],
      ['config.changed', setting('min.insync.replicas')],
    ],
    'm1.0',
  ],
  ['nothing about another partition', rejected(), [['isr.shrunk', { about: about('a', 1) }]], null],
  [
    "a follower's full disk",
    rejected(2),
    [
      ['disk.reported', { about: { nodes: [2] } }],
      ['disk.reported', { about: { nodes: [3] } }],
    ],
    'm0.0',
  ],
  [
    'the unclean election',
    { kind: 'log.truncated', ...ofA, facts: { reason: 'diverged' }, cost: { lostRecords: 3 } },
    [
      ['records.lost', ofA],
      ['partition.leader', ofA],
    ],
    'm0.0',
  ],
  [
    'a shorter retention',
    { kind: 'segments.deleted', ...ofA, facts: { reason: 'time' } },
    [['config.changed', setting('retention.ms')]],
    'm0.0',
  ],
  ...['delete.retention.ms', 'local.retention.ms', 'retention.bytes'].map(key => [
    `not ${key}, if segments expire`,
    { kind: 'segments.deleted', ...ofA, facts: { reason: 'time' } },
    [['config.changed', setting(key)]],
    null,
  ]),
  [
    'the election in its partition',
    moved('g'),
    [
      ['partition.leader', { about: about('__consumer_offsets', 4) }],
      ['partition.leader', { about: about('__consumer_offsets', 5) }],
    ],
    'm0.0',
  ],
])('the cause of a local event is %s', (_, event, past, cause) => {
  const { journal, clock, emit } = begun()
  for (const [offset, [kind, rest]] of past.entries())
    journal.record(replicated(offset, kind, { time: clock.wallMs(), ...rest }))
  const id = emit(event)
  expect(runToCompletion(journal.eventsInSteps()).find(each => each.id === id).cause).toBe(cause)
})

test('a replay adds nothing, and a recovered quorum may use an offset again', () => {
  const { journal } = begun()
  const heard = []
  journal.subscribe(({ id, time }) => heard.push(`${id} ${time}`))
  for (const offset of [5, 9, 3, 5, 9]) journal.record(replicated(offset, 'topic.created'))
  journal.record(replicated(5, 'topic.deleted', { time: 100 }))
  expect(heard).toEqual(['m5.0 5', 'm9.0 9', 'm5.0 100'])
})

test('groups cannot push the events of a node out of memory (bound: events in memory)', async () => {
  const { journal, emit } = begun()
  emit(gone())
  for (let n = 0; n < 200; n++) emit(moved(String(n).padEnd(32_000, '.')))
  const pages = await allPages(journal, 'clients')
  expect(Math.max(...pages.map(page => JSON.stringify(page).length))).toBeLessThan(256 * 1024)
  expect(JSON.stringify(pages).length).toBeLessThan(4 * 1024 * 1024)
  expect(Number.parseInt(pages[0][0].about.group)).toBe(199)
  expect(kindsOf(journal)).toContain('peer.gone')
})

const following = () => ({ leaderId: 2, role: 'follower' })

function life(journal = undefined, unreachable = []) {
  const { clock, emit, ...rest } = begun(journal)
  const links = {
    unreachable: () => unreachable,
    statuses: () => [],
    incarnationOf: () => undefined,
    isUnfenced: () => false,
  }
  return { ...rest, clock, events: new NodeEvents(1, rest.journal, links, { clock, emit }) }
}

test('a start reports how the previous process ended and which numeric settings changed, but no strings', () => {
  const secrets = { 'ssl.key.password': '1234', 'my.pin': '1234', 'broker.rack': '1234' }
  const { journal, events } = life()
  events.started(new Map(Object.entries({ 'num.partitions': '3' })))
  journal.recordCrash(crashEvent(1, new TypeError('broken')))
  life(journal).events.started(new Map(Object.entries({ 'num.partitions': '6', ...secrets })))
  const [first, death, second] = runToCompletion(journal.eventsInSteps())
  expect(first.facts.previous).toBe('unknown')
  expect(death.facts).toEqual({ code: 'TypeError', error: 'broken', internalError: true })
  expect(second).toMatchObject({ cause: death.id, facts: { previous: 'died' } })
  expect(second.facts.changedSettings).toEqual([{ key: 'num.partitions', from: '3', to: '6' }])
})

test.each([true, false])('derived settings are not changes (recorded before: %s)', isRecorded => {
  const { journal } = life()
  const start = (constrainedBytes, overrides) => {
    const { properties, configuredKeys } = loadConfig({ constrainedBytes, overrides })
    life(journal).events.started(properties, following, configuredKeys)
    return runToCompletion(journal.eventsInSteps()).at(-1).facts.changedSettings
  }
  start(2 ** 28, {})
  if (!isRecorded) {
    const { version, settings } = journal.replaceStartRecord({ version: '', settings: {} })
    journal.replaceStartRecord({ version, settings })
  }
  expect(start(2 ** 29, { 'num.partitions': '6' })).toEqual([
    { key: 'num.partitions', from: null, to: '6' },
  ])
})

test('an unreachable peer is reported once, and its return reports the duration', async () => {
  const unreachable = [{ nodeId: 2, reason: 'refused', forMs: 5000 }]
  const { journal, clock, events } = life(undefined, unreachable)
  events.started(new Map(), following)
  events.peerReachable(3)
  events.onPeerDown(2)
  await clock.run(3000)
  events.peerReachable(2)
  const [, lost, ...later] = runToCompletion(journal.eventsInSteps())
  expect(later).toMatchObject([
    { kind: 'peer.unreachable', cause: lost.id },
    { kind: 'peer.back', cause: lost.id, facts: { awayMs: 3000 } },
  ])
})

test('a process pause is reported', () => {
  const { journal, emit } = begun()
  let [nowMs, look] = [0, null]
  const clock = { monotonicMs: () => nowMs, wakeAt: (_, wake) => (look = wake) }
  new NodeEvents(1, journal, { unreachable: () => [] }, { clock, emit }).started(
    new Map(),
    following,
  )
  for (nowMs of [1200, 9200]) look()
  expect(runToCompletion(journal.eventsInSteps()).slice(1)).toMatchObject([
    { kind: 'node.paused', cost: { pauseMs: 7200 } },
  ])
})

test("a leader's snapshot leaves a gap, and the node's own does not if its journal is there", () => {
  const { journal, events } = life()
  events.snapshotLoaded({ fromOffset: 0, toOffset: 10, isLocal: true })
  journal.record(replicated(20, 'topic.created'))
  events.snapshotLoaded({ fromOffset: 0, toOffset: 30, isLocal: true })
  events.snapshotLoaded({ fromOffset: 0, toOffset: 90, isLocal: false })
  expect(
    runToCompletion(journal.eventsInSteps())
      .filter(({ node }) => node === 1)
      .map(({ facts }) => facts),
  ).toEqual([
    { fromOffset: 0, toOffset: 10 },
    { fromOffset: 21, toOffset: 90 },
  ])
})

test('a filling disk is reported each time free space halves, with the time left', async () => {
  const { journal, clock, emit } = begun()
  const events = new DiskEvents({ nodeId: 1, clock, emit })
  const sizes = usableBytes => ({ totalBytes: 100_000, reserveBytes: 100, usableBytes })
  for (const usableBytes of [600, 500, 399, 410, 390, 199, 210, 190]) {
    events.onSpaceChecked(sizes(usableBytes))
    await clock.run(1000)
  }
  events.stateChanged('full', sizes(99))
  events.stateChanged('hasRoom', sizes(150))
  events.onSpaceChecked(sizes(150))
  const all = runToCompletion(journal.eventsInSteps())
  expect(kindsOf(journal)).toEqual(['disk.low', 'disk.low', 'disk.full', 'disk.freed'])
  expect(all.slice(1).map(({ cause }) => cause)).toEqual(all.slice(0, -1).map(({ id }) => id))
  expect(all[1].facts.fullInMs).toBe(1485)
})

test('a slow disk is reported without its path, and so is its recovery', async () => {
  const { journal, clock, lines, emit } = begun()
  const watch = new SlowDiskDetector({ nodeId: 1, clock, emit, metrics: new MetricsRegistry() })
  const work = watch.begin('append', 'payroll-0/0.log')
  await clock.run(3000)
  watch.end(work)
  await clock.run(12_000)
  const [slow, recovered] = runToCompletion(journal.eventsInSteps())
  expect(slow.facts).toEqual({ doing: 'append', waitMs: 1000 })
  expect(recovered).toMatchObject({
    kind: 'disk.recovered',
    cause: slow.id,
    facts: { slowMs: 3000 },
  })
  expect(lines[0]).toMatchObject({ phrase: 'disk is slow', path: 'payroll-0/0.log' })
})

test.each([
  [new Error('the port is in use'), 'startup', undefined],
  [new TypeError('broken'), 'startup', true],
  [new Error('broken'), undefined, true],
])('a crash with %s in phase %s has internalError %s', (error, phase, expected) => {
  expect(crashEvent(1, error, phase).facts.internalError).toBe(expected)
})

import { expect, test } from 'vitest'
import { EventHistory } from '../src/history/event-history.ts'
import { renderIncidents } from '../src/incident-text.ts'
import { buildIncidents } from '../src/incidents.ts'
import { fencing, hour, journal, of, second } from './support/events.ts'

const started = { version: '0.7.0', previous: 'killed', previousVersion: null }
const election = { leader: 3, epoch: 2, former: 1, reason: 'linkBroken', votes: [2, 3] }

/** The registration of a new process whose predecessor the controller had not fenced. */
function reregistration(emit, node, time, previous) {
  const registered = emit('m', time, 'broker.registered', node, { previous })
  const cause = { cause: registered.id }
  const fenced = emit('m', time, 'broker.fenced', node, { reason: 'restarted' }, cause)
  const facts = { removed: [node], reason: 'restarted', inSync: 1 }
  return [
    registered,
    fenced,
    emit('m', time, 'isr.shrunk', of('orders'), facts, { cause: fenced.id }),
    emit('m', time + 20, 'broker.unfenced', node, { awayMs: 20 }, cause),
  ]
}

/** Kills node 2 and node 1, the quorum leader. The election has to wait for their restart. */
function majorityKilled(emit, beforeElection = () => []) {
  const lost = emit('m', 0, 'node.lost', 1, { reason: 'linkBroken' })
  const back = { awayMs: 31 * second, isSameProcess: false }
  return [
    lost,
    ...[1, 2].map(node => emit(3, 0, 'peer.gone', node, { isRefused: true })),
    emit(3, 3 * second, 'quorum.lost', 3, { voters: [1, 2, 3] }),
    ...[1, 2].map(node => emit(node, 31 * second, 'node.started', node, started)),
    ...[1, 2].map(node => emit(3, 31_060, 'peer.back', node, back)),
    ...beforeElection(),
    emit('m', 31_150, 'quorum.leader', { nodes: [3, 1] }, election, { cause: lost.id }),
  ]
}

const outagesOf = (events, nowMs = hour) =>
  new EventHistory(events, { nowMs }).events
    .filter(({ kind }) => kind === 'node.away')
    .map(({ about, time, facts }) => [about.nodes[0], facts.how, time, facts.backTime])
    .sort((a, b) => a[0] - b[0])

const returnsOf = events =>
  buildIncidents(events)
    .flatMap(({ steps }) => steps)
    .filter(({ event }) => event.kind === 'broker.unfenced')
    .map(({ sentence, detail }) => `${sentence}: ${detail}`)
    .sort()

const bothKilled = [1, 2].map(node => [node, 'killed', 0, 31 * second])

test('an election after the restart of the former leader is part of its outage', () => {
  const emit = journal()
  const events = [
    ...majorityKilled(emit),
    ...reregistration(emit, 2, 31_200, 'clean'),
    ...reregistration(emit, 1, 31_210, 'unclean'),
  ]
  expect(outagesOf(events)).toEqual(bothKilled)
  expect(renderIncidents(events, { about: { topic: 'orders' } })).toContain(
    '00:00:00  node 1 crashed or was killed',
  )
  expect(returnsOf(events)).toEqual(['Node 1 is back: after 31 s', 'Node 2 is back: after 31 s'])
})

test('an election belongs to the outage that caused it, even if another one has followed', () => {
  const emit = journal()
  const events = majorityKilled(emit, () => [
    emit(3, 31_080, 'peer.gone', 1, { isRefused: true }),
    emit(1, 31_100, 'node.started', 1, started),
  ])
  expect(outagesOf(events)).toEqual([bothKilled[0], [1, 'killed', 31_080, 31_100], bothKilled[1]])
})

test('a fencing before the new process has registered is part of the outage', () => {
  const emit = journal()
  const outage = majorityKilled(emit)
  // A controller that has received no heartbeat dates the loss at its own activation.
  const lost = emit('m', 31_200, 'node.lost', 2, { reason: 'silent' })
  const facts = { reason: 'sessionTimeout', silentMs: null }
  const events = [
    ...outage,
    lost,
    emit('m', 40 * second, 'broker.fenced', 2, facts, { cause: lost.id }),
    emit('m', 50 * second, 'broker.registered', 2, { previous: 'unclean' }),
    emit('m', 51 * second, 'broker.unfenced', 2, { awayMs: 11 * second }),
  ]
  expect(outagesOf(events)).toEqual(bothKilled)
  expect(returnsOf(events)).toEqual(['Node 2 is back: after 51 s'])
})

test('a fencing after the new process has registered starts another outage', () => {
  const emit = journal()
  const events = [
    ...majorityKilled(emit),
    ...reregistration(emit, 2, 31_200, 'clean'),
    emit('m', 45 * second, 'broker.fenced', 2, { reason: 'sessionTimeout', silentMs: 9000 }),
  ]
  expect(outagesOf(events)).toEqual([...bothKilled, [2, 'silent', 45 * second, null]])
})

test('a much later fencing starts another outage, even if the registration has expired', () => {
  const emit = journal()
  const facts = { reason: 'sessionTimeout', silentMs: 9000 }
  const events = [...majorityKilled(emit), emit('m', 48 * hour, 'broker.fenced', 2, facts)]
  expect(outagesOf(events, 49 * hour)).toEqual([...bothKilled, [2, 'silent', 48 * hour, null]])
})

test.each(['clean', 'unclean'])(
  'the downtime of an unobserved crash is not stated (%s registration)',
  previous => {
    const emit = journal()
    expect(returnsOf(reregistration(emit, 2, hour, previous))).toEqual([
      'Node 2 is back: fenced for 20 ms',
    ])
    const afterEarlierOutage = [
      ...fencing(emit, 2, 0),
      emit('m', 5 * second, 'broker.unfenced', 2, { awayMs: 4950 }),
      ...reregistration(emit, 2, hour / 2, previous),
    ]
    expect(returnsOf(afterEarlierOutage)).toEqual([
      'Node 2 is back: after 5 s',
      'Node 2 is back: fenced for 20 ms',
    ])
  },
)

test.for([
  ['counts the time until the next quorum leader', 'uncommitted', 48_000, true],
  ['is unchanged if the failover was committed before', 'committed', 50, false],
  ['is unchanged if the resignation does not record an offset', 'unknown', 50, false],
])('the time without a partition leader %s', ([, state, pauseMs, isLate]) => {
  const emit = journal()
  const failover = fencing(emit, 3, 0).map(event =>
    event.kind === 'partition.leader' ? { ...event, cost: { pauseMs: 50 } } : event,
  )
  const committedOffset = { uncommitted: 1, committed: failover.length + 1 }[state]
  const resignation = { epoch: 1, reason: 'noMajority', silent: [2, 3], committedOffset }
  const reelection = { leader: 1, epoch: 2, former: 1, reason: 'noMajority', votes: [1, 3] }
  const steps = buildIncidents([
    ...failover,
    emit(1, 3 * second, 'controller.resigned', 1, resignation),
    emit('m', 48 * second, 'quorum.leader', 1, reelection),
  ]).flatMap(incident => incident.steps)
  const stepOf = kind => steps.find(({ event }) => event.kind === kind)
  expect(stepOf('partition.leader').event.cost).toEqual({ pauseMs })
  for (const kind of ['broker.fenced', 'isr.shrunk'])
    expect(stepOf(kind).detail?.includes('committed 48 s later') ?? false).toBe(isLate)
})

test('a resignation that a clock step puts into the next epoch delays nothing', () => {
  const emit = journal()
  const reelection = { leader: 1, former: 1, reason: 'noMajority', votes: [1, 3] }
  const resignation = { epoch: 1, reason: 'noMajority', silent: [2, 3], committedOffset: 1 }
  const { events } = new EventHistory([
    emit('m', 0, 'quorum.leader', 1, { ...reelection, epoch: 2 }),
    ...fencing(emit, 2, second),
    emit(1, 2 * second, 'controller.resigned', 1, resignation),
    emit('m', hour, 'quorum.leader', 1, { ...reelection, epoch: 3 }),
  ])
  expect(events.filter(event => event.commitDelayMs !== undefined)).toEqual([])
})

test("the changes of a new controller are not delayed by its predecessor's resignation", () => {
  const emit = journal()
  const resignation = { epoch: 1, reason: 'noMajority', silent: [1, 2], committedOffset: 1 }
  const { events } = new EventHistory([
    ...fencing(emit, 3, 0),
    emit(3, second, 'controller.resigned', 3, resignation),
    emit('m', hour, 'quorum.leader', 2, { ...election, leader: 2, epoch: 3 }),
  ])
  expect(events.filter(event => event.commitDelayMs !== undefined)).toEqual([])
})

import { describe, expect, test } from 'vitest'
import { EventHistory } from '../src/history/event-history.ts'
import { evaluateStoppedCluster } from '../src/verdict.ts'
import { fencing, hour, journal, second, titles } from './support/events.ts'

const emit = journal()
const unreachable = (from, peers, time, reason = 'no response to keepalives') =>
  peers.map(peer => emit(from, time, 'peer.unreachable', peer, { reason, address: 'host:9093' }))
const refused = (from, peers, time) => unreachable(from, peers, time, 'ECONNREFUSED')
const back = (from, peers, time) =>
  peers.map(peer => emit(from, time, 'peer.back', peer, { awayMs: 1 }))
const quorumLost = (node, time) => emit(node, time, 'quorum.lost', node, { voters: [1, 2, 3] })
const started = (node, time, previous) => emit(node, time, 'node.started', node, { previous })
const stopping = (nodes, time) => nodes.map(node => emit(node, time, 'node.stopping', node))
const timedOut = (node, time) => fencing(emit, node, time, { reason: 'sessionTimeout' })

/** Returns each outage as its node, its failure mode, and its start and end in seconds. */
const outagesOf = (events, options = {}) =>
  new EventHistory(events, options).events
    .filter(({ kind }) => kind === 'node.away')
    .map(({ about, facts: { how, backTime }, time }) => [
      about.nodes[0],
      how,
      time / second,
      backTime === null ? null : backTime / second,
    ])
    .sort((a, b) => a[0] - b[0])

describe.each([
  [
    'noticed the fault first',
    () => [...unreachable(2, [1, 3], 0), ...timedOut(2, 8 * second)],
    [[2, 'cutOff', 0, null]],
  ],
  [
    'restarted while isolated',
    () => [
      ...timedOut(2, 0),
      ...unreachable(2, [1, 3], 5 * second),
      ...stopping([2], 50 * second),
      started(2, 60 * second, 'stopped'),
      ...unreachable(2, [1, 3], 65 * second),
      quorumLost(2, 70 * second),
    ],
    [
      [2, 'cutOff', 0, 60],
      [2, 'cutOff', 65, null],
    ],
  ],
  [
    'is a controller-only follower',
    () => [
      quorumLost(2, 3 * second),
      ...unreachable(2, [1, 3], 5 * second),
      ...unreachable(1, [2], 5 * second),
    ],
    [[2, 'cutOff', 5, null]],
  ],
])('an isolated node that %s', (_name, isolation, outages) => {
  test('is the only node with an outage', () => {
    expect(outagesOf(isolation())).toEqual(outages)
    for (const title of titles(isolation())) expect(title).toMatch(/^Node 2 (is|was) isolated/)
  })

  test('does not backdate a later shutdown of its peers', () => {
    expect(outagesOf([...isolation(), ...stopping([1, 2, 3], hour)])).toEqual([
      [1, 'shutDown', 3600, null],
      ...outages,
      [3, 'shutDown', 3600, null],
    ])
  })

  test('has no outage after it has rejoined', () => {
    const isBroker = isolation().some(({ kind }) => kind === 'broker.fenced')
    const events = [...isolation(), ...back(2, [1, 3], hour), ...back(1, [2], hour)]
    if (isBroker) events.push(emit('m', hour, 'broker.unfenced', 2, { awayMs: hour }))
    expect(outagesOf(events)).toEqual(outages.with(-1, outages.at(-1).with(3, 3600)))
  })
})

describe('a node that reports lost peers', () => {
  test('is isolated if only their later events show that they were running', () => {
    const events = [...unreachable(2, [1, 3], 0), ...stopping([1, 3], hour)]
    expect(outagesOf(events)).toEqual([
      [1, 'shutDown', 3600, null],
      [2, 'cutOff', 0, null],
      [3, 'shutDown', 3600, null],
    ])
  })

  test('is isolated even if they had only just started', () => {
    const events = [
      ...[1, 3].map(id => started(id, 0, 'unknown')),
      ...[1, 3].flatMap(id => [...refused(2, [id], second), ...refused(id, [2], second)]),
    ]
    expect(outagesOf(events)).toEqual([[2, 'cutOff', 1, null]])
  })

  test('is isolated if it alone lost the quorum', () => {
    const events = [quorumLost(2, 0), ...unreachable(2, [1], 2000), ...unreachable(1, [2], 2000)]
    expect(titles(events)).toEqual(['Node 2 lost its link to node 1'])
  })

  test('has a link fault if nothing distinguishes it from a running peer', () => {
    const events = [...unreachable(2, [1], 0), ...unreachable(1, [2], 0), ...stopping([1], hour)]
    expect(outagesOf(events)).toEqual([[1, 'shutDown', 3600, null]])
    expect(titles(events).join()).toContain('Node 2 cannot reach node 1')
  })

  test.for([
    ['are still down', () => []],
    [
      'restart',
      () => [...[1, 3].map(id => started(id, hour, 'killed')), ...stopping([1], 2 * hour)],
    ],
  ])('is not isolated if a majority was killed, and they %s', ([, later]) => {
    const events = [quorumLost(2, 3 * second), ...refused(2, [1, 3], 5 * second), ...later()]
    const atFirst = outagesOf(events).filter(([, , start]) => start < 3600)
    expect(atFirst.map(([node, , start]) => [node, start])).toEqual([
      [1, 5],
      [3, 5],
    ])
  })

  test('is not isolated if it is the first to start after all nodes were killed', () => {
    const events = [
      ...fencing(emit, 2, 0),
      ...[1, 3].flatMap(id => refused(id, [2], 5 * second)),
      started(2, 20 * second, 'killed'),
      ...refused(2, [1, 3], 25 * second),
    ]
    expect(outagesOf(events)).toEqual([
      [1, 'disconnected', 25, null],
      [2, 'killed', 0, 20],
      [3, 'disconnected', 25, null],
    ])
  })

  test.for([
    ['while it was stopping', () => [...stopping([2], 0), ...refused(2, [1], second)]],
    [
      'in an isolation that an earlier restart ended',
      () => [...timedOut(2, 0), ...unreachable(2, [1], second), started(2, 20 * second, 'killed')],
    ],
  ])('is not isolated after a restart because it lost the peer %s', ([, earlier]) => {
    const events = [...earlier(), started(2, hour, 'stopped'), ...refused(2, [1], hour + 5000)]
    expect(outagesOf(events).filter(([, , start]) => start === 3605)).toEqual([
      [1, 'disconnected', 3605, null],
    ])
  })

  test('is not isolated if it is killed soon after a controller-only peer', () => {
    expect(outagesOf([...refused(2, [3], 0), ...fencing(emit, 2, 10 * second)])).toEqual([
      [2, 'disconnected', 10, null],
      [3, 'disconnected', 0, null],
    ])
  })

  test('does not backdate the crash of a peer just after it was isolated', () => {
    const crash = emit(3, 20 * second, 'node.died', 3, { code: 'EIO' })
    expect(outagesOf([...timedOut(2, 0), ...unreachable(2, [1, 3], 5 * second), crash])).toEqual([
      [2, 'cutOff', 0, null],
      [3, 'died', 20, null],
    ])
  })

  test("an isolated node's reports do not backdate a later shutdown of its peers", () => {
    const events = [
      ...fencing(emit, 2, 0, { reason: 'sessionTimeout' }),
      ...[1, 3].map(peer => emit(2, 9 * second, 'peer.gone', peer, { isRefused: false })),
      ...[1, 2, 3].map(node => emit(node, hour, 'node.stopping', node)),
    ]
    const outages = new EventHistory(events).events.filter(({ kind }) => kind === 'node.away')
    const stopMs = events.at(-1).time
    const starts = outages.map(({ about, facts, time }) => [about.nodes[0], facts.how, time])
    expect(starts.toSorted((a, b) => a[0] - b[0])).toEqual([
      [1, 'shutDown', stopMs],
      [2, 'cutOff', events[0].time],
      [3, 'shutDown', stopMs],
    ])
    expect(evaluateStoppedCluster(events).atMs).toBe(stopMs)
  })

  test("an isolated node's report does not backdate a later crash of its peer", () => {
    const events = [
      ...fencing(emit, 2, 0, { reason: 'sessionTimeout' }),
      emit(2, 9 * second, 'peer.gone', 1, { isRefused: false }),
      emit(1, hour, 'node.died', 1, { code: 'EIO' }),
    ]
    const crash = new EventHistory(events).events.find(({ facts }) => facts.how === 'died')
    expect(crash.time).toBe(events.at(-1).time)
  })

  test('of two nodes that report each other, the one that lost more links has the outage', () => {
    const events = [
      emit(1, 0, 'peer.gone', 3, { isRefused: false }),
      ...[1, 2].map(peer => emit(3, second, 'peer.gone', peer, { isRefused: false })),
      emit(3, hour, 'node.stopping', 3),
    ]
    const outages = new EventHistory(events).events.filter(({ kind }) => kind === 'node.away')
    expect(outages.map(({ about }) => about.nodes)).toEqual([[3]])
  })

  test('the peers that an isolated node cannot reach are not reported as down', () => {
    const others = fencing(emit, 2, 0, { reason: 'sessionTimeout' })
    const own = [1, 3].map(peer => emit(2, 9 * second, 'peer.gone', peer, { isRefused: false }))
    expect(titles(others)).toEqual(['Node 2 stopped responding'])
    expect(titles([...others, ...own])).toEqual(['Node 2 is isolated from the other nodes'])
    const pause = emit(2, 20 * second, 'node.paused', 2, {}, { cost: { pauseMs: 19 * second } })
    expect(titles([...others, pause])).toEqual(['Node 2 was paused for 19 s'])
  })
})

describe('a node that is not fenced, and reconnects as the same process', () => {
  const lose = (from, peer, isUnfenced = false) => [
    emit(from, 0, 'peer.gone', peer, { isRefused: true }),
    emit(from, 5 * second, 'peer.unreachable', peer, { reason: 'ECONNREFUSED', isUnfenced }),
    emit(from, 20 * second, 'peer.back', peer, { awayMs: 1, isSameProcess: true }),
  ]
  /** A journal's IDs must follow its times, because they decide the order. */
  const inOrder = events =>
    events
      .sort((a, b) => a.time - b.time)
      .map((each, at) => ({ ...each, id: `${each.node}.1.${at + 2}` }))
  const ownJournal = () => [...lose(3, 1), ...lose(3, 2), quorumLost(3, 2 * second)]

  test.for([
    ['all journals', () => [...ownJournal(), ...lose(1, 3), ...lose(2, 3)]],
    ['its own journal', ownJournal],
    ["the brokers' journals", () => [...lose(1, 3), ...lose(2, 3)]],
  ])('has one isolation if it is a controller only, according to %s', ([, events]) => {
    expect(outagesOf(inOrder(events()))).toEqual([[3, 'cutOff', 0, 20]])
    expect(titles(inOrder(events()))).toEqual([expect.stringMatching(/^Node 3 was isolated/)])
  })

  test.for([
    ['its peers cannot reach it', () => [...lose(1, 3, true), ...lose(2, 3, true)]],
    ['it cannot reach its peers', () => [...lose(3, 1, true), ...lose(3, 2, true)]],
    ['it cannot reach two controllers', () => [...lose(3, 1), ...lose(3, 2)]],
    [
      'it loses the quorum only later',
      () => [...lose(3, 1, true), ...lose(3, 2, true), quorumLost(3, 28 * second)],
    ],
  ])('has link faults if it keeps its controller while %s', ([, events]) => {
    expect(outagesOf(inOrder(events()))).toEqual([])
  })
})

describe('a node that has been isolated since its startup', () => {
  const events = () => [
    ...[1, 3].map(id => started(id, 0, 'unknown')),
    started(2, 60 * second, 'stopped'),
    ...unreachable(2, [1, 3], 67 * second),
    quorumLost(2, 70 * second),
  ]

  test('has the only outage if its idle peers have just returned their journals', () => {
    expect(outagesOf(events(), { running: [1, 2, 3] })).toEqual([[2, 'cutOff', 67, null]])
  })

  test('is not isolated if its peers are running now because they started later', () => {
    const restarted = [...events(), ...[1, 3].map(id => started(id, hour, 'killed'))]
    expect(outagesOf(restarted, { running: [1, 2, 3] })).toEqual([
      [1, 'silent', 67, 3600],
      [3, 'silent', 67, 3600],
    ])
  })
})

describe('a dead node is not hidden', () => {
  const nodesAndStarts = events => outagesOf(events).map(([node, , start]) => [node, start])

  test('by the crash of its next process during startup', () => {
    const crashes = [1, 3].map(id =>
      emit(id, hour, 'node.died', id, { code: 'EIO' }, { id: `${id}.2.1` }),
    )
    expect(nodesAndStarts([...refused(2, [1, 3], 0), quorumLost(2, 3000), ...crashes])).toEqual([
      [1, 0],
      [3, 0],
    ])
  })

  test("by its election after a restart, which the brokers' journals do not show", () => {
    const events = [
      ...[4, 5].flatMap(id => [...refused(id, [1, 2, 3], 0), quorumLost(id, 3000)]),
      emit('m', hour, 'quorum.leader', 1, { leader: 1, former: null, reason: 'founded' }),
    ]
    expect(nodesAndStarts(events)).toEqual([1, 2, 3].map(node => [node, 0]))
  })

  test('by a link fault between the nodes that report it', () => {
    const events = [
      ...refused(4, [1, 2, 5], 0),
      ...refused(5, [1, 2, 4], 0),
      ...[4, 5].map(id => emit(id, hour, 'disk.low', id)),
    ]
    expect(nodesAndStarts(events)).toEqual([1, 2].map(node => [node, 0]))
  })

  test('by the later isolation of a node that reports it', () => {
    const events = [
      ...[2, 4].flatMap(id => refused(id, [3], 0)),
      ...timedOut(2, 10 * second),
      ...unreachable(2, [1], 15 * second),
    ]
    expect(nodesAndStarts(events)).toEqual([
      [2, 10],
      [3, 0],
    ])
  })
})

test('a minority that noticed its isolation first does not report its idle peers as down', () => {
  const events = [4, 5].flatMap(id => [
    ...unreachable(id, [1, 2, 3], 0),
    ...timedOut(id, 8 * second),
  ])
  expect(outagesOf(events)).toEqual([4, 5].map(node => [node, 'cutOff', 0, null]))
})

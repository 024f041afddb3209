import { describe, expect, test } from 'vitest'
import { buildIncidents } from '../src/incidents.ts'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { fencing, hour, journal, of, second, titles, viewOf } from './support/events.ts'

const refused = 'connection refused (ECONNREFUSED)'
const emit = journal()
const gone = (from, to, time) => emit(from, time, 'peer.gone', to, { isRefused: true })
const back = (from, to, time, isSameProcess, cause = null) =>
  emit(from, time, 'peer.back', to, { awayMs: time, isSameProcess }, { cause })
const unreachable = (from, to, time) =>
  emit(from, time, 'peer.unreachable', to, {
    reason: refused,
    address: `host${to}:9093`,
    isUnfenced: true,
  })

function withoutLinks(view, pairs, reason = refused) {
  for (const node of view.nodes) node.unreachable = []
  for (const [from, to] of pairs)
    view.nodes[from - 1].unreachable.push({
      nodeId: to,
      address: `host${to}:9093`,
      reason,
    })
  return view
}

describe('a node that refuses connections', () => {
  const registered = previous => emit('m', 3 * second, 'broker.registered', 2, { previous })
  const unfenced = (cause = null) =>
    emit('m', 4 * second, 'broker.unfenced', 2, { awayMs: 1 }, { cause })
  const isolated = 'Node 2 was isolated from the other nodes by a network fault'

  test.for([
    ['it is still away', () => [], 'Node 2 stopped accepting connections'],
    ['it is unfenced without a registration', () => [unfenced()], isolated],
    ['a new process connects', () => [back(1, 2, 3000, false)], 'Node 2 crashed or was killed'],
    ['it registers', () => [registered('unclean'), unfenced()], 'Node 2 crashed or was killed'],
    ['it registers with intact logs', () => [registered('clean')], 'Node 2 crashed or was killed'],
    [
      'it restarts cleanly',
      () => [emit(2, 3000, 'node.started', 2, { previous: 'stopped' })],
      'Node 2 stopped accepting connections',
    ],
    [
      'its registration is missing',
      () => [unfenced('m0.0')],
      'Node 2 stopped accepting connections',
    ],
  ])('is described by what is known when %s', ([, later, title]) => {
    expect(titles([...fencing(emit, 2, 0), gone(1, 2, 0), ...later()])).toEqual([title])
  })

  test('is the only one blamed, even if it noticed the fault first', () => {
    const own = [gone(2, 3, 0), back(2, 3, 3 * second, true)]
    expect(titles([...own, ...fencing(emit, 2, 500), unfenced()])).toEqual([isolated])
    expect(titles([gone(2, 3, 0), ...fencing(emit, 2, 500), gone(2, 1, 600)])).toEqual([
      'Node 2 is isolated from the other nodes',
    ])
  })

  test('is advised to start only if it does not respond', () => {
    const verdict = (silent, ...lost) =>
      evaluateRunningCluster(
        withoutLinks(viewOf({ down: [2], silent }), [[1, 2], ...lost]),
        fencing(emit, 2, 0),
      )
    expect(verdict([2], [3, 2]).remedies[0].text).toMatch(
      /^Start node 2\. If it is running.*host2:9093\.$/,
    )
    expect(verdict([]).why).toContain(`Node 1 cannot reach node 2 at host2:9093: ${refused}.`)
    expect(verdict([]).remedies).toMatchObject([
      { text: expect.stringMatching(/^Check firewalls/) },
    ])
  })
})

test('an unresponsive node that returns as the same process did not restart', () => {
  const events = fencing(emit, 2, 0, { reason: 'sessionTimeout' })
  events.push(emit('m', 12 * second, 'broker.unfenced', 2, { awayMs: 1 }))
  expect(titles(events)).toEqual(['Node 2 stopped responding, but did not restart'])
})

describe('a partial partition', () => {
  const sentence = 'Node 1 cannot reach node 2 at host2:9093'

  test.for([[[]], [[2]]])('names the link, while %j do not respond to the caller', ([silent]) => {
    const view = withoutLinks(viewOf({ silent, isr: [1, 3] }), [[1, 2]])
    expect(evaluateRunningCluster(view, [unreachable(1, 2, 0)])).toMatchObject({
      rule: 'linkDown',
      severity: 'bad',
      sentence: `${sentence}.`,
      why: `The last error was: ${refused}.`,
      remedies: [{ text: expect.stringContaining('from node 1 to node 2 at host2:9093') }],
      others: [],
    })
  })

  test.for([
    ['refused: node 1 dialed node 2, but reached itself', 'node.advertised.listener'],
    ['refused: not authenticated: wrong secret', 'node.link.secret'],
  ])('with the error "%s" suggests %s', ([reason, setting]) => {
    const view = withoutLinks(viewOf(), [[1, 2]], reason)
    expect(evaluateRunningCluster(view, []).remedies[0].text).toContain(setting)
  })

  test('is still named if writes are rejected', () => {
    const verdict = evaluateRunningCluster(withoutLinks(viewOf({ isr: [1] }), [[1, 2]]), [])
    expect(verdict).toMatchObject({ rule: 'writesRefused', others: [{ sentence: `${sentence}.` }] })
    expect(verdict.remedies[0].text).toContain('host2:9093')
  })

  test("explains an ISR shrink that precedes the leader's report of the link", () => {
    const facts = { reason: 'lagging', lagMs: 2500, lagRecords: 1, unreachableFrom: 1 }
    const failing = emit('m', 2500, 'replica.failing', 2, facts)
    const [{ steps }] = buildIncidents([failing, unreachable(1, 2, 6000), unreachable(3, 2, 6100)])
    expect(steps).toMatchObject([
      { sentence },
      { sentence: 'Node 1 lost contact with its follower, node 2', isProbable: false },
    ])
  })

  test('is ongoing until the link returns, or the peer is removed', () => {
    const lost = unreachable(1, 2, 0)
    const isOngoing = (...later) => buildIncidents([lost, ...later])[0].isOngoing
    expect(isOngoing()).toBe(true)
    expect(isOngoing(back(1, 2, hour, true, lost.id))).toBe(false)
    expect(isOngoing(emit('m', hour, 'broker.unregistered', 2))).toBe(false)
  })

  test('is separate from a later outage, and from an earlier restart', () => {
    expect(titles([unreachable(1, 2, 0), ...fencing(emit, 2, hour)])).toEqual([
      sentence,
      'Node 2 stopped accepting connections',
    ])
    const restart = [
      emit('m', 0, 'broker.stopping', 2),
      gone(1, 2, 100),
      emit('m', 3 * second, 'broker.registered', 2, { previous: 'clean' }),
    ]
    expect(titles([...restart, unreachable(1, 2, 5100)])).toEqual([
      'Node 2 was shut down',
      sentence,
    ])
  })

  test('is not inferred from a node whose session has yet to expire', () => {
    const events = [unreachable(1, 2, 5000), ...fencing(emit, 2, 0, { reason: 'sessionTimeout' })]
    expect(titles(events)).toEqual(['Node 2 stopped responding'])
  })
})

describe('a crash within a long broker session', () => {
  const reports = () => [1, 3].flatMap(id => [gone(id, 2, 0), unreachable(id, 2, 5500)])
  const restart = time => [
    emit(2, time, 'node.started', 2, { previous: 'killed' }),
    ...[1, 3].map(id => back(id, 2, time + 100, false)),
  ]

  test('is not a link fault, even if a broker without a link to it reports nothing', () => {
    const view = withoutLinks(viewOf({ silent: [2] }), [
      [1, 2],
      [3, 2],
    ])
    view.nodes.push({ ...view.nodes[0], id: 4, unreachable: [] })
    expect(evaluateRunningCluster(view, reports(), { startedBy: 'cluster up' })).toMatchObject({
      conditions: [{ rule: 'unanswered' }],
      remedies: [{ command: 'trimaran cluster restart 2' }],
    })
  })

  test('is one outage once the node restarts or is fenced', () => {
    expect(titles([...reports(), ...restart(15_000)])).toEqual(['Node 2 crashed or was killed'])
    const facts = { reason: 'sessionTimeout', silentMs: 30_000 }
    expect(titles([...reports(), emit('m', 29_000, 'broker.fenced', 2, facts)])).toEqual([
      'Node 2 stopped accepting connections',
    ])
  })

  test('is not inferred from a restart during a link fault', () => {
    const link = 'Node 1 cannot reach node 2 at host2:9093'
    const stopping = emit('m', 9000, 'broker.stopping', 2)
    expect(titles([unreachable(1, 2, 0), stopping, ...restart(15_000)])).toContain(link)
    expect(titles([unreachable(1, 2, 0), ...restart(hour)])).toContain(link)
  })

  test('is one outage if a keepalive timeout precedes the refused connection', () => {
    const timeout = emit(1, 0, 'peer.gone', 2, { isRefused: false })
    const later = [unreachable(1, 2, 1000), { ...gone(1, 2, 12_000), cause: timeout.id }]
    expect(buildIncidents([timeout, ...later, ...restart(15_000)])).toMatchObject([
      { title: 'Node 2 crashed or was killed', startMs: 0, isOngoing: false },
    ])
  })
})

describe('a fenced node that is running', () => {
  test('has its own broken links reported', () => {
    const view = withoutLinks(viewOf({ down: [2], silent: [] }), [
      [2, 1],
      [2, 3],
    ])
    const { why, remedies } = evaluateRunningCluster(view, fencing(emit, 2, 0))
    expect(why).toMatch(/Node 2 cannot reach node 1 .*Node 2 cannot reach node 3 /)
    expect(remedies[0].text).toContain('from node 2 to node 1 at host1:9093')
  })

  test.for([
    ['a client', [], [[1, 2]]],
    ['its console', [1], []],
  ])('and has lost only the controller shows that link to %s', ([, silent, inbound]) => {
    const view = withoutLinks(viewOf({ down: [2], silent }), [...inbound, [2, 1]])
    const events = [...fencing(emit, 2, 0), gone(2, 1, 10)]
    expect(evaluateRunningCluster(view, events)).toMatchObject({
      sentence: 'Node 2 cannot reach node 1 at host1:9093.',
      why: expect.stringContaining(refused),
    })
    expect(titles(events)).toEqual(['Node 2 lost its link to node 1'])
  })

  test("and has lost only the controller is not advised to start by the controller's console", () => {
    const advice = (ageMs, ...lost) => {
      const view = withoutLinks(viewOf({ down: [2], silent: [2] }), [[1, 2], ...lost])
      const events = [...fencing(emit, 2, 0), gone(1, 2, 0)]
      const nowMs = events[0].time + ageMs
      return evaluateRunningCluster({ ...view, nowMs }, events).remedies[0].text
    }
    expect(advice(20 * second)).toMatch(/check firewalls.* from node 1 to node 2 /)
    expect(advice(20 * second, [3, 2])).toMatch(/^Start node 2\./)
    // Node 3 has had no time to report a crash.
    expect(advice(2 * second)).toMatch(/^Start node 2\./)
  })
})

test.for([[[]], [[2]]])('a node that has just resumed has no link fault (fenced: %j)', ([down]) => {
  const view = viewOf({ down, silent: [], isr: [1, 3] })
  const pairs = [1, 3].flatMap(peer => [
    [peer, 2],
    [2, peer],
  ])
  withoutLinks(view, pairs, 'no response to keepalives')
  const verdictAfter = agoMs =>
    evaluateRunningCluster(view, [
      ...fencing(emit, 2, hour - agoMs - 10 * second, { reason: 'sessionTimeout' }),
      emit(2, hour - agoMs, 'node.paused', 2, {}, { cost: { pauseMs: 10 * second } }),
    ])
  expect(verdictAfter(500).conditions).toMatchObject([{ rule: 'fragile' }])
  expect(JSON.stringify(verdictAfter(500))).not.toMatch(/firewall|cannot reach/)
  expect(verdictAfter(6 * second).remedies[0].text).toMatch(/^Check firewalls/)
})

test('nodes that reject each other get one remedy, which blames neither', () => {
  const view = withoutLinks(
    viewOf(),
    [
      [2, 1],
      [1, 2],
    ],
    'refused: not authenticated: wrong secret',
  )
  expect(evaluateRunningCluster(view, []).remedies).toMatchObject([
    { text: expect.stringMatching(/nodes 1 and 2.*Restart only/) },
  ])
})

describe('a loss of records', () => {
  const loss = agoMs =>
    emit(2, hour - agoMs, 'log.truncated', of('orders'), {
      reason: 'diverged',
      acknowledgedRecords: 5,
    })

  test.for([20 * second, 180 * second])(
    '%i ms ago yields the headline to stalled writes',
    agoMs => {
      // The unresponsive node is a lesser finding that precedes the stall.
      const view = viewOf({ silent: [3] })
      view.nodes[0].replicaProblems = [
        { topic: 'orders', partition: 0, kind: 'produceStalled', timeMs: hour },
      ]
      expect(evaluateRunningCluster(view, [loss(agoMs)])).toMatchObject({
        rule: 'produceStalled',
        others: [{ rule: 'recordsLost' }],
      })
    },
  )

  test('keeps the headline for a minute in the outage that caused it', () => {
    const ruleAfter = agoMs =>
      evaluateRunningCluster(viewOf({ down: [2], isr: [1] }), [...fencing(emit, 2, 0), loss(agoMs)])
        .rule
    expect([20 * second, 61 * second].map(ruleAfter)).toEqual(['recordsLost', 'writesRefused'])
  })
})

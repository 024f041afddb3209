import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { dataLossEventFilter } from '../src/findings/unchecked.ts'
import { mergeEvents } from '../../journal/src/merging.ts'
import { buildIncidents } from '../src/incidents.ts'
import { buildTimelineLanes } from '../src/timeline.ts'
import { mergeJournals } from '../src/history/merge.ts'
import { describeEvent } from '../src/describe-event.ts'
import { EventHistory } from '../src/history/event-history.ts'
import { renderIncidents } from '../src/incident-text.ts'
import { evaluateStoppedCluster, evaluateRunningCluster } from '../src/verdict.ts'
import { fencing, hour, journal, of, second, titles, viewOf } from './support/events.ts'

describe('the event history', () => {
  test('offsets and causes take precedence over clocks, and the newest version of an event wins', () => {
    const emit = journal()
    const first = emit('m', 5000, 'topic.created', of('orders'))
    const next = emit('m', 1000, 'topic.deleted', of('orders'))
    const effect = emit(2, 0, 'writes.refused', of('orders'), {}, { cause: next.id })
    const longer = { ...effect, lastTime: 9, cost: { refusedRequests: 7 } }
    expect(
      mergeJournals([longer, effect, next, first, next]).filter(each => each !== first),
    ).toEqual([next, longer])
    expect(mergeJournals([next, first])).toEqual([first, next])
  })

  test('a node that died of a full disk is one tree, with what the survivors saw', () => {
    const emit = journal()
    const events = [
      emit('m', 0, 'disk.reported', 2, { state: 'full', usableBytes: 31e6, waitMs: null }),
      emit(3, 566 * second, 'peer.gone', 2, { isRefused: true }),
      ...fencing(emit, 2, 566 * second, { about: of('clicks', 0, 9999) }),
    ]
    expect(renderIncidents(events)).toMatchInlineSnapshot(`
      "00:00:00  the disk of node 2 is full                                  31 MB free
      00:09:26  └ probably: node 2 stopped accepting connections       seen by 1 and 3
        +50 ms    └ node 2 is fenced, because its link broke
        +50 ms      └ the leadership of 10,000 partitions of clicks moved from node 2
                      to node 1
        +50 ms      └ node 2 left the ISR of 10,000 partitions of clicks     2 in sync"
    `)
    expect(evaluateRunningCluster(viewOf({ down: [2] }), events).why).toBe(
      'Node 2 stopped accepting connections, probably because the disk of node 2 is full.',
    )
  })

  test('a quorum leader that was unresponsive only until the election is not down forever', () => {
    const emit = journal()
    const lost = emit('m', 0, 'node.lost', 2, { reason: 'silent' })
    const facts = { leader: 1, epoch: 2, former: 2, reason: 'silent', votes: [1, 3] }
    const events = [lost, emit('m', 2 * second, 'quorum.leader', 1, facts, { cause: lost.id })]
    const isOngoingAt = nowMs => buildIncidents(new EventHistory(events, { nowMs }))[0].isOngoing
    expect([isOngoingAt(5 * second), isOngoingAt(hour)]).toEqual([true, false])
    expect(titles([...events, ...fencing(emit, 2, hour)])).toEqual([
      'Node 2 stopped responding',
      'Node 2 stopped accepting connections',
    ])
  })

  test('an unnoticed restart is a new absence, not the end of an earlier pause', () => {
    const emit = journal()
    const pause = emit(2, 2 * second, 'node.paused', 2, {}, { cost: { pauseMs: 2 * second } })
    const registered = emit('m', hour / 2, 'broker.registered', 2, { previous: 'unclean' })
    const fenced = emit(
      'm',
      hour / 2,
      'broker.fenced',
      2,
      { reason: 'restarted' },
      { cause: registered.id },
    )
    expect(titles([pause, registered, fenced])).toEqual([
      'Node 2 was paused for 2 s',
      'Node 2 crashed or was killed',
    ])
  })

  test('an incident lasts until the last replica is back, and the next absence is a new one', () => {
    const emit = journal()
    const events = fencing(emit, 2, 0, { about: of('orders', 0, 1) })
    const back = emit('m', 60 * second, 'broker.unfenced', 2, { awayMs: 60 * second })
    const joined = (partition, time) =>
      emit('m', time, 'isr.expanded', of('orders', partition), { added: [2] }, { cause: back.id })
    events.push(back, joined(0, 61 * second))
    expect(buildIncidents(events).map(each => each.isOngoing)).toEqual([true])
    events.push(joined(1, 62 * second), ...fencing(emit, 2, hour))
    expect(buildIncidents(events).map(each => each.isOngoing)).toEqual([false, true])
    expect(buildIncidents(events, { sinceMs: 2 * hour })).toHaveLength(1)
    expect(buildTimelineLanes(events).find(({ name }) => name === 'Node 2').spans).toMatchObject([
      { label: 'isolated', time: 0, endMs: 60 * second },
      { label: 'down', time: hour, endMs: null },
    ])
  })

  test.each([
    [7 * second, 'completed 7 s later'],
    [200, null],
  ])('ISR expansions over %i ms are one row with the detail %s', (spanMs, detail) => {
    const emit = journal()
    const back = emit('m', 0, 'broker.unfenced', 2, { awayMs: second })
    const joined = [0, 100, spanMs].map((time, partition) =>
      emit('m', time, 'isr.expanded', of('orders', partition), { added: [2] }, { cause: back.id }),
    )
    expect(buildIncidents([back, ...joined])[0].steps.slice(1)).toMatchObject([
      { sentence: expect.stringMatching(/in sync on orders 0, 1,? and 2/), detail },
    ])
  })

  test('10,000 effects of one kind are four rows, which include the requested event', () => {
    const emit = journal()
    const events = fencing(emit, 2, 0)
    const facts = { type: 'classic', members: 1, partition: 0 }
    for (let n = 0; n < 10_000; n++)
      events.push(emit(1, 60, 'group.moved', { group: `g${n}` }, facts, { cause: events[2].id }))
    const story = new EventHistory(events)
    expect(renderIncidents(story)).toContain('and 9,996 more like it')
    expect(renderIncidents(story, { event: events.at(-1).id })).toContain('group g9999 has')
  })

  test('a short retention is reported only if it was lowered after creation', () => {
    const emit = journal()
    const created = emit('m', hour, 'topic.created', of('orders'), {
      partitions: 1,
      replicationFactor: 3,
    })
    const changes = [{ key: 'retention.ms', from: null, to: '1000', isSecret: false }]
    const set = emit('m', hour, 'config.changed', of('orders'), { resource: 'topic', changes })
    const deleted = emit(
      1,
      hour,
      'segments.deleted',
      of('orders'),
      { records: 5, bytes: 9 },
      { cause: set.id },
    )
    const ruleOf = (...events) =>
      evaluateRunningCluster(viewOf(), [created, ...events, deleted]).rule
    const back = emit('m', hour + 1, 'config.changed', of('orders'), set.facts)
    expect([ruleOf(set), ruleOf({ ...set, cause: created.id }), ruleOf(set, back)]).toEqual([
      'retention',
      'well',
      'well',
    ])
  })

  test('an event from a newer release is described by its kind', () => {
    const emit = journal()
    for (const kind of ['share.expired', 'constructor', 'partition.leader'])
      expect(describeEvent(emit(2, 0, kind, {})).sentence).toBe(`Node 2 reported ${kind}`)
  })

  test('causes precede their effects for any order, clock skew and cause links', async () => {
    const kinds = fc.constantFrom(
      ['peer.gone', { isRefused: true }],
      ['peer.back', { awayMs: 5 }],
      ['node.paused', {}],
      ['node.stopping', {}],
      [
        'node.started',
        { previous: 'killed', version: '1', previousVersion: null, changedSettings: [] },
      ],
      ['broker.fenced', { reason: 'sessionTimeout', silentMs: 9000 }],
      ['broker.unfenced', { awayMs: 1 }],
      ['disk.slow', { waitMs: 1000 }],
      ['disk.reported', { state: 'slow', waitMs: 1000, usableBytes: null }],
      ['quorum.lost', { voters: [1, 2, 3] }],
    )
    const node = fc.integer({ min: 1, max: 3 })
    const rows = fc.array(
      fc.tuple(fc.constantFrom('m', 1, 2, 3), fc.nat(20_000), kinds, node, fc.nat(40)),
      { maxLength: 25 },
    )
    await fc.assert(
      fc.property(rows, drawn => {
        const emit = journal()
        const events = drawn
          .map(([emitter, time, [kind, facts], subject]) =>
            emit(emitter, time, kind, subject, facts),
          )
          .map((event, at, all) => ({ ...event, cause: all[drawn[at][4]]?.id ?? null }))
        const story = new EventHistory(events)
        const places = new Map(story.events.map(({ id }, at) => [id, at]))
        expect(places.size).toBe(story.events.length)
        for (const [at, { cause }] of story.events.entries())
          expect(places.get(cause) ?? -1).toBeLessThan(at)
        expect(new EventHistory(events.toReversed()).events).toEqual(story.events)
        const text = renderIncidents(story)
        expect(text.split('\n').filter(line => line.length > 80)).toEqual([])
        expect(text + JSON.stringify(evaluateStoppedCluster(events))).not.toMatch(/undefined|NaN/)
      }),
      { seed: 38, numRuns: 60 },
    )
  })
})

describe('the verdict', () => {
  test('it says that nothing is lost only if the journal shows how the leaders were chosen', () => {
    const safeWith = events => evaluateRunningCluster(viewOf({ down: [2] }), events).safe
    expect(safeWith(fencing(journal(), 2, 0))).toBe('No committed record is lost.')
    expect(safeWith(fencing(journal(), 2, 0, { rule: 'compared' }))).toBe(null)
    expect(safeWith([])).toBe(null)
  })

  test('its command fits the way the cluster was started', () => {
    const commandWith = setting =>
      evaluateRunningCluster(viewOf({ down: [2] }), [], setting).remedies[0].command
    expect(commandWith({ startedBy: 'cluster up', directory: 'my dir' })).toBe(
      "trimaran cluster restart 2 --dir 'my dir'",
    )
    expect(commandWith({ startedBy: 'container' })).toBe('docker compose restart kafka-2')
    expect(commandWith({})).toBe(null)
  })

  test('its Compose command names the installed program, or else mentions both', () => {
    const remedyWith = composeArgs =>
      evaluateRunningCluster(viewOf({ down: [2] }), [], { startedBy: 'container', composeArgs })
        .remedies[0]
    expect(remedyWith(['docker-compose', '-p', 'shop'])).toEqual({
      text: 'Start node 2.',
      command: 'docker-compose -p shop restart kafka-2',
    })
    expect(remedyWith(undefined).text).toContain('use docker-compose')
  })

  test('a name in a command stays one word, and is no option', () => {
    const facts = { members: 1, lag: 5, idleMs: 1 }
    const stalled = journal()(
      1,
      hour,
      'group.stalled',
      { group: '--x;\u001b', ...of('orders') },
      facts,
    )
    expect(
      evaluateRunningCluster(viewOf(), [stalled], { connectionArgs: ['-b', 'a:1'] }).remedies[0]
        .command,
    ).toBe(String.raw`trimaran groups describe -b a:1 -- $'--x;\x1b'`)
  })

  test.each([
    [{}, 'The cluster is healthy. It can tolerate the failure of any one node.'],
    [{ silent: [1] }, 'Node 1 is not responding, and leads 1 partition.'],
    [
      { down: [2], leader: -1, replicas: [2], isr: [] },
      'orders-0 has no leader. It is waiting for node 2.',
    ],
    [{ down: [2], isr: [1], isReportedUnderMinIsr: true }, 'orders rejects writes.'],
    [
      { silent: [2, 3], hasLeader: false },
      'No quorum leader can be elected: 1 of 3 voters is available.',
    ],
    [{ silent: [2, 3], hasLeader: false, viaNodeId: 1 }, 'Node 1 cannot reach any other node.'],
    [
      { hasLeader: false },
      'The quorum has no leader, although a majority of its voters is running.',
    ],
  ])('without a journal, %j is: %s', (state, sentence) => {
    expect(evaluateRunningCluster(viewOf(state), []).sentence).toBe(sentence)
  })

  const withNode2 = (change, view = viewOf()) => ({
    ...view,
    nodes: view.nodes.with(1, { ...view.nodes[1], ...change }),
  })

  test.each([
    [{ isResponsive: false }, 'node 2 (no response)'],
    [{ hasController: false }, 'metadata on node 2'],
    [{ unchecked: 'unsupported' }, 'data loss on node 2'],
    [{ unchecked: 'unauthorized' }, 'needs DESCRIBE'],
    [{ unchecked: 'journalUnavailable' }, 'events on node 2'],
  ])('a node with %j makes it unknown, and hides no outage', (change, text) => {
    expect(evaluateRunningCluster(withNode2(change), [])).toMatchObject({
      status: 'unknown',
      unchecked: [expect.stringContaining(text)],
    })
    expect(evaluateRunningCluster(withNode2(change, viewOf({ leader: -1 })), []).status).toBe(
      'unhealthy',
    )
  })

  test.each([
    ['unknown if the former leader', 1, 'unknown'],
    ['healthy if another replica', 3, 'healthy'],
  ])('after an outage it is %s makes a follower truncate', (_, former, status) => {
    const emit = journal()
    const offline = emit('m', 0, 'partition.offline', of('orders'), {
      from: [former],
      waitsFor: [1, 3],
    })
    const election = emit('m', 1, 'partition.leader', of('orders'), {
      from: [],
      to: [1],
      rule: 'elr',
    })
    const facts = { reason: 'diverged', leader: 1, records: 5 }
    const about = { nodes: [2], ...of('orders') }
    const truncation = emit(2, 2, 'log.truncated', about, facts, { cause: election.id })
    const all = [offline, election, truncation]
    const withoutCause = [offline, election, { ...truncation, cause: null }]
    // Beyond its limit, a collector keeps only the events that its search matches.
    for (const events of [all, withoutCause, all.filter(dataLossEventFilter(second).matches)])
      expect(evaluateRunningCluster(viewOf({ nowMs: second }), events).status).toBe(status)
  })

  test.each([
    ['restarted', 0, 'unknown'],
    ['fenced', 9 * second, 'unknown'],
    ['fenced', 60 * second, 'healthy'],
    ['rebalance', 0, 'healthy'],
  ])(
    'if the returning leader lost its role (%s) %i ms before the outage, it is %s',
    (reason, outageMs, status) => {
      const emit = journal()
      const orders = of('orders')
      const failover = emit('m', 0, 'partition.leader', orders, { from: [1], to: [3], reason })
      const offline = emit('m', outageMs, 'partition.offline', orders, {
        from: [3],
        waitsFor: [1, 3],
      })
      const elected = { from: [], to: [1], rule: 'elr' }
      const election = emit('m', outageMs + 1, 'partition.leader', orders, elected)
      const facts = { reason: 'diverged', leader: 1, records: 5 }
      const truncation = emit(2, outageMs + 2, 'log.truncated', { nodes: [2], ...orders }, facts, {
        cause: election.id,
      })
      const all = [failover, offline, election, truncation]
      const nowMs = outageMs + second
      for (const events of [all, all.filter(dataLossEventFilter(nowMs).matches)])
        expect(evaluateRunningCluster(viewOf({ nowMs }), events).status).toBe(status)
    },
  )

  test('it is unknown for an hour after a recovery election', () => {
    const election = journal()('m', 0, 'partition.leader', of('orders'), {
      from: [],
      to: [1],
      rule: 'compared',
    })
    const statusAt = nowMs => evaluateRunningCluster(viewOf({ nowMs }), [election]).status
    expect([statusAt(second), statusAt(hour)]).toEqual(['unknown', 'healthy'])
  })

  test.each([
    [['stopped'], ['missingStart'], 'healthy'],
    [['killed'], ['missingStart'], 'unknown'],
    [['killed', 'stopped'], ['missingStart'], 'unknown'],
    [[], ['missingStart'], 'unknown'],
    [['stopped'], ['missingStart', 'missingEnd'], 'unknown'],
    [['stopped'], [], 'unknown'],
  ])('a recovery election after leader restarts %j with %j is %s', (restarts, reasons, status) => {
    const emit = journal()
    const all = [
      emit('m', 0, 'partition.offline', of('orders'), { from: [1], waitsFor: [1] }),
      ...reasons.map(reason => emit(1, 1, 'replica.damaged', of('orders'), { reason })),
      ...restarts.map(previous => emit(1, 2, 'node.started', 1, { previous })),
      emit('m', 3, 'partition.leader', of('orders'), { from: [], to: [1], rule: 'compared' }),
    ]
    for (const events of [all, all.filter(dataLossEventFilter(second).matches)])
      expect(evaluateRunningCluster(viewOf({ nowMs: second }), events).status).toBe(status)
  })

  test('a restore ends only the loss that it undoes, and quarantined records never expire', () => {
    const loss = journal()('m', hour, 'records.lost', of('orders', 0, 1), {
      reason: 'uncleanElection',
    })
    const ruleWith = (kinds, timeMs = hour, nowMs = hour) => {
      const replicaProblems = kinds.map((kind, partition) => ({
        topic: 'orders',
        partition,
        kind,
        timeMs,
      }))
      return evaluateRunningCluster(withNode2({ replicaProblems }, viewOf({ nowMs })), [loss]).rule
    }
    expect(ruleWith(['restored', 'restored'])).toBe('well')
    expect(ruleWith(['restored'])).toBe('recordsLost')
    expect(ruleWith(['restored', 'restored'], 0)).toBe('recordsLost')
    expect(ruleWith(['restored', 'quarantined'], hour, 99 * hour)).toBe('quarantined')
  })

  test('a later truncation that is folded into an acks=1 loss does not hide it', () => {
    const emit = journal()
    const cut = facts =>
      emit(1, hour, 'log.truncated', of('orders'), { reason: 'diverged', records: 9, ...facts })
    const folded = mergeEvents(cut({ acknowledgedRecords: 7 }), cut({}), true)
    expect(evaluateRunningCluster(viewOf(), [folded]).sentence).toContain('up to 7 records')
  })

  test('it names partitions whose replicas share a rack', () => {
    const riskWith = replicas => {
      const view = viewOf({ replicas, isr: replicas })
      const nodes = view.nodes.map(node => ({ ...node, rack: node.id === 3 ? 'b' : 'a' }))
      return evaluateRunningCluster({ ...view, nodes }, []).risk
    }
    expect(riskWith([1, 2])).toContain('orders-0 has all replicas in one rack.')
    expect(riskWith([1, 3])).not.toContain('in one rack')
  })

  test.each([
    ['aab', ['If rack a fails, the quorum is lost.']],
    ['abc', []],
    ['aaa', []],
  ])('it names a rack that the quorum depends on, with voters in racks %s', (racks, expected) => {
    const view = viewOf()
    const nodes = view.nodes.map(node => ({ ...node, rack: racks[node.id - 1] }))
    const { risk } = evaluateRunningCluster({ ...view, nodes }, [])
    expect(risk?.match(/If rack.*?\./g) ?? []).toEqual(expected)
  })

  test("the controller's reason for an outage wins over a node that happens to be down", () => {
    const electionBlockers = [{ reason: 'diverged', nodes: [1, 2] }]
    expect(
      evaluateRunningCluster(
        viewOf({ down: [3], leader: -1, electionBlockers }),
        fencing(journal(), 3, 0),
      ),
    ).toMatchObject({
      sentence: 'orders-0 has no leader.',
      why: expect.stringMatching(/^The logs of nodes 1 and 2 diverge/),
    })
  })

  test('the new replicas of a reassignment are not reported as out of sync', () => {
    const move = journal()('m', 0, 'reassign.started', of('orders'), { adding: [3], removing: [] })
    const view = viewOf({ isr: [1, 2] })
    expect([
      evaluateRunningCluster(view, []).rule,
      evaluateRunningCluster(view, [move]).rule,
    ]).toEqual(['fragile', 'well'])
  })

  test.each([
    [[3], [1], /reassigned from node 1 to node 3\.?$/],
    [[1, 3], [1, 2], /reassigned among nodes 1, 2 and 3\.?$/],
  ])(
    'a reassignment that adds %j and removes %j names each node once',
    (adding, removing, text) => {
      const move = journal()('m', 0, 'reassign.started', of('orders'), { adding, removing })
      expect(describeEvent(move).sentence).toMatch(text)
    },
  )

  test('a loss is the verdict for an hour, and hides an outage only while it is fresh', () => {
    const loss = journal()('m', 0, 'records.lost', of('orders'), { reason: 'uncleanElection' })
    const ruleAt = (nowMs, hasLeader) =>
      evaluateRunningCluster(viewOf({ nowMs, hasLeader }), [loss]).rule
    expect([
      ruleAt(second, false),
      ruleAt(hour / 2, false),
      ruleAt(hour / 2, true),
      ruleAt(hour, true),
    ]).toEqual(['recordsLost', 'noQuorum', 'recordsLost', 'well'])
  })

  test('a fresh loss does not hide the remedy for an outage', () => {
    const loss = journal()('m', 0, 'records.lost', of('orders'), { reason: 'uncleanElection' })
    const view = viewOf({ nowMs: second, leader: -1 })
    const [remedy] = evaluateRunningCluster(view, []).remedies
    const { rule, remedies } = evaluateRunningCluster(view, [loss])
    expect(remedy).toBeDefined()
    expect([rule, remedies[0]]).toEqual(['recordsLost', remedy])
  })

  test('a disk-full estimate expires, and an old slow-disk report is ignored', () => {
    const emit = journal()
    const events = [
      emit('m', 0, 'disk.reported', 3, { state: 'slow', waitMs: 2000 }),
      emit(2, hour, 'disk.low', 2, { usableBytes: 1e9, fullInMs: 600 * second }),
    ]
    expect(evaluateRunningCluster(viewOf({ nowMs: hour + 60 * second }), events)).toMatchObject({
      sentence: 'At this rate, the disk of node 2 will be full in about 9 min.',
      others: [],
    })
    expect(evaluateRunningCluster(viewOf({ nowMs: 2 * hour }), events).rule).toBe('well')
  })

  test('a later report to the controller does not hide a disk-full estimate', () => {
    const emit = journal()
    const events = [
      emit(2, hour, 'disk.low', 2, { usableBytes: 4e9, fullInMs: 2 * hour }),
      emit('m', hour + second, 'disk.reported', 2, { state: 'low', usableBytes: 4e9 }),
    ]
    expect(evaluateRunningCluster(viewOf({ nowMs: 2 * hour }), events).rule).toBe('soonFull')
  })

  test('a slow disk does not hide a node that is down', () => {
    const slow = journal()(1, hour, 'disk.slow', 1, { waitMs: 1100 })
    expect(evaluateRunningCluster(viewOf(), [slow]).rule).toBe('slowDisk')
    expect(evaluateRunningCluster(viewOf({ down: [2] }), [slow])).toMatchObject({
      rule: 'fragile',
      others: [{ rule: 'slowDisk' }],
    })
  })

  test('a single crashed node is reported with its error and no safety claim, unless it was shutting down', () => {
    const emit = journal()
    const stopping = emit(1, 0, 'node.stopping', 1)
    const died = emit(1, 10, 'node.died', 1, { code: 'DISK', error: 'fsync failed' })
    expect(evaluateStoppedCluster([died])).toMatchObject({
      why: 'Node 1 exited with an error: fsync failed.',
      safe: null,
    })
    expect(evaluateStoppedCluster([stopping, died]).rule).toBe('well')
  })

  test('a shutdown of the whole cluster is not reported as the problem', () => {
    const emit = journal()
    const stops = (...nodes) => nodes.map(node => emit(node, hour + node, 'node.stopping', node))
    expect(evaluateStoppedCluster([...fencing(emit, 2, 0), ...stops(1, 3)])).toMatchObject({
      why: 'Node 2 stopped accepting connections.',
      atMs: hour + 1,
    })
    expect(evaluateStoppedCluster(stops(1, 2, 3)).rule).toBe('well')
    expect(evaluateStoppedCluster([emit(1, hour, 'peer.gone', 2, { isRefused: true })]).rule).toBe(
      'well',
    )
  })
})

import { runToCompletion } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { buildIncidents } from '@trimaran/diagnostics/incidents'
import { expect, test } from 'vitest'
import { linkMetricsText } from '../src/http/link-series.ts'
import { NodeEvents } from '../src/journal/node-events.ts'
import { PeerHealth } from '../src/node/peer-health.ts'
import { begun } from './support/journals.ts'

function setUp() {
  const link = { nodeId: 2, state: 'connected', outageMs: 0, roundTripMs: 20, reconnectionCount: 3 }
  const quality = { incarnationId: 'first' }
  const brokers = new Map([[2, { fenced: false }]])
  const links = {
    statuses: () => [link],
    qualityOf: () => quality,
    addressOf: () => ({ host: 'fd00::2', port: 9093 }),
  }
  const status = { role: 'follower', leaderId: 3, hasCaughtUp: true }
  const node = { image: { brokers }, raft: { status } }
  const health = new PeerHealth(links, { isMember: id => brokers.has(id) }, node)
  const { journal, emit } = begun()
  const clock = new SimClock()
  const events = new NodeEvents(1, journal, health, { clock, emit })
  events.started(new Map(), () => status)
  events.peerReachable(2)
  return { link, quality, brokers, health, journal, clock, events }
}

test.for([
  ['first', true],
  ['second', false],
])('a return of the %s incarnation is recorded as such', ([incarnationId, isSameProcess]) => {
  const { quality, journal, events } = setUp()
  events.onPeerDown(2, true)
  quality.incarnationId = incarnationId
  events.peerReachable(2)
  expect(runToCompletion(journal.eventsInSteps()).at(-1)).toMatchObject({
    kind: 'peer.back',
    facts: { isSameProcess },
  })
})

test('a refused connection after a keepalive timeout continues the same incident', () => {
  const { journal, events } = setUp()
  events.onPeerDown(2, false)
  events.onPeerDown(2, true)
  events.peerReachable(2)
  expect(buildIncidents(runToCompletion(journal.eventsInSteps()).slice(1))).toMatchObject([
    { isOngoing: false },
  ])
})

test('an open but unresponsive link is reported after five seconds, until it recovers', async () => {
  const { link, health, journal, clock } = setUp()
  Object.assign(link, { state: 'unresponsive', outageMs: 4999 })
  expect(health.unreachable()).toEqual([])
  link.outageMs = 5000
  await clock.run(2000)
  Object.assign(link, { state: 'connected', outageMs: 0 })
  await clock.run(2000)
  expect(runToCompletion(journal.eventsInSteps()).slice(1)).toMatchObject([
    { kind: 'peer.unreachable', facts: { address: '[fd00::2]:9093', isUnfenced: true } },
    { kind: 'peer.back', facts: { isSameProcess: true } },
  ])
})

test('a peer stays unreachable between its keepalive timeout and the report of failed dials', () => {
  const { link, health } = setUp()
  for (const state of ['unresponsive', 'disconnected']) {
    Object.assign(link, { state, outageMs: 9000 })
    expect(health.unreachable()).toMatchObject([{ nodeId: 2, forMs: 9000 }])
  }
})

test('link metrics omit a stale round trip, and a removed peer', () => {
  const { link, brokers, health } = setUp()
  const series = () => linkMetricsText(health.statuses()).match(/^\w.* [1-9]\d*$/gm)
  const reconnections = 'trimaran_network_link_reconnections_total{peer="2"} 3'
  expect(series()).toEqual([
    'trimaran_network_link_state{peer="2",state="connected"} 1',
    'trimaran_network_link_roundtripms{peer="2"} 20',
    reconnections,
  ])
  Object.assign(link, { state: 'disconnected', outageMs: 9000 })
  expect(series()).toEqual([
    'trimaran_network_link_state{peer="2",state="disconnected"} 1',
    reconnections,
  ])
  brokers.clear()
  expect([series(), health.unreachable()]).toEqual([null, []])
})

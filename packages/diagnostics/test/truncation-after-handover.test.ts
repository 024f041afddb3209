/** Tests the health status after a replica truncates its tail in a restart of all nodes. */
import { expect, test } from 'vitest'
import { dataLossEventFilter } from '../src/findings/unchecked.ts'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { journal, of, second, viewOf } from './support/events.ts'

const cleanRestart = ['stopped', 'clean']
const powerLoss = ['killed', 'unclean']

/** Node 3 hands over to node 2, which then stops, restarts and leads again. */
function restartOfAllNodes({
  handover = {},
  restarts = [cleanRestart],
  rule = 'isr',
  truncated = of('orders'),
  node = 3,
  earlier = () => [],
}) {
  const emit = journal()
  const orders = of('orders', 0, 1)
  const planned = { from: [3], to: [2], reason: 'controlledShutdown', rule: 'isr', ...handover }
  const events = [
    ...earlier(emit),
    emit('m', 0, 'partition.leader', of('orders'), planned),
    emit('m', 1, 'partition.offline', orders, { from: [2], waitsFor: [2] }),
    ...restarts.flatMap(([started, registered], index) => [
      ...(started ? [emit(2, 10 + 2 * index, 'node.started', 2, { previous: started })] : []),
      ...(registered
        ? [emit('m', 11 + 2 * index, 'broker.registered', 2, { previous: registered })]
        : []),
    ]),
  ]
  const election = emit('m', 20, 'partition.leader', orders, { from: [], to: [2], rule })
  const facts = { reason: 'diverged', leader: 2, records: 5 }
  const about = { nodes: [node], ...truncated }
  return [
    ...events,
    election,
    emit(node, 21, 'log.truncated', about, facts, { cause: election.id }),
  ]
}

function verdictsOf(scenario) {
  const all = restartOfAllNodes(scenario)
  // Beyond its limit, a collector keeps only the events that its search matches.
  return [all, all.filter(dataLossEventFilter(second).matches)].map(events =>
    evaluateRunningCluster(viewOf({ nowMs: second }), events),
  )
}

test.each(['isr', 'elr'])('a clean restart of the successor (%s) is healthy', rule => {
  for (const verdict of verdictsOf({ rule })) expect(verdict.status).toBe('healthy')
})

/** Node 1 had replicated the tail of node 3, and left the ISR at this time. */
const follower = (time, facts = {}, between = () => []) => ({
  node: 1,
  earlier: emit => [
    emit('m', time, 'isr.shrunk', of('orders'), { removed: [1], reason: 'fenced', ...facts }),
    ...between(emit),
  ],
})

test.each([-5, 1])('a follower that left the ISR at %i ms may truncate too', time => {
  for (const verdict of verdictsOf(follower(time))) expect(verdict.status).toBe('healthy')
})

test('one truncation may follow the handovers of several leaders', () => {
  const handover = { from: [1], to: [2], reason: 'controlledShutdown', rule: 'isr' }
  const earlier = emit => [
    emit('m', -2, 'partition.leader', of('orders', 1), handover),
    emit('m', -1, 'isr.shrunk', of('orders', 1), { removed: [3], reason: 'controlledShutdown' }),
  ]
  for (const verdict of verdictsOf({ earlier, truncated: of('orders', 0, 1) }))
    expect(verdict.status).toBe('healthy')
})

const earlierPowerLoss = emit => [emit(3, -2, 'node.started', 3, { previous: 'killed' })]

test.each([
  ['a follower is not known to have been in sync', { node: 1 }],
  ['only another follower was in sync', follower(1, { removed: [4] })],
  ['a leader lost power while the follower was down', follower(-5, {}, earlierPowerLoss)],
  ["the follower's new leader lost power", { ...follower(1), restarts: [powerLoss] }],
  ['the follower saw no handover', { ...follower(1), handover: { reason: 'fenced' } }],
  ['the successor lost power', { restarts: [powerLoss] }],
  ['the successor lost power before a clean restart', { restarts: [powerLoss, cleanRestart] }],
  ['the successor was killed', { restarts: [['killed', 'clean']] }],
  ['the successor lost files while stopped', { restarts: [['stopped', 'unclean']] }],
  ['the start of the successor is not recorded', { restarts: [[null, 'clean']] }],
  ['the registration of the successor is not recorded', { restarts: [['stopped', null]] }],
  ['the leader change was a failover', { handover: { reason: 'fenced' } }],
  ['another node handed over', { handover: { from: [1] } }],
  ['the successor was out of sync', { handover: { rule: 'outOfSync' } }],
  ['the last election was unclean', { rule: 'outOfSync' }],
  ['only one of the partitions was handed over', { truncated: of('orders', 0, 1) }],
])('the truncation is reported if %s', (_, scenario) => {
  for (const { unchecked } of verdictsOf(scenario))
    expect(unchecked).toContainEqual(expect.stringContaining('the leader returned without them'))
})

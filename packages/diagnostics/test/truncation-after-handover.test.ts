/** Tests the health status after a former leader truncates its tail in a restart of all nodes. */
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
}) {
  const emit = journal()
  const orders = of('orders', 0, 1)
  const planned = { from: [3], to: [2], reason: 'controlledShutdown', rule: 'isr', ...handover }
  const events = [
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
  const about = { nodes: [3], ...truncated }
  return [...events, election, emit(3, 21, 'log.truncated', about, facts, { cause: election.id })]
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

test.each([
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

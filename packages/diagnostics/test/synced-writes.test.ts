/** Tests the health status after all nodes have lost power. */
import { expect, test } from 'vitest'
import { dataLossEventFilter } from '../src/findings/unchecked.ts'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { journal, of, second, viewOf } from './support/events.ts'

const synced = { version: '0.8.0', previousVersion: '0.8.0', hadSyncedWrites: true }

/** Node 1 led before the power loss. Node 2 is the last in the ISR, and wins the election. */
function statusesAfterBlackout({ leader = synced, winner = synced, isDamaged = false }) {
  const emit = journal()
  const orders = of('orders')
  const restart = (node, time, facts) => [
    emit(node, time, 'node.started', node, { previous: 'killed', ...facts }),
    emit('m', time + 1, 'broker.registered', node, { previous: 'unclean' }),
  ]
  const failover = { from: [1], to: [2], reason: 'restarted', rule: 'isr' }
  const damage = { reason: 'missingEnd', code: null }
  const all = [
    emit(1, -20, 'node.started', 1, { previous: 'unknown', version: '0.8.0' }),
    emit('m', -19, 'broker.registered', 1, { previous: 'none' }),
    ...(leader === null ? [] : restart(1, 0, leader)),
    emit('m', 2, 'partition.leader', orders, failover),
    ...restart(2, 3, winner),
    ...(isDamaged ? [emit(2, 5, 'replica.damaged', { nodes: [2], ...orders }, damage)] : []),
    emit('m', 6, 'partition.offline', orders, { from: [2], waitsFor: [2] }),
    emit('m', 7, 'partition.leader', orders, { from: [], to: [2], rule: 'compared' }),
  ]
  // Beyond its limit, a collector keeps only the events that its search matches.
  return [all, all.filter(dataLossEventFilter(second).matches)].map(
    events => evaluateRunningCluster(viewOf({ nowMs: second }), events).status,
  )
}

test('a power loss raises no doubt if the last leaders had synced their writes', () => {
  expect(statusesAfterBlackout({})).toEqual(['healthy', 'healthy'])
})

test.each([
  ['the last leader had committed unsynced writes', { leader: { version: '0.8.0' } }],
  ['the last leader has not returned', { leader: null }],
  ['the winner has no evidence', { winner: { version: '0.8.0' } }],
  ['an earlier release ran last', { leader: { ...synced, previousVersion: '0.7.0' } }],
  ['a replica was damaged', { isDamaged: true }],
])('a power loss leaves a doubt if %s', (_name, scenario) => {
  expect(statusesAfterBlackout(scenario)).not.toContain('healthy')
})

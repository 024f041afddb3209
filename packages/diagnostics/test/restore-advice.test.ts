/** Tests the advice after an unclean election of two partitions, of which one had lost records. */
import { expect, test } from 'vitest'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { journal, of, second, viewOf } from './support/events.ts'

function verdictOf({
  truncatedBy = [3],
  restoredOn = [],
  topics = ['orders'],
  later = [],
  ...view
}) {
  const emit = journal()
  const about = { topics: topics.flatMap(name => of(name, 0, 1).topics) }
  const tail = { reason: 'diverged', leader: 1, records: 5 }
  const events = [
    emit('m', 0, 'records.lost', about, { reason: 'uncleanElection' }),
    ...truncatedBy.map(node => emit(node, second, 'log.truncated', of(topics.at(-1)), tail)),
    ...later.map(kind => emit('m', second, kind, about, { removed: [4] })),
  ]
  const snapshot = viewOf({ nowMs: 10 * second, ...view })
  const restored = { topic: 'orders', partition: 0, kind: 'restored', timeMs: second }
  for (const id of restoredOn) snapshot.nodes[id - 1].replicaProblems = [restored]
  return evaluateRunningCluster(snapshot, events, { startedBy: 'cluster up' })
}

const restore = 'trimaran strays restore --all --topic orders'

test('the restore includes tails, but only those of the affected topics', () => {
  expect(verdictOf({}).remedies).toMatchObject([{ command: restore }])
  const [{ command, text }] = verdictOf({ topics: ['__consumer_offsets', ...'abcde'] }).remedies
  expect(command.split(' && ').map(each => each.split(' ').at(-1))).toEqual([...'abcde'])
  expect(text).toContain('also for 1 more topic')
})

test('no restore is suggested once the records are back, but the election is still reported', () => {
  expect(verdictOf({ restoredOn: [3] })).toMatchObject({
    status: 'unhealthy',
    rule: 'recordsLost',
    risk: expect.stringContaining('none has records left to restore'),
    remedies: [],
  })
})

test.each([
  ['another node has truncated too', { truncatedBy: [2, 3] }],
  ['a replica is not back in sync', { isr: [1, 3] }],
  ['a replica was reassigned', { later: ['reassign.completed'] }],
  ['a node does not respond', { silent: [2] }],
])('a restore is still suggested if %s', (_, scenario) => {
  expect(verdictOf({ restoredOn: [3], ...scenario }).remedies.at(-1).command).toBe(restore)
})

import { expect, test } from 'vitest'
import { visibleEvents } from '../src/access/visible-events.ts'

/** A right is `operation type name`. */
const seenWith = (rights, event) => {
  const isAllowed = (operation, type, name) =>
    rights.includes([operation, type, name ?? []].flat().join(' '))
  return visibleEvents([{ by: 'User:ops', about: {}, facts: {}, cost: {}, ...event }], {
    isAllowed,
  })[0]
}
const topics = [{ name: 'a' }, { name: 'b' }]
const ofA = { topics: [{ name: 'a' }] }

test.each([
  ['broker.fenced', { nodes: [1] }, ['describe cluster']],
  ['isr.shrunk', ofA, ['describe topic a']],
  ['group.moved', { group: 'g' }, ['describe group g']],
  ['group.stalled', { group: 'g', ...ofA }, ['describe group g', 'describe topic a']],
  ['transaction.aborted', { transactionalId: 't' }, ['describe transactionalId t']],
  ['transaction.hanging', ofA, ['describe topic a', 'read topic a']],
  ['quota.changed', {}, ['describe cluster', 'describeConfigs cluster']],
])('%s about %j needs each of %j', (kind, about, rights) => {
  expect(seenWith(rights, { kind, about })).toMatchObject({ kind })
  for (const lacking of rights) {
    const others = [...rights, 'describe cluster'].filter(each => each !== lacking)
    expect(seenWith(others, { kind, about })).toBeUndefined()
  }
})

test.each([
  ['config.changed', ofA, 'changes', 'describeConfigs topic a'],
  ['config.changed', { group: 'g' }, 'changes', 'describeConfigs group g'],
  ['config.changed', {}, 'changes', 'describeConfigs cluster'],
  ['node.started', {}, 'changedSettings', 'describeConfigs cluster'],
  ['writes.refused', ofA, 'required', 'describeConfigs topic a'],
  ['node.died', {}, 'error', 'alter cluster'],
  ['node.internalError', {}, 'error', 'alter cluster'],
])('of %s about %j the fact %s needs %s', (kind, about, fact, right) => {
  const rights = ['describe cluster', 'describe topic a', 'describe group g']
  const event = { kind, about, facts: { [fact]: 'value' } }
  expect(seenWith(rights, event).facts[fact]).toBeNull()
  expect(seenWith([...rights, right], event).facts[fact]).toBe('value')
})

test('an event keeps only the visible topics, and loses its totals and its requester', () => {
  const facts = { client: { id: 'deploy', host: '10.0.0.1' }, reason: 'fenced' }
  const cost = { pauseMs: 52, lostRecords: 9 }
  const seen = seenWith(['describe topic a'], {
    kind: 'partition.leader',
    about: { topics },
    facts,
    cost,
  })
  expect(seen).toEqual({
    kind: 'partition.leader',
    about: ofA,
    by: null,
    facts: { reason: 'fenced' },
    cost: { pauseMs: 52 },
  })
})

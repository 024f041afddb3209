/** Tests what `why` concludes from the `acksOne` fact of leader changes. */
import { expect, test } from 'vitest'
import { describeEvent } from '../src/describe-event.ts'
import { dataLossEventFilter } from '../src/findings/unchecked.ts'
import { EventHistory } from '../src/history/event-history.ts'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { journal, of, second, viewOf } from './support/events.ts'

const unknown = { acksOne: undefined }

/** Node 2 replaces node 3, stops and leads again. Node 3 then returns and truncates its log. */
function restartOfAllNodes({ first = {}, outage = {}, last = {}, truncation = {} }) {
  const emit = journal()
  const change = (time, kind, facts) =>
    emit('m', time, kind, of('orders'), { reason: 'controlledShutdown', acksOne: 'kept', ...facts })
  const events = [
    change(0, 'partition.leader', { from: [3], to: [2], rule: 'isr', ...first }),
    change(1, 'partition.offline', { from: [2], waitsFor: [2], ...outage }),
    change(20, 'partition.leader', { from: [], to: [2], rule: 'isr', ...last }),
  ]
  const facts = { reason: 'diverged', leader: 2, records: 5, to: 10, ...truncation }
  const about = { nodes: [3], ...of('orders') }
  return [...events, emit(3, 21, 'log.truncated', about, facts, { cause: events[2].id })]
}

// Beyond its limit, a collector keeps only the events that its search matches.
const verdictsOf = all =>
  [all, all.filter(dataLossEventFilter(second).matches)].map(events =>
    evaluateRunningCluster(viewOf({ nowMs: second }), events),
  )

const lossOf = events => describeEvent(new EventHistory(events).find(events.at(-1).id)).loss

test.each([
  ['a shutdown', {}],
  ['a failover', { first: { reason: 'fenced' } }],
  ['an election from the ELR', { last: { rule: 'elr' } }],
])('a tail is unacknowledged after %s that kept every record', (_, scenario) => {
  const events = restartOfAllNodes(scenario)
  for (const verdict of verdictsOf(events)) expect(verdict.status).toBe('healthy')
  expect(lossOf(events)).toMatch(/^Nothing acknowledged/)
})

test.each([
  ['a leader of 0.7.0 was replaced earlier', { first: unknown }],
  ['a leader of 0.7.0 went offline', { outage: unknown }],
  [
    'the leader crashed, and may have been restored from a backup',
    { outage: { reason: 'restarted' } },
  ],
  ['the logs were compared', { last: { ...unknown, rule: 'compared' } }],
  ['the leader skipped its followers', { last: { from: [3], acksOne: 'unprotected' } }],
])('a tail is in doubt if %s', (_, scenario) => {
  const events = restartOfAllNodes(scenario)
  for (const { unchecked } of verdictsOf(events))
    expect(unchecked).toContainEqual(expect.stringContaining('had been acknowledged'))
  expect(lossOf(events)).toContain('may have been acknowledged')
})

test.each(['isr', 'compared'])('an incomplete leader (%s) is a loss without a truncation', rule => {
  const events = restartOfAllNodes({ last: { rule, acksOne: 'incomplete' } }).slice(0, -1)
  for (const { conditions } of verdictsOf(events)) {
    expect(conditions).toMatchObject([
      { rule: 'recordsLost', sentence: expect.stringContaining('may have lost records ack') },
    ])
  }
})

test.each([
  ['incomplete', 'may have lost records'],
  ['unprotected', 'had been acknowledged'],
])('the outcome %s is reported although a node of 0.7.0 derived none', (acksOne, text) => {
  const events = restartOfAllNodes({ last: { from: [3], acksOne } })
  const oldCopy = structuredClone(events[2])
  delete oldCopy.facts.acksOne
  for (const verdict of [...verdictsOf([oldCopy, ...events]), ...verdictsOf([...events, oldCopy])])
    expect(JSON.stringify(verdict)).toContain(text)
})

test('acknowledgements that the node recorded are reported whatever the election says', () => {
  const events = restartOfAllNodes({ truncation: { acknowledgedRecords: 2 } })
  expect(lossOf(events)).toBe('Up to 2 records acknowledged with acks=1.')
})

test('an offline partition names its complete copy and the incomplete replicas', () => {
  const facts = { from: [3], waitsFor: [3], incomplete: [1, 2], rule: 'eligibleReplicasDown' }
  const events = [journal()('m', 0, 'partition.offline', of('orders'), facts)]
  const view = viewOf({ nowMs: second, down: [3], leader: -1, isr: [3] })
  const verdict = evaluateRunningCluster(view, events)
  expect(verdict.sentence).toContain('waiting for node 3')
  expect(JSON.stringify(verdict)).toContain('1 and 2 may lack records that were acknowledged')
})

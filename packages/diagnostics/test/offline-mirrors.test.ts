import { expect, test } from 'vitest'
import { explainCorruptLeader, explainLeaderless, leaderlessLines } from '../src/leaderless.ts'
import { evaluateRunningCluster } from '../src/verdict.ts'
import { viewOf } from './support/events.ts'

test.each([
  ['mirroring', false],
  ['frozen', false],
  ['promoted', true],
])('the verdict on an offline %s topic suggests an unclean election: %s', (state, suggests) => {
  const view = viewOf({ down: [1], leader: -1, isr: [1] })
  view.topics[0].mirror = { state, sourceClusterId: 'old' }
  const text = evaluateRunningCluster(view, [])
    .remedies.map(each => each.text)
    .join()
  expect(text.includes('what an unclean election would lose')).toBe(suggests)
  expect(text.includes('copy it again')).toBe(!suggests)
})

test.each([explainLeaderless, explainCorruptLeader])(
  '%o offers no election during a migration',
  explain => {
    const partition = {
      topic: 'orders',
      partition: 0,
      leader: 1,
      replicas: [1, 2],
      isr: [1],
      liveBrokers: [2],
      replicaReports: [],
    }
    const text = isMigrating =>
      leaderlessLines([explain({ ...partition, isMigrating }, null)], null).join()
    expect(text(false)).toContain('trimaran elect')
    expect(text(true)).not.toContain('trimaran elect')
    expect(text(true)).toContain('copy it again')
  },
)

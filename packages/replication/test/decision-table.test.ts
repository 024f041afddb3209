import { expect, test } from 'vitest'
import { decide, decisionTable } from '../src/repair/decision-table.ts'

/** One example per row, in table order: the fault, role and conditions, then the decision. */
const examples = [
  ['directoryOffline leader isEligible', 'stayOffline'],
  ['corrupt leader isEligible isOnlyInSync isLossAccepted', 'salvage'],
  ['unusable leaderless isEligible', 'stayOffline'],
  ['failed leader isEligible isOnlyInSync isLossAccepted', 'leaveIsr'],
  ['failed follower', 'stayOffline'],
  ['unusable follower wasRebuiltRecently isNeededForMinIsr', 'rebuild'],
  [
    'unusable follower wasRebuiltRecently isNeededForMinIsr isBackingOff',
    'stayOffline recentRebuild',
  ],
  ['unusable follower isNeededForMinIsr lacksSpace', 'stayOffline space'],
  ['unusable follower', 'rebuild'],
  ['corrupt leader isEligible hasBetterLeader wasRebuiltRecently lacksSpace', 'yieldLeadership'],
  ['corrupt leaderless', 'serve onlyCopy'],
  ['unreadable leader isEligible isOnlyInSync isLossAccepted', 'serve onlyCopy'],
  ['corrupt follower isEligible isDiverged wasRebuiltRecently isNeededForMinIsr', 'leaveIsr'],
  ['unreadable follower isDiverged wasRebuiltRecently isNeededForMinIsr', 'rebuild'],
  ['corrupt follower complete wasRebuiltRecently', 'serve recentRebuild'],
  ['corrupt follower isEligible isDiverged isNeededForMinIsr lacksSpace', 'leaveIsr'],
  ['corrupt follower isDiverged isNeededForMinIsr lacksSpace', 'serve space'],
  ['unreadable follower isDiverged isFetching', 'rebuild'],
  ['corrupt follower incomplete isNeededForMinIsr', 'serve lastCopy'],
  ['corrupt follower complete isEligible isNeededForMinIsr', 'serve minIsr'],
  ['corrupt follower complete lacksSpace', 'serve space'],
  ['unreadable follower complete isEligible isFetching', 'leaveIsr'],
  ['corrupt follower complete isFetching', 'serve'],
  ['corrupt follower complete', 'rebuild'],
  ['corrupt follower', 'serve copyCheck'],
  ['deletedPrefix leader isEligible', 'serve'],
  ['deletedPrefix leader isEligible isOnlyInSync', 'salvage'],
  ['missingPrefix leader isEligible', 'serve'],
  ['missingTail leader isEligible', 'salvage'],
  ['missingTail follower', 'catchUp'],
  ['missingTail leaderless', 'serve'],
]

const conditionNames = [...new Set(decisionTable.flatMap(({ when }) => Object.keys(when)))]

function parse(text) {
  const [fault, role, ...conditions] = text.split(' ')
  const entries = conditions.map(each =>
    each.endsWith('complete') ? ['otherCopies', each] : [each, true],
  )
  const absent = Object.fromEntries(conditionNames.map(name => [name, false]))
  return { ...absent, fault, role, otherCopies: 'unknown', ...Object.fromEntries(entries) }
}

test.each(examples)('%s: %s', (situation, expected) => {
  const { action, deferral = '' } = decide(parse(situation))
  expect(`${action} ${deferral}`.trim()).toBe(expected)
})

test('every row has an example', () => {
  const rows = examples.map(([situation]) => decisionTable.indexOf(decide(parse(situation))))
  expect(rows).toEqual([...decisionTable.keys()])
})

function allSituations() {
  const values = {
    ...Object.fromEntries(conditionNames.map(key => [key, [false, true]])),
    fault: [...new Set(decisionTable.flatMap(({ faults }) => faults))],
    role: ['leader', 'follower', 'leaderless'],
    otherCopies: ['unknown', 'complete', 'incomplete'],
  }
  let all = [{}]
  for (const [key, options] of Object.entries(values))
    all = all.flatMap(each => options.map(value => ({ ...each, [key]: value })))
  // A leader is always in the ISR.
  return all.filter(each => each.role !== 'leader' || each.isEligible)
}

const decided = allSituations().map(each => ({ ...each, action: decide(each).action }))
const isServing = ({ fault }) => fault === 'corrupt' || fault === 'unreadable'

test.each([
  [
    'only a follower that cannot be elected is rebuilt',
    each => each.action === 'rebuild',
    each => each.role === 'follower' && !each.isEligible,
  ],
  ['a rebuild needs free space', each => each.action === 'rebuild', each => !each.lacksSpace],
  [
    'a second rebuild within an hour needs an expired backoff, and producers that would stall without it',
    each => each.action === 'rebuild' && each.wasRebuiltRecently,
    each => each.isNeededForMinIsr && !each.isBackingOff && (each.isDiverged || !isServing(each)),
  ],
  [
    'a log that can serve is given up only with other copies, free space and a large enough ISR',
    each => ['rebuild', 'leaveIsr'].includes(each.action) && isServing(each) && !each.isDiverged,
    each => each.otherCopies === 'complete' && !each.lacksSpace && !each.isNeededForMinIsr,
  ],
  [
    'nothing that defers a rebuild defers a failover',
    each =>
      isServing(each) && each.role === 'leader' && each.hasBetterLeader && !each.isLossAccepted,
    each => each.action === 'yieldLeadership',
  ],
  [
    'records on disk are dropped only after an election that accepts the loss',
    each => each.action === 'salvage' && !['deletedPrefix', 'missingTail'].includes(each.fault),
    each => each.role === 'leader' && each.isLossAccepted && each.fault !== 'unreadable',
  ],
  [
    'read errors and corruption are otherwise treated alike',
    each => each.fault === 'corrupt' && !each.isLossAccepted,
    each => decide({ ...each, fault: 'unreadable' }).action === each.action,
  ],
])('in every situation, %s', (_, applies, holds) => {
  const relevant = decided.filter(applies)
  expect(relevant.length).toBeGreaterThan(0)
  expect(relevant.find(each => !holds(each))).toBeUndefined()
})

import { expect, test } from 'vitest'
import { describeEvent } from '../src/describe-event.ts'
import { journal } from './support/events.ts'

const member = { memberId: 'm', clientId: 'app', clientHost: '/10.0.0.1', groupInstanceId: null }
const describe = (kind, facts) => describeEvent(journal()(1, 0, kind, { group: 'g' }, facts))
const rebalanced = facts =>
  describe('group.rebalanced', {
    type: 'streams',
    member,
    members: 1,
    membersBefore: 0,
    removed: [],
    clientReason: null,
    ...facts,
  })

test('a group that never became stable is empty because of its last removal', () => {
  expect(
    rebalanced({
      reason: 'joined',
      members: 0,
      removed: [{ ...member, reason: 'sessionExpired' }],
    }),
  ).toMatchObject({
    sentence: 'Group g is empty, because app missed its session timeout',
    severity: 'warn',
  })
})

test.for([
  ['streams', 'its configuration changed'],
  ['consumer', 'app requested a different assignor'],
])('a change of the assignor of a %s group names its cause', ([type, cause]) => {
  expect(rebalanced({ type, reason: 'assignorChanged' }).sentence).toBe(
    `Group g rebalanced, because ${cause}`,
  )
})

test('the status of a streams group is explained below its sentence, with the way to change the topology', () => {
  const { detail, rule } = describe('group.notReady', {
    reason: 'missingInternalTopics',
    detail: 'Creation failed: a',
  })
  expect(detail).toBeNull()
  expect(rule).toMatch(/^Creation failed: a\. .*stop all instances.*protocol=classic.*switch back/)
})

import { emptyBytes, Timer } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { ClassicGroup } from '../src/group/group.ts'
import { StoredGroups } from '../src/group/stored-groups.ts'
import { legalPreviousStates } from '../src/index.ts'
import { text } from './requests.ts'
import { joinedPair, joinWithId, stableGroup, World } from './world.ts'

test("the table of states is Kafka's, and no other step is taken", () => {
  expect(Object.isFrozen(legalPreviousStates)).toBe(true)
  expect([...legalPreviousStates.PreparingRebalance].sort()).toEqual([
    'CompletingRebalance',
    'Empty',
    'Stable',
  ])
  const group = new ClassicGroup('g', {
    stored: new StoredGroups(),
    joinTimer: new Timer(() => {}),
    syncTimer: new Timer(() => {}),
  })
  expect(() => group.transitionTo('Stable')).toThrow('group g cannot go from Empty to Stable')
})

test('the assignment of the leader reaches every member, and only after it is stored', async () => {
  const { world, leader, follower, generationId } = await joinedPair()
  world.log.faults.delayMs = () => null
  const responses: string[] = []
  const note = (who: string) => (response: { errorCode: number; assignment: Uint8Array }) =>
    void responses.push(
      `${who} ${response.errorCode} ${new TextDecoder().decode(response.assignment)}`,
    )
  void world.sendSync({ generationId, memberId: follower.memberId }).then(note('follower'))
  const assignments = [
    { memberId: leader.memberId, assignment: text('left') },
    { memberId: follower.memberId, assignment: text('right') },
    { memberId: 'nobody', assignment: text('lost') },
  ]
  void world.sendSync({ generationId, memberId: leader.memberId, assignments }).then(note('leader'))
  await world.clock.run(1000)
  expect(responses).toEqual([])
  world.log.replicate()
  await world.clock.run(1)
  expect(responses.sort()).toEqual(['follower 0 right', 'leader 0 left'])
  const stored = world.log.records().at(-1)
  expect(stored?.kind === 'group' && stored.value?.members.map(member => member.memberId)).toEqual([
    leader.memberId,
    follower.memberId,
  ])
})

test('an assignment from a follower is ignored', async () => {
  const { world, follower, generationId } = await joinedPair()
  const assignments = [{ memberId: follower.memberId, assignment: text('everything') }]
  void world.sendSync({ generationId, memberId: follower.memberId, assignments })
  await world.clock.run(1000)
  expect(world.groupState).toBe('CompletingRebalance')
})

test('a member that the leader forgot gets an empty assignment', async () => {
  const { world, leader, follower, generationId } = await joinedPair()
  const assignments = [{ memberId: leader.memberId, assignment: text('all') }]
  const followed = world.sendSync({ generationId, memberId: follower.memberId })
  await world.sync({ generationId, memberId: leader.memberId, assignments })
  expect(await world.wait(followed)).toMatchObject({
    errorCode: errorCodes.NONE,
    assignment: emptyBytes,
  })
})

test('an assignment that the log rejects fails every SyncGroup and starts a rebalance', async () => {
  const world = await new World().start()
  const { memberId, joined } = await joinWithId(world)
  const { generationId } = await world.wait(joined)
  const huge = [{ memberId, assignment: new Uint8Array(10 << 20) }]
  const tooLarge = await world.sync({ generationId, memberId, assignments: huge })
  expect(tooLarge.errorCode).toBe(errorCodes.UNKNOWN_SERVER_ERROR)
  expect(world.groupState).toBe('PreparingRebalance')
  const again = await world.join({ memberId })
  expect(again).toMatchObject({ errorCode: errorCodes.NONE, generationId: generationId + 1 })
})

test.each([
  ['an unknown member', { memberId: 'nobody' }, errorCodes.UNKNOWN_MEMBER_ID],
  ['an old generation', { generationId: 0 }, errorCodes.ILLEGAL_GENERATION],
  ['another protocol type', { protocolType: 'connect' }, errorCodes.INCONSISTENT_GROUP_PROTOCOL],
  ['another protocol', { protocolName: 'sticky' }, errorCodes.INCONSISTENT_GROUP_PROTOCOL],
  ['an unknown instance', { groupInstanceId: 'i' }, errorCodes.UNKNOWN_MEMBER_ID],
  ['an unknown group', { groupId: 'other' }, errorCodes.UNKNOWN_MEMBER_ID],
  ['no group', { groupId: '' }, errorCodes.INVALID_GROUP_ID],
  ['no protocol (before v5)', { protocolType: null, protocolName: null }, errorCodes.NONE],
])('SyncGroup with %s gets the matching error code', async (_what, change, errorCode) => {
  const world = await new World().start()
  const { memberId, generationId } = await stableGroup(world, 1)
  expect((await world.sync({ generationId, memberId, ...change })).errorCode).toBe(errorCode)
})

test.each([
  ['an unknown member', { memberId: 'nobody' }, errorCodes.UNKNOWN_MEMBER_ID],
  ['an old generation', { generationId: 0 }, errorCodes.ILLEGAL_GENERATION],
  ['an unknown group', { groupId: 'other' }, errorCodes.UNKNOWN_MEMBER_ID],
  ['no group', { groupId: '' }, errorCodes.INVALID_GROUP_ID],
  ['valid fields', {}, errorCodes.NONE],
])('Heartbeat with %s gets the matching code', async (_what, change, errorCode) => {
  const world = await new World().start()
  const { memberId, generationId } = await stableGroup(world, 1)
  expect(await world.heartbeat({ generationId, memberId, ...change })).toBe(errorCode)
})

test('a member that has its generation but not its assignment may send heartbeats', async () => {
  const world = await new World().start()
  const { memberId, joined } = await joinWithId(world)
  const { generationId } = await world.wait(joined)
  expect(await world.heartbeat({ generationId, memberId })).toBe(errorCodes.NONE)
})

test('several members leave at once, and the last ones leave an empty group behind', async () => {
  const world = await new World().start()
  const { memberIds } = await stableGroup(world, 2)
  const response = await world.leave([...memberIds, 'nobody'].map(memberId => ({ memberId })))
  expect(response.members.map(member => member.errorCode)).toEqual([
    errorCodes.NONE,
    errorCodes.NONE,
    errorCodes.UNKNOWN_MEMBER_ID,
  ])
  expect(world.coordinator.describeGroup('g')).toMatchObject({ groupState: 'Empty', members: [] })
  const stored = world.log.records().at(-1)
  expect(stored).toMatchObject({
    kind: 'group',
    value: { generation: 2, members: [], leader: null, protocolName: null },
  })
})

test('when one member leaves, the others rebalance', async () => {
  const world = await new World().start()
  const { memberIds, leader } = await stableGroup(world, 2)
  const follower = memberIds.find(memberId => memberId !== leader) ?? ''
  await world.leave([{ memberId: leader, reason: 'tired' }])
  const joined = await world.join({ memberId: follower })
  expect(joined).toMatchObject({ generationId: 2, leader: follower })
})

test('a member that has only an id so far can leave, and does not hold the others up', async () => {
  const world = await new World().start()
  const { memberId } = await stableGroup(world, 1)
  const pending = await world.join()
  const again = world.sendJoin({ memberId })
  await world.clock.run(100)
  expect(world.groupState).toBe('PreparingRebalance')
  const left = await world.leave([{ memberId: pending.memberId }])
  expect(left.members[0]?.errorCode).toBe(errorCodes.NONE)
  expect((await world.wait(again)).generationId).toBe(2)
})

test('a member that leaves a group that does not exist is unknown', async () => {
  const world = await new World().start()
  const members = [{ memberId: 'm', groupInstanceId: null, reason: null }]
  const response = await world.leave(members, 'other')
  expect(response).toMatchObject({
    errorCode: errorCodes.NONE,
    members: [{ errorCode: errorCodes.UNKNOWN_MEMBER_ID }],
  })
  const nameless = await world.leave(members, '')
  expect(nameless.errorCode).toBe(errorCodes.INVALID_GROUP_ID)
})

test('members are described with their last assignment while the next one is worked out', async () => {
  const world = await new World().start()
  const { memberIds } = await stableGroup(world, 2)
  const assigned = (): (readonly [string, string])[] =>
    world.coordinator
      .describeGroup('g')
      .members.map(({ memberId, memberAssignment }) => [
        memberId,
        new TextDecoder().decode(memberAssignment),
      ])
  const before = assigned()
  expect(before.map(([, part]) => part).toSorted()).toEqual(['part 0', 'part 1'])
  const rejoined = memberIds.map(memberId => world.sendJoin({ memberId }))
  expect(world.groupState).toBe('PreparingRebalance')
  expect(assigned()).toEqual(before)
  await world.wait(Promise.all(rejoined))
  expect(world.coordinator.describeGroup('g')).toMatchObject({ groupState: 'CompletingRebalance' })
  expect(assigned()).toEqual(before)
})

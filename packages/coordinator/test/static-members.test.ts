import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { subscription, text } from './requests.ts'
import { stableGroup, World } from './world.ts'

/** A stable group of the static members `one` (the leader) and `two`. */
async function staticPair(world: World): Promise<{ readonly one: string; readonly two: string }> {
  const first = world.sendJoin({ groupInstanceId: 'one' })
  const second = world.sendJoin({ groupInstanceId: 'two' })
  const [{ memberId: one, generationId }, { memberId: two }] = await world.wait(
    Promise.all([first, second]),
  )
  const assignments = [
    { memberId: one, assignment: text('left') },
    { memberId: two, assignment: text('right') },
  ]
  const sync = (memberId: string, groupInstanceId: string) =>
    world.sendSync({ generationId, memberId, groupInstanceId, assignments })
  await world.wait(Promise.all([sync(one, 'one'), sync(two, 'two')]))
  return { one, two }
}

const pairWorld = () => new World({ config: { initialRebalanceDelayMs: 100 } }).start()

test('a static member joins in one step, named after its instance', async () => {
  const world = await pairWorld()
  const { one } = await staticPair(world)
  expect(one).toMatch(/^one-/)
})

test('a static member that comes back takes its assignment over without a rebalance', async () => {
  const world = await pairWorld()
  const { one, two } = await staticPair(world)
  const back = await world.join({ groupInstanceId: 'two' })
  expect(back).toMatchObject({
    errorCode: errorCodes.NONE,
    generationId: 1,
    leader: one,
    skipAssignment: false,
  })
  expect(back.memberId).not.toBe(two)
  expect(world.groupState).toBe('Stable')
  expect(
    (await world.sync({ memberId: back.memberId, groupInstanceId: 'two' })).assignment,
  ).toEqual(text('right'))
  const stored = world.log.records().at(-1)
  expect(
    stored?.kind === 'group' && stored.value?.members.map(member => member.memberId),
  ).toContain(back.memberId)
})

test('the old id of a static member is fenced everywhere', async () => {
  const world = await pairWorld()
  const { two } = await staticPair(world)
  await world.join({ groupInstanceId: 'two' })
  const old = { groupId: 'g', generationId: 1, memberId: two, groupInstanceId: 'two' }
  const codes = [
    await world.heartbeat(old),
    (await world.sync(old)).errorCode,
    (await world.join(old)).errorCode,
    await world.commit(1, { ...old, supportsMemberEpoch: true }),
    (await world.leave([old])).members[0]?.errorCode,
  ]
  expect(new Set(codes)).toEqual(new Set([errorCodes.FENCED_INSTANCE_ID]))
})

test('a static leader that comes back leads on and skips the assignment (v9)', async () => {
  const world = await pairWorld()
  await staticPair(world)
  const back = await world.join({ groupInstanceId: 'one' })
  expect(back).toMatchObject({ leader: back.memberId, skipAssignment: true, generationId: 1 })
  expect(back.members).toHaveLength(2)
})

test('a returning static leader of an older client does not see itself as leader, so it does not reassign', async () => {
  const world = await pairWorld()
  const { one } = await staticPair(world)
  const back = await world.join({ groupInstanceId: 'one', supportsSkippingAssignment: false })
  expect(back).toMatchObject({ leader: one, skipAssignment: false, members: [] })
})

test('a static member that comes back with other metadata but the same protocol causes no rebalance', async () => {
  const world = await pairWorld()
  await staticPair(world)
  const protocols = [{ name: 'range', metadata: subscription('changed') }]
  await world.join({ groupInstanceId: 'two', protocols })
  expect(world.groupState).toBe('Stable')
})

test('a static member that comes back while the group completes brings about a new rebalance', async () => {
  const world = await pairWorld()
  const first = world.sendJoin({ groupInstanceId: 'one' })
  const second = world.sendJoin({ groupInstanceId: 'two' })
  const [leader, follower] = await world.wait(Promise.all([first, second]))
  const delayed = world.sendSync({ memberId: follower.memberId, groupInstanceId: 'two' })
  const back = world.sendJoin({ groupInstanceId: 'two' })
  expect(await world.wait(delayed)).toMatchObject({ errorCode: errorCodes.FENCED_INSTANCE_ID })
  const again = world.sendJoin({ groupInstanceId: 'one', memberId: leader.memberId })
  const responses = await world.wait(Promise.all([back, again]))
  expect(responses.map(response => response.generationId)).toEqual([2, 2])
})

test('two clients with one instance id: the later one wins, the delayed one is fenced', async () => {
  const world = await new World({ config: { initialRebalanceDelayMs: 1000 } }).start()
  const first = world.sendJoin({ groupInstanceId: 'one' })
  const second = world.sendJoin({ groupInstanceId: 'one' })
  expect(await world.wait(first)).toMatchObject({ errorCode: errorCodes.FENCED_INSTANCE_ID })
  const winner = await world.wait(second)
  expect(winner).toMatchObject({ errorCode: errorCodes.NONE })
  expect(winner.members).toHaveLength(1)
})

test('an administrator removes a static member by its instance id', async () => {
  const world = await pairWorld()
  await staticPair(world)
  const response = await world.leave(['two', 'three'].map(groupInstanceId => ({ groupInstanceId })))
  expect(response.members.map(member => member.errorCode)).toEqual([
    errorCodes.NONE,
    errorCodes.UNKNOWN_MEMBER_ID,
  ])
  expect(world.groupState).toBe('PreparingRebalance')
})

test('static members that are away stay in the group until their sessions expire', async () => {
  const world = await new World().start()
  const lone = await world.join({ groupInstanceId: 'one' })
  const assignments = [{ memberId: lone.memberId, assignment: text('all') }]
  await world.sync({ memberId: lone.memberId, groupInstanceId: 'one', assignments })
  await world.clock.run(9000)
  expect(world.coordinator.describeGroup('g').members).toHaveLength(1)
  await world.clock.run(2000)
  expect(world.groupState).toBe('Empty')
})

test('a replacement that the log rejects leaves the old member in place', async () => {
  const world = await pairWorld()
  const { two } = await staticPair(world)
  world.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
  const rejected = await world.join({ groupInstanceId: 'two' })
  expect(rejected.errorCode).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  expect(await world.heartbeat({ generationId: 1, memberId: two, groupInstanceId: 'two' })).toBe(
    errorCodes.NONE,
  )
})

test('dynamic and static members can share a group', async () => {
  const world = await new World().start()
  const { memberId } = await stableGroup(world, 1)
  void world.sendJoin({ groupInstanceId: 'one' })
  const again = await world.join({ memberId })
  expect(again.members.map(member => member.groupInstanceId)).toEqual([null, 'one'])
})

import { expect, test } from 'vitest'
import { joinedPair, stableGroup, World } from './world.ts'

const lastOf = (world, kind) => world.emitted.findLast(each => each.kind === kind)
const idOf = (world, event) => `0.0.${world.emitted.indexOf(event) + 1}`

test('a rebalance event has the member that left, its reason, and how long the others paused', async () => {
  const world = await new World().start()
  const { memberIds, leader } = await stableGroup(world, 2)
  const memberId = memberIds.find(each => each !== leader)
  await world.leave([{ memberId: leader, reason: 'tired'.padEnd(1000, '.') }])
  await world.clock.run(700)
  const { generationId } = await world.join({ memberId })
  await world.sync({ memberId, generationId })
  const rebalanced = lastOf(world, 'group.rebalanced')
  expect(rebalanced).toMatchObject({
    about: { group: 'g' },
    cause: idOf(world, lastOf(world, 'group.rebalancing')),
    facts: {
      reason: 'left',
      member: { memberId: leader },
      membersBefore: 2,
      members: 1,
      generation: 2,
    },
  })
  expect(rebalanced.facts.clientReason).toBe('tired'.padEnd(255, '.'))
  expect(rebalanced.cost.pauseMs).toBeGreaterThanOrEqual(700)
  expect(world.emitted.filter(({ kind }) => kind === 'group.rebalanced')).toHaveLength(2)
})

test('a group whose members become unresponsive ends up empty, and its event lists the removed ones', async () => {
  const world = await new World().start()
  await stableGroup(world, 2)
  await world.clock.run(600_000)
  expect(lastOf(world, 'group.rebalanced').facts).toMatchObject({
    reason: 'sessionExpired',
    members: 0,
    removed: [{ reason: 'sessionExpired' }],
  })
})

test('a new coordinator reports the group, and the rebalance that it has to finish', async () => {
  const { world } = await joinedPair()
  world.elect(0)
  await world.clock.run(100)
  const [moved, rebalancing] = world.emitted.slice(-2)
  expect(moved).toMatchObject({ kind: 'group.moved', facts: { members: 2, partition: 0 } })
  expect(rebalancing).toMatchObject({
    cause: idOf(world, moved),
    facts: { reason: 'coordinatorMoved' },
  })
})

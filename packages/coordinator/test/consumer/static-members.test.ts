import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { joinFields, ofOrders, start } from './support.ts'

async function pair(options) {
  const world = await start(options)
  const a = await world.joined('a', { instanceId: 'one' })
  const b = await world.joined('b', { instanceId: 'two' })
  await world.settle(a, b)
  return { world, a, b }
}

test('a static member that was away has its partitions again without a rebalance, also in a full group (KAFKA-20601)', async () => {
  const { world, a, b } = await pair({ maxSize: 2 })
  const { owns, epoch } = a
  expect(await a.beat({ memberEpoch: -2 })).toMatchObject({ errorCode: 0, memberEpoch: -2 })
  await world.failOver()
  await world.settle(b)
  expect((await world.beat({ ...joinFields, memberId: 'c' })).errorCode).toBe(
    errorCodes.GROUP_MAX_SIZE_REACHED,
  )
  const back = await world.joined('a2', { instanceId: 'one' })
  expect([back.owns, back.epoch, b.owns.length, world.summary]).toEqual([
    owns,
    epoch,
    2,
    'consumer Stable 2',
  ])
  for (const memberEpoch of [epoch, -1, -2])
    expect((await a.beat({ memberEpoch })).errorCode).toBe(errorCodes.FENCED_INSTANCE_ID)
})

test('an instance id in use is rejected for another member, but not for its owner', async () => {
  const { world, a } = await pair()
  const join = memberId => world.beat({ ...joinFields, memberId, instanceId: 'one' })
  expect((await join('twin')).errorCode).toBe(errorCodes.UNRELEASED_INSTANCE_ID)
  expect((await join('a')).assignment.topicPartitions).toEqual(a.held)
  expect((await a.beat({ instanceId: 'three' })).errorCode).toBe(errorCodes.UNKNOWN_MEMBER_ID)
})

test('the end of the old session does not remove the successor (KAFKA-20747), and does remove one that stays away', async () => {
  const { world, a, b } = await pair()
  await a.beat({ memberEpoch: -2 })
  await b.beat({ memberEpoch: -2 })
  await world.clock.run(40_000)
  const back = await world.joined('a2', { instanceId: 'one' })
  await world.clock.run(10_000)
  await back.beat()
  expect([back.owns.length, world.summary]).toEqual([4, 'consumer Stable 1'])
})

test('a static member that comes back with another assignor has it applied (KAFKA-20434)', async () => {
  const world = await start()
  const z = await world.joined('z', { instanceId: 'z' })
  const a = await world.joined('a', { instanceId: 'a' })
  await world.settle(z, a)
  expect(z.owns).not.toEqual(ofOrders(2, 3))
  await a.beat({ memberEpoch: -2 })
  await world.settle(await world.joined('a2', { instanceId: 'a', serverAssignor: 'range' }), z)
  expect([z.owns, (await world.describe()).assignorName]).toEqual([ofOrders(2, 3), 'range'])
})

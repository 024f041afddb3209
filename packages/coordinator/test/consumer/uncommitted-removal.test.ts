/**
 * A consumer group's state runs ahead of the log, while a classic group responds without waiting
 * for it. No classic response may reveal a removal that a failover can still undo.
 */
import { errorCodes } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { ClassicConsumer, start } from './support.ts'

const { NONE, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR, UNKNOWN_MEMBER_ID } = errorCodes

/** Replication stops, and then the session of the group's only member, a classic one, expires. */
async function expiredWithoutReplication() {
  // Without the delay, a join would write its generation at once, which also blocks the group.
  const config = { initialRebalanceDelayMs: 3000 }
  const world = await start({ migrationPolicy: 'upgrade', config })
  const modern = await world.joined('a')
  const member = new ClassicConsumer(world)
  await member.rejoin()
  await modern.beat({ memberEpoch: -1 })
  await world.settle(member)
  const committedEnd = world.log.endOffset()
  world.log.faults.delayMs = () => null
  await world.clock.run(45_100)
  expect(world.summary).toBe('consumer Empty 0')
  return { world, member, committedEnd }
}

const requests = {
  Heartbeat: (_world, member) => member.heartbeat(),
  JoinGroup: async (world, member) => (await world.wait(member.sendJoin())).errorCode,
  SyncGroup: (world, member) => world.wait(member.sendSync()),
  OffsetCommit: (world, member) => world.commit(5, member.identity),
  LeaveGroup: async (world, member) => {
    const { errorCode, members } = await world.leave([member.identity])
    return errorCode || members[0].errorCode
  },
}

describe.each([
  ['is empty', false],
  ['has a classic join waiting', true],
])('while the group %s', (_situation, hasJoinWaiting) => {
  async function arrange() {
    const scene = await expiredWithoutReplication()
    if (hasJoinWaiting) void new ClassicConsumer(scene.world).sendJoin()
    return scene
  }

  test.each(Object.keys(requests))('%s does not fence the member prematurely', async name => {
    const { world, member, committedEnd } = await arrange()
    expect(await requests[name](world, member)).toBe(COORDINATOR_NOT_AVAILABLE)
    world.log.faults.delayMs = () => 0
    await world.failOver({ keepTo: committedEnd })
    expect(await member.heartbeat()).toBe(NONE)
  })

  test.each(Object.keys(requests))('%s fences the member after the commit', async name => {
    const { world, member } = await arrange()
    world.log.faults.delayMs = () => 0
    world.clock.wakeAt(world.clock.monotonicMs() + 1000, () => world.log.replicate())
    expect(await requests[name](world, member)).toBe(UNKNOWN_MEMBER_ID)
  })
})

test('a waiting request gets NOT_COORDINATOR in a failover', async () => {
  const { world, member, committedEnd } = await expiredWithoutReplication()
  const joined = member.sendJoin()
  await world.failOver({ keepTo: committedEnd })
  expect((await joined).errorCode).toBe(NOT_COORDINATOR)
})

test('a join that timed out while waiting does not convert the group later', async () => {
  const { world } = await expiredWithoutReplication()
  expect((await world.join({ groupInstanceId: 'one' })).errorCode).toBe(COORDINATOR_NOT_AVAILABLE)
  world.log.replicate()
  await world.clock.run(10)
  expect(world.summary).toBe('consumer Empty 0')
})

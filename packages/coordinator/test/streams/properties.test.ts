import { errorCodes } from '@trimaran/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { start, topicNames } from './support.ts'

const threads = ['a1', 'a2', 'b1', 'b2', 'c1']
const actions = [
  'beat',
  'beat',
  'beat',
  'beat',
  'beat',
  'beat',
  'loseResponse',
  'restart',
  'failOver',
  'standbys',
  'expand',
  'wait',
]
const steps = fc.array(fc.tuple(fc.constantFrom(...actions), fc.nat(threads.length - 1)), {
  minLength: 60,
  maxLength: 120,
})

/** Checks what the clients run, which is what matters to the application. */
function checkOwners(members) {
  const active = members.flatMap(each => each.active)
  expect(active).toEqual([...new Set(active)])
  const held = members.flatMap(each =>
    [...each.active, ...each.standby].map(task => `${each.own.processId} ${task}`),
  )
  expect(held).toEqual([...new Set(held)])
}

test('no task has two active owners, no process has a task twice, and all are assigned in the end', async () => {
  const property = fc.property(steps, async script => {
    const world = await start({
      standbyReplicas: 1,
      assignmentIntervalMs: 50,
      initialRebalanceDelayMs: 100,
      sessionTimeoutMs: 1e7,
    })
    let [incarnation, partitions] = [0, 2]
    const create = name =>
      world.member(`${name}-${incarnation++}`, {
        processId: name[0],
        rebalanceTimeoutMs: 1e7,
        ...(name < 'b' && { instanceId: name }),
      })
    const members = threads.map(create)
    const responseCodes = new Set([errorCodes.NONE])
    for (const [action, index] of script) {
      const member = members[index]
      if (action === 'beat') responseCodes.add((await member.beat()).errorCode)
      else if (action === 'loseResponse' && member.epoch > 0) await member.send(member.request())
      else if (action === 'restart' && member.epoch > 0) {
        await member.leave()
        members[index] = create(threads[index])
      } else if (action === 'failOver') await world.failOver()
      else if (action === 'standbys') world.streams.standbyReplicas = index % 3
      else if (action === 'expand') {
        partitions++
        for (const name of topicNames) world.topics.set(name, partitions)
      } else await world.clock.run(60)
      checkOwners(members)
    }
    for (let round = 0; round < 2; round++) {
      await world.settle(...members)
      await world.clock.run(100)
    }
    await world.settle(...members)
    checkOwners(members)
    expect([...responseCodes]).toEqual([errorCodes.NONE])
    expect(world.summary).toBe('streams Stable 5')
    expect(members.flatMap(each => each.active)).toHaveLength(2 * partitions)
    expect(members.flatMap(each => each.standby)).toHaveLength(
      world.streams.standbyReplicas * partitions,
    )
  })
  await fc.assert(property, { seed: 1071, numRuns: 40 })
})

import { sleepFor, Prng } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { ShareGroup } from '../../src/share/share-group.ts'
import { ShareWorld } from './share-world.ts'

const { NONE } = errorCodes
const member = fc.constantFrom('a', 'b', 'c')
const topic = fc.constantFrom('jobs', 'more')
const action = fc.oneof(
  { weight: 6, arbitrary: fc.tuple(fc.constantFrom('beat', 'beat', 'lose', 'leave'), member) },
  fc.tuple(fc.constant('subscribe'), member, fc.uniqueArray(topic, { minLength: 1 })),
  { weight: 2, arbitrary: fc.tuple(fc.constantFrom('grow', 'drop', 'alter', 'forget'), topic) },
  { weight: 2, arbitrary: fc.tuple(fc.constantFrom('failOver', 'reloadState', 'deleteGroup')) },
)
const script = fc.array(fc.tuple(action, fc.nat(12)), { minLength: 10, maxLength: 40 })

/**
 * Starts an action and does not wait for it, so that the next may come between any two of its
 * steps.
 */
function begin(share: ShareWorld, [kind, name, names]): Promise<unknown> | void {
  const { world, groups } = share
  const partitionCount = world.topics.view.byName(name)?.partitionCount ?? 0
  const partitions = [{ partitionIndex: 0, startOffset: 4 }]
  switch (kind) {
    case 'beat':
      return share.note(name, share.send(name))
    case 'lose':
      return share.send(name)
    case 'leave':
      return share.note(name, share.send(name, { memberEpoch: -1 }))
    case 'subscribe':
      return share.note(name, share.send(name, { subscribedTopicNames: names }))
    case 'grow':
      return void world.topics.set(name, partitionCount + 1)
    case 'drop':
      return partitionCount > 0 ? share.deleteTopic(name) : undefined
    case 'alter':
      return groups.alterOffsets({ groupId: 'g', topics: [{ topicName: name, partitions }] })
    case 'forget':
      return groups.deleteOffsets({ groupId: 'g', topics: [{ topicName: name }] })
    case 'deleteGroup':
      return world.coordinator.deleteGroup('g')
    case 'reloadState':
      share.state.reload()
      return share.state.log.replicate()
    default:
      world.elect(1 - world.leader, { keepTo: 0 })
      return world.log.replicate()
  }
}

async function afterFaults(steps, seed: number): Promise<ShareWorld> {
  const share = await ShareWorld.start({ assignmentIntervalMs: 5 })
  const { world, state } = share
  const random = new Prng(seed)
  const sometimes = (errorCode: number) => (random.between(0, 11) === 0 ? errorCode : NONE)
  for (const { faults } of [world.log, state.log]) {
    faults.delayMs = () => random.between(0, 4)
    faults.reject = () => sometimes(errorCodes.NOT_ENOUGH_REPLICAS)
  }
  share.intercept = () => sleepFor(world.clock, random.between(0, 6))
  const responses = []
  for (const [step, pauseMs] of steps) {
    responses.push(begin(share, step))
    await world.clock.run(pauseMs)
  }
  for (const log of [world.log, state.log]) {
    log.faults.reject = () => NONE
    log.replicate()
  }
  await world.clock.run(1100)
  await world.wait(Promise.all(responses), 100)
  return share
}

const fold = records => {
  const group = new ShareGroup('g')
  for (const record of records) group.replay(record)
  return group
}
const shown = ({
  epoch,
  assignmentEpoch,
  members,
  targets,
  currentAssignments,
  topics,
  isNonexistent,
}) => ({
  epoch,
  assignmentEpoch,
  members,
  targets,
  currentAssignments,
  topics,
  isNonexistent,
})

test('after a crash or rejection at any step, the group recovers, and its deletion leaves no state', async () => {
  const property = fc.property(script, fc.nat(), async (steps, seed) => {
    const share = await afterFaults(steps, seed)
    const { world } = share
    const topics = [...world.topics.view.names()].map(name => world.topics.view.byName(name))
    share.members.clear()
    for (let round = 0; round < 3; round++) {
      for (const id of ['a', 'b', 'c'])
        expect((await share.beat(id, { subscribedTopicNames: ['jobs', 'more'] })).errorCode).toBe(
          NONE,
        )
      await world.clock.run(10)
    }
    const all = topics.flatMap(({ name, partitionCount }) =>
      Array.from({ length: partitionCount }, (_, at) => `${name}-${at}`),
    )
    expect(new Set([...share.members.values()].flatMap(({ partitions }) => partitions))).toEqual(
      new Set(all),
    )
    for (const each of topics) expect(await share.startOffsets(each)).not.toContain(null)

    // Compaction may have removed any record that a later one of its key replaces.
    const records = world.log.records()
    const lastOf = new Map(records.map(record => [`${record.kind} ${record.memberId}`, record]))
    const random = new Prng(seed)
    const compacted = records.filter(
      record =>
        random.between(0, 1) === 0 || lastOf.get(`${record.kind} ${record.memberId}`) === record,
    )
    expect(shown(fold(compacted))).toEqual(shown(world.coordinator.summaryOf('g')))

    for (const id of ['a', 'b', 'c']) await share.beat(id, { memberEpoch: -1 })
    expect(await share.deleteGroup()).toBe(NONE)
    for (const each of topics)
      expect(new Set(await share.startOffsets(each))).toEqual(new Set([null]))
    expect(fold(world.log.records()).isNonexistent).toBe(true)
  })
  await fc.assert(property, { seed: 39, numRuns: Number(process.env.RUNS ?? 15) })
})

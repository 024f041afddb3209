import { errorCodes } from '@trimaran/protocol'
import * as fc from 'fast-check'
import { assert, expect, test } from 'vitest'
import { ConsumerGroup } from '../../src/consumer/group.ts'
import { forEachOwned } from '../../src/reconciliation/current-assignment.ts'
import { ClassicConsumer, Consumer, start } from './support.ts'

const subscriptions = [
  { subscribedTopicNames: ['orders'], subscribedTopicRegex: '' },
  { subscribedTopicNames: ['orders', 'bills'], subscribedTopicRegex: '', serverAssignor: 'range' },
  { subscribedTopicNames: [], subscribedTopicRegex: 'b.*' },
  { subscribedTopicNames: ['orders'], subscribedTopicRegex: '.*' },
]

/**
 * Four clients of the new protocol, two of them static, and two classic ones. No deadline passes,
 * so none is lost.
 */
class Trial {
  ids = 0
  unsure = new Set()

  constructor(world) {
    this.world = world
    this.members = [0, 1, 2, 3].map(at => this.fresh(at))
    this.classics = [false, true].map(
      isCooperative => new ClassicConsumer(world, { isCooperative }),
    )
  }

  fresh(at) {
    return new Consumer(this.world, `m${this.ids++}`, {
      ...subscriptions[at],
      instanceId: at < 2 ? `i${at}` : null,
    })
  }

  /** Clients send everything again after a request that has failed. */
  async beat(member, { copies = 1, isLost = false } = {}) {
    const request = member.request(
      this.unsure.has(member) || copies > 1 ? { rebalanceTimeoutMs: 30_000 } : {},
    )
    let response
    for (let count = 0; count < copies; count++) response = await this.world.beat(request)
    assert.oneOf(response.errorCode, [errorCodes.NONE, errorCodes.COORDINATOR_NOT_AVAILABLE])
    if (isLost || response.errorCode !== errorCodes.NONE) this.unsure.add(member)
    else this.unsure.delete(member.take(response) && member)
  }

  async classicBeat(member) {
    if (this.world.coordinator.summaryOf('g')?.size > 0)
      await (member.memberId === '' ? member.rejoin() : member.beat())
  }

  async leave(at, memberEpoch) {
    const member = this.members[at]
    if (member.epoch === 0) return
    await member.beat({ memberEpoch: member.own.instanceId === null ? -1 : memberEpoch })
    this.members[at] = this.fresh(at)
  }

  steps = {
    beat: at => this.beat(this.members[at]),
    twice: at => this.beat(this.members[at], { copies: 2 }),
    lost: at => this.beat(this.members[at], { isLost: true }),
    classic: at => this.classicBeat(this.classics[at % 2]),
    leave: at => this.leave(at, -1),
    away: at => this.leave(at, -2),
    subscribe: (at, other) => void Object.assign(this.members[at].own, subscriptions[other]),
    rejected: async at => {
      await this.world.clock.run(1)
      this.world.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
      await this.beat(this.members[at])
      this.world.log.faults.reject = () => errorCodes.NONE
    },
    grow: () =>
      this.world.topics.set('orders', this.world.topics.view.byName('orders').partitionCount + 1),
    remake: at => this.world.topics.delete('bills') && this.world.topics.set('bills', at + 1),
    pass: () => this.world.clock.run(200),
    failOver: async () => {
      await this.world.clock.run(10)
      const before = await this.described()
      await this.world.failOver()
      assert.deepEqual(await this.described(), before)
    },
  }

  async described() {
    const { members, ...rest } = await this.world.describe()
    const named = ({ topicPartitions }) => this.world.names(topicPartitions)
    return {
      ...rest,
      members: Object.groupBy(
        members.map(each => ({
          ...each,
          assignment: named(each.assignment),
          targetAssignment: named(each.targetAssignment),
        })),
        ({ memberId }) => memberId,
      ),
    }
  }

  owned() {
    return [...this.members, ...this.classics].flatMap(member => member.owns)
  }
}

/** No partition has two owners in one epoch, and every next owner has it from a later one. */
function checkOwners(records) {
  const group = new ConsumerGroup('g')
  const last = new Map()
  for (const record of records) {
    group.replay(record)
    if (record.kind !== 'consumerCurrentAssignment' || record.value === null) continue
    const owner = group.members.get(record.key).instanceId ?? record.key
    forEachOwned(record.value.assigned, (topicId, partition) => {
      const before = last.get(`${topicId}-${partition}`)
      const { epoch } = record.value
      if (before !== undefined && before.owner !== owner) assert.isAbove(epoch, before.epoch)
      if (epoch > 0) last.set(`${topicId}-${partition}`, { owner, epoch })
    })
  }
}

/** The replayed state is the same whichever superseded records compaction removes (KAFKA-19862). */
function checkCompaction(records, drops) {
  const keys = records.map(({ kind, key }) => `${kind} ${key}`)
  const left = records.filter(
    (_, at) => keys.lastIndexOf(keys[at]) === at || !drops[at % drops.length],
  )
  const [whole, compacted] = [records, left].map(some => {
    const group = new ConsumerGroup('g')
    for (const record of some) group.replay(record)
    const members = [...group.members].map(([memberId, profile]) => {
      const owners = []
      forEachOwned(group.currentAssignmentOf(memberId).assigned, (topicId, partition) =>
        owners.push(group.ownerOf(topicId, partition)),
      )
      return [
        memberId,
        [
          profile,
          group.currentAssignmentOf(memberId),
          group.targets.get(memberId),
          group.staticMemberId(profile.instanceId),
          owners,
        ],
      ]
    })
    return [
      group.epoch,
      group.state,
      group.classicMemberCount,
      new Set(group.topicNames()),
      new Map(members),
    ]
  })
  expect(compacted).toEqual(whole)
}

const kinds = ['beat', 'beat', 'beat', 'beat', 'classic', ...Object.keys(new Trial(null).steps)]
const steps = fc.array(fc.tuple(fc.constantFrom(...kinds), fc.nat(3), fc.nat(3)), {
  minLength: 60,
  maxLength: 100,
})

test('whatever members, topics and coordinators do, no partition is held twice, nobody is fenced, and all is assigned in the end', async () => {
  const property = fc.property(
    steps,
    fc.constantFrom(0, 300),
    fc.array(fc.boolean(), { minLength: 1 }),
    async (script, assignmentIntervalMs, drops) => {
      const world = await start({ partitions: 5, assignmentIntervalMs, migrationPolicy: 'upgrade' })
      world.topics.set('bills', 2)
      const trial = new Trial(world)
      for (const [kind, at, other] of script) {
        await trial.steps[kind](at, other)
        expect(trial.owned()).toEqual([...new Set(trial.owned())])
      }
      Object.assign(trial.members[0].own, subscriptions[1])
      for (let round = 0; round < 8; round++) {
        await world.clock.run(400)
        for (const member of trial.members) await trial.beat(member)
        for (const member of trial.classics) await trial.classicBeat(member)
      }
      const partitions = ['orders', 'bills'].map(
        name => world.topics.view.byName(name).partitionCount,
      )
      expect([world.summary, trial.owned().length]).toEqual([
        'consumer Stable 6',
        partitions[0] + partitions[1],
      ])
      const records = world.log.records()
      checkOwners(records)
      checkCompaction(records, drops)
    },
  )
  await fc.assert(property, { seed: 848, numRuns: 12 })
})

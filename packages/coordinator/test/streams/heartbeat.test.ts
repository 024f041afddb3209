import { errorCodes } from '@trimaran/protocol'
import { internalTopic, subtopology } from '@trimaran/test-support/streams-member'
import { describe, expect, test } from 'vitest'
import { streamsStatusCodes as codes } from '../../src/index.ts'
import { joinFields } from '../consumer/support.ts'
import { stableGroup } from '../world.ts'
import { start, statusCodes, topology } from './support.ts'

const { NONE, FENCED_MEMBER_EPOCH, GROUP_ID_NOT_FOUND, INVALID_REQUEST, STALE_MEMBER_EPOCH } =
  errorCodes
const allTasks = ['0_0', '0_1', '1_0', '1_1']

describe('assignment', () => {
  test('the first member gets all tasks, and a heartbeat that changes nothing writes nothing', async () => {
    const world = await start()
    const a = await world.joined('a')
    expect([a.epoch, a.active, world.summary]).toEqual([2, allTasks, 'streams Stable 1'])
    const end = world.log.endOffset()
    expect(await a.beat()).toMatchObject({
      activeTasks: null,
      status: [],
      heartbeatIntervalMs: 5000,
    })
    expect(world.log.endOffset()).toBe(end)
  })

  test('a task moves only after its owner has reported the revocation', async () => {
    const world = await start()
    const [a, b] = [await world.joined('a'), await world.joined('b')]
    await a.beat()
    await b.beat()
    expect([a.active, b.active]).toEqual([['0_0', '1_0'], []])
    await a.beat()
    await b.beat()
    expect([b.active, world.summary]).toEqual([['0_1', '1_1'], 'streams Stable 2'])
  })

  test('the standby is promoted in place when the active owner expires', async () => {
    const world = await start({ standbyReplicas: 1, partitions: 3 })
    const [a, b, c] = [await world.joined('a'), await world.joined('b'), await world.joined('c')]
    await world.settle(a, b, c)
    const task = a.active.find(name => name.startsWith('1_'))
    const heir = [b, c].find(member => member.standby.includes(task))
    await world.clock.run(30_000)
    await world.settle(b, c)
    await world.clock.run(30_000)
    await heir.beat()
    expect(heir.active).toContain(task)
  })

  test('two members swap the roles of a task without closing it', async () => {
    const world = await start({ standbyReplicas: 1, partitions: 1 })
    const [a, b] = [await world.joined('a'), await world.joined('b')]
    await world.settle(a, b)
    const [active, standby] = a.active.includes('1_0') ? [a, b] : [b, a]
    const targetOf = (member, ...keys) => ({
      kind: 'streamsTarget',
      groupId: 'g',
      key: member.own.memberId,
      value: new Map(keys.map(key => [key, [0]])),
    })
    const { epochRecord, epoch } = world.coordinator.summaryOf('g')
    await world.write(
      { kind: 'streamsEpoch', groupId: 'g', key: '', value: { ...epochRecord, epoch: epoch + 1 } },
      targetOf(active, 'active 0', 'standby 1'),
      targetOf(standby, 'active 1'),
      {
        kind: 'streamsTargetEpoch',
        groupId: 'g',
        key: '',
        value: { epoch: epoch + 1, timestampMs: 0 },
      },
    )
    const roles = []
    for (const member of [standby, standby, active, standby, active, standby]) {
      await member.beat()
      roles.push(
        member.active.includes('1_0') ? 'active' : member.standby.includes('1_0') && 'standby',
      )
    }
    expect(roles).toEqual(['standby', 'standby', 'standby', 'standby', 'standby', 'active'])
    await world.settle(a, b)
    expect(world.summary).toBe('streams Stable 2')
  })

  test('a member gets a task only after the other threads of its process have closed the standby', async () => {
    const world = await start({ standbyReplicas: 1, partitions: 1 })
    const first = await world.joined('a')
    const threads = [
      await world.joined('b', { processId: 'p' }),
      await world.joined('c', { processId: 'p' }),
    ]
    await world.settle(first, ...threads)
    const members = [first, ...threads]
    await first.leave()
    for (let round = 0; round < 4; round++)
      for (const member of threads.toReversed()) {
        await member.beat()
        const held = members.flatMap(({ active, standby }) => [...active, ...standby])
        expect(held).toEqual([...new Set(held)])
      }
    expect(threads.flatMap(({ active }) => active).sort()).toEqual(['0_0', '1_0'])
  })

  test('the first assignment waits for the initial delay, and then covers all who joined', async () => {
    const world = await start({ initialRebalanceDelayMs: 3000 })
    const a = world.member('a')
    const response = await a.beat()
    expect([a.epoch, a.active, statusCodes(response)]).toEqual([1, [], [codes.assignmentDelayed]])
    await world.clock.run(1000)
    const b = world.member('b')
    expect((await b.beat()).heartbeatIntervalMs).toBeLessThanOrEqual(2000)
    await world.clock.run(2000)
    await a.beat()
    await b.beat()
    expect([a.active.length, b.active.length]).toEqual([2, 2])
  })

  test('changing the number of standbys rebalances a stable group', async () => {
    const world = await start()
    const members = [await world.joined('a'), await world.joined('b')]
    await world.settle(...members)
    world.streams.standbyReplicas = 1
    await world.settle(...members)
    expect(members.map(({ standby }) => standby)).toEqual([['1_1'], ['1_0']])
  })

  test('restarted instances get the tasks whose state they report', async () => {
    const world = await start({ initialRebalanceDelayMs: 100 })
    const withState = partition => ({ taskOffsets: [{ subtopologyId: '1', partition, offset: 9 }] })
    const members = [await world.joined('a', withState(1)), await world.joined('b', withState(0))]
    await world.clock.run(100)
    await world.settle(...members)
    expect(members.map(({ active }) => active.at(-1))).toEqual(['1_1', '1_0'])
    await members[0].beat({
      taskOffsets: [1, 1, 2, -1].flatMap(each => withState(each).taskOffsets),
    })
    expect((await world.describe()).members[0]).toMatchObject(withState(1))
  })

  test('a member that lost the response with its tasks gets them again', async () => {
    const world = await start()
    const [a, b] = [await world.joined('a'), await world.joined('b')]
    await a.beat()
    await a.beat()
    await b.send(b.request())
    await b.beat()
    expect(b.active).toEqual(['0_1', '1_1'])
  })

  test('a member that missed a task which is revoked again sees both changes, and so acknowledges', async () => {
    const world = await start({ partitions: 1 })
    const [a, b] = [await world.joined('a'), await world.joined('b')]
    await a.beat()
    await a.beat()
    await b.send(b.request())
    world.topics.delete('orders')
    await b.beat()
    expect(b.active).toHaveLength(1)
    await b.beat()
    expect(b.active).toEqual([])
  })

  test('a member whose report already lacks a revoked task still receives the revocation', async () => {
    const world = await start()
    const [a, b] = [await world.joined('a'), await world.joined('b')]
    const { activeTasks } = await a.send(a.request())
    expect((await a.beat({ activeTasks })).activeTasks).toEqual(activeTasks)
    await b.beat()
    expect(b.active).toHaveLength(2)
  })

  test('a member that does not revoke is removed after its rebalance timeout', async () => {
    const world = await start()
    const [a, b] = [await world.joined('a'), await world.joined('b')]
    for (let round = 0; round < 4; round++) {
      await a.send(a.request())
      await b.beat()
      await world.clock.run(10_000)
    }
    await b.beat()
    expect(b.active).toEqual(allTasks)
  })
})

describe('topics', () => {
  test('a group waits for its source topics, and then names the internal topics to create', async () => {
    const world = await start()
    for (const name of world.topics.view.names()) world.topics.delete(name)
    const a = world.member('a')
    // Kafka Streams derives its timeout for source topics from the interval.
    expect(await a.beat()).toMatchObject({
      status: [
        {
          statusCode: codes.missingSourceTopics,
          statusDetail: 'Source topics orders are missing.',
        },
      ],
      heartbeatIntervalMs: 5000,
    })
    await a.beat()
    expect(world.summary).toBe('streams NotReady 1')
    expect(world.emitted.filter(({ kind }) => kind === 'group.notReady')).toHaveLength(1)
    world.topics.set('orders', 3)
    const response = await a.beat()
    expect([a.active, statusCodes(response)]).toEqual([[], [codes.missingInternalTopics]])
    for (const { name, partitions } of response.missingTopics) world.topics.set(name, partitions)
    await a.beat()
    expect([a.active.length, world.summary]).toEqual([6, 'streams Stable 1'])
  })

  test('expanding a source topic revokes all tasks until the internal topics match', async () => {
    const world = await start()
    const a = await world.joined('a')
    world.topics.set('orders', 3)
    expect([statusCodes(await a.beat()), a.active]).toEqual([
      [codes.incorrectlyPartitionedTopics],
      [],
    ])
    for (const name of world.topics.view.names()) world.topics.set(name, 3)
    await world.settle(a)
    expect(a.active).toHaveLength(6)
  })

  test('a member survives topics that are recreated with fewer partitions', async () => {
    const world = await start()
    const a = await world.joined('a')
    for (const name of world.topics.view.names()) world.topics.set(name, 1)
    expect([(await a.beat()).errorCode, a.active]).toEqual([NONE, ['0_0', '1_0']])
  })

  test('a different topology is rejected, and an older one is only told so', async () => {
    const world = await start()
    await world.joined('a', { topology: { ...topology, epoch: 1 } })
    const other = { epoch: 1, subtopologies: [subtopology('0', { sourceTopics: ['orders'] })] }
    expect(await world.member('b', { topology: other }).beat()).toMatchObject({
      errorCode: INVALID_REQUEST,
      errorMessage: expect.stringMatching(
        /^Topology updates are not supported yet.*protocol=classic/,
      ),
    })
    expect(statusCodes(await world.member('b').beat())).toEqual([codes.staleTopology])
    const reordered = { epoch: 1, subtopologies: topology.subtopologies.toReversed() }
    expect((await world.member('c', { topology: reordered }).beat()).errorCode).toBe(NONE)
  })
})

describe('members', () => {
  test('a static member keeps its tasks across a restart, without a rebalance', async () => {
    const world = await start()
    const own = { instanceId: 'i', processId: 'p' }
    const [a, b] = [await world.joined('a', own), await world.joined('b')]
    await world.settle(a, b)
    const { active, epoch } = a
    expect((await world.member('a2', own).beat()).errorCode).toBe(errorCodes.UNRELEASED_INSTANCE_ID)
    await a.leave()
    await b.beat()
    expect(await world.joined('a2', own)).toMatchObject({ active, epoch })
    expect((await a.beat({ memberEpoch: epoch, topology: null })).errorCode).toBe(
      errorCodes.FENCED_INSTANCE_ID,
    )
  })

  test.for(['a', 'a2'])(
    'a member that moves to the process with its standbys does not get the same tasks (as %s)',
    async memberId => {
      const world = await start({ standbyReplicas: 1 })
      const [a, b] = [await world.joined('a', { instanceId: 'i' }), await world.joined('b')]
      await world.settle(a, b)
      expect((await a.send(a.request({ processId: 'b' }))).errorCode).toBe(FENCED_MEMBER_EPOCH)
      await a.leave()
      const moved = await world.joined(memberId, { instanceId: 'i', processId: 'b' })
      expect([moved.active, moved.standby]).toEqual([['0_0'], []])
      await world.settle(moved, b)
      expect([...moved.active, ...b.active].sort()).toEqual(allTasks)
    },
  )

  test.for(['dynamic', 'static'])(
    'a shutdown request reaches all members, but not their restart (%s)',
    async kind => {
      const world = await start()
      const member = id => world.member(id, kind === 'static' ? { instanceId: id[0] } : {})
      const [a, b] = [member('a'), member('b')]
      await world.settle(a, b)
      await a.leave({ shutdownApplication: true })
      expect(statusCodes(await b.beat())).toEqual([codes.shutdownApplication])
      await b.leave()
      const [restarted, other] = [member('a2'), member('b2')]
      const joins = [restarted, other].map(each => world.sendStreamsBeat(each.request()))
      expect((await world.wait(Promise.all(joins))).map(statusCodes)).toEqual([[], []])
      expect([statusCodes(await restarted.beat()), statusCodes(await restarted.beat())]).toEqual([
        [],
        [],
      ])
    },
  )

  test('a member without a rack-aware tag gets a status for that, if its version supports it', async () => {
    const world = await start({ rackAwareTags: ['zone'] })
    const a = world.member('a')
    expect(statusCodes(await a.beat())).toEqual([codes.missingClientTags])
    expect(statusCodes(await a.beat({ knowsMissingTags: false }))).toEqual([])
    expect(statusCodes(await a.beat({ clientTags: [{ key: 'zone', value: 'a' }] }))).toEqual([])
  })

  test('a full group rejects only new members', async () => {
    const world = await start({ maxSize: 1 })
    await world.joined('a')
    expect((await world.member('b').beat()).errorMessage).toContain('group.streams.max.size')
    expect((await world.member('a').beat()).errorCode).toBe(NONE)
  })

  test('members learn the partitions of every endpoint once, also across a failover', async () => {
    const world = await start({ standbyReplicas: 1 })
    const at = port => ({ userEndpoint: { host: 'h', port } })
    const [a, b] = [await world.joined('a', at(1)), await world.joined('b', at(2))]
    await world.settle(a, b)
    const repartition = partition => ({ topic: 'g-counts-repartition', partitions: [partition] })
    expect(a.endpoints).toEqual(
      [0, 1].map(index => ({
        ...at(index + 1),
        activePartitions: [{ topic: 'orders', partitions: [index] }, repartition(index)],
        standbyPartitions: [repartition(1 - index)],
      })),
    )
    await world.failOver()
    expect((await a.beat()).partitionsByUserEndpoint).toBeNull()
    await b.leave()
    await world.failOver()
    await a.beat()
    expect(a.endpoints).toHaveLength(1)
  })

  // Kafka Streams hashes a query's key modulo the number of listed partitions (KAFKA-20887).
  test.for([0, 1000])(
    'endpoints list each partition once while tasks move, with an assignment interval of %i ms',
    async assignmentIntervalMs => {
      const world = await start({ partitions: 4, assignmentIntervalMs })
      const join = (id, port) => world.joined(id, { userEndpoint: { host: 'h', port } })
      const listedBy = ({ endpoints }) =>
        endpoints
          .flatMap(each => each.activePartitions)
          .flatMap(({ topic, partitions }) => (topic === 'orders' ? partitions : []))
          .toSorted((a, b) => a - b)
      const beatUntil = async (counts, ...members) => {
        for (let round = 0; round < 8; round++) {
          for (const member of members) {
            await member.beat()
            expect(listedBy(member)).toEqual([0, 1, 2, 3])
          }
          await world.clock.run(300)
        }
        expect(members.map(each => each.active.length)).toEqual(counts)
      }
      const a = await join('a', 1)
      await beatUntil([8], a)
      const b = await join('b', 2)
      await beatUntil([4, 4], b, a)
      // The join starts an assignment interval, in which the tasks of `a` have no next owner.
      const c = await join('c', 3)
      await a.leave()
      await beatUntil([4, 4], b, c)
    },
  )

  test('an older epoch commits only the partitions of tasks that stayed active', async () => {
    const world = await start({ standbyReplicas: 1 })
    const a = await world.joined('a')
    const old = { ...a }
    await world.settle(a, await world.joined('b'))
    await world.failOver()
    const results = []
    for (const [topic, partition] of [
      ['orders', 0],
      ['g-counts-repartition', 0],
      ['g-counts-repartition', 1],
      ['g-counts-changelog', 0],
    ])
      results.push(await world.commitAs(old, topic, partition))
    expect(results).toEqual([NONE, NONE, STALE_MEMBER_EPOCH, STALE_MEMBER_EPOCH])
  })
})

describe('other group types', () => {
  const offsetOf = world =>
    world.coordinator.fetchOffsets({ groupId: 'g', topics: null }).topics[0]?.partitions[0]?.offset

  test('an empty group converts in both directions, and keeps its offsets after a reload (KAFKA-20254)', async () => {
    const world = await start()
    const { memberId, generationId } = await stableGroup(world, 1)
    await world.commit(7, { memberId, generationId })
    const a = world.member('a')
    expect((await a.beat()).errorCode).toBe(GROUP_ID_NOT_FOUND)
    await world.leave([{ memberId }])
    await a.beat()
    // Compaction may remove the classic group's tombstone only together with its record.
    await world.failOver()
    expect([world.summary, offsetOf(world)]).toEqual(['streams Stable 1', 7])
    expect((await world.join()).errorCode).toBe(errorCodes.INCONSISTENT_GROUP_PROTOCOL)
    await a.leave()
    expect((await world.beat(joinFields)).errorCode).toBe(GROUP_ID_NOT_FOUND)
    await stableGroup(world, 1)
    await world.failOver()
    expect([world.summary, offsetOf(world)]).toEqual(['classic Stable 1', 7])
  })

  test('the offsets of a running group can be deleted, except those of its source topics', async () => {
    const world = await start()
    await world.joined('a')
    const topics = ['orders', 'other'].map(name => ({ name, partitions: [0] }))
    const response = await world.wait(world.coordinator.deleteOffsets({ groupId: 'g', topics }))
    expect(response.topics.map(({ partitions }) => partitions[0].errorCode)).toEqual([
      errorCodes.GROUP_SUBSCRIBED_TO_TOPIC,
      NONE,
    ])
  })

  test('deleting the group removes its topology', async () => {
    const world = await start()
    const a = await world.joined('a')
    const deleteGroup = async () => (await world.wait(world.coordinator.deleteGroup('g'))).errorCode
    expect(await deleteGroup()).toBe(errorCodes.NON_EMPTY_GROUP)
    await a.leave()
    expect(await deleteGroup()).toBe(NONE)
    await world.failOver()
    expect((await world.describe()).errorCode).toBe(GROUP_ID_NOT_FOUND)
    const other = { epoch: 0, subtopologies: [subtopology('x', { sourceTopics: ['orders'] })] }
    expect((await world.joined('a', { topology: other })).active).toEqual(['x_0', 'x_1'])
  })

  test('a group whose topology record was lost recovers when its members rejoin', async () => {
    const world = await start()
    const a = await world.joined('a')
    await world.write({ kind: 'streamsTopology', groupId: 'g', key: '', value: null })
    expect((await world.describe()).topology).toBeNull()
    expect((await a.beat()).errorCode).toBe(FENCED_MEMBER_EPOCH)
    await a.beat()
    expect(a.active).toEqual(allTasks)
  })
})

describe('invalid requests', () => {
  const only = fields => ({
    topology: {
      epoch: 0,
      subtopologies: [subtopology('0', { sourceTopics: ['orders'], ...fields })],
    },
  })
  const loop = {
    sourceTopics: [],
    repartitionSourceTopics: [internalTopic('r')],
    repartitionSinkTopics: ['r'],
  }
  const many = (count, make) => Array.from({ length: count }, (_, index) => make(index))
  const { STREAMS_INVALID_TOPOLOGY: invalidTopology } = errorCodes

  test.for([
    ['no topology', { topology: null }, INVALID_REQUEST, 'Topology must be non-null'],
    ['tasks in a join', { standbyTasks: null }, INVALID_REQUEST, 'StandbyTasks must be empty'],
    ['a pattern', only({ sourceTopicRegex: ['o.*'] }), INVALID_REQUEST, 'Regular expressions'],
    ['a long process ID', { processId: 'p'.repeat(1001) }, INVALID_REQUEST, 'ProcessId has 1001'],
    [
      'too many tags',
      { clientTags: many(101, key => ({ key: `${key}`, value: '' })) },
      INVALID_REQUEST,
      'at most 100',
    ],
    [
      'a long ID',
      only({ subtopologyId: '0'.repeat(101) }),
      invalidTopology,
      'SubtopologyId has 101',
    ],
    ['no source', only({ sourceTopics: [] }), invalidTopology, 'No source topics'],
    ['a loop', only(loop), invalidTopology, 'loops'],
    [
      'no writer',
      only({ repartitionSourceTopics: [internalTopic('r')] }),
      invalidTopology,
      'never used as a sink',
    ],
    [
      'a changelog with a count',
      only({ stateChangelogTopics: [internalTopic('c', { partitions: 1 })] }),
      invalidTopology,
      'undefined partition count',
    ],
    [
      'an unknown index',
      only({
        copartitionGroups: [
          { sourceTopics: [1], sourceTopicRegex: [], repartitionSourceTopics: [] },
        ],
      }),
      invalidTopology,
      'copartition group',
    ],
    [
      'too many topics',
      only({ sourceTopics: many(20_000, String) }),
      invalidTopology,
      'more than 20000',
    ],
    [
      'too many bytes (bound: streams topologies)',
      only({ sourceTopics: many(2200, index => `${index}`.padEnd(240, 'x')) }),
      invalidTopology,
      'more than 524288 bytes',
    ],
  ])('%s', async ([, change, errorCode, text]) => {
    const world = await start()
    expect(await world.member('a').beat(change)).toMatchObject({
      errorCode,
      errorMessage: expect.stringContaining(text),
    })
    expect(world.log.endOffset()).toBe(0)
  })

  test('a dry run and an unknown task change nothing', async () => {
    const world = await start()
    const a = world.member('a')
    expect((await a.send(a.request({ isDryRun: true }))).errorCode).toBe(NONE)
    expect(world.log.endOffset()).toBe(0)
    await a.beat()
    const { errorMessage } = await a.beat({
      activeTasks: [{ subtopologyId: '0', partitions: [2] }],
    })
    expect(errorMessage).toContain('Task 2 for subtopology 0 is invalid')
  })
})

/** Scenarios about invalid requests, topologies and their topics. */
import { zeroUuid } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import {
  internalTopic,
  noTasks,
  type Scenarios,
  type Session,
  statelessTopology,
  subtopology,
  topologyOf,
} from './session.ts'

const copartition = (sourceTopics: number[], repartitionSourceTopics: number[] = []) => ({
  copartitionGroups: [{ sourceTopics, sourceTopicRegex: [], repartitionSourceTopics }],
})

/** Joins a new group with each topology, and records whether that has created the group. */
async function joinWithEach(session: Session, topologies: object): Promise<void> {
  for (const [at, [label, topology]] of Object.entries(topologies).entries()) {
    const groupId = session.name(String(at))
    await session.member('a').join(label, topology, { groupId })
    await session.describe(`${label}: describe`, { groupIds: [groupId] })
  }
}

async function recordTopic(session: Session, name: string): Promise<void> {
  const resources = [{ resourceType: 2, resourceName: name, configurationKeys: null }]
  await session.call(`configs of ${name}`, apis.describeConfigs, { resources }, ({ results }) =>
    results[0].configs
      .filter(({ configSource }) => configSource === 1)
      .map(config => `${config.name}=${config.value}`),
  )
}

export const topologies: Scenarios = {
  async 'invalid requests'(session) {
    const topology = await statelessTopology(session)
    const a = session.member('a')
    const owned = [{ subtopologyId: '0', partitions: [0] }]
    for (const [label, fields] of Object.entries({
      'empty group ID': { groupId: '' },
      'blank group ID': { groupId: ' ' },
      'empty member ID': { memberId: '' },
      'empty instance ID': { instanceId: '' },
      'empty rack ID': { rackId: '' },
      'no rebalance timeout': { rebalanceTimeoutMs: -1 },
      'no topology': { topology: null },
      'null active tasks': { activeTasks: null },
      'null standby tasks': { standbyTasks: null },
      'null warm-up tasks': { warmupTasks: null },
      'active tasks': { activeTasks: owned },
      'standby tasks': { standbyTasks: owned },
      'warm-up tasks': { warmupTasks: owned },
    }))
      await a.join(`join with ${label}`, topology, fields)
    await session.describe('no group was created')
    await a.join('valid join', topology)
    for (const [label, fields] of Object.entries({
      'epoch -3': { memberEpoch: -3 },
      'epoch -2 without an instance ID': { memberEpoch: -2 },
      'a topology': { topology },
      'only active tasks': { activeTasks: owned },
      'only standby tasks': { standbyTasks: [] },
      'a task that is active and standby': { ...noTasks, activeTasks: owned, standbyTasks: owned },
      'warm-up tasks': { ...noTasks, warmupTasks: owned },
    }))
      await a.heartbeat(`heartbeat with ${label}`, fields)
    await session.describe('the member is unchanged')
  },

  async 'invalid topologies'(session) {
    const source = await session.createTopic('in', 2)
    const reading = (fields = {}) => subtopology('0', { sourceTopics: [source], ...fields })
    const changelog = (name: string, fields = {}) =>
      topologyOf(reading({ stateChangelogTopics: [internalTopic(name, fields)] }))
    const loop = session.name('loop')
    await joinWithEach(session, {
      'no subtopologies': topologyOf(),
      'no source topics': topologyOf(subtopology('0')),
      'regular expression': topologyOf(reading({ sourceTopicRegex: ['in.*'] })),
      'changelog with a partition count': changelog(session.name('log'), { partitions: 2 }),
      'invalid changelog name': changelog('not valid'),
      'invalid source name': topologyOf(subtopology('0', { sourceTopics: ['not valid'] })),
      'internal topic as changelog': changelog('__consumer_offsets'),
      'internal topic as source': topologyOf(reading({ sourceTopics: ['__consumer_offsets'] })),
      'repartition topic without a writer': topologyOf(
        reading({ repartitionSourceTopics: [internalTopic(session.name('orphan'))] }),
      ),
      'repartition cycle': topologyOf(
        subtopology('0', {
          repartitionSourceTopics: [internalTopic(loop)],
          repartitionSinkTopics: [loop],
        }),
      ),
      'duplicate subtopology': topologyOf(reading(), reading()),
      'copartition index out of range': topologyOf(reading(copartition([0, 5]))),
    })
  },

  async 'topology epochs'(session) {
    session.countsTasks = true
    const topology = { ...(await statelessTopology(session)), epoch: 1 }
    const other = topologyOf(
      subtopology('0', { sourceTopics: [await session.createTopic('b', 1)] }),
    )
    const [a, b] = [session.member('a'), session.member('b')]
    await a.join('join', topology)
    await b.join('other topology, same epoch', { ...other, epoch: 1 })
    await b.join('other topology, next epoch', { ...other, epoch: 2 })
    await b.join('same topology, next epoch', { ...topology, epoch: 2 })
    await b.join('stale topology', other)
    await session.describe('describe')
    await a.leave('a leaves')
    await b.leave('b leaves')
    await b.join('other topology in the empty group', { ...other, epoch: 1 })
    await session.describe('describe again')
  },

  async 'source topics that change'(session) {
    const source = session.name('in')
    const a = session.member('a')
    const topology = topologyOf(subtopology('0', { sourceTopics: [source] }))
    await a.join('missing', topology)
    await a.heartbeat('still missing')
    await session.member('b').join('missing, with an endpoint', topology, {
      groupId: session.name('endpoint'),
      userEndpoint: { host: 'app.example', port: 1 },
    })
    await session.describe('not ready')
    await session.list('list')
    await session.createTopic('in', 2)
    await a.acknowledge('created')
    await session.addPartitions(source, 3)
    await a.acknowledge('more partitions')
    await session.describe('ready')
    await session.send(apis.deleteTopics, {
      topics: [{ name: source, topicId: zeroUuid }],
      timeoutMs: 30_000,
    })
    await session.untilPartitions(source, 0)
    await a.acknowledge('deleted')
    await a.acknowledge('revoked')
    await session.describe('not ready again')
  },

  async 'internal topics'(session) {
    const [derived, fixed, changelog] = ['derived', 'fixed', 'log'].map(each => session.name(each))
    const topicConfigs = [{ key: 'cleanup.policy', value: 'compact' }]
    const topology = topologyOf(
      subtopology('0', {
        sourceTopics: [await session.createTopic('a', 2), await session.createTopic('b', 3)],
        repartitionSinkTopics: [derived, fixed],
      }),
      subtopology('1', {
        repartitionSourceTopics: [internalTopic(derived)],
        stateChangelogTopics: [internalTopic(changelog, { topicConfigs, replicationFactor: 1 })],
      }),
      subtopology('2', { repartitionSourceTopics: [internalTopic(fixed, { partitions: 5 })] }),
    )
    const a = session.member('a', { userEndpoint: { host: 'app.example', port: 1 } })
    await a.join('join', topology)
    await session.untilPartitions(derived, 3)
    await session.untilPartitions(changelog, 3)
    await session.untilPartitions(fixed, 5)
    await a.acknowledge('created')
    await a.acknowledge('assigned')
    await session.describe('describe')
    for (const name of [derived, changelog]) await recordTopic(session, name)
  },

  async 'internal topics that cannot be created'(session) {
    const sourceTopics = [await session.createTopic('in', 2)]
    const changelog = (name: string, fields: object) =>
      topologyOf(
        subtopology('0', {
          sourceTopics,
          stateChangelogTopics: [internalTopic(session.name(name), fields)],
        }),
      )
    await joinWithEach(session, {
      'too many replicas': changelog('replicas', { replicationFactor: 5 }),
      'unknown config': changelog('config', { topicConfigs: [{ key: 'unknown', value: '1' }] }),
    })
  },

  async copartitioning(session) {
    const [two, three] = [await session.createTopic('2', 2), await session.createTopic('3', 3)]
    const through = (name: string, fields = {}) =>
      topologyOf(
        subtopology('0', { sourceTopics: [three], repartitionSinkTopics: [name] }),
        subtopology('1', {
          sourceTopics: [two],
          repartitionSourceTopics: [internalTopic(name, fields)],
          ...copartition([0], [0]),
        }),
      )
    const reading = (fields: object) => topologyOf(subtopology('0', fields))
    await joinWithEach(session, {
      'unequal source topics': reading({ sourceTopics: [two, three], ...copartition([0, 1]) }),
      'unequal fixed repartition topic': through(session.name('fixed'), { partitions: 4 }),
      'existing changelog of another size': reading({
        sourceTopics: [two],
        stateChangelogTopics: [internalTopic(three)],
      }),
      'existing repartition topic of another size': through(await session.createTopic('4', 4)),
    })
    const a = session.member('a')
    await a.join('flexible repartition topic', through(session.name('flexible')))
    await session.untilPartitions(session.name('flexible'), 2)
    await a.acknowledge('created')
    await session.describe('describe')
  },
}

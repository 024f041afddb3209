/** Scenarios in which members join, reconcile and leave. */
import { apis } from '@trimaran/protocol'
import { until } from '../../../support/run.ts'
import {
  noTasks,
  reconcile,
  type Scenarios,
  type Session,
  statefulTopology,
  statelessTopology,
} from './session.ts'

const endpoint = (port: number) => ({ userEndpoint: { host: 'app.example', port } })
const tasks = (...partitions: number[]) => [{ subtopologyId: '0', partitions }]

async function untilMembers(session: Session, count: number): Promise<void> {
  const request = { groupIds: [session.groupId], includeAuthorizedOperations: false }
  await until(`the group has ${count} members`, async () => {
    const { groups } = await session.send(apis.streamsGroupDescribe, request)
    return groups[0].members.length === count
  })
}

export const membership: Scenarios = {
  async 'one member'(session) {
    const topology = await statelessTopology(session)
    const a = session.member('a', { rackId: 'r1', clientTags: [{ key: 'zone', value: 'z1' }] })
    await session.describe('unknown group')
    await a.join('join', topology)
    await session.describe('after the join')
    await a.acknowledge('acknowledge')
    await a.heartbeat('no change')
    await session.describe('with operations', { includeAuthorizedOperations: true })
    await session.describe('with a description', { includeTopologyDescription: true })
    await session.describe('named twice', { groupIds: [session.groupId, session.groupId] })
    await session.describe('empty group ID', { groupIds: [''] })
    await session.list('list')
    await session.list('list by type', { typesFilter: ['Streams'] })
    await session.list('list by state', { statesFilter: ['stable'] })
    await a.join('join again', topology)
    await a.leave('leave')
    await session.describe('empty')
    await session.list('list when empty')
    await a.leave('leave again')
    await a.join('join the empty group', topology)
  },

  async 'changed member metadata'(session) {
    const a = session.member('a')
    await a.join('join', await statefulTopology(session, 2))
    await a.heartbeat('rack', { rackId: 'r2' })
    await a.heartbeat('tags', { clientTags: [{ key: 'zone', value: 'z2' }] })
    const offsets = (offset: number) => [{ subtopologyId: '0', partition: 1, offset }]
    await a.heartbeat('offsets', { taskOffsets: offsets(5), taskEndOffsets: offsets(9) })
    await session.describe('describe')
    await a.heartbeat('rebalance timeout', { rebalanceTimeoutMs: 70_000 })
    await a.heartbeat('process', { processId: 'other' })
  },

  async 'member epochs'(session) {
    const topology = await statelessTopology(session)
    const a = session.member('a')
    await a.heartbeat('unknown group', { memberEpoch: 3 })
    await a.leave('leave an unknown group')
    await a.join('join', topology)
    await session.member('b').heartbeat('unknown member', { memberEpoch: a.epoch })
    const previous = a.epoch
    await a.heartbeat('new epoch', { rackId: 'r' })
    await a.heartbeat('future epoch', { memberEpoch: a.epoch + 1 })
    await a.heartbeat('previous epoch without tasks', { memberEpoch: previous })
    await a.heartbeat('previous epoch with its tasks', { memberEpoch: previous, ...a.tasks })
    await a.heartbeat('older epoch', { memberEpoch: previous - 1, ...a.tasks })
    for (const [label, activeTasks] of Object.entries({
      'unknown subtopology': [{ subtopologyId: '9', partitions: [0] }],
      'partition out of range': tasks(2),
      'negative partition': tasks(-1),
    }))
      await a.heartbeat(label, { ...noTasks, activeTasks })
    await session.describe('describe')
  },

  async 'two members'(session) {
    session.countsTasks = true
    const topology = await statelessTopology(session, 4)
    const [a, b] = [session.member('a'), session.member('b')]
    await a.join('a joins', topology)
    await a.acknowledge('a owns all tasks')
    const all = a.tasks
    await b.join('b joins', topology)
    await session.describe('reconciling')
    await a.heartbeat('a must revoke')
    await a.heartbeat('a has not revoked', all)
    await b.heartbeat('b waits')
    await session.describe('revoking')
    await reconcile('revoked', a, b)
    await session.describe('stable')
    await a.leave('a leaves')
    await session.describe('assigning')
    await reconcile('takeover', b)
  },

  async 'standby tasks'(session) {
    session.countsTasks = true
    await session.configure('streams.num.standby.replicas', '1')
    const topology = await statefulTopology(session, 4)
    const [a, b] = [session.member('a', endpoint(1)), session.member('b', endpoint(2))]
    await a.join('a joins', topology)
    await b.join('b joins', topology)
    await reconcile('two processes', a, b)
    await session.describe('stable')
    await session.configure('streams.num.standby.replicas', '0')
    await a.acknowledge('no more standbys')
    await reconcile('without standbys', a, b)
    await session.describe('stable again')
  },

  async 'promotion of standby tasks'(session) {
    session.countsTasks = true
    await session.configure('streams.num.standby.replicas', '1')
    const topology = await statefulTopology(session, 2)
    const [a, b] = [session.member('a'), session.member('b')]
    await a.join('a joins', topology)
    await b.join('b joins', topology)
    await reconcile('two processes', a, b)
    await a.leave('a leaves')
    // The client keeps a task's state only if one assignment changes its role.
    await reconcile('promotion', b)
  },

  async 'two members of one process'(session) {
    session.countsTasks = true
    await session.configure('streams.num.standby.replicas', '1')
    const topology = await statefulTopology(session, 4)
    const [a, b] = ['a', 'b'].map(id => session.member(id, { processId: 'p', ...endpoint(1) }))
    await a.join('a joins', topology)
    await b.join('b joins', topology)
    await reconcile('no standbys', a, b)
    await session.describe('stable')
  },

  async endpoints(session) {
    const a = session.member('a', endpoint(1))
    await a.join('join', await statelessTopology(session))
    await a.acknowledge('current epoch')
    await a.heartbeat('no change')
    await a.heartbeat('other endpoint epoch', { endpointInformationEpoch: 77 })
    await a.heartbeat('new endpoint', endpoint(65_535))
    await a.heartbeat('no change after that')
    await session.describe('describe')
  },

  async 'static members'(session) {
    const topology = await statelessTopology(session)
    const [a, b, c] = ['a', 'b', 'c'].map(id =>
      session.member(id, { instanceId: 'i', processId: 'p' }),
    )
    await a.join('join', topology)
    await a.acknowledge('acknowledge')
    await b.join('instance ID in use', topology)
    await b.heartbeat('other member ID', { memberEpoch: a.epoch })
    await a.heartbeat('unknown instance ID', { instanceId: 'j' })
    await b.leave('other member ID leaves', { memberEpoch: -2 })
    const { epoch } = a
    await a.leave('leave temporarily', { memberEpoch: -2 })
    await session.describe('away')
    await b.join('replace', topology)
    await a.heartbeat('replaced member', { memberEpoch: epoch })
    await session.describe('replaced')
    await b.leave('leave temporarily again', { memberEpoch: -2 })
    await c.join('replace from another process', topology, { processId: 'q' })
    await c.leave('leave permanently')
    await session.describe('empty')
  },

  async shutdown(session) {
    session.countsTasks = true
    const topology = await statelessTopology(session)
    const [a, b, c] = ['a', 'b', 'c'].map(id => session.member(id))
    await a.join('a joins', topology)
    await b.join('b joins', topology)
    await reconcile('start', a, b)
    await a.heartbeat('a requests it', { shutdownApplication: true })
    await b.heartbeat('b receives the shutdown status')
    await a.leave('a leaves')
    await c.join('c joins meanwhile', topology)
    await b.leave('b leaves')
    await c.leave('c leaves')
    await a.join('the empty group has forgotten it', topology)
    await b.join('b joins again', topology)
    await b.leave('b requests it while leaving', { shutdownApplication: true })
    await a.heartbeat('a receives the shutdown status')
  },

  async 'initial rebalance delay'(session) {
    await session.configure('streams.initial.rebalance.delay.ms', '3000')
    const a = session.member('a')
    await a.join('join', await statelessTopology(session))
    await a.heartbeat('during the delay')
    await session.describe('delayed')
    await a.untilAssigned('after the delay')
    await session.describe('assigned')
  },

  async 'session timeout'(session) {
    await session.configure('streams.heartbeat.interval.ms', '500')
    await session.configure('streams.session.timeout.ms', '1000')
    const a = session.member('a')
    await a.join('join', await statelessTopology(session))
    await untilMembers(session, 0)
    await a.heartbeat('expired')
    await session.describe('empty')
  },

  async 'rebalance timeout'(session) {
    session.countsTasks = true
    const topology = await statelessTopology(session)
    const [a, b] = [session.member('a', { rebalanceTimeoutMs: 500 }), session.member('b')]
    await a.join('a joins', topology)
    await b.join('b joins', topology)
    await a.acknowledge('a must revoke')
    await untilMembers(session, 1)
    await a.acknowledge('a is fenced')
    await b.acknowledge('b takes over')
  },

  async 'client tags and group configs'(session) {
    await session.configure('streams.rack.aware.assignment.tags', 'zone')
    await session.configure('streams.task.offset.interval.ms', '20000')
    await session.configure('streams.acceptable.recovery.lag', '5')
    const a = session.member('a')
    await a.join('without the tag', await statelessTopology(session))
    await a.heartbeat('still without it')
    await a.heartbeat('with the tag', { clientTags: [{ key: 'zone', value: 'z' }] })
  },
}

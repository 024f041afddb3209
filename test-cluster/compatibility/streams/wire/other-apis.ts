/** Scenarios in which streams groups meet offsets, configs and the other group types. */
import { groupResource } from '@trimaran/admin/configs'
import { apis } from '@trimaran/protocol'
import { type Scenarios, type Session, statelessTopology } from './session.ts'

const errorOnly = ({ errorCode }) => ({ errorCode })

/** The versions that name topics by ID would need the IDs to be normalized. */
const offsetVersion = 9

async function callOffsetApi(session: Session, label: string, api, request): Promise<void> {
  const broker = await session.client.coordinator(session.groupId)
  session.record(label, request, await broker.requestUpTo(api, offsetVersion, request))
}

const commit = (session: Session, label: string, memberId: string, epoch: number) =>
  callOffsetApi(session, label, apis.offsetCommit, {
    groupId: session.groupId,
    memberId,
    generationIdOrMemberEpoch: epoch,
    topics: [
      {
        name: session.name('in'),
        partitions: [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }],
      },
    ],
  })

const fetchOffsets = (session: Session, label: string, member = {}) =>
  callOffsetApi(session, label, apis.offsetFetch, {
    groups: [{ groupId: session.groupId, topics: null, ...member }],
  })

const deleteOffsets = (session: Session, label: string, name: string) =>
  session.call(label, apis.offsetDelete, {
    groupId: session.groupId,
    topics: [{ name, partitions: [{ partitionIndex: 0 }] }],
  })

const deleteGroup = (session: Session, label: string) =>
  session.call(label, apis.deleteGroups, { groupsNames: [session.groupId] })

const classicJoin = (session: Session) => ({
  groupId: session.groupId,
  sessionTimeoutMs: 30_000,
  rebalanceTimeoutMs: 30_000,
  memberId: '',
  groupInstanceId: 'classic',
  protocolType: 'consumer',
  // An empty subscription.
  protocols: [{ name: 'stream', metadata: Buffer.from('000000000000ffffffff', 'hex') }],
})

const consumerHeartbeat = (session: Session, memberEpoch: number) => ({
  groupId: session.groupId,
  memberId: 'consumer',
  memberEpoch,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: 30_000,
  subscribedTopicNames: [session.name('in')],
  serverAssignor: null,
  topicPartitions: [],
})

export const otherApis: Scenarios = {
  async offsets(session) {
    const topology = await statelessTopology(session)
    const a = session.member('a')
    await a.join('join', topology)
    const assignedEpoch = a.epoch
    await commit(session, 'commit', 'a', a.epoch)
    await a.heartbeat('new epoch', { rackId: 'r' })
    await commit(session, 'commit with the epoch of the assignment', 'a', assignedEpoch)
    await commit(session, 'commit with an older epoch', 'a', assignedEpoch - 1)
    await commit(session, 'commit with a future epoch', 'a', a.epoch + 1)
    await commit(session, 'commit of an unknown member', 'b', a.epoch)
    await commit(session, 'commit without a member', '', -1)
    await fetchOffsets(session, 'fetch without a member')
    await fetchOffsets(session, 'fetch', { memberId: 'a', memberEpoch: a.epoch })
    await fetchOffsets(session, 'stale fetch', { memberId: 'a', memberEpoch: assignedEpoch })
    await fetchOffsets(session, 'fetch of an unknown member', { memberId: 'b', memberEpoch: 1 })
    await deleteOffsets(session, 'delete those of a source topic', session.name('in'))
    await deleteOffsets(session, 'delete those of another', await session.createTopic('other', 1))
    await deleteGroup(session, 'delete the group')
    await a.leave('leave')
    await deleteOffsets(session, 'delete those of the empty group', session.name('in'))
    await commit(session, 'commit to the empty group', '', -1)
    await deleteGroup(session, 'delete the empty group')
    await session.describe('deleted')
    await fetchOffsets(session, 'fetch after the deletion')
    await a.join('join a new group', topology)
  },

  async 'conversion from and to a classic group'(session) {
    const topology = await statelessTopology(session)
    const a = session.member('a')
    await commit(session, 'create an empty classic group', '', -1)
    await session.call('classic join', apis.joinGroup, classicJoin(session), errorOnly)
    await a.join('join the classic group', topology)
    await a.heartbeat('heartbeat to the classic group', { memberEpoch: 1 })
    await session.describe('describe the classic group')
    const members = [{ memberId: '', groupInstanceId: 'classic' }]
    await session.send(apis.leaveGroup, { groupId: session.groupId, members })
    await a.heartbeat('heartbeat to the empty classic group', { memberEpoch: 1 })
    await a.join('join the empty classic group', topology)
    await session.list('converted')
    await fetchOffsets(session, 'the offsets remain')
    await session.call('classic join is refused', apis.joinGroup, classicJoin(session), errorOnly)
    await session.call('DescribeGroups', apis.describeGroups, { groups: [session.groupId] })
    await a.leave('leave')
    await session.call('classic join converts', apis.joinGroup, classicJoin(session), errorOnly)
    await session.list('converted back')
    await fetchOffsets(session, 'the offsets still remain')
  },

  async 'consumer groups'(session) {
    const topology = await statelessTopology(session)
    const a = session.member('a')
    const consume = (label: string, epoch: number) =>
      session.call(label, apis.consumerGroupHeartbeat, consumerHeartbeat(session, epoch), errorOnly)
    await consume('a consumer joins', 0)
    await a.join('join the consumer group', topology)
    await session.describe('describe the consumer group')
    await consume('the consumer leaves', -1)
    await a.join('join the empty consumer group', topology)
    await deleteGroup(session, 'delete it')
    await a.join('join', topology)
    await consume('a consumer joins the streams group', 0)
    await session.call('ConsumerGroupDescribe', apis.consumerGroupDescribe, {
      groupIds: [session.groupId],
      includeAuthorizedOperations: false,
    })
    await a.leave('leave')
    await consume('a consumer joins the empty streams group', 0)
    await session.list('list')
  },

  async 'group configs'(session) {
    const resource = groupResource(session.groupId)
    const resources = [{ ...resource, configurationKeys: null }]
    await session.call('defaults', apis.describeConfigs, { resources }, ({ results }) =>
      Object.fromEntries(
        results[0].configs
          .filter(({ name }) => name.startsWith('streams.'))
          .map(({ name, value, configSource }) => [name, { value, configSource }]),
      ),
    )
    for (const [name, values] of Object.entries({
      'streams.session.timeout.ms': ['50', '5000', '60000', '60001', 'x'],
      'streams.heartbeat.interval.ms': ['50', '15000', '15001'],
      'streams.num.standby.replicas': ['-1', '2', '3'],
      'streams.initial.rebalance.delay.ms': ['-1', '100000'],
      'streams.assignment.interval.ms': ['-1', '15000', '15001'],
      'streams.task.offset.interval.ms': ['14999', '15000'],
      'streams.num.warmup.replicas': ['-1', '0', '20', '21'],
      'streams.acceptable.recovery.lag': ['-1', '0'],
      'streams.rack.aware.assignment.tags': ['', 'a,b', 'a,a'],
      'streams.assignor.name': ['sticky', 'unknown'],
      'streams.unknown': ['1'],
    })) {
      for (const value of values) {
        await session.call(`${name}=${value}`, apis.incrementalAlterConfigs, {
          resources: [{ ...resource, configs: [{ name, configOperation: 0, value }] }],
          validateOnly: true,
        })
      }
    }
  },
}

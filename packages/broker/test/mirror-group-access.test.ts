import { uuidFromBytes } from '@trimaran/common'
import { mirrorGroupId, standardAuthorizer } from '@trimaran/metadata'
import { observationGroupId } from '@trimaran/metadata/mirror-observation'
import {
  aclOperations,
  aclPermissions,
  apis,
  errorCodes,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { afterAll, expect, test } from 'vitest'

const properties = { 'authorizer.class.name': standardAuthorizer, 'super.users': 'User:admin' }
const cluster = await TestCluster.start({ properties })
afterAll(() => cluster.stop())
await cluster.addTopic('orders')

const users = ['tenant', 'viewer', 'operator'] as const
const grants = [
  ...users.flatMap(user => ['group', 'topic', 'transactionalId'].map(type => [user, 'all', type])),
  ['viewer', 'describe', 'cluster'],
  ['operator', 'alter', 'cluster'],
]
cluster.controller.commit(
  grants.map(([user, operation, type], index) => ({
    kind: 'acl',
    id: uuidFromBytes(new Uint8Array(16).fill(index + 1)),
    resourceType: resourceTypes[type],
    resourceName: type === 'cluster' ? 'kafka-cluster' : '*',
    patternType: patternTypes.literal,
    principal: `User:${user}`,
    host: '*',
    operation: aclOperations[operation],
    permissionType: aclPermissions.allow,
  })),
)

/** The fields of all requests below. Each API takes its own. */
function fieldsFor(groupId: string) {
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }]
  return {
    groupId,
    groupIds: [groupId],
    groupsNames: [groupId],
    key: groupId,
    memberId: '',
    transactionalId: 'id',
    topics: [{ name: 'orders', partitions, partitionIndexes: [0] }],
    resources: [{ resourceType: 32, resourceName: groupId, configs: [], configurationKeys: null }],
  }
}

async function isDenied(user: string, api: string, version: number, request: object) {
  const client = cluster.client()
  Object.assign(client.connection, { principal: `User:${user}` })
  const response = await cluster.runSlices(client.call(apis[api], version, request))
  return JSON.stringify(response).includes(`"errorCode":${errorCodes.GROUP_AUTHORIZATION_FAILED}`)
}

const member = { generationId: 1, memberEpoch: 1, members: [], assignments: [] }
const heartbeat = {
  memberEpoch: 1,
  instanceId: null,
  rackId: null,
  subscribedTopicNames: null,
  serverAssignor: null,
  topicPartitions: null,
}
const producer = { producerId: 1, producerEpoch: 0 }
const changes = ['tenant', 'viewer']
const reads = ['tenant']

test.for([
  ['deleteGroups', 2, changes],
  ['offsetDelete', 0, changes],
  ['offsetCommit', 8, changes, () => ({ generationIdOrMemberEpoch: -1 })],
  ['txnOffsetCommit', 2, changes, () => producer],
  ['addOffsetsToTxn', 3, changes, () => producer],
  ['joinGroup', 5, changes, () => ({ sessionTimeoutMs: 1, protocolType: '', protocols: [] })],
  ['syncGroup', 3, changes, () => member],
  ['heartbeat', 3, changes, () => member],
  ['leaveGroup', 3, changes, () => member],
  ['consumerGroupHeartbeat', 1, changes, () => heartbeat],
  ['shareGroupHeartbeat', 1, changes, () => heartbeat],
  [
    'streamsGroupHeartbeat',
    1,
    changes,
    () => ({
      ...heartbeat,
      topology: null,
      userEndpoint: null,
      processId: null,
      activeTasks: null,
      standbyTasks: null,
      warmupTasks: null,
      clientTags: null,
      taskOffsets: null,
      taskEndOffsets: null,
    }),
  ],
  ['alterShareGroupOffsets', 0, changes, () => ({ topics: [] })],
  ['deleteShareGroupOffsets', 0, changes, () => ({ topics: [] })],
  ['incrementalAlterConfigs', 1, changes, () => ({ validateOnly: true })],
  ['findCoordinator', 3, reads],
  ['offsetFetch', 7, reads],
  ['offsetFetch', 8, reads, groupId => ({ groups: [{ groupId, topics: null }] })],
  ['describeGroups', 5, reads, groupId => ({ groups: [groupId] })],
  ['consumerGroupDescribe', 0, reads],
  ['shareGroupDescribe', 1, reads],
  ['streamsGroupDescribe', 1, reads],
  ['describeShareGroupOffsets', 0, reads, groupId => ({ groups: [{ groupId, topics: null }] })],
  ['describeConfigs', 4, reads],
] as const)(
  "%s v%i on a mirror's checkpoints also needs a permission on the cluster",
  async ([api, version, denied, extra]) => {
    const deniedUsers = async (groupId: string) => {
      const request = { ...fieldsFor(groupId), ...extra?.(groupId) }
      const results = await Promise.all(users.map(user => isDenied(user, api, version, request)))
      return users.filter((_, index) => results[index])
    }
    expect(await deniedUsers(mirrorGroupId)).toEqual(denied)
    expect(await deniedUsers(observationGroupId)).toEqual(denied)
    expect(await deniedUsers('ordinary')).toEqual([])
  },
)

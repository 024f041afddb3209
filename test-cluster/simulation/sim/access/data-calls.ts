/** The permissions that producer, consumer and coordinator APIs require. */
import { emptyBytes, zeroUuid } from '@trimaran/common'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import {
  call,
  denialCodes,
  eachNamed,
  eachPartition,
  toTopicNames,
  need,
  needsCluster,
  needsGroup,
  needsTransaction,
  operationBits,
  partitions,
  type RequestTargets,
  type Call,
  type AuthorizationContext,
} from './call.ts'
import { streamsCalls } from './streams-calls.ts'

const record = { key: null, value: Uint8Array.of(1), headers: [], timestampMs: 1_700_000_000_000 }
const producer = { producerId: 0, producerEpoch: 0 }
const member = { generationId: 1, memberId: 'member' }

const produceRequest = ({ topics }: RequestTargets, transactionalId: string | null) => ({
  transactionalId,
  acks: 1,
  timeoutMs: 200,
  topicData: topics.map(({ name, id }) => ({
    name,
    topicId: id,
    partitionData: partitions.map(index => ({
      index,
      records: encodeBatch({ records: [record] }),
    })),
  })),
})

const fetchRequest = ({ topics }: RequestTargets) => ({
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 1000,
  isolationLevel: 0,
  topics: topics.map(({ name, id }) => ({
    topic: name,
    topicId: id,
    partitions: partitions.map(partition => ({
      partition,
      fetchOffset: 0,
      partitionMaxBytes: 200,
    })),
  })),
})

const shareRequest = ({ groups, topics }: RequestTargets, shareSessionEpoch: number) => ({
  groupId: groups[0],
  memberId: member.memberId,
  shareSessionEpoch,
  topics: topics.map(({ id }) => ({
    topicId: id,
    partitions: partitions.map(partitionIndex => ({ partitionIndex, acknowledgementBatches: [] })),
  })),
})

const shareDenials = (scene: AuthorizationContext) =>
  needsGroup('read')(scene) || eachPartition(scene, 'read', true)

const offsetsOf = ({ topics }: RequestTargets) =>
  topics.map(({ name, id }) => ({
    name,
    topicId: id,
    partitions: partitions.map(partitionIndex => ({
      partitionIndex,
      committedOffset: 1,
      committedMetadata: '',
    })),
  }))

export const indexesOf = ({ topics }: RequestTargets) =>
  topics.map(({ name, id }) => ({ name, topicId: id, partitionIndexes: partitions }))

const offsetFetchRequest = (
  { groups }: RequestTargets,
  topics: ReturnType<typeof indexesOf> | null,
) => ({
  groupId: groups[0],
  topics,
  groups: groups.map(groupId => ({ groupId, topics })),
})

function offsetFetchDenials(scene: AuthorizationContext, ofTopics: readonly string[]) {
  if (scene.version < 8) return needsGroup('describe')(scene) || ofTopics
  return scene.groups.flatMap(groupId => {
    const errorCode = need(scene, 'describe', 'group', groupId)
    return errorCode ? [`${groupId} ${errorCode}`] : ofTopics.map(path => `${groupId}/${path}`)
  })
}

const findCoordinator = (type: 'group' | 'transactionalId'): Call => {
  const keysOf = (targets: RequestTargets) =>
    type === 'group' ? targets.groups : targets.transactionalIds
  return call(apis.findCoordinator, {
    variant: `of a ${type}`,
    since: type === 'group' ? 0 : 1,
    request: targets => ({
      key: keysOf(targets)[0],
      coordinatorKeys: keysOf(targets),
      keyType: type === 'group' ? 0 : 1,
    }),
    denials: scene => {
      const expectedErrorCode = (key: string): number => need(scene, 'describe', type, key)
      return scene.version < 4
        ? expectedErrorCode(keysOf(scene)[0])
        : eachNamed(keysOf(scene), expectedErrorCode)
    },
  })
}

/** The first fetch creates a session. Later ones are incremental and list no topics. */
export const fetchInSession: Call = call(apis.fetch, {
  variant: 'in a session',
  since: 7,
  request: targets => ({
    ...fetchRequest(targets.session ? { ...targets, topics: [] } : targets),
    ...(targets.session ?? { sessionId: 0, sessionEpoch: 0 }),
  }),
  denials: scene => eachPartition(scene, 'read', scene.version >= 13),
})

const records: readonly Call[] = [
  call(apis.produce, {
    request: targets => produceRequest(targets, null),
    denials: scene => eachPartition(scene, 'write', scene.version >= 13),
  }),
  call(apis.produce, {
    variant: 'with a transactional id',
    request: targets => produceRequest(targets, targets.transactionalIds[0]),
    denials: scene => needsTransaction(scene) || eachPartition(scene, 'write', scene.version >= 13),
  }),
  call(apis.fetch, {
    request: fetchRequest,
    denials: scene => eachPartition(scene, 'read', scene.version >= 13),
  }),
  fetchInSession,
  call(apis.fetch, {
    variant: 'with a replica id',
    request: targets => ({
      ...fetchRequest(targets),
      replicaId: 2,
      replicaState: { replicaId: 2, replicaEpoch: -1 },
    }),
    // Replication uses the inter-node links, so this is denied even with CLUSTER_ACTION.
    denials: () => denialCodes.topic,
  }),
  call(apis.shareFetch, {
    request: targets => ({
      ...shareRequest(targets, 0),
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 0,
      maxRecords: 0,
      batchSize: 0,
      forgottenTopicsData: [],
    }),
    denials: shareDenials,
  }),
  call(apis.shareAcknowledge, {
    request: targets => shareRequest(targets, -1),
    denials: shareDenials,
  }),
  call(apis.listOffsets, {
    request: targets => ({
      replicaId: -1,
      topics: toTopicNames(targets).map(name => ({
        name,
        partitions: partitions.map(partitionIndex => ({ partitionIndex, timestamp: -1 })),
      })),
    }),
    denials: scene => eachPartition(scene, 'describe'),
  }),
  call(apis.offsetForLeaderEpoch, {
    request: targets => ({
      topics: toTopicNames(targets).map(topic => ({
        topic,
        partitions: partitions.map(partition => ({
          partition,
          currentLeaderEpoch: -1,
          leaderEpoch: 0,
        })),
      })),
    }),
    denials: scene => needsCluster('clusterAction')(scene) && eachPartition(scene, 'describe'),
  }),
  call(apis.describeProducers, {
    request: targets => ({ topics: indexesOf(targets) }),
    denials: scene => eachPartition(scene, 'read'),
  }),
]

const metadata: readonly Call[] = [
  call(apis.metadata, {
    variant: 'by name',
    since: 4,
    request: targets => ({
      topics: toTopicNames(targets).map(name => ({ name, topicId: zeroUuid })),
      allowAutoTopicCreation: false,
      includeClusterAuthorizedOperations: true,
    }),
    denials: scene =>
      eachNamed(toTopicNames(scene), name => need(scene, 'describe', 'topic', name)),
    also: (scene, { clusterAuthorizedOperations }) => [
      clusterAuthorizedOperations,
      scene.version >= 8 && scene.version <= 10 ? operationBits(scene, 'cluster') : -(2 ** 31),
    ],
  }),
  call(apis.metadata, {
    variant: 'by id',
    since: 12,
    request: ({ topics }) => ({
      topics: topics.map(({ id }) => ({ name: null, topicId: id })),
      allowAutoTopicCreation: false,
    }),
    denials: scene =>
      eachNamed(
        scene.topics.map(({ id }) => id),
        id => {
          const topic = scene.image.topicsById.get(id)
          return topic ? need(scene, 'describe', 'topic', topic.name) : errorCodes.NONE
        },
      ),
  }),
  call(apis.metadata, {
    variant: 'that creates',
    request: targets => ({
      topics: toTopicNames(targets)
        .slice(0, 1)
        .map(name => ({ name, topicId: zeroUuid })),
      allowAutoTopicCreation: true,
    }),
    denials: scene =>
      eachNamed(toTopicNames(scene).slice(0, 1), name => {
        const needsNoMore =
          scene.image.topicsByName.has(name) || scene.oracle.may('create', 'cluster')
        return (
          need(scene, 'describe', 'topic', name) ||
          (needsNoMore ? errorCodes.NONE : need(scene, 'create', 'topic', name))
        )
      }),
  }),
  call(apis.metadata, {
    variant: 'of all',
    request: ({ version }) => ({
      topics: version === 0 ? [] : null,
      includeTopicAuthorizedOperations: true,
    }),
    denials: () => [],
    also: (scene, { topics }) => [
      topics.map(topic => `${topic.name} ${topic.topicAuthorizedOperations}`).toSorted(),
      describable(scene, scene.version >= 8),
    ],
  }),
  call(apis.describeTopicPartitions, {
    request: targets => ({
      topics: toTopicNames(targets).map(name => ({ name })),
      responsePartitionLimit: 100,
      cursor: null,
    }),
    denials: scene =>
      eachNamed(toTopicNames(scene), name => need(scene, 'describe', 'topic', name)),
  }),
  call(apis.describeTopicPartitions, {
    variant: 'of all',
    request: () => ({ topics: [], responsePartitionLimit: 1000, cursor: null }),
    denials: () => [],
    also: (scene, { topics }) => [
      topics.map(topic => `${topic.name} ${topic.topicAuthorizedOperations}`).toSorted(),
      describable(scene, true),
    ],
  }),
  call(apis.describeTopicPartitions, {
    variant: 'with a cursor in the response',
    request: () => ({ topics: [], responsePartitionLimit: 2, cursor: null }),
    denials: () => [],
  }),
]

const describable = (scene: AuthorizationContext, hasBits: boolean): string[] =>
  [...scene.image.topicsByName.keys()]
    .filter(name => scene.oracle.may('describe', 'topic', name))
    .map(name => `${name} ${hasBits ? operationBits(scene, 'topic', name) : -(2 ** 31)}`)
    .toSorted()

const groups: readonly Call[] = [
  findCoordinator('group'),
  call(apis.offsetCommit, {
    request: targets => ({
      groupId: targets.groups[0],
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: offsetsOf(targets),
    }),
    denials: scene =>
      needsGroup('read')(scene) || eachPartition(scene, 'read', scene.version >= 10),
  }),
  call(apis.offsetFetch, {
    request: targets => offsetFetchRequest(targets, indexesOf(targets)),
    denials: scene =>
      offsetFetchDenials(scene, eachPartition(scene, 'describe', scene.version >= 10)),
  }),
  call(apis.offsetFetch, {
    variant: 'of all',
    since: 2,
    request: targets => offsetFetchRequest(targets, null),
    denials: scene => offsetFetchDenials(scene, []),
  }),
  call(apis.joinGroup, {
    request: targets => ({
      groupId: targets.groups[0],
      sessionTimeoutMs: 500,
      rebalanceTimeoutMs: 50,
      memberId: '',
      protocolType: 'test',
      protocols: [{ name: 'test', metadata: emptyBytes }],
    }),
    denials: needsGroup('read'),
  }),
  call(apis.heartbeat, {
    request: targets => ({ groupId: targets.groups[0], ...member }),
    denials: needsGroup('read'),
  }),
  call(apis.leaveGroup, {
    request: targets => ({
      groupId: targets.groups[0],
      ...member,
      members: [{ ...member, groupInstanceId: null }],
    }),
    denials: needsGroup('read'),
  }),
  call(apis.syncGroup, {
    request: targets => ({
      groupId: targets.groups[0],
      ...member,
      protocolType: 'test',
      protocolName: 'test',
      assignments: [],
    }),
    denials: needsGroup('read'),
  }),
  call(apis.describeGroups, {
    request: targets => ({ groups: targets.groups, includeAuthorizedOperations: true }),
    denials: scene => eachNamed(scene.groups, id => need(scene, 'describe', 'group', id)),
    also: (scene, response) => {
      const served = response.groups.filter(
        group => scene.version >= 3 && group.errorCode === errorCodes.NONE,
      )
      return [
        served.map(group => group.authorizedOperations),
        served.map(group => operationBits(scene, 'group', group.groupId)),
      ]
    },
  }),
  call(apis.listGroups, {
    request: () => ({}),
    denials: () => [],
    seesAll: ({ oracle }) => oracle.may('describe', 'cluster'),
  }),
  call(apis.deleteGroups, {
    request: targets => ({ groupsNames: targets.groups }),
    denials: scene => eachNamed(scene.groups, id => need(scene, 'delete', 'group', id)),
  }),
  call(apis.offsetDelete, {
    request: targets => ({ groupId: targets.groups[0], topics: offsetsOf(targets) }),
    denials: scene => needsGroup('delete')(scene) || eachPartition(scene, 'read'),
  }),
]

const consumerGroups: readonly Call[] = [
  call(apis.consumerGroupHeartbeat, {
    request: targets => ({
      groupId: targets.groups[0],
      memberId: 'member',
      memberEpoch: 1,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: toTopicNames(targets),
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: null,
    }),
    denials: scene =>
      needsGroup('read')(scene) ||
      Math.max(0, ...toTopicNames(scene).map(name => need(scene, 'describe', 'topic', name))),
  }),
  call(apis.consumerGroupDescribe, {
    request: targets => ({ groupIds: targets.groups, includeAuthorizedOperations: true }),
    denials: scene => eachNamed(scene.groups, id => need(scene, 'describe', 'group', id)),
  }),
]

const shareGroups: readonly Call[] = [
  call(apis.shareGroupHeartbeat, {
    request: targets => ({
      groupId: targets.groups[0],
      memberId: 'member',
      memberEpoch: 1,
      rackId: null,
      subscribedTopicNames: toTopicNames(targets),
    }),
    denials: scene =>
      needsGroup('read')(scene) ||
      Math.max(0, ...toTopicNames(scene).map(name => need(scene, 'describe', 'topic', name))),
  }),
  call(apis.shareGroupDescribe, {
    request: targets => ({ groupIds: targets.groups, includeAuthorizedOperations: true }),
    denials: scene => eachNamed(scene.groups, id => need(scene, 'describe', 'group', id)),
  }),
  call(apis.describeShareGroupOffsets, {
    request: targets => ({
      groups: targets.groups.map(groupId => ({
        groupId,
        topics: toTopicNames(targets).map(topicName => ({ topicName, partitions })),
      })),
    }),
    denials: scene =>
      scene.groups.flatMap(groupId => {
        const errorCode = need(scene, 'describe', 'group', groupId)
        return errorCode
          ? [`${groupId} ${errorCode}`]
          : eachPartition(scene, 'describe').map(path => `${groupId}/${path}`)
      }),
  }),
  call(apis.alterShareGroupOffsets, {
    request: targets => ({
      groupId: targets.groups[0],
      topics: toTopicNames(targets).map(topicName => ({
        topicName,
        partitions: partitions.map(partitionIndex => ({ partitionIndex, startOffset: 0 })),
      })),
    }),
    denials: scene => needsGroup('read')(scene) || eachPartition(scene, 'read'),
    returnsReadableTopicIds: true,
  }),
  call(apis.deleteShareGroupOffsets, {
    request: targets => ({
      groupId: targets.groups[0],
      topics: toTopicNames(targets).map(topicName => ({ topicName })),
    }),
    denials: scene =>
      needsGroup('delete')(scene) ||
      eachNamed(toTopicNames(scene), name => need(scene, 'read', 'topic', name)),
    returnsReadableTopicIds: true,
  }),
]

const transactions: readonly Call[] = [
  findCoordinator('transactionalId'),
  call(apis.initProducerId, {
    request: () => ({ transactionalId: null, transactionTimeoutMs: 1000 }),
    denials: scene =>
      scene.oracle.mayWriteAnyTopic() ? [] : needsCluster('idempotentWrite')(scene),
  }),
  call(apis.initProducerId, {
    variant: 'with a transactional id',
    request: targets => ({
      transactionalId: targets.transactionalIds[0],
      transactionTimeoutMs: 600_000,
    }),
    denials: needsTransaction,
  }),
  call(apis.addPartitionsToTxn, {
    request: targets => {
      const [transactionalId] = targets.transactionalIds
      const topics = toTopicNames(targets).map(name => ({ name, partitions }))
      return {
        transactions: [{ transactionalId, ...producer, verifyOnly: false, topics }],
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowTopics: topics,
      }
    },
    denials: scene =>
      scene.version >= 4
        ? needsCluster('clusterAction')(scene)
        : needsTransaction(scene) || eachPartition(scene, 'write'),
  }),
  call(apis.addOffsetsToTxn, {
    request: targets => ({
      transactionalId: targets.transactionalIds[0],
      ...producer,
      groupId: targets.groups[0],
    }),
    denials: scene => needsTransaction(scene) || needsGroup('read')(scene),
  }),
  call(apis.txnOffsetCommit, {
    request: targets => ({
      transactionalId: targets.transactionalIds[0],
      ...producer,
      groupId: targets.groups[0],
      topics: offsetsOf(targets),
    }),
    denials: scene =>
      needsTransaction(scene) ||
      needsGroup('read')(scene) ||
      eachPartition(scene, 'read', scene.version >= 6),
  }),
  call(apis.endTxn, {
    request: targets => ({
      transactionalId: targets.transactionalIds[0],
      ...producer,
      committed: false,
    }),
    denials: needsTransaction,
  }),
  call(apis.writeTxnMarkers, {
    request: targets => ({
      markers: [
        { ...producer, transactionResult: false, coordinatorEpoch: 0, topics: indexesOf(targets) },
      ],
    }),
    denials: scene => needsCluster('alter')(scene) && needsCluster('clusterAction')(scene),
  }),
  call(apis.describeTransactions, {
    request: ({ transactionalIds }) => ({ transactionalIds }),
    denials: scene =>
      eachNamed(scene.transactionalIds, id => need(scene, 'describe', 'transactionalId', id)),
  }),
  call(apis.listTransactions, {
    request: () => ({ stateFilters: [], producerIdFilters: [] }),
    denials: () => [],
  }),
]

export const dataCalls: readonly Call[] = [
  ...records,
  ...metadata,
  ...groups,
  ...consumerGroups,
  ...shareGroups,
  ...streamsCalls,
  ...transactions,
]

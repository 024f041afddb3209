/** The permissions that admin APIs require. */
import { anonymousPrincipal, zeroUuid } from '@trimaran/common'
import {
  aclOperations,
  aclPermissions,
  apis,
  errorCodes,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import type { Acl } from '@trimaran/protocol'
import {
  call,
  eachNamed,
  eachPartition,
  toTopicNames,
  need,
  needsCluster,
  needsNothing,
  operationBits,
  partitions,
  type RequestTargets,
  type Call,
  type AuthorizationContext,
} from './call.ts'
import { indexesOf } from './data-calls.ts'

const timeoutMs = 200
const seesAll = (): boolean => true

export const toAclCreation = (acl: Acl) => ({ ...acl, resourcePatternType: acl.patternType })

export const toAclFilter = (acl: Acl) => ({
  resourceTypeFilter: acl.resourceType,
  resourceNameFilter: acl.resourceName,
  patternTypeFilter: acl.patternType,
  principalFilter: acl.principal,
  hostFilter: acl.host,
  operation: acl.operation,
  permissionType: acl.permissionType,
})

/** No request uses this resource, so creating and deleting its ACLs affects no other result. */
export const idleResource = 'idle'
export const idleAcl = (operation: number): Acl => ({
  resourceType: resourceTypes.topic,
  resourceName: idleResource,
  patternType: patternTypes.literal,
  principal: 'User:idle',
  host: '*',
  operation,
  permissionType: aclPermissions.allow,
})

const configResources = (targets: RequestTargets) => [
  ...toTopicNames(targets).map(resourceName => ({ resourceType: 2, resourceName })),
  { resourceType: 32, resourceName: targets.groups[0] },
  { resourceType: 4, resourceName: '1' },
]

const configChanges = (targets: RequestTargets) => ({
  resources: configResources(targets).map(resource => {
    const name = resource.resourceType === 2 ? 'retention.ms' : 'log.retention.ms'
    return { ...resource, configs: [{ name, value: '99999999', configOperation: 0 }] }
  }),
  validateOnly: false,
})

const configDenials =
  (operation: 'describeConfigs' | 'alterConfigs') => (scene: AuthorizationContext) => [
    ...eachNamed(toTopicNames(scene), name => need(scene, operation, 'topic', name)),
    ...eachNamed([scene.groups[0]], name => need(scene, operation, 'group', name)),
    ...eachNamed(['1'], () => need(scene, operation, 'cluster')),
  ]

/** A client with Describe permission gets "unknown topic" for a missing topic, not a denial. */
function deletionDenial(scene: AuthorizationContext, name: string): number {
  if (scene.oracle.may('delete', 'cluster')) return errorCodes.NONE
  const exists = scene.image.topicsByName.has(name)
  return (
    need(scene, 'describe', 'topic', name) ||
    (exists ? need(scene, 'delete', 'topic', name) : errorCodes.NONE)
  )
}

const topics: readonly Call[] = [
  call(apis.createTopics, {
    request: targets => ({
      topics: toTopicNames(targets).map(name => ({
        name,
        numPartitions: 2,
        replicationFactor: -1,
        assignments: [],
        configs: [],
      })),
      timeoutMs,
      validateOnly: false,
    }),
    denials: scene =>
      needsCluster('create')(scene) &&
      eachNamed(toTopicNames(scene), name => need(scene, 'create', 'topic', name)),
    also: (scene, response) => {
      const created = response.topics.filter(
        topic => scene.version >= 5 && topic.errorCode === errorCodes.NONE,
      )
      return [
        created.map(topic => [
          topic.topicConfigErrorCode,
          topic.numPartitions,
          (topic.configs ?? []).length > 0,
        ]),
        created.map(({ name }) => {
          const errorCode = need(scene, 'describeConfigs', 'topic', name)
          return errorCode ? [errorCode, -1, false] : [errorCode, 2, true]
        }),
      ]
    },
  }),
  call(apis.deleteTopics, {
    request: targets => ({
      topicNames: toTopicNames(targets),
      topics: toTopicNames(targets).map(name => ({ name, topicId: zeroUuid })),
      timeoutMs,
    }),
    denials: scene => eachNamed(toTopicNames(scene), name => deletionDenial(scene, name)),
    seesAll: ({ oracle }) => oracle.may('delete', 'cluster'),
  }),
  call(apis.deleteTopics, {
    variant: 'by id',
    since: 6,
    request: targets => ({
      topics: targets.topics.map(({ id }) => ({ name: null, topicId: id })),
      timeoutMs,
    }),
    denials: scene =>
      eachNamed(
        scene.topics.map(({ id }) => id),
        id => {
          const topic = scene.image.topicsById.get(id)
          return topic ? deletionDenial(scene, topic.name) : errorCodes.NONE
        },
      ),
    seesAll: ({ oracle }) => oracle.may('delete', 'cluster'),
  }),
  call(apis.createPartitions, {
    request: targets => ({
      topics: toTopicNames(targets).map(name => ({ name, count: 3, assignments: null })),
      timeoutMs,
      validateOnly: false,
    }),
    denials: scene => eachNamed(toTopicNames(scene), name => need(scene, 'alter', 'topic', name)),
  }),
  call(apis.deleteRecords, {
    request: targets => ({
      topics: toTopicNames(targets).map(name => ({
        name,
        partitions: partitions.map(partitionIndex => ({ partitionIndex, offset: -1 })),
      })),
      timeoutMs,
    }),
    denials: scene => eachPartition(scene, 'delete'),
  }),
  call(apis.describeConfigs, {
    request: targets => ({
      resources: configResources(targets).map(each => ({
        ...each,
        configurationKeys: ['retention.ms'],
      })),
      includeSynonyms: false,
    }),
    denials: configDenials('describeConfigs'),
  }),
  call(apis.alterConfigs, { request: configChanges, denials: configDenials('alterConfigs') }),
  call(apis.incrementalAlterConfigs, {
    request: configChanges,
    denials: configDenials('alterConfigs'),
  }),
]

const cluster: readonly Call[] = [
  call(apis.apiVersions, {
    request: () => ({ clientSoftwareName: 'test', clientSoftwareVersion: '1' }),
    denials: needsNothing,
  }),
  call(apis.describeCluster, {
    request: () => ({ includeClusterAuthorizedOperations: true }),
    denials: scene => (scene.isAtController ? needsCluster('alter')(scene) : []),
    also: (scene, { errorCode, clusterAuthorizedOperations }) => [
      clusterAuthorizedOperations,
      errorCode === errorCodes.NONE ? operationBits(scene, 'cluster') : -(2 ** 31),
    ],
  }),
  call(apis.alterReplicaLogDirs, {
    request: targets => ({
      dirs: [{ path: 'logs', topics: toTopicNames(targets).map(name => ({ name, partitions })) }],
    }),
    denials: needsCluster('alter'),
  }),
  call(apis.describeLogDirs, {
    request: () => ({ topics: null }),
    denials: scene => (scene.version >= 3 ? needsCluster('describe')(scene) : []),
    seesAll,
    also: ({ oracle }, { results }) => [results.length, oracle.may('describe', 'cluster') ? 1 : 0],
  }),
  call(apis.electLeaders, {
    request: targets => ({
      topicPartitions: toTopicNames(targets).map(topic => ({ topic, partitions })),
      timeoutMs,
    }),
    denials: needsCluster('alter'),
  }),
  call(apis.alterPartitionReassignments, {
    request: targets => ({
      topics: toTopicNames(targets).map(name => ({
        name,
        partitions: [{ partitionIndex: 0, replicas: [targets.nodeId] }],
      })),
      timeoutMs,
    }),
    denials: needsCluster('alter'),
  }),
  call(apis.listPartitionReassignments, {
    request: targets => ({ topics: indexesOf(targets), timeoutMs }),
    denials: needsCluster('describe'),
  }),
  call(apis.listConfigResources, {
    request: () => ({}),
    denials: needsCluster('describeConfigs'),
    seesAll,
  }),
  call(apis.describeQuorum, {
    request: () => ({
      topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
    }),
    denials: needsCluster('describe'),
  }),
  call(apis.updateFeatures, {
    request: () => ({
      timeoutMs,
      featureUpdates: [{ feature: 'group.version', maxVersionLevel: 1 }],
    }),
    denials: needsCluster('alter'),
  }),
  call(apis.unregisterBroker, {
    request: ({ nodeId }) => ({ brokerId: nodeId }),
    denials: needsCluster('alter'),
  }),
  call(apis.unregisterController, {
    request: ({ nodeId }) => ({ controllerId: nodeId }),
    denials: needsCluster('alter'),
  }),
  call(apis.addRaftVoter, {
    request: ({ nodeId }) => ({
      clusterId: null,
      timeoutMs,
      voterId: nodeId,
      voterDirectoryId: zeroUuid,
      listeners: [{ name: 'CONTROLLER', host: `node-${nodeId}`, port: 9093 }],
    }),
    denials: needsCluster('alter'),
  }),
  call(apis.removeRaftVoter, {
    request: ({ nodeId }) => ({ clusterId: null, voterId: nodeId, voterDirectoryId: zeroUuid }),
    denials: needsCluster('alter'),
  }),
]

const bytes = new Uint8Array(32).fill(1)

const security: readonly Call[] = [
  call(apis.saslHandshake, { request: () => ({ mechanism: 'PLAIN' }), denials: needsNothing }),
  call(apis.saslAuthenticate, { request: () => ({ authBytes: bytes }), denials: needsNothing }),
  call(apis.describeAcls, {
    request: () => toAclFilter(idleAcl(aclOperations.any)),
    denials: needsCluster('describe'),
  }),
  call(apis.createAcls, {
    request: () => ({ creations: [toAclCreation(idleAcl(aclOperations.write))] }),
    denials: needsCluster('alter'),
  }),
  call(apis.deleteAcls, {
    request: () => ({ filters: [toAclFilter(idleAcl(aclOperations.any))] }),
    denials: needsCluster('alter'),
  }),
  call(apis.describeClientQuotas, {
    request: () => ({ components: [], strict: false }),
    denials: needsCluster('describeConfigs'),
  }),
  call(apis.alterClientQuotas, {
    request: () => ({
      entries: [
        {
          entity: [{ entityType: 'user', entityName: 'idle' }],
          ops: [{ key: 'producer_byte_rate', value: 1000, remove: false }],
        },
      ],
      validateOnly: false,
    }),
    denials: needsCluster('alterConfigs'),
  }),
  call(apis.describeUserScramCredentials, {
    request: () => ({ users: null }),
    denials: needsCluster('describe'),
  }),
  call(apis.alterUserScramCredentials, {
    request: () => ({
      deletions: [],
      upsertions: [
        { name: 'idle', mechanism: 1, iterations: 4096, salt: bytes, saltedPassword: bytes },
      ],
    }),
    denials: needsCluster('alter'),
  }),
  call(apis.createDelegationToken, {
    variant: 'for another user',
    since: 3,
    request: () => ({
      ownerPrincipalType: 'User',
      ownerPrincipalName: 'idle',
      renewers: [],
      maxLifetimeMs: -1,
    }),
    denials: scene => {
      const { principal, ceiling } = scene.oracle.visitor
      // These principals cannot create tokens regardless of ACLs, and get a different error.
      if (principal === anonymousPrincipal || ceiling !== undefined) return []
      return need(scene, 'createTokens', 'user', 'User:idle')
    },
  }),
  call(apis.renewDelegationToken, {
    request: () => ({ hmac: bytes, renewPeriodMs: -1 }),
    denials: needsNothing,
  }),
  call(apis.expireDelegationToken, {
    request: () => ({ hmac: bytes, expiryTimePeriodMs: -1 }),
    denials: needsNothing,
  }),
  call(apis.describeDelegationToken, {
    request: () => ({ owners: null }),
    denials: needsNothing,
    also: ({ oracle }, { tokens }) => [
      tokens.filter(
        token =>
          `User:${token.tokenRequesterPrincipalName}` !== oracle.visitor.principal &&
          token.tokenRequesterPrincipalName !== '' &&
          !oracle.may('describe', 'delegationToken', token.tokenId) &&
          !oracle.may('describeTokens', 'user', `User:${token.principalName}`),
      ),
      [],
    ],
  }),
]

export const adminCalls: readonly Call[] = [...topics, ...cluster, ...security]

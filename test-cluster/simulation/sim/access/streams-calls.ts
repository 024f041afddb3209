/** The permissions that the APIs of streams groups require. */
import { apis } from '@trimaran/protocol'
import { call, type Call, eachNamed, need, needsGroup, type RequestTargets } from './call.ts'

const missingInternalTopics = 3

const heartbeat = {
  memberId: 'member',
  endpointInformationEpoch: -1,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: 1000,
  activeTasks: [],
  standbyTasks: [],
  warmupTasks: [],
  processId: 'process',
  userEndpoint: null,
  clientTags: null,
  taskOffsets: null,
  taskEndOffsets: null,
  shutdownApplication: false,
}

/** A group's topology cannot change, so each source topic has its own group. */
function applicationOf({ groups, topics }: RequestTargets) {
  const source = topics[0]?.name ?? ''
  return { groupId: `${groups[0]}-${source}`, source, changelog: `${source}-changelog` }
}

function joinRequest(targets: RequestTargets) {
  const { groupId, source, changelog } = applicationOf(targets)
  const subtopology = {
    subtopologyId: '0',
    sourceTopics: [source],
    sourceTopicRegex: [],
    // The creation always fails, so that every join needs the permission.
    stateChangelogTopics: [
      { name: changelog, partitions: 0, replicationFactor: 100, topicConfigs: [] },
    ],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  }
  const topology = { epoch: 0, subtopologies: [subtopology] }
  return { ...heartbeat, groupId, memberEpoch: 0, topology }
}

export const streamsJoin: Call = call(apis.streamsGroupHeartbeat, {
  variant: 'that joins',
  request: joinRequest,
  denials: scene => {
    const { groupId, source, changelog } = applicationOf(scene)
    return (
      need(scene, 'read', 'group', groupId) ||
      need(scene, 'describe', 'topic', source) ||
      need(scene, 'describe', 'topic', changelog)
    )
  },
  // A missing CREATE permission is reported in the status, once the join is committed.
  also: (scene, { status }) => {
    const missing = status?.find(({ statusCode }) => statusCode === missingInternalTopics)
    if (missing === undefined || scene.haveAclsChanged) return [null, null]
    const mayCreate =
      scene.oracle.may('create', 'cluster') ||
      scene.oracle.may('create', 'topic', applicationOf(scene).changelog)
    return [missing.statusDetail.includes('Unauthorized to CREATE'), !mayCreate]
  },
})

export const streamsCalls: readonly Call[] = [
  call(apis.streamsGroupHeartbeat, {
    request: ({ groups }) => ({ ...heartbeat, groupId: groups[0], memberEpoch: 1, topology: null }),
    denials: needsGroup('read'),
  }),
  streamsJoin,
  call(apis.streamsGroupDescribe, {
    request: ({ groups }) => ({
      groupIds: groups,
      includeAuthorizedOperations: true,
      includeTopologyDescription: false,
    }),
    denials: scene => eachNamed(scene.groups, id => need(scene, 'describe', 'group', id)),
  }),
]

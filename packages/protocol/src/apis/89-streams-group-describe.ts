import {
  api,
  array,
  boolean,
  int16,
  int32,
  int8,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'
import { internalTopics, keyValues, taskIds, taskOffsets, userEndpoint } from './streams-structs.ts'

const assignment = struct({ activeTasks: taskIds, standbyTasks: taskIds, warmupTasks: taskIds })

const processorNode = struct({
  name: string,
  /** 1 = source, 2 = processor, 3 = sink. */
  nodeType: int8,
  sourceTopics: array(string),
  sinkTopic: nullable(string),
  stores: array(string),
  successors: array(string),
})

const topologyDescription = struct({
  subtopologies: array(struct({ subtopologyId: string, nodes: array(processorNode) })),
  globalStores: array(struct({ source: processorNode, processor: processorNode })),
})

/**
 * StreamsGroupDescribe returns the state, topology and members of streams groups (KIP-1071).
 *
 * Version history:
 * - v1: topology descriptions (KIP-1331), and the assignor's name (KIP-1357)
 */
export const streamsGroupDescribe = api({
  key: 89,
  name: 'StreamsGroupDescribe',
  versions: '0-1',
  flexible: '0+',
  request: {
    groupIds: array(string),
    includeAuthorizedOperations: boolean,
    includeTopologyDescription: since('1+', boolean),
  },
  response: {
    throttleTimeMs,
    groups: array(
      struct({
        /**
         * Possible errors: GROUP_ID_NOT_FOUND, also for a group of another type, INVALID_GROUP_ID,
         * COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR,
         * UNSUPPORTED_VERSION, GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED.
         */
        errorCode: int16,
        errorMessage: nullable(string),
        groupId: string,
        /** The state is Empty, NotReady, Assigning, Reconciling, Stable or Dead. */
        groupState: string,
        groupEpoch: int32,
        /** The group epoch for which the target assignment was computed. */
        assignmentEpoch: int32,
        topology: nullable(
          struct({
            epoch: int32,
            subtopologies: nullable(
              array(
                struct({
                  subtopologyId: string,
                  sourceTopics: array(string),
                  repartitionSinkTopics: array(string),
                  stateChangelogTopics: internalTopics,
                  repartitionSourceTopics: internalTopics,
                }),
              ),
            ),
          }),
        ),
        members: array(
          struct({
            memberId: string,
            memberEpoch: int32,
            instanceId: nullable(string),
            rackId: nullable(string),
            clientId: string,
            clientHost: string,
            topologyEpoch: int32,
            processId: string,
            userEndpoint: nullable(userEndpoint),
            clientTags: keyValues,
            taskOffsets,
            taskEndOffsets: taskOffsets,
            assignment,
            targetAssignment: assignment,
            isClassic: boolean,
          }),
        ),
        /** Bit field of the authorized operations, or INT32_MIN if not requested. */
        authorizedOperations: int32,
        topologyDescription: since('1+', nullable(topologyDescription), null),
        /** 0 = not requested, 1 = not stored, 2 = error, 3 = available. */
        topologyDescriptionStatus: since('1+', int8),
        assignorName: since('1+', nullable(string), null),
      }),
    ),
  },
})

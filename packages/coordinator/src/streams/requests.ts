/** Streams protocol requests and responses (KIP-1071), normalized to their newest versions. */
import type { apis, RequestOf, ResponseOf } from '@trimaran/protocol'
import type { InternalTopic } from './topology.ts'

export interface StreamsHeartbeatRequest extends RequestOf<typeof apis.streamsGroupHeartbeat> {
  readonly clientId: string
  readonly clientHost: string
  /** Version 0 does not have the status for missing client tags. */
  readonly knowsMissingTags: boolean
  /** Only checks whether the coordinator would accept the heartbeat. */
  readonly isDryRun: boolean
  /** The client may not have received the response to its previous heartbeat. */
  readonly mayFollowFailure?: boolean
}

export interface GroupStatus {
  readonly statusCode: number
  readonly statusDetail: string
}

export const streamsStatusCodes = {
  staleTopology: 0,
  missingSourceTopics: 1,
  incorrectlyPartitionedTopics: 2,
  missingInternalTopics: 3,
  shutdownApplication: 4,
  assignmentDelayed: 5,
  missingClientTags: 6,
} as const

export type StreamsHeartbeatResponse = ResponseOf<typeof apis.streamsGroupHeartbeat> & {
  /** The internal topics that the caller should create, with the client's permissions. */
  readonly missingTopics: readonly InternalTopic[]
}

export const streamsHeartbeatError = (
  errorCode: number,
  errorMessage: string | null = null,
): StreamsHeartbeatResponse => ({
  errorCode,
  errorMessage,
  memberId: '',
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  taskOffsetIntervalMs: 0,
  status: [],
  activeTasks: null,
  standbyTasks: null,
  warmupTasks: null,
  endpointInformationEpoch: 0,
  partitionsByUserEndpoint: null,
  missingTopics: [],
})

export type DescribedStreamsGroup = Omit<
  ResponseOf<typeof apis.streamsGroupDescribe>['groups'][number],
  'authorizedOperations'
>

export const streamsGroupError = (
  groupId: string,
  errorCode: number,
  errorMessage: string | null = null,
): DescribedStreamsGroup => ({
  errorCode,
  errorMessage,
  groupId,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  topology: null,
  members: [],
})

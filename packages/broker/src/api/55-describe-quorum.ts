/**
 * DescribeQuorum v0–2: returns the leader, epoch, high watermark and replica progress of the
 * metadata log (KIP-595, KIP-836). v2 adds directory ids and endpoints (KIP-853). Forwarded to the
 * quorum leader, the only node that tracks progress.
 *
 * Any partition other than `__cluster_metadata`-0 gets UNKNOWN_TOPIC_OR_PARTITION.
 */
import { mapInSteps, type Steps } from '@trimaran/common'
import {
  type ControllerRequests,
  type QuorumReplica,
  clusterMetadataTopic,
} from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { forward } from '../admin/forward.ts'
import { partitionsByTopic } from '../dispatch/duplicates.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type Response = ResponseOf<typeof apis.describeQuorum>
type TopicResponse = Response['topics'][number]
type PartitionResponse = TopicResponse['partitions'][number]

/** The controller listener name used in Kafka's sample configuration files. */
export const controllerListener = 'CONTROLLER'

export const describeQuorum = handler({
  api: apis.describeQuorum,
  versions: { min: 0, max: 2 },
  access: requireClusterAccess('describe'),
  handle: async (request, context: AdminContext) => {
    const forwarded = await forward(
      context.controller,
      'describeQuorum',
      { isLocal: false },
      context.config.requestTimeoutMs,
    )
    if (forwarded.kind === 'failed') return failed(forwarded.errorCode, forwarded.errorMessage)
    const quorum = forwarded.response
    if (quorum.errorCode !== errorCodes.NONE) return failed(quorum.errorCode, quorum.errorMessage)
    return buildResponse(request, quorum)
  },
  errorResponse: (_request, errorCode) => failed(errorCode, null),
})

function* buildResponse(
  request: RequestOf<typeof apis.describeQuorum>,
  quorum: ControllerRequests['describeQuorum']['response'],
): Steps<Response> {
  const described: PartitionResponse = {
    partitionIndex: 0,
    errorCode: errorCodes.NONE,
    errorMessage: null,
    leaderId: quorum.leaderId,
    leaderEpoch: quorum.leaderEpoch,
    highWatermark: quorum.highWatermark,
    currentVoters: quorum.voters.map(replicaState),
    observers: quorum.observers.map(replicaState),
  }
  // Deduplicate partitions. Otherwise every five request bytes could add a thousand replicas to
  // the response.
  const requested = yield* partitionsByTopic(
    request.topics.map(({ topicName, partitions }) => [
      topicName,
      partitions.map(({ partitionIndex }) => partitionIndex),
    ]),
  )
  const topics = yield* mapInSteps(requested, ([topicName, partitions]): TopicResponse => ({
    topicName,
    partitions: [...partitions].map(partition =>
      topicName === clusterMetadataTopic && partition === 0
        ? described
        : unknownPartition(partition),
    ),
  }))
  // Include observers with a known address, because AddRaftVoter needs it to promote them.
  const replicasByNodeId = new Map(
    [...quorum.observers, ...quorum.voters].map(each => [each.nodeId, each]),
  )
  const nodes = [...replicasByNodeId.values()]
    .filter(({ host }) => host !== '')
    .map(({ nodeId, host, port }) => ({
      nodeId,
      listeners: [{ name: controllerListener, host, port }],
    }))
  return { errorCode: errorCodes.NONE, errorMessage: null, topics, nodes }
}

const failed = (errorCode: number, errorMessage: string | null): Response => ({
  errorCode,
  errorMessage,
  topics: [],
  nodes: [],
})

const replicaState = (replica: QuorumReplica): PartitionResponse['currentVoters'][number] => ({
  replicaId: replica.nodeId,
  replicaDirectoryId: replica.directoryId,
  logEndOffset: replica.logEndOffset,
  lastFetchTimestamp: replica.lastFetchTimestampMs,
  lastCaughtUpTimestamp: replica.lastCaughtUpTimestampMs,
})

const unknownPartition = (partitionIndex: number): PartitionResponse => ({
  partitionIndex,
  errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: null,
  leaderId: -1,
  leaderEpoch: -1,
  highWatermark: -1,
  currentVoters: [],
  observers: [],
})

/**
 * Finds the streams groups for `trimaran why`. A cluster without any pays for one empty ListGroups
 * response per broker, and does not load the code that explains them.
 */
import type { DiagnosisResponses } from '@trimaran/admin/diagnosis'
import { queryAllNodes, type NodeAddress } from '@trimaran/admin/query-all-nodes'
import type { ClusterClient, KafkaConnection } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'

export interface StreamsGroupListing {
  readonly groups: readonly {
    readonly groupId: string
    readonly state: string
    readonly coordinator: NodeAddress
  }[]
  /** False if a coordinator did not respond, or is still loading its groups. */
  readonly isComplete: boolean
}

async function requestStreamsGroups(node: KafkaConnection) {
  if (node.versionOf(apis.streamsGroupDescribe) === null) return []
  const request = { statesFilter: [], typesFilter: ['streams'] }
  const { errorCode, groups } = await node.request(apis.listGroups, request)
  return errorCode === errorCodes.NONE ? groups : null
}

export async function listStreamsGroups(
  client: ClusterClient,
  { brokers, descriptions }: DiagnosisResponses,
): Promise<StreamsGroupListing> {
  // A fenced broker may list groups that have moved, and an unresponsive one would time out again.
  const unfenced = brokers.filter(({ isFenced }) => !isFenced)
  const nodes = unfenced.filter(({ nodeId }) => descriptions.has(nodeId))
  const { responses } = await queryAllNodes(client, requestStreamsGroups, { nodes })
  const listed = nodes.flatMap(coordinator =>
    (responses.get(coordinator.nodeId) ?? []).map(
      ({ groupId, groupState: state }) => [groupId, { groupId, state, coordinator }] as const,
    ),
  )
  return {
    // During a coordinator failover, two nodes may list the same group.
    groups: [...new Map(listed).values()].toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1)),
    isComplete: unfenced.every(({ nodeId }) => Array.isArray(responses.get(nodeId))),
  }
}

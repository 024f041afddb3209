import { apis, errorCodes, decodeVersioned, consumerProtocolAssignment } from '@trimaran/protocol'
import type { ClusterClient, AssignedPartition } from '@trimaran/client'
import { byPartition } from './partitions.ts'

export function assignmentOf(encoded: Uint8Array): AssignedPartition[] {
  if (encoded.length === 0) return []
  return decodeVersioned(consumerProtocolAssignment, encoded)
    .assignedPartitions.flatMap(({ topic, partitions }) =>
      partitions.map(partition => ({ topic, partition })),
    )
    .toSorted(byPartition)
}

/** Resolves to the error code. */
export async function deleteGroup(client: ClusterClient, groupId: string): Promise<number> {
  const coordinator = await client.coordinator(groupId)
  const { results } = await coordinator.request(apis.deleteGroups, { groupsNames: [groupId] })
  return results[0]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
}

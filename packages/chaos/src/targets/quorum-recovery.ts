import { withClient } from '@trimaran/client'
import type { PendingCondition } from '@trimaran/local-cluster/processes/wait-until'
import { apis } from '@trimaran/protocol'

const requestTimeoutMs = 2000

/**
 * Checks whether the metadata quorum has recovered. Returns null if every node is a voter that has
 * replicated up to the high watermark, or else what the caller is still waiting for.
 *
 * A node that lost its quorum directory restarts as an observer with a new directory ID, while its
 * old ID is still listed as a voter. It serves clients long before it is a voter again. `/status`
 * identifies voters only by node ID and cannot show this, so DescribeQuorum is used.
 */
export async function pendingQuorumCondition(
  bootstrapServer: string,
  nodes: readonly number[],
): Promise<PendingCondition | null> {
  const request = {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  }
  try {
    const response = await withClient({ bootstrapServer }, client =>
      client.request(apis.describeQuorum, request, requestTimeoutMs),
    )
    const quorum = response.topics[0]?.partitions[0]
    // Trimaran never reports a high watermark of -1 with voters, so that value needs no check.
    const isCaughtUpVoter = (node: number): boolean =>
      quorum !== undefined &&
      quorum.currentVoters.some(
        ({ replicaId, logEndOffset }) => replicaId === node && logEndOffset >= quorum.highWatermark,
      ) &&
      !quorum.observers.some(({ replicaId }) => replicaId === node)
    const laggingNode = nodes.find(node => !isCaughtUpVoter(node))
    if (laggingNode === undefined) return null
    return {
      awaited: `node ${laggingNode} to be a voter`,
      detail: `node ${laggingNode} is not a caught-up voter`,
    }
  } catch (error) {
    return { awaited: 'the quorum to respond', detail: (error as Error).message }
  }
}

import { withClient } from '@trimaran/client'
import type { PendingCondition } from '@trimaran/local-cluster/processes/wait-until'
import { apis } from '@trimaran/protocol'

const requestTimeoutMs = 2000

/**
 * Returns null if every node is a caught-up voter with its current quorum store. A node that lost
 * its store serves requests long before that, and /status identifies voters only by node ID, so
 * this uses DescribeQuorum.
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

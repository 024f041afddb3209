import { withClient } from '@trimaran/client'
import type { Obstacle } from '@trimaran/local-cluster/processes/wait-until'
import { apis } from '@trimaran/protocol'

const askTimeoutMs = 2000

/**
 * Returns null if each node is a voter with the store that it has now. A node that has lost its store serves long
 * before that, and /status names voters only by their node ids.
 */
export async function quorumObstacle(
  bootstrapServer: string,
  nodes: readonly number[],
): Promise<Obstacle | null> {
  const request = {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  }
  try {
    const response = await withClient({ bootstrapServer }, client =>
      client.request(apis.describeQuorum, request, askTimeoutMs),
    )
    const quorum = response.topics[0]?.partitions[0]
    const votes = (node: number): boolean =>
      quorum !== undefined &&
      quorum.currentVoters.some(
        ({ replicaId, logEndOffset }) => replicaId === node && logEndOffset >= quorum.highWatermark,
      ) &&
      !quorum.observers.some(({ replicaId }) => replicaId === node)
    const missing = nodes.find(node => !votes(node))
    if (missing === undefined) return null
    return {
      awaited: `node ${missing} to be a voter`,
      detail: `node ${missing} is no voter that has all metadata`,
    }
  } catch (error) {
    return { awaited: 'the quorum to answer', detail: (error as Error).message }
  }
}

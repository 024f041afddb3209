import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterError, type NodeId } from '@trimaran/common'
import type { ControllerRequests, QuorumReplica } from '@trimaran/metadata'
import type { ClusterNode } from '../node.ts'

/** Two voters are worse than one, since both are needed. From three on the cluster survives the loss of any one. */
const votersWanted = 3
const askEveryMs = 250

type Quorum = Pick<
  ControllerRequests['describeQuorum']['response'],
  'voters' | 'observers' | 'highWatermark'
>

/** Returns the observer whose turn it is to become a voter; null unless enough have caught up to make three. */
export function nextVoter(
  { voters, observers, highWatermark }: Quorum,
  isLive: (nodeId: NodeId) => boolean,
): QuorumReplica | null {
  const ready = observers
    .filter(({ nodeId, logEndOffset }) => isLive(nodeId) && logEndOffset >= highWatermark)
    .filter(({ nodeId }) => !voters.some(voter => voter.nodeId === nodeId))
    .toSorted((a, b) => a.nodeId - b.nodeId)
  const isDue = voters.length < votersWanted && voters.length + ready.length >= votersWanted
  return isDue ? (ready[0] ?? null) : null
}

/** Makes this node a voter when it is its turn, and ends when the quorum has three. Each node adds only itself. */
export async function becomeVoter(node: ClusterNode, nodeId: NodeId): Promise<void> {
  const isLive = (id: NodeId): boolean => node.image.brokers.get(id)?.fenced === false
  for (;;) {
    await node.whenImage(({ brokers }) => [...brokers.keys()].filter(isLive).length >= votersWanted)
    const { voters, lostVoters, isVoter } = node.raft.status
    if (isVoter || voters.length + lostVoters.length >= votersWanted) return
    try {
      const next = nextVoter(
        await node.controllerChannel.request('describeQuorum', { isLocal: false }),
        isLive,
      )
      if (next?.nodeId === nodeId) {
        const { directoryId, host, port } = next
        const voter = { clusterId: null, nodeId, directoryId, host, port, waitsForCommit: true }
        await node.controllerChannel.request('addRaftVoter', voter)
      }
    } catch (error) {
      // The quorum has no leader just now, and the next round asks again.
      if (!(error instanceof ClusterError)) throw error
    }
    await sleep(askEveryMs)
  }
}

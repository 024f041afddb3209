import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterError, type NodeId } from '@trimaran/common'
import type { ControllerRequests, QuorumReplica } from '@trimaran/metadata'
import type { DiscoveryNode } from './ports.ts'

/** Two voters are worse than one, because both are needed. Three survive the loss of any one. */
const targetVoterCount = 3
const pollIntervalMs = 250

type Quorum = Pick<
  ControllerRequests['describeQuorum']['response'],
  'voters' | 'observers' | 'highWatermark'
>

/**
 * Returns the next observer to promote, or null unless enough have caught up to reach three voters.
 */
export function nextVoter(
  { voters, observers, highWatermark }: Quorum,
  isLive: (nodeId: NodeId) => boolean,
): QuorumReplica | null {
  const ready = observers
    .filter(({ nodeId, logEndOffset }) => isLive(nodeId) && logEndOffset >= highWatermark)
    .filter(({ nodeId }) => !voters.some(voter => voter.nodeId === nodeId))
    .toSorted((a, b) => a.nodeId - b.nodeId)
  const canReachTarget =
    voters.length < targetVoterCount && voters.length + ready.length >= targetVoterCount
  return canReachTarget ? (ready[0] ?? null) : null
}

/**
 * Promotes this node to voter when it is next in line, and returns once the quorum has three. Each
 * node adds only itself.
 */
export async function becomeVoter(node: DiscoveryNode, nodeId: NodeId): Promise<void> {
  const isLive = (id: NodeId): boolean => node.image.brokers.get(id)?.fenced === false
  for (;;) {
    await node.whenImage(
      ({ brokers }) => [...brokers.keys()].filter(isLive).length >= targetVoterCount,
    )
    const { voters, lostVoters, isVoter } = node.raft.status
    if (isVoter || voters.length + lostVoters.length >= targetVoterCount) return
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
      // The quorum has no leader at the moment. The next iteration retries.
      if (!(error instanceof ClusterError)) throw error
    }
    await sleep(pollIntervalMs)
  }
}

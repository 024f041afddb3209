/** Determines whether the metadata quorum has a leader, and which voters have stopped fetching. */
import { ConnectionError, type ClusterClient } from '@trimaran/client'
import { isAuthorizationErrorCode } from '@trimaran/client/outcome'
import type { NodeId } from '@trimaran/common'
import type { QuorumSnapshot } from '@trimaran/diagnostics/health-snapshot'
import { apis } from '@trimaran/protocol'
import { ResponseError } from './client.ts'
import { describeQuorum } from './quorum.ts'

/** Without a quorum, DescribeQuorum gets no response, and the report must not wait for one. */
const timeoutMs = 1500
/**
 * A voter that has not fetched for this long counts as missing. A running voter fetches twice a
 * second.
 */
const fetchGapMsMax = 3000

export interface QuorumHealth extends QuorumSnapshot {
  /** Both are −1 without a leader. */
  readonly leaderId: NodeId
  readonly epoch: number
}

/** Queries the quorum's leader. Returns null if the caller may not describe the cluster. */
export async function quorumHealth(client: ClusterClient): Promise<QuorumHealth | null> {
  const leaderless = { voters: [], missing: [], hasLeader: false, leaderId: -1, epoch: -1 }
  const broker = await client.quickestBroker()
  // Kafka with ZooKeeper has a controller, but no quorum.
  if (broker.versionOf(apis.describeQuorum) === null) {
    const { controllerId } = await client.metadata([])
    return { ...leaderless, hasLeader: controllerId >= 0, leaderId: controllerId }
  }
  try {
    const { leaderId, leaderEpoch, voters } = await describeQuorum({
      request: (api, body) => broker.request(api, body, timeoutMs),
    })
    const nowMs = Math.max(...voters.map(each => each.lastFetchTimestampMs))
    const missing = voters
      .filter(each => each.id !== leaderId && nowMs - each.lastFetchTimestampMs >= fetchGapMsMax)
      .map(({ id }) => id)
    return {
      voters: voters.map(({ id }) => id),
      missing,
      hasLeader: true,
      leaderId,
      epoch: leaderEpoch,
    }
  } catch (error) {
    if (error instanceof ResponseError)
      return isAuthorizationErrorCode(error.status.errorCode) ? null : leaderless
    if (error instanceof ConnectionError) return leaderless
    throw error
  }
}

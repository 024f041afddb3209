/** The steps of decommissioning nodes. Each step is idempotent. */
import type { ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { shellQuote } from '@trimaran/common'
import { CliError, formatCount } from '@trimaran/common/tool'
import { apis, errorCodes } from '@trimaran/protocol'
import { ResponseError, retryUnlessSuccess } from '../client.ts'
import { describeQuorum, removeVoter, type QuorumMember } from '../quorum.ts'
import { writeCordon } from './cordons.ts'
import {
  requireOnlineReplicas,
  toPlanInput,
  readLayout,
  withActiveReassignments,
  type PartitionLayout,
  type Layout,
} from './layout.ts'
import { planDrain, type PlannedMove } from './planner.ts'

/** An error lists commands for at most this many partitions. The next attempt lists the rest. */
const suggestedPartitionsMax = 50

/**
 * Returns the reassignments that drain the nodes. Throws if they would lose records or could not
 * complete. `connectionFlags` is appended to suggested commands.
 */
export function planDecommission(
  layout: Layout,
  ids: readonly number[],
  mayReduceReplicationFactor: boolean,
  connectionFlags: string,
): PlannedMove[] {
  const partitions = layout.partitions.filter(({ currentReplicas }) =>
    currentReplicas.some(id => ids.includes(id)),
  )
  const leaderless = partitions.filter(({ leader }) => leader < 0)
  const [first] = leaderless
  if (first !== undefined) {
    const others =
      leaderless.length > 1 ? ` (${formatCount(leaderless.length, 'partition')} have none)` : ''
    throw new CliError(
      `${toPartitionName(first)} has no leader to copy from${others}, and its only data may be on node ${first.currentReplicas.join(' or ')}. ` +
        'Start that node and repeat this command. To remove it anyway and lose the records stored only there, first run:' +
        leaderless
          .slice(0, suggestedPartitionsMax)
          .flatMap(partition => uncleanElectionCommands(partition, layout, ids))
          .map(command => `\n  ${command}${connectionFlags}`)
          .join(''),
    )
  }
  const down = layout.brokers.filter(({ id, isUp }) => !isUp && !ids.includes(id))
  for (const { id } of down) {
    const blocked = partitions.find(({ replicas }) => replicas.includes(id))
    if (blocked === undefined) continue
    throw new CliError(
      `Node ${id} is down, and ${toPartitionName(blocked)} cannot be reassigned without its replica there. Start node ${id}, or remove it too.`,
    )
  }
  const planned = planDrain(toPlanInput(layout), ids, mayReduceReplicationFactor)
  requireOnlineReplicas(layout, planned)
  return withActiveReassignments({ ...layout, partitions }, planned)
}

/**
 * An unclean election needs a live replica, so a partition without one is first reassigned to empty
 * replicas.
 */
function uncleanElectionCommands(
  { topic, partition, currentReplicas, replicas }: PartitionLayout,
  { brokers }: Layout,
  leaving: readonly number[],
): string[] {
  const name = `${shellQuote(topic)} --partition ${partition}`
  const elect = `trimaran elect --type unclean --topic ${name}`
  const live = brokers.filter(({ isUp }) => isUp)
  if (live.some(({ id }) => replicas.includes(id))) return [elect]
  const targets = live
    .filter(({ id, isCordoned }) => !isCordoned && !leaving.includes(id))
    .map(({ id }) => id)
    .toSorted((a, b) => Number(currentReplicas.includes(b)) - Number(currentReplicas.includes(a)))
    .slice(0, replicas.length)
  const ids = targets.join(',') || 'UNCORDONED_NODE'
  return [`trimaran reassign ${name} --replicas ${ids} --no-wait`, elect]
}

/** Returns the quorum voters, or none for a Kafka cluster in ZooKeeper mode. */
export async function fetchVoters(client: ClusterClient): Promise<readonly QuorumMember[]> {
  return client.retry(async () => {
    if ((await client.anyBroker()).versionOf(apis.describeQuorum) === null) return []
    try {
      return (await describeQuorum(client)).voters
    } catch (error) {
      if (error instanceof ResponseError) retryUnlessSuccess(error.status)
      throw error
    }
  })
}

/** Removes the nodes from the voter set, one at a time. Returns those that were voters. */
export async function removeVoters(
  client: ClusterClient,
  ids: readonly number[],
): Promise<number[]> {
  // Remove the voter that has been unresponsive longest first, so that the rest keep a majority.
  const voters = (await fetchVoters(client))
    .filter(({ id }) => ids.includes(id))
    .toSorted((a, b) => a.lastFetchTimestampMs - b.lastFetchTimestampMs)
  for (const { id, directoryId } of voters) {
    await client.retry(async () => {
      try {
        await removeVoter(client, id, directoryId)
      } catch (error) {
        if (!(error instanceof ResponseError)) throw error
        const { errorCode, errorMessage } = error.status
        if (errorCode === errorCodes.VOTER_NOT_FOUND) return
        const message = `Node ${id} is drained, but could not be removed from the quorum: ${errorMessage ?? ''}`
        retryUnlessSuccess({ errorCode, errorMessage: message })
      }
    })
  }
  return voters.map(({ id }) => id)
}

/**
 * Unregisters stopped brokers. Throws if a broker has been assigned a partition since it was
 * drained.
 */
export async function unregisterBrokers(
  client: ClusterClient,
  ids: readonly number[],
): Promise<void> {
  const { partitions } = await readLayout(client)
  const newlyAssigned = partitions.find(({ currentReplicas }) =>
    currentReplicas.some(id => ids.includes(id)),
  )
  if (newlyAssigned !== undefined)
    throw new CliError(
      `${toPartitionName(newlyAssigned)} was assigned to a drained node. Run the command again.`,
    )
  // A later broker with the same id would inherit the cordon.
  await writeCordon(client, ids, null)
  if ((await client.anyBroker()).versionOf(apis.unregisterBroker) === null) return
  for (const brokerId of ids) {
    await client.retry(async () => {
      const response = await client.request(apis.unregisterBroker, { brokerId })
      if (response.errorCode !== errorCodes.BROKER_ID_NOT_REGISTERED) retryUnlessSuccess(response)
    })
  }
}

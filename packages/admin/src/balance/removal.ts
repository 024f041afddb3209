/** The steps that take nodes out of a cluster. Each changes nothing if it is done already. */
import { outcomeText, type ClusterClient } from '@trimaran/client'
import { nameOf } from '@trimaran/client/partition-name'
import { shellWord } from '@trimaran/common'
import { CliError, count } from '@trimaran/common/tool'
import { apis, errorCodes } from '@trimaran/protocol'
import { requireSuccess, ResponseError, retryUnlessSuccess } from '../client.ts'
import { alterBrokerConfigs } from '../configs.ts'
import { describedQuorum, removeVoter, type QuorumMember } from '../quorum.ts'
import {
  planInputOf,
  readLayout,
  withMovesUnderWay,
  type LaidPartition,
  type Layout,
} from './layout.ts'
import { planDrain, type PlannedMove } from './planner.ts'

/** An error has the commands for so many partitions. The next attempt names the next ones. */
const remediesMax = 50

/**
 * Returns the moves that empty the nodes. Throws if they would lose records, or could not end.
 * `reach` has the options by which a suggested command finds the cluster.
 */
export function drainOf(
  layout: Layout,
  ids: readonly number[],
  mayShrink: boolean,
  reach: string,
): PlannedMove[] {
  const partitions = layout.partitions.filter(({ holders }) => holders.some(id => ids.includes(id)))
  const leaderless = partitions.filter(({ leader }) => leader < 0)
  const [first] = leaderless
  if (first !== undefined) {
    const others =
      leaderless.length > 1 ? ` (${count(leaderless.length, 'partition')} have none)` : ''
    throw new CliError(
      `${nameOf(first)} has no leader to copy from${others}, and the only copy may be on node ${first.holders.join(' or ')}. ` +
        'Start that node, or give up the records that only it has, and then repeat this command:' +
        leaderless
          .slice(0, remediesMax)
          .flatMap(partition => commandsToGiveUp(partition, layout, ids))
          .map(command => `\n  ${command}${reach}`)
          .join(''),
    )
  }
  const down = layout.brokers.filter(({ id, isUp }) => !isUp && !ids.includes(id))
  for (const { id } of down) {
    const blocked = partitions.find(({ replicas }) => replicas.includes(id))
    if (blocked === undefined) continue
    throw new CliError(
      `Node ${id} is down, and ${nameOf(blocked)} cannot move without its replica there. Start node ${id}, or remove it too.`,
    )
  }
  const planned = planDrain(planInputOf(layout), ids, mayShrink)
  return withMovesUnderWay({ ...layout, partitions }, planned)
}

/** An unclean election needs a live replica, so a partition without one first gets empty ones. */
function commandsToGiveUp(
  { topic, partition, holders, replicas }: LaidPartition,
  { brokers }: Layout,
  leaving: readonly number[],
): string[] {
  const name = `${shellWord(topic)} --partition ${partition}`
  const elect = `trimaran elect --type unclean --topic ${name}`
  const live = brokers.filter(({ isUp }) => isUp)
  if (live.some(({ id }) => replicas.includes(id))) return [elect]
  const targets = live
    .filter(({ id, isCordoned }) => !isCordoned && !leaving.includes(id))
    .map(({ id }) => id)
    .toSorted((a, b) => Number(holders.includes(b)) - Number(holders.includes(a)))
    .slice(0, replicas.length)
  const ids = targets.join(',') || 'UNCORDONED_NODE'
  return [`trimaran reassign ${name} --replicas ${ids} --no-wait`, elect]
}

/** Returns the voters; none for a Kafka with ZooKeeper. */
export async function votersOf(client: ClusterClient): Promise<readonly QuorumMember[]> {
  if ((await client.anyBroker()).versionOf(apis.describeQuorum) === null) return []
  return (await describedQuorum(client)).voters
}

/**
 * Keeps new partitions off the brokers (KIP-1066), or lets them have some again. Returns the reason if the cluster
 * cannot, as Kafka before 4.3 and earlier releases.
 */
export async function setCordon(
  client: ClusterClient,
  ids: readonly number[],
  isOn: boolean,
): Promise<string | null> {
  const responses = await alterBrokerConfigs(client, ids, [
    ['cordoned.log.dirs', isOn ? '*' : null],
  ])
  const unable: readonly number[] = [errorCodes.INVALID_REQUEST, errorCodes.INVALID_CONFIG]
  for (const each of responses) if (!unable.includes(each.errorCode)) requireSuccess(each)
  const refused = responses.find(({ errorCode }) => errorCode !== errorCodes.NONE)
  return refused === undefined ? null : outcomeText(refused.errorCode, refused.errorMessage ?? null)
}

/** Removes the nodes from the voters, one at a time. Returns those that had a vote. */
export async function takeVotes(client: ClusterClient, ids: readonly number[]): Promise<number[]> {
  // The voter that has been silent longest goes first, so that those which are left keep a majority.
  const voters = (await votersOf(client))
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
        const why = `Node ${id} is drained, but the quorum does not let it go: ${errorMessage ?? ''}`
        retryUnlessSuccess({ errorCode, errorMessage: why })
      }
    })
  }
  return voters.map(({ id }) => id)
}

/** Forgets brokers that are down. Throws if a partition has come to one of them since it was drained. */
export async function unregister(client: ClusterClient, ids: readonly number[]): Promise<void> {
  const { partitions } = await readLayout(client)
  const late = partitions.find(({ holders }) => holders.some(id => ids.includes(id)))
  if (late !== undefined)
    throw new CliError(`${nameOf(late)} has come to a drained node. Give the command again.`)
  // A later broker with the same id would inherit the cordon.
  await setCordon(client, ids, false)
  if ((await client.anyBroker()).versionOf(apis.unregisterBroker) === null) return
  for (const brokerId of ids) {
    const response = await client.request(apis.unregisterBroker, { brokerId })
    if (response.errorCode !== errorCodes.BROKER_ID_NOT_REGISTERED) requireSuccess(response)
  }
}

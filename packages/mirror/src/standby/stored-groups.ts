/** Reads the offsets of all groups of either cluster, with a few requests for each broker. */
import { requestOffsetsOfGroups } from '@trimaran/admin/group-snapshot'
import { type ListedGroup, requestGroups } from '@trimaran/admin/groups'
import { RequestRound, splitIntoChunks } from '@trimaran/admin/request-round'
import { describeShareOffsets, fetchShareOffsets } from '@trimaran/admin/share-offsets'
import { hasAllCoordinators } from '@trimaran/admin/transactions'
import {
  type AssignedPartition,
  type ClusterClient,
  formatKafkaError,
  type KafkaConnection,
  RetriableError,
} from '@trimaran/client'
import { mirrorGroupId } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { offsetsTopic } from '../cluster-logs.ts'
import { listNames } from '../rejection.ts'
import { brokerTimeoutMs, fetchGroupOffsets, mayDescribeCluster, type Side } from '../requests.ts'

export interface GroupOffset extends AssignedPartition {
  /** For a share group, its start offset. */
  readonly offset: number
  readonly metadata: string
}

export interface StoredGroup {
  readonly groupId: string
  readonly isShare: boolean
  readonly offsets: readonly GroupOffset[]
}

interface Cluster {
  readonly client: ClusterClient
  readonly side: Side
}

interface GroupListing {
  /** Null for a group whose offsets are unknown. */
  readonly groups: Map<string, StoredGroup | null>
  /** Why some groups or offsets may be missing, apart from `denied`. */
  readonly problems: string[]
  /** The groups that the user may not describe. */
  readonly denied: string[]
  /** False if a coordinator is unavailable. */
  readonly isAvailable: boolean
}

const groupsPerRequest = 500

const withStartOffsets = (offsets: readonly (AssignedPartition & { offset: number | null })[]) =>
  offsets.flatMap(({ topic, partition, offset }) =>
    offset === null ? [] : { topic, partition, offset, metadata: '' },
  )

type Fetched = StoredGroup & { readonly errorCode: number }

async function requestShareGroups(node: KafkaConnection, ids: string[]): Promise<Fetched[]> {
  const groups = await describeShareOffsets(node, ids)
  return groups.map(each => ({ ...each, isShare: true, offsets: withStartOffsets(each.offsets) }))
}

async function requestOtherGroups(node: KafkaConnection, ids: string[]): Promise<Fetched[]> {
  return (await requestOffsetsOfGroups(node, ids)).map(({ groupId, errorCode, topics }) => {
    const offsets: GroupOffset[] = []
    for (const { name: topic, partitions } of topics)
      for (const { partitionIndex: partition, committedOffset: offset, ...result } of partitions) {
        // An offset that is unavailable must not look like one that was deleted.
        errorCode ||= result.errorCode
        if (offset >= 0) offsets.push({ topic, partition, offset, metadata: result.metadata ?? '' })
      }
    return { groupId, isShare: false, offsets, errorCode }
  })
}

const isShareGroup = ({ type }: ListedGroup): boolean => type.toLowerCase() === 'share'

/** Returns null if the broker is unavailable or is loading its groups. */
async function readCoordinator(round: RequestRound, nodeId: number): Promise<Fetched[] | null> {
  const listed = await round.request(nodeId, node => requestGroups(node, nodeId))
  if (listed?.errorCode !== errorCodes.NONE) return null
  const visible = listed.groups.filter(each => !each.groupId.startsWith(mirrorGroupId))
  const fetched: Fetched[] = []
  for (const [isShare, groups] of Map.groupBy(visible, isShareGroup))
    for (const chunk of splitIntoChunks(groups, groupsPerRequest)) {
      const ids = chunk.map(each => each.groupId)
      const request = isShare ? requestShareGroups : requestOtherGroups
      const results = await round.request(nodeId, node => request(node, ids))
      if (results === null) return null
      // A group can be deleted after the listing.
      fetched.push(...results.filter(each => each.errorCode !== errorCodes.GROUP_ID_NOT_FOUND))
    }
  return fetched
}

/** Makes one attempt. An unavailable coordinator does not hide the groups of the others. */
export async function listStoredGroups({ client, side }: Cluster): Promise<GroupListing> {
  const metadata = await client.metadata([offsetsTopic])
  const round = new RequestRound(client, brokerTimeoutMs)
  const lists = await Promise.all(metadata.brokers.map(each => readCoordinator(round, each.nodeId)))
  const problems: string[] = []
  // ListGroups silently omits unauthorized groups, and those without a coordinator.
  const isAvailable = !lists.includes(null) && hasAllCoordinators(metadata)
  if (!isAvailable) problems.push(`A group coordinator of the ${side} is unavailable.`)
  if (!(await mayDescribeCluster(client)))
    problems.push(`Finding all groups requires the DESCRIBE permission on the ${side} cluster.`)
  const groups = new Map<string, StoredGroup | null>()
  const denied: string[] = []
  const failed: { readonly groupId: string; readonly errorCode: number }[] = []
  for (const group of lists.flatMap(each => each ?? [])) {
    const { groupId } = group
    // A deposed coordinator still lists its groups, with stale offsets.
    const errorCode = groups.has(groupId) ? errorCodes.NOT_COORDINATOR : group.errorCode
    groups.set(groupId, errorCode === errorCodes.NONE ? group : null)
    if (errorCode === errorCodes.GROUP_AUTHORIZATION_FAILED) denied.push(groupId)
    else if (errorCode !== errorCodes.NONE) failed.push({ groupId, errorCode })
  }
  for (const [errorCode, affected] of Map.groupBy(failed, each => each.errorCode))
    problems.push(
      `The ${side} does not return the offsets of ${listNames(affected.map(each => each.groupId))}: ${formatKafkaError(errorCode)}`,
    )
  return { groups, problems, denied, isAvailable }
}

/** Returns every group of the target, or fails. `skipsDenied` omits those that ACLs hide. */
export const readTargetGroups = (
  client: ClusterClient,
  options: { readonly skipsDenied?: boolean } = {},
): Promise<StoredGroup[]> =>
  client.retry(async () => {
    const { groups, problems, denied } = await listStoredGroups({ client, side: 'target' })
    if (denied.length > 0 && options.skipsDenied !== true)
      problems.push(`The target user needs DESCRIBE on the groups ${listNames(denied)}.`)
    if (problems.length > 0) throw new RetriableError(problems.join(' '), true)
    return [...groups.values()].filter(each => each !== null)
  })

/** Queries the group's coordinator. Unlike a listing, this proves that a group has no offsets. */
export async function readStoredGroup(
  cluster: Cluster,
  { groupId, isShare }: StoredGroup,
): Promise<StoredGroup> {
  const offsets = isShare
    ? withStartOffsets(await fetchShareOffsets(cluster.client, groupId))
    : await fetchGroupOffsets(cluster, groupId, null)
  return { groupId, isShare, offsets }
}

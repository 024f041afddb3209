/** Explains why a streams group is `NotReady`, with the cause from its coordinator's journal. */
import { ResponseError } from '@trimaran/admin/client'
import { describeEvents } from '@trimaran/admin/events'
import type { GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import { registeredBrokers, type NodeAddress } from '@trimaran/admin/query-all-nodes'
import { ClientError, type ClusterClient } from '@trimaran/client'
import {
  causeSearchEventsMax,
  explainNotReady,
  unresolvedProblems,
  type NotReadyEvent,
} from '@trimaran/diagnostics/streams-problems'

/** The page polls, and a search can read 16 MiB of journal. */
const searchCacheMs = 60_000

/** For each user's client, the last search of each coordinator's journal. */
const searchesByClient = new WeakMap<ClusterClient, Map<number, Promise<NotReadyEvent[]>>>()

const readGroupEvents = (client: ClusterClient, node: NodeAddress, limit: number) =>
  describeEvents(client, { nodes: [node], streams: ['clients'], limit })

function searchJournal(client: ClusterClient, node: NodeAddress): Promise<NotReadyEvent[]> {
  const searches = searchesByClient.get(client) ?? new Map<number, Promise<NotReadyEvent[]>>()
  searchesByClient.set(client, searches)
  const cached = searches.get(node.nodeId)
  if (cached !== undefined) return cached
  const search = readGroupEvents(client, node, causeSearchEventsMax).then(({ events }) => [
    ...unresolvedProblems(events).values(),
  ])
  searches.set(node.nodeId, search)
  const evict = () => searches.delete(node.nodeId)
  search.then(() => setTimeout(evict, searchCacheMs).unref(), evict)
  return search
}

async function findProblem(
  client: ClusterClient,
  { groupId, coordinatorId }: GroupWithOffsets,
): Promise<NotReadyEvent | undefined> {
  const node = (await registeredBrokers(client)).find(({ nodeId }) => nodeId === coordinatorId)
  if (node === undefined) return undefined
  // The newest page is returned regardless of the limit.
  const { events, isTruncated } = await readGroupEvents(client, node, 0)
  const recent = unresolvedProblems(events).get(groupId)
  if (recent !== undefined || !isTruncated) return recent
  return unresolvedProblems([...(await searchJournal(client, node)), ...events]).get(groupId)
}

/** Returns no sentences for a group in any other state. */
export async function notReadyExplanation(
  client: ClusterClient,
  group: GroupWithOffsets,
  missingTopics: readonly string[],
): Promise<string[]> {
  if (group.state !== 'NotReady') return []
  const problem =
    missingTopics.length > 0
      ? undefined
      : await findProblem(client, group).catch((error: unknown) => {
          // The page then has the general explanation, and its next poll tries again.
          if (!(error instanceof ClientError || error instanceof ResponseError)) throw error
          return undefined
        })
  // The page announces every change of this text to screen readers, so it omits the event's age.
  return explainNotReady(
    { groupId: group.groupId, missingTopics: group.topology && missingTopics },
    problem,
  )
}

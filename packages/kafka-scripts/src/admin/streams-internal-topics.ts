/** Decides which topics may be deleted as internal to a Kafka Streams application. */
import type { ClusterClient } from '@trimaran/client'
import { describeGroup, listGroups, type DescribedGroup } from '@trimaran/admin/groups'
import { internalTopicsOf, sourceTopicsOf } from '@trimaran/admin/streams-groups'

/** The suffixes of Kafka Streams internal topics. */
const internalPattern =
  /-(?:changelog|repartition|subscription-registration-topic|subscription-response-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(?:REGISTRATION|RESPONSE)-\d+-topic)$/

const hasInternalName = (topic: string, applicationId: string): boolean =>
  topic.startsWith(`${applicationId}-`) && internalPattern.test(topic)

/**
 * Returns the topics whose names mark them as internal to the application. Names are ambiguous:
 * `shop-eu-sums-changelog` fits both `shop` and `shop-eu`. A topic is therefore omitted if a
 * streams group that it fits reads it as input, or if another such group has it as an internal
 * topic.
 */
export async function selectInternalTopics(
  client: ClusterClient,
  applicationId: string,
  topics: readonly string[],
): Promise<string[]> {
  const candidates = topics.filter(topic => hasInternalName(topic, applicationId))
  if (candidates.length === 0) return []
  const fitting = (await listGroups(client)).filter(
    ({ groupId, type }) =>
      type.toLowerCase() === 'streams' && candidates.some(topic => hasInternalName(topic, groupId)),
  )
  const claims = fitting.map(async ({ groupId }) => {
    const topology = (await describeGroup(client, groupId))?.topology ?? null
    const internal = groupId === applicationId ? [] : internalTopicsOf(topology)
    return [...sourceTopicsOf(topology), ...internal]
  })
  const claimed = new Set((await Promise.all(claims)).flat())
  return candidates.filter(topic => !claimed.has(topic))
}

/** A client can declare any topic as internal, so the topology alone does not prove ownership. */
export async function findInternalTopics(
  client: ClusterClient,
  { groupId, topology = null }: DescribedGroup,
): Promise<{ readonly owned: string[]; readonly foreign: string[] }> {
  const declared = internalTopicsOf(topology)
  const owned = await selectInternalTopics(client, groupId, declared)
  return { owned, foreign: declared.filter(topic => !owned.includes(topic)) }
}

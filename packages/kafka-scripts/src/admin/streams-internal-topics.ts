/** Decides which topics may be deleted as internal to a Kafka Streams application. */
import type { ClusterClient } from '@trimaran/client'
import { describeGroup, listGroups, type DescribedGroup } from '@trimaran/admin/groups'
import { internalTopicsOf } from '@trimaran/admin/streams-groups'

/** The suffixes of Kafka Streams internal topics. */
const internalPattern =
  /-(?:changelog|repartition|subscription-registration-topic|subscription-response-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(?:REGISTRATION|RESPONSE)-\d+-topic)$/

const hasInternalName = (topic: string, applicationId: string): boolean =>
  topic.startsWith(`${applicationId}-`) && internalPattern.test(topic)

/**
 * Returns the topics whose names mark them as internal to the application. Names are ambiguous:
 * `shop-eu-sums-changelog` fits both `shop` and `shop-eu`. A topic is therefore omitted if it also
 * fits another streams group, whose topology has it as an internal topic.
 */
export async function selectInternalTopics(
  client: ClusterClient,
  applicationId: string,
  topics: readonly string[],
): Promise<string[]> {
  const candidates = topics.filter(topic => hasInternalName(topic, applicationId))
  if (candidates.length === 0) return []
  const others = (await listGroups(client)).filter(
    ({ groupId, type }) =>
      type.toLowerCase() === 'streams' &&
      groupId !== applicationId &&
      candidates.some(topic => hasInternalName(topic, groupId)),
  )
  const described = await Promise.all(others.map(({ groupId }) => describeGroup(client, groupId)))
  const claimed = new Set(described.flatMap(group => internalTopicsOf(group?.topology ?? null)))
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

/** Matches names against a file's scope, and lists the topics in it. */
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { type Acl, errorCodes, patternTypes, resourceTypes } from '@trimaran/protocol'
import { requireSuccess, ResponseError } from '../client.ts'
import { topicNamePattern } from './file-schema.ts'
import { findTopics } from './topics.ts'

const prefixesOf = (patterns: readonly string[]): string[] =>
  patterns.filter(pattern => pattern.endsWith('*')).map(pattern => pattern.slice(0, -1))

/** An item without a name, such as a default quota, matches only `*`. */
export function matcherOf(patterns: readonly string[]): (name?: string | null) => boolean {
  const [names, prefixes] = [new Set(patterns), prefixesOf(patterns)]
  return name =>
    typeof name === 'string'
      ? names.has(name) || prefixes.some(prefix => name.startsWith(prefix))
      : names.has('*')
}

/** Other programs own topics such as `_schemas`, so `*` alone does not match them. */
export function topicMatcherOf(patterns: readonly string[]): (name: string) => boolean {
  const [matches, matchesExplicitly] = [
    matcherOf(patterns),
    matcherOf(patterns.filter(pattern => pattern !== '*')),
  ]
  return name =>
    !name.startsWith('__') && (name.startsWith('_') ? matchesExplicitly : matches)(name)
}

const sampleOf = (prefix: string): string => `${prefix}any-other-name`.slice(0, 249)

/**
 * Returns one name for each set of topics that the ACLs treat alike. A name's permissions depend
 * only on its own ACLs and on those of its prefixes.
 */
function sampleNames(patterns: readonly string[], acls: readonly Acl[]): string[] {
  const names = new Set([...patterns, ...prefixesOf(patterns).map(sampleOf)])
  for (const { resourceType, resourceName, patternType } of acls)
    if (resourceType === resourceTypes.topic)
      names.add(patternType === patternTypes.prefixed ? sampleOf(resourceName) : resourceName)
  return [...names].filter(name => topicNamePattern.test(name)).filter(topicMatcherOf(patterns))
}

/**
 * Returns the topics that match the patterns. A listing silently omits the topics that the caller
 * may not describe, but a request by name fails for them, whether they exist or not. This uses
 * such requests to prove that the listing is complete. `acls` is null without an authorizer.
 */
export async function listTopics(
  client: ClusterClient,
  patterns: readonly string[],
  acls: readonly Acl[] | null,
): Promise<TopicMetadata[]> {
  const matches = topicMatcherOf(patterns)
  const topics = (await client.metadata(null)).topics.filter(({ name }) => matches(name ?? ''))
  for (const topic of topics) requireSuccess(topic)
  if (acls === null) return topics
  const listed = new Set(topics.map(({ name }) => name))
  const unlisted = sampleNames(patterns, acls).filter(name => !listed.has(name))
  try {
    return [...topics, ...(await findTopics(client, unlisted))]
  } catch (error) {
    const isDenied =
      error instanceof ResponseError &&
      error.status.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED
    if (!isDenied) throw error
    const name = error.details?.topic?.replace(/any-other-name$/, '*')
    throw new CliError(
      `The list of topics may be incomplete, because this user may not describe "${name}". It needs DESCRIBE on all topics that match ${patterns.join(', ')}.`,
    )
  }
}

/**
 * Warns about names that look like those of existing users and topics, but do not match them. They
 * are not rejected, because a rule may be meant for a user or topic that does not exist yet.
 */
import type { AclResource } from '@trimaran/admin/acls'
import { describeUsers } from '@trimaran/admin/users'
import { apis, patternTypes, resourceTypes } from '@trimaran/protocol'
import { loadAuthorizedView } from '../authorized-view.ts'
import type { RequestContext } from '../route.ts'

const normalize = (name: string): string => name.trim().toLowerCase()

function warningsFor(
  kind: 'user' | 'topic',
  typed: string,
  existing: readonly string[],
  isPrefix = false,
): string[] {
  const matches = (name: string, pattern: string): boolean =>
    isPrefix ? name.startsWith(pattern) : name === pattern
  if (existing.some(name => matches(name, typed))) return []
  const similar = existing.find(name => matches(normalize(name), normalize(typed)))
  if (similar === undefined) return []
  return [
    `"${typed}" matches no known ${kind}, but the ${kind} "${similar}" exists. Names must match exactly, including case and spaces.`,
  ]
}

/** Only users with SCRAM credentials are known to the cluster. */
export async function similarUserWarnings(context: RequestContext, name: string) {
  const broker = await context.client.anyBroker()
  if (name === '*' || broker.versionOf(apis.describeUserScramCredentials) === null) return []
  // Setting a quota does not require DESCRIBE on the cluster, but listing the users does.
  if (!(await loadAuthorizedView(context, [])).seesCluster) return []
  const names = (await describeUsers(context.client)).map(user => user.name)
  return warningsFor('user', name, names)
}

async function similarTopicWarnings({ client }: RequestContext, resource: AclResource) {
  const { resourceType, resourceName, patternType } = resource
  if (resourceType !== resourceTypes.topic || resourceName === '*') return []
  const names = (await client.metadata(null)).topics.flatMap(({ name }) => name ?? [])
  return warningsFor('topic', resourceName, names, patternType === patternTypes.prefixed)
}

export async function similarAclNameWarnings(
  context: RequestContext,
  principal: string,
  resource: AclResource,
): Promise<string[]> {
  const warnings = await Promise.all([
    similarUserWarnings(context, principal.replace(/^User:/, '')),
    similarTopicWarnings(context, resource),
  ])
  return warnings.flat()
}

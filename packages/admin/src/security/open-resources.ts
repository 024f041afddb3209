/** Finds the resources that lose their last ACL. */
import type { ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { type Acl, Authorizer, patternTypes } from '@trimaran/protocol'
import { resourceText } from './acl-text.ts'
import { aclKey, describeAuthorizer } from './acls.ts'

/**
 * Returns a warning for each resource that is left without ACLs. With
 * `allow.everyone.if.no.acl.found`, such a resource is open to all users, so deleting even an ALLOW
 * rule can grant access. `acls` are all ACLs of the cluster before the deletion.
 */
export async function describeOpenResources(
  client: ClusterClient,
  acls: readonly Acl[],
  deleted: readonly Acl[],
): Promise<string[]> {
  if (deleted.length === 0) return []
  const { allowsIfNoAclFound, isHidden } = await describeAuthorizer(client)
  if (!allowsIfNoAclFound && !isHidden) return []
  const keys = new Set(deleted.map(aclKey))
  const remaining = acls.filter(acl => !keys.has(aclKey(acl)))
  const authorizer = new Authorizer(remaining, { allowsIfNoAclFound, superUsers: new Set() })
  const open = deleted.filter(acl => {
    // A rule for the literal name "a" does not protect the other names that start with "a".
    const resourceName = acl.resourceName + (acl.patternType === patternTypes.prefixed ? '\0' : '')
    return authorizer.decide({ ...acl, resourceName }).rule === 'noAclFound'
  })
  const cause = isHidden
    ? 'if allow.everyone.if.no.acl.found is true, which this cluster does not reveal'
    : '(allow.everyone.if.no.acl.found)'
  return Array.from(new Set(open.map(resourceText)), name =>
    printable(`With no ACLs left, all users can access ${name} ${cause}.`),
  )
}

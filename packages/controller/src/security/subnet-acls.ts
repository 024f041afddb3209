/** Decides whether a cluster may begin to enforce ACLs with subnets. */
import {
  type Acl,
  aclKey,
  type CallOutcome,
  inactiveSubnetAcls,
  subnetAclsFormatVersion,
} from '@trimaran/metadata'
import { type Cluster, failure, isFailure } from '../cluster.ts'
import { isNewCluster, raiseFormatVersion } from '../configs/format-version.ts'

/** Returns the error for a request that has the cluster's first enforced subnet, or null. */
export function subnetBlocker(cluster: Cluster, requested: readonly Acl[]): CallOutcome | null {
  const { image } = cluster
  // The initial ACLs do not wait for absent voters (see `bootstrapSecurity`).
  if (isNewCluster(image)) return null
  const { response } = raiseFormatVersion(cluster, subnetAclsFormatVersion)
  if (isFailure(response))
    return failure(
      'UNSUPPORTED_VERSION',
      `No ACL was created, because subnets cannot be enforced ${response.errorMessage}.`,
    )
  // The backup may have inactive subnet ACLs that are not stored yet.
  if (image.tier?.state === 'restoring')
    return failure(
      'POLICY_VIOLATION',
      'No ACL was created, because subnets cannot be enforced until the restore is complete.',
    )
  const requestedKeys = new Set(requested.map(aclKey))
  const others = inactiveSubnetAcls(image).filter(acl => !requestedKeys.has(aclKey(acl)))
  if (others.length === 0) return null
  return failure(
    'POLICY_VIOLATION',
    `No ACL was created, because stored ACLs with subnets (${others.length}) have had no effect so far, and would take effect too. Delete them, or review and confirm them with the command "acls enforce-subnets" of the trimaran CLI.`,
  )
}

/**
 * The backup decides who has access after a restore. The new cluster's own users and ACLs usually
 * come from its initial configuration, which still has everything that was revoked since.
 */
import {
  type Acl,
  aclKey,
  type Image,
  type MetadataRecord,
  enforcesSubnets,
  inactiveSubnetAcls,
} from '@trimaran/metadata'
import { aclPermissions } from '@trimaran/protocol'

export interface AccessPlan {
  /** The backed-up metadata. */
  readonly source: Image
  /** The new cluster's metadata. */
  readonly target: Image
  readonly hadAuthorizer: boolean
  /** Users who keep their credentials in the new cluster, because the restore depends on them. */
  readonly keptUsers: readonly string[]
}

/** The decoy key is written with the first credential, and never removed. */
export const hasHadUsers = (image: Image): boolean =>
  image.scramDecoyKey !== null || image.initialized.includes('scramCredentials')

const isDenial = (acl: Acl): boolean => acl.permissionType === aclPermissions.deny

/**
 * Returns the records that remove what the backup lacks. A cluster that never had users, or never
 * had ACLs, has revoked none, so a restore into a secured cluster keeps them.
 */
export function accessRemovals({
  source,
  target,
  hadAuthorizer,
  keptUsers,
}: AccessPlan): MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const tokenId of target.delegationTokens.keys())
    if (!source.delegationTokens.has(tokenId))
      records.push({ kind: 'removeDelegationToken', tokenId })
  for (const [user, credentials] of hasHadUsers(source) ? target.scramCredentials : []) {
    if (keptUsers.includes(user)) continue
    for (const mechanism of credentials.keys())
      if (source.scramCredentials.get(user)?.has(mechanism) !== true)
        records.push({ kind: 'removeScramCredential', user, mechanism })
  }
  if (!hadAuthorizer && source.acls.size === 0) return records
  for (const [id, acl] of additionalAcls(source, target))
    if (!isDenial(acl)) records.push({ kind: 'removeAcl', id })
  return records
}

export const inactiveSubnetsBlocker =
  'The backup has ACLs with subnets that were never enforced, and they would take effect here, ' +
  'because this cluster enforces subnets. Restore into a new cluster that has no ACL with a subnet.'

/** A restore must not enforce the subnet ACLs that either cluster has stored without effect. */
export function subnetBlockers({ source, target }: AccessPlan): string[] {
  if (enforcesSubnets(target))
    return inactiveSubnetAcls(source).length > 0 ? [inactiveSubnetsBlocker] : []
  if (!enforcesSubnets(source) || inactiveSubnetAcls(target).length === 0) return []
  return [
    'This cluster has ACLs with subnets that are not enforced, and they would take effect, ' +
      'because the lost cluster enforced subnets. Delete them first.',
  ]
}

function additionalAcls(source: Image, target: Image): [string, Acl][] {
  const own = [...target.acls].filter(([id]) => !source.acls.has(id))
  const names = new Set(own.map(([, acl]) => acl.resourceName))
  const restored = new Set(
    [...source.acls.values()].filter(acl => names.has(acl.resourceName)).map(aclKey),
  )
  return own.filter(([, acl]) => !restored.has(aclKey(acl)))
}

export function accessWarnings(plan: AccessPlan): string[] {
  const { source, target, keptUsers } = plan
  const removals = accessRemovals(plan)
  const removed = new Set(
    removals.flatMap(each =>
      each.kind === 'removeScramCredential' ? each.user : each.kind === 'removeAcl' ? each.id : [],
    ),
  )
  const users = Object.groupBy(target.scramCredentials.keys(), user => {
    if (source.scramCredentials.has(user) && !keptUsers.includes(user)) return 'replaced'
    return removed.has(user) ? 'deleted' : 'kept'
  })
  const acls = Object.groupBy(additionalAcls(source, target), ([id]) =>
    removed.has(id) ? 'deleted' : 'kept',
  )
  const describe = (list?: [string, Acl][]) =>
    list?.map(([, acl]) => `${acl.principal} on ${acl.resourceName}`)
  const tokens = removals.flatMap(each =>
    each.kind === 'removeDelegationToken' ? each.tokenId : [],
  )
  const lists = {
    'These users get the passwords of the backup, unless you add --keep-user': users.replaced,
    'These users are not in the backup, and are deleted unless you add --keep-user': users.deleted,
    "These users keep this cluster's passwords. Change any that the lost cluster had revoked":
      users.kept,
    'These ACLs are not in the backup, and are deleted': describe(acls.deleted),
    'These ACLs are not in the backup, but are kept': describe(acls.kept),
    'These ACLs have subnets that were not enforced, and stay without effect': inactiveSubnetAcls(
      source,
    ).map(acl => `${acl.principal} on ${acl.resourceName}`),
    'These delegation tokens are not in the backup, and are deleted': tokens,
  }
  return Object.entries(lists).flatMap(([label, names = []]) =>
    names.length === 0 ? [] : `${label}: ${names.join(', ')}`,
  )
}

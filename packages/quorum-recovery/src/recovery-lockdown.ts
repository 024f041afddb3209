/**
 * A quorum recovery that is known to have lost metadata cannot determine which users and ACLs had
 * been revoked. It therefore denies access to all but the super users, until one of them has
 * reviewed the users and ACLs. The lockdown consists of ordinary ACLs: every release with ACLs
 * enforces it, it overrides `allow.everyone.if.no.acl.found`, and any admin tool can lift it.
 */
import { uuidFromBytes } from '@trimaran/common'
import {
  Delta,
  type Image,
  securityFormatVersion,
  parseAuthorizerSettings,
} from '@trimaran/metadata'
import {
  aclOperations,
  aclPermissions,
  clusterResourceName,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'

const { topic, group, cluster, transactionalId, delegationToken, user } = resourceTypes

/** Fixed IDs distinguish these ACLs from identical ones that an operator created. */
export const lockdownAcls = [topic, group, cluster, transactionalId, delegationToken, user].map(
  type => ({
    id: uuidFromBytes(Buffer.from(`recovery-lock-0${type}`)),
    resourceType: type,
    resourceName: type === cluster ? clusterResourceName : '*',
    patternType: patternTypes.literal,
    principal: 'User:*',
    host: '*',
    operation: aclOperations.all,
    permissionType: aclPermissions.deny,
  }),
)

export const liftLockdownCommand = 'trimaran acls delete --recovery-lockdown'

export const isLockedDown = (image: Image): boolean =>
  lockdownAcls.some(({ id }) => image.acls.has(id))

export function lockdownWarnings(image: Image, properties: ReadonlyMap<string, string>): string[] {
  if (!isLockedDown(image) || parseAuthorizerSettings(properties) === null) return []
  return [
    'Only super users have access, because a quorum recovery lost metadata. ' +
      `Review the users and ACLs, and then run: ${liftLockdownCommand}`,
  ]
}

/**
 * Returns false only if the cluster is known to be unsecured. `properties` is empty if the recovery
 * was given only a directory.
 */
export function mayBeSecured(image: Image, properties: ReadonlyMap<string, string>): boolean {
  if (image.acls.size + image.scramCredentials.size > 0) return true
  const hasSasl = [...properties.keys()].some(key => key.includes('sasl.'))
  if (hasSasl || parseAuthorizerSettings(properties) !== null) return true
  const isBrokerConfig =
    properties.has('listeners') && properties.get('process.roles')?.trim() !== 'controller'
  // Such a cluster may still have nodes that cannot read ACLs.
  const predatesSecurity = image.formatVersion < securityFormatVersion && image.brokers.size > 0
  return !isBrokerConfig && !predatesSecurity
}

/** Adds the lockdown ACLs, and keeps `initial.acls` from being applied again. */
export function withLockdown(image: Image): Image {
  const delta = new Delta(image)
  if (image.formatVersion < securityFormatVersion)
    delta.replay({ kind: 'formatVersion', version: securityFormatVersion })
  if (!image.initialized.includes('acls')) delta.replay({ kind: 'initialized', subject: 'acls' })
  for (const acl of lockdownAcls) if (!image.acls.has(acl.id)) delta.replay({ kind: 'acl', ...acl })
  return delta.apply(image.endOffset)
}

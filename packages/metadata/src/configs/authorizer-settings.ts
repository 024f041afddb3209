/** Parses the authorizer's settings from the node's properties. */
import { ClusterError } from '@trimaran/common'
import type { AuthorizerSettings } from '@trimaran/protocol'
import { AclIndexer } from '../acls.lazy.ts'
import { Settings } from './settings.ts'

export const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
/** The ZooKeeper-era authorizers apply the same rules. */
const olderAuthorizers: ReadonlySet<string> = new Set([
  'kafka.security.authorizer.AclAuthorizer',
  'kafka.security.auth.SimpleAclAuthorizer',
])

/**
 * Returns null for a node without an authorizer.
 *
 * @throws ClusterError BAD_CONFIG for an authorizer that is not Kafka's own
 */
export function parseAuthorizerSettings(
  properties: ReadonlyMap<string, string>,
): AuthorizerSettings | null {
  const settings = new Settings(properties)
  const className = settings.text('authorizer.class.name') ?? ''
  if (className === '') return null
  if (className !== standardAuthorizer && !olderAuthorizers.has(className)) {
    throw new ClusterError(
      'BAD_CONFIG',
      `authorizer.class.name: ${className} is a Java class and cannot run here; use ${standardAuthorizer} with allow.everyone.if.no.acl.found=false, and express the rules as ACLs`,
    )
  }
  const superUsers = (settings.text('super.users') ?? '').split(';').map(each => each.trim())
  return {
    superUsers: new Set(superUsers.filter(each => each !== '')),
    // Kafka treats any other value as false.
    allowsIfNoAclFound: settings.text('allow.everyone.if.no.acl.found')?.toLowerCase() === 'true',
  }
}

/** Returns null for a node without an authorizer. */
export function createAclIndexer(properties: ReadonlyMap<string, string>): AclIndexer | null {
  const settings = parseAuthorizerSettings(properties)
  return settings && new AclIndexer(settings)
}

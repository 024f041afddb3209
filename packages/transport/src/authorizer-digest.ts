/**
 * Each node reads its own authorizer settings, so one node with different settings is a security
 * hole for the whole cluster. Nodes therefore compare a digest of them when they connect.
 */
import { createHash } from 'node:crypto'
import { parseAuthorizerSettings } from '@trimaran/metadata'

/**
 * Nodes compare this digest in their Hello messages, the first message on each connection. It is
 * empty without an authorizer.
 */
export function authorizerDigest(properties: ReadonlyMap<string, string>): string {
  const settings = parseAuthorizerSettings(properties)
  if (settings === null) return ''
  const text = JSON.stringify([[...settings.superUsers].toSorted(), settings.allowsIfNoAclFound])
  return createHash('sha256').update(text).digest('hex').slice(0, 16)
}

/** Describes the difference between two nodes whose digests differ. */
export function authorizerDifference(localDigest: string, peerDigest: string): string {
  if (localDigest === '') return 'this node has no authorizer.class.name, and allows everything'
  if (peerDigest === '') return 'the peer has no authorizer.class.name, and allows everything'
  return 'super.users or allow.everyone.if.no.acl.found differ; use the same values on all nodes'
}

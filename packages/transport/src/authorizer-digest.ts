/** Each node reads its authorizer's settings for itself, so one node with other settings is a hole in the cluster. */
import { createHash } from 'node:crypto'
import { authorizerSettingsOf } from '@trimaran/broker'

/** Nodes compare this in their hellos. It is empty without an authorizer, as in the hello of an earlier release. */
export function authorizerDigest(properties: ReadonlyMap<string, string>): string {
  const settings = authorizerSettingsOf(properties)
  if (settings === null) return ''
  const text = JSON.stringify([[...settings.superUsers].toSorted(), settings.allowsIfNoAclFound])
  return createHash('sha256').update(text).digest('hex').slice(0, 16)
}

/** Says how two nodes with different digests differ. */
export function authorizerDifference(own: string, ofPeer: string): string {
  if (own === '') return 'this node has no authorizer.class.name, and allows everything'
  if (ofPeer === '') return 'the peer has no authorizer.class.name, and allows everything'
  return 'super.users or allow.everyone.if.no.acl.found differ; give all nodes the same'
}

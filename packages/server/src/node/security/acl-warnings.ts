import type { AclIndexer, Image } from '@trimaran/metadata'

/** The warning lists no ACL, because the health report does not require DESCRIBE on the cluster. */
export function aclWarnings(image: Image, indexer: AclIndexer | null): string[] {
  const index = indexer?.indexOf(image)
  if (index === undefined || index.enforcesSubnets || index.subnetCount === 0) return []
  return [
    'Stored ACLs with subnets are not enforced: they neither allow nor deny access. ' +
      'When all nodes are upgraded, review them with: trimaran acls enforce-subnets',
  ]
}

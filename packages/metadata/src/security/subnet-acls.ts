/**
 * Whether a cluster enforces ACLs whose host is a subnet. Releases up to 0.6.0 stored such ACLs
 * without effect, so neither an upgrade nor a newer metadata format may turn them on. A separate
 * record does, once all of them were requested again, and it is never reset.
 */
import { type Acl, hasValidSubnet, subnetAclsFeature } from '@trimaran/protocol'
import type { Image } from '../image/image-types.ts'
import type { MetadataRecord } from '../records/records.ts'

export const enforceSubnetsRecord: MetadataRecord = {
  kind: 'featureLevel',
  name: subnetAclsFeature,
  level: 1,
}

export const enforcesSubnets = ({ featureLevels }: Pick<Image, 'featureLevels'>): boolean =>
  featureLevels.get(subnetAclsFeature) === 1

/** Returns the ACLs that would take effect if the cluster began to enforce subnets. */
export const inactiveSubnetAcls = (image: Pick<Image, 'acls' | 'featureLevels'>): Acl[] =>
  enforcesSubnets(image) ? [] : [...image.acls.values()].filter(hasValidSubnet)

/** True if these ACLs have the cluster's first subnet to enforce. */
export const beginsEnforcingSubnets = (
  image: Pick<Image, 'featureLevels'>,
  acls: readonly Acl[],
): boolean => !enforcesSubnets(image) && acls.some(hasValidSubnet)

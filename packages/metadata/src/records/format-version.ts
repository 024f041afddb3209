import { subnetAclsFeature } from '@trimaran/protocol'
import { deadLetterShareVersion } from '../configs/dead-letter-settings.ts'
import type { MetadataRecord } from './records.ts'

/**
 * The newest metadata format that this release supports. A node exits on a record that it cannot
 * read, so the controller writes a record only once all nodes have reported support for its format.
 */
export const newestFormatVersion = 6

/**
 * The format that introduced tiered storage. A cluster upgrades only when it enables that feature.
 */
export const tierFormatVersion = 3

/**
 * The format from which brokers write bucket format 2. It adds no record, and only excludes nodes
 * that could not read those objects.
 */
export const packedTierFormatVersion = 4

/** The format that introduced mirror states. A cluster upgrades with its first mirror. */
export const mirrorFormatVersion = 5

/** The format that ACLs with subnets need. It excludes nodes that would ignore such a DENY. */
export const subnetAclsFormatVersion = 6

/** A cluster upgrades to this format automatically, as soon as all nodes support it. */
export const defaultFormatVersion = 2

/**
 * The format that introduced each record kind. A new kind, or a new field that must not be skipped,
 * needs a new format.
 */
const formatVersions: Readonly<Record<MetadataRecord['kind'], number>> = {
  registerBroker: 1,
  unregisterBroker: 1,
  brokerChange: 1,
  topic: 1,
  removeTopic: 1,
  partition: 1,
  partitionChange: 1,
  config: 1,
  producerIds: 1,
  replicaDeletion: 1,
  noOp: 1,
  formatVersion: 2,
  acl: 2,
  removeAcl: 2,
  scramCredential: 2,
  removeScramCredential: 2,
  clientQuota: 2,
  delegationToken: 2,
  removeDelegationToken: 2,
  initialized: 2,
  scramDecoyKey: 2,
  featureLevel: 2,
  tier: 3,
  remoteLog: 3,
  resetRemoteLogs: 3,
  deletedTieredTopic: 3,
  mirror: 5,
}

/** The format that introduced consumer groups, share groups, group configs and feature levels. */
export const groupsFormatVersion = 2

/**
 * The format that dead-letter queues need. It excludes nodes that know neither their states in
 * `__share_group_state` nor their inter-node calls.
 */
export const deadLetterFormatVersion = 5

/**
 * The format that streams groups need. A cluster upgrades with the first one. It adds no record,
 * and excludes coordinators that would ignore such a group's members and expire its offsets.
 */
export const streamsFormatVersion = 6

/** The suffix of error messages for operations that need a newer metadata format. */
export const untilAllAreUpgraded =
  'until all voters and registered brokers are up and run this release'

/** Group configs need format 2, because a format 1 node would misread them as broker configs. */
export function formatVersionOf(record: MetadataRecord): number {
  if (record.kind === 'config' && record.resourceType === 'group') return groupsFormatVersion
  if (record.kind === 'featureLevel' && record.name === subnetAclsFeature)
    return subnetAclsFormatVersion
  const enablesDeadLetters =
    record.kind === 'featureLevel' &&
    record.name === 'share.version' &&
    record.level >= deadLetterShareVersion
  return enablesDeadLetters ? deadLetterFormatVersion : formatVersions[record.kind]
}

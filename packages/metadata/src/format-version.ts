import type { MetadataRecord } from './records.ts'

/**
 * The newest format of the metadata that this release reads. A node ends at a record that it cannot read, so the
 * controller writes one only when all nodes have said that they read its format.
 */
export const newestFormatVersion = 2

/** The format that each kind of record came with. A new kind, or a new field that must not be skipped, takes a new one. */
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
}

/** The format that consumer groups, share groups, their settings and the levels of features came with. */
export const groupsFormatVersion = 2

/** Ends a sentence that says what a cluster of an earlier format cannot do. */
export const untilAllAreUpgraded =
  'until all voters and registered brokers are up and run this release'

/** Format 1 would take the setting of a group for one of a broker. */
export const formatVersionOf = (record: MetadataRecord): number =>
  record.kind === 'config' && record.resourceType === 'group'
    ? groupsFormatVersion
    : formatVersions[record.kind]

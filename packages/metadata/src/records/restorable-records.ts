import type { MetadataRecord } from './records.ts'

const restorableKinds: readonly MetadataRecord['kind'][] = [
  'acl',
  'initialized',
  'scramCredential',
  'scramDecoyKey',
  'clientQuota',
  'delegationToken',
  'featureLevel',
  'removeAcl',
  'removeScramCredential',
  'removeDelegationToken',
]

/** True if a restore may write the record, because it refers to no broker or topic. */
export const isRestorable = (record: MetadataRecord): boolean =>
  record.kind === 'config'
    ? record.resourceType === 'group' ||
      (record.resourceType === 'broker' && record.resourceName === '')
    : restorableKinds.includes(record.kind)

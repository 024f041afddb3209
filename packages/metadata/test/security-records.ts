import type { MetadataRecord } from '@trimaran/metadata'

const id = 'AAAAAAAAAAAAAAAAAAAAAQ'
const credential = {
  salt: Uint8Array.of(1),
  storedKey: Uint8Array.of(2, 3),
  serverKey: Uint8Array.of(4),
  iterations: 4096,
}
const pair = { user: 'alice', clientId: null }

export const securityRecords: readonly MetadataRecord[] = [
  { kind: 'initialized', subject: 'acls' },
  {
    kind: 'acl',
    id,
    resourceType: 2,
    resourceName: 'orders',
    patternType: 3,
    principal: 'User:alice',
    host: '*',
    operation: 3,
    permissionType: 3,
  },
  { kind: 'scramDecoyKey', key: Uint8Array.of(7, 8) },
  { kind: 'scramCredential', user: 'alice', mechanism: 'SCRAM-SHA-512', ...credential },
  { kind: 'scramCredential', user: 'alice', mechanism: 'SCRAM-SHA-256', ...credential },
  { kind: 'clientQuota', entity: pair, key: 'request_percentage', value: 0.5 },
  { kind: 'clientQuota', entity: pair, key: 'consumer_byte_rate', value: 1024 },
  { kind: 'clientQuota', entity: { ip: null }, key: 'connection_creation_rate', value: 5 },
  {
    kind: 'delegationToken',
    tokenId: id,
    owner: 'User:alice',
    requester: 'User:admin',
    renewers: ['User:bob'],
    issueTimestampMs: 1,
    expiryTimestampMs: 2,
    maxTimestampMs: 2 ** 50,
  },
]

export const securityRemovals: readonly MetadataRecord[] = [
  { kind: 'removeAcl', id },
  { kind: 'removeScramCredential', user: 'alice', mechanism: 'SCRAM-SHA-256' },
  { kind: 'removeScramCredential', user: 'alice', mechanism: 'SCRAM-SHA-512' },
  { kind: 'clientQuota', entity: pair, key: 'request_percentage', value: null },
  { kind: 'clientQuota', entity: pair, key: 'consumer_byte_rate', value: null },
  { kind: 'clientQuota', entity: { ip: null }, key: 'connection_creation_rate', value: null },
  { kind: 'removeDelegationToken', tokenId: id },
]

import {
  api,
  array,
  bytes,
  int16,
  nullable,
  saturatedInt64,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * CreateDelegationToken creates a token with which clients can authenticate as its owner (KIP-48).
 *
 * Version history:
 * - v2: flexible
 * - v3: an owner other than the requester (KIP-373)
 */
export const createDelegationToken = api({
  key: 38,
  name: 'CreateDelegationToken',
  versions: '1-3',
  flexible: '2+',
  request: {
    /** A null or empty name means the requester. */
    ownerPrincipalType: since('3+', nullable(string, '3+')),
    ownerPrincipalName: since('3+', nullable(string, '3+')),
    renewers: array(struct({ principalType: string, principalName: string })),
    /** A value below 1 means `delegation.token.max.lifetime.ms`. */
    maxLifetimeMs: saturatedInt64,
  },
  response: {
    errorCode: int16,
    principalType: string,
    principalName: string,
    tokenRequesterPrincipalType: since('3+', string),
    tokenRequesterPrincipalName: since('3+', string),
    issueTimestampMs: saturatedInt64,
    expiryTimestampMs: saturatedInt64,
    maxTimestampMs: saturatedInt64,
    tokenId: string,
    hmac: bytes,
    throttleTimeMs,
  },
})

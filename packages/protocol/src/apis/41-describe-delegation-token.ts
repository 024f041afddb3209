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
 * DescribeDelegationToken lists tokens with their secrets.
 *
 * Version history:
 * - v2: flexible
 * - v3: the requester (KIP-373)
 */
export const describeDelegationToken = api({
  key: 41,
  name: 'DescribeDelegationToken',
  versions: '1-3',
  flexible: '2+',
  request: {
    /** Null means all owners. */
    owners: nullable(array(struct({ principalType: string, principalName: string }))),
  },
  response: {
    errorCode: int16,
    tokens: array(
      struct({
        principalType: string,
        principalName: string,
        tokenRequesterPrincipalType: since('3+', string),
        tokenRequesterPrincipalName: since('3+', string),
        issueTimestamp: saturatedInt64,
        expiryTimestamp: saturatedInt64,
        maxTimestamp: saturatedInt64,
        tokenId: string,
        hmac: bytes,
        renewers: array(struct({ principalType: string, principalName: string })),
      }),
    ),
    throttleTimeMs,
  },
})

import {
  api,
  array,
  int16,
  int32,
  int64,
  nullable,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/** AlterTier, a private API, changes which part of the bucket the cluster owns. */
export const alterTier = api({
  key: 32_002,
  name: 'AlterTier',
  versions: '0',
  flexible: '0+',
  request: {
    /** One of: fork, takeOver. */
    operation: string,
    /** The `tierId` that a dry run returned. Null requests a dry run. */
    expectedTierId: nullable(string),
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    errorMessage: nullable(string),
    location: string,
    /** The cluster's tier after the request. */
    tierId: string,
    /** The tiers to take over. The fields are those of `TakeoverTarget` in the tiering package. */
    targets: array(
      struct({
        tierId: string,
        ownerAgeMs: int64,
        deletedTopicCount: int32,
        unknownTopicCount: int32,
      }),
    ),
  },
})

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

/**
 * AlterTier, a private API, changes which tiered storage objects the cluster owns. A tier is the
 * set of objects under one random key prefix, the tier ID.
 */
export const alterTier = api({
  key: 32_002,
  name: 'AlterTier',
  versions: '0',
  flexible: '0+',
  request: {
    /**
     * `fork` makes the cluster write to a new tier, and leaves the objects of its earlier tiers
     * read-only. `takeOver` makes it the owner of the tiers that it uses but does not own, so that
     * it may delete their objects.
     */
    operation: string,
    /** The `tierId` that a dry run returned. Null requests a dry run. */
    expectedTierId: nullable(string),
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    errorMessage: nullable(string),
    /** The bucket and prefix of the object store. */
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

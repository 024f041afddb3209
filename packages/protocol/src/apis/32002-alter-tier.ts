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
    /** The tiers whose ownership `takeOver` transfers to this cluster. */
    targets: array(
      struct({
        tierId: string,
        /** The time since the tier's current owner last renewed its ownership, or −1 if unknown. */
        ownerAgeMs: int64,
        /** Topics that this cluster has deleted. Their objects will be deleted. */
        deletedTopicCount: int32,
        /** Topics that this cluster does not know. Their objects are kept. */
        unknownTopicCount: int32,
      }),
    ),
  },
})

import {
  api,
  array,
  boolean,
  int16,
  int32,
  int64,
  nullable,
  string,
  struct,
  tagged,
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
     * it may delete their objects. `confirmMove` resumes deletions after a start from copied files.
     */
    operation: string,
    /** The `tierId` that a dry run returned. Null requests a dry run. */
    expectedTierId: nullable(string),
    /** Takes over a tier even if its owner may be running. */
    force: tagged(0, '0+', boolean),
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    errorMessage: nullable(string),
    /** The bucket and prefix of the object store. */
    location: string,
    /** The cluster's tier after the request. */
    tierId: string,
    /** In a dry run of `confirmMove`: deletions are suspended until the move is confirmed. */
    needsConfirmation: tagged(0, '0+', boolean),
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
        /** Until the owner's lease expires, a takeover needs `force`. */
        leaseRemainingMs: tagged(0, '0+', int64, -1),
        /** Why a takeover needs `force` even after that. */
        forceReason: tagged(1, '0+', nullable(string), null),
        /** The other tiers that inherit this one. They suspend its deletions. */
        forkIds: tagged(2, '0+', array(string)),
        deletions: tagged(
          3,
          '0+',
          array(
            struct({
              topic: string,
              partitions: array(int32),
              recordBytes: int64,
              backupBytes: int64,
            }),
          ),
        ),
      }),
    ),
  },
})

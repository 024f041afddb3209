import {
  api,
  array,
  boolean,
  bytes,
  int16,
  int64,
  nullable,
  since,
  string,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

/** RestoreCluster, a private API, restores a new cluster from the bucket of tiered storage. */
export const restoreCluster = api({
  key: 32_003,
  name: 'RestoreCluster',
  versions: '0-1',
  flexible: '0+',
  request: {
    /**
     * `plan` reads the bucket and reports what would be restored. `begin` starts the restore, and
     * must be sent to the broker that made the plan. `progress` reports its state.
     */
    action: string,
    /**
     * A tier is the set of objects that one cluster wrote. For `plan`, the tier to restore from, or
     * null to search the bucket. For `begin`, the ID that `plan` returned.
     */
    tierId: nullable(string),
    excludedTopics: array(string),
    /** Caps the replication factor of the restored topics. 0 means no cap. */
    maxReplicationFactor: int64,
    /** Allows restoring a cluster that enforced ACLs into one that does not. */
    allowNoAuthorizer: boolean,
    /** For `begin`, the topics that the caller has found empty. They are deleted. */
    emptyTopicIds: array(uuid),
    /** Each is `TOPIC:PARTITION`. */
    excludedPartitions: since('1+', array(string)),
    /** Accepts an earlier upload where the newest one is incomplete. */
    allowIncomplete: since('1+', boolean),
    /** Restores the newest group offsets, even if the groups' output is not restored. */
    latestOffsets: since('1+', boolean),
    /** Users who keep their credentials in the new cluster, in addition to the caller. */
    keptUsers: since('1+', array(string)),
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    errorMessage: nullable(string),
    /** JSON: `{ tierId, report }` for `plan`, and otherwise the broker's `RestoreProgress`. */
    result: bytes,
  },
})

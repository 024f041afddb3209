import {
  api,
  array,
  boolean,
  bytes,
  int16,
  int64,
  nullable,
  string,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

/** RestoreCluster, a private API, restores a new cluster from the bucket of tiered storage. */
export const restoreCluster = api({
  key: 32_003,
  name: 'RestoreCluster',
  versions: '0',
  flexible: '0+',
  request: {
    /** One of: plan, begin, progress. A plan can begin only on the broker that made it. */
    action: string,
    /** For `plan`, the source, or null to search the bucket. For `begin`, the ID from the plan. */
    tierId: nullable(string),
    excludedTopics: array(string),
    /** 0 keeps all replication factors. */
    maxReplicationFactor: int64,
    allowNoAuthorizer: boolean,
    /** For `begin`, the topics that the caller has found empty. They are deleted. */
    emptyTopicIds: array(uuid),
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    errorMessage: nullable(string),
    /** JSON: `{ tierId, report }` for `plan`, and otherwise the broker's `RestoreProgress`. */
    result: bytes,
  },
})

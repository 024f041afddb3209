import {
  api,
  array,
  boolean,
  int16,
  int32,
  nullable,
  since,
  string,
  struct,
  uuid,
} from '../schema.ts'

/**
 * Metadata lists brokers, topics, partitions and their leaders. Clients use it to bootstrap.
 *
 * Version history:
 * - v1: null means all topics, rack, controller id
 * - v2: cluster id
 * - v4: auto-creation can be disabled
 * - v5: offline replicas (KIP-112)
 * - v7: leader epoch (KIP-320)
 * - v8: authorized operations (KIP-430)
 * - v9: flexible
 * - v10: topic ids (KIP-516)
 * - v11: removes cluster authorized operations (KIP-700)
 * - v12: lookup by topic id
 * - v13: top-level error code (KIP-1102)
 */
export const metadata = api({
  key: 3,
  name: 'Metadata',
  versions: '0-13',
  flexible: '9+',
  request: {
    /** Null means all topics and an empty list means none. In v0 an empty list means all. */
    topics: nullable(
      array(
        struct({
          /** All zeros if the topic is requested by name. */
          topicId: since('10+', uuid),
          /** Null if the id is given. */
          name: nullable(string, '10+'),
        }),
      ),
      '1+',
    ),
    /** The flag works only with auto.create.topics.enable. Before v4 it counts as true. */
    allowAutoTopicCreation: since('4+', boolean, true),
    includeClusterAuthorizedOperations: since('8-10', boolean),
    includeTopicAuthorizedOperations: since('8+', boolean),
  },
  response: {
    throttleTimeMs: since('3+', int32),
    /** Live brokers that have the listener on which the request arrived. */
    brokers: array(
      struct({
        nodeId: int32,
        host: string,
        port: int32,
        rack: since('1+', nullable(string)),
      }),
    ),
    clusterId: since('2+', nullable(string)),
    /** A live broker that accepts requests for the controller, or -1 if there is none. */
    controllerId: since('1+', int32, -1),
    topics: array(
      struct({
        /**
         * Possible errors:
         * - UNKNOWN_TOPIC_OR_PARTITION: possibly still being created
         * - INVALID_TOPIC_EXCEPTION: not a legal name
         * - UNKNOWN_TOPIC_ID, LEADER_NOT_AVAILABLE, TOPIC_AUTHORIZATION_FAILED
         */
        errorCode: int16,
        /** Null if an unknown topic id was requested. */
        name: nullable(string, '12+'),
        topicId: since('10+', uuid),
        isInternal: since('1+', boolean),
        partitions: array(
          struct({
            /**
             * Possible errors:
             * - LISTENER_NOT_FOUND: the leader has no such listener
             * - LEADER_NOT_AVAILABLE, REPLICA_NOT_AVAILABLE (v0 only)
             */
            errorCode: int16,
            partitionIndex: int32,
            /** -1 if there is no leader. */
            leaderId: int32,
            leaderEpoch: since('7+', int32, -1),
            /** The replicas are in order of preference: the first is the preferred leader. */
            replicaNodes: array(int32),
            isrNodes: array(int32),
            offlineReplicas: since('5+', array(int32)),
          }),
        ),
        /** Bit field of the authorized operations, or INT32_MIN if not requested. */
        topicAuthorizedOperations: since('8+', int32, -2147483648),
      }),
    ),
    /** Bit field of the authorized cluster operations, or INT32_MIN if not requested. */
    clusterAuthorizedOperations: since('8-10', int32, -2147483648),
    /** Possible errors: REBOOTSTRAP_REQUIRED: this is no longer the cluster the client knew. */
    errorCode: since('13+', int16),
  },
})

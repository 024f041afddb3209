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
 * Metadata lists brokers, topics, partitions and their leaders. It is what clients begin with.
 *
 * v1 null asks for all, rack, controller · v2 cluster id · v4 creation can be refused · v5 offline
 * replicas (KIP-112) · v7 leader epoch (KIP-320) · v8 authorized operations (KIP-430) · v9 flexible
 * · v10 topic ids (KIP-516) · v11 no cluster operations any more (KIP-700) · v12 topics asked for
 * by id · v13 error for the whole answer (KIP-1102)
 */
export const metadata = api({
  key: 3,
  name: 'Metadata',
  versions: '0-13',
  flexible: '9+',
  request: {
    /** Null asks for all topics and an empty list for none. In v0 an empty list asks for all. */
    topics: nullable(
      array(
        struct({
          /** The id is all zeros if the topic is asked for by name. */
          topicId: since('10+', uuid),
          /** The name is null if the id is given. */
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
    /** Live brokers that have the listener on which the request came. */
    brokers: array(
      struct({
        nodeId: int32,
        host: string,
        port: int32,
        rack: since('1+', nullable(string)),
      }),
    ),
    clusterId: since('2+', nullable(string)),
    /** A live broker that takes requests for the controller, or -1 if there is none. */
    controllerId: since('1+', int32, -1),
    topics: array(
      struct({
        /**
         * The error may be UNKNOWN_TOPIC_OR_PARTITION: it may just be being created · UNKNOWN_TOPIC_ID ·
         * LEADER_NOT_AVAILABLE · INVALID_TOPIC_EXCEPTION: not a legal name · TOPIC_AUTHORIZATION_FAILED.
         */
        errorCode: int16,
        /** The name is null if an unknown id was asked for. */
        name: nullable(string, '12+'),
        topicId: since('10+', uuid),
        isInternal: since('1+', boolean),
        partitions: array(
          struct({
            /**
             * The error may be LEADER_NOT_AVAILABLE · LISTENER_NOT_FOUND: the leader has no such listener ·
             * REPLICA_NOT_AVAILABLE (v0 only).
             */
            errorCode: int16,
            partitionIndex: int32,
            /** The id is -1 if there is no leader. */
            leaderId: int32,
            leaderEpoch: since('7+', int32, -1),
            /** The replicas are in order of preference: the first is the preferred leader. */
            replicaNodes: array(int32),
            isrNodes: array(int32),
            offlineReplicas: since('5+', array(int32)),
          }),
        ),
        /** Bits of ACL operations; the least int32 if not asked for. */
        topicAuthorizedOperations: since('8+', int32, -2147483648),
      }),
    ),
    /** The bits of ACL operations on the cluster, or the least int32 if they were not asked for. */
    clusterAuthorizedOperations: since('8-10', int32, -2147483648),
    /** The error may be REBOOTSTRAP_REQUIRED: this is no longer the cluster the client knew. */
    errorCode: since('13+', int16),
  },
})

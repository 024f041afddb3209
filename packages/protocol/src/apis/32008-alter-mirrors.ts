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
  tagged,
  uuid,
} from '../schema.ts'

/**
 * AlterMirrors, a private API, changes the mirror states of topics atomically.
 *
 * - v1: raises leader epochs
 */
export const alterMirrors = api({
  key: 32_008,
  name: 'AlterMirrors',
  versions: '0-1',
  flexible: '0+',
  request: {
    /** Without topics, this checks that the cluster can have mirrors. */
    validateOnly: boolean,
    topics: array(
      struct({
        topicId: uuid,
        /** 0 if the topic has no mirror state. */
        expectedRevision: int32,
        sourceClusterId: string,
        sourceTopicId: uuid,
        state: string,
        details: string,
      }),
    ),
    /**
     * Instead of changing `topics`, raises the leader epochs of mirroring partitions toward these.
     * One request does a bounded part of that work, and skips partitions without a leader.
     */
    leaderEpochs: since(
      '1+',
      nullable(array(struct({ topicId: uuid, partition: int32, leaderEpoch: int32 }))),
    ),
    /**
     * In a request without `topics`, reports to this broker that a cutover of these topics is
     * running.
     */
    heartbeatTopicIds: tagged(0, '0+', array(uuid)),
  },
  response: {
    /** INVALID_UPDATE_VERSION if a topic does not have the expected revision. */
    errorCode: int16,
    errorMessage: nullable(string),
    /** The new revisions, in request order. */
    revisions: array(int32),
    /** The resulting epochs, in request order. Null if the controller cannot raise them. */
    leaderEpochs: since('1+', nullable(array(int32))),
  },
})

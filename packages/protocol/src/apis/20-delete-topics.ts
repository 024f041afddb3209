import {
  api,
  array,
  int16,
  int32,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

/**
 * DeleteTopics deletes topics. Brokers pass it on to the controller.
 *
 * v1 throttle · v4 flexible · v5 error messages, THROTTLING_QUOTA_EXCEEDED (KIP-599) · v6 by id
 * (KIP-516)
 */
export const deleteTopics = api({
  key: 20,
  name: 'DeleteTopics',
  versions: '1-6',
  flexible: '4+',
  request: {
    /** From v6 on, this list replaces `topicNames` and gives each topic by name or by id. */
    topics: since(
      '6+',
      array(
        struct({
          /** The name is null if the id is given. */
          name: nullable(string),
          /** The id is all zeros if the name is given. */
          topicId: uuid,
        }),
      ),
    ),
    topicNames: since('0-5', array(string)),
    timeoutMs: int32,
  },
  response: {
    throttleTimeMs,
    responses: array(
      struct({
        /** The name is null if an id was given that may not be seen. */
        name: nullable(string, '6+'),
        topicId: since('6+', uuid),
        /**
         * The error may be UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID · INVALID_REQUEST: named twice, or by name and
         * id · TOPIC_DELETION_DISABLED · REQUEST_TIMED_OUT · NOT_CONTROLLER · THROTTLING_QUOTA_EXCEEDED ·
         * TOPIC_AUTHORIZATION_FAILED.
         */
        errorCode: int16,
        errorMessage: since('5+', nullable(string)),
      }),
    ),
  },
})

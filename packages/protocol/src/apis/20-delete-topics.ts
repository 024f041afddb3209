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
 * DeleteTopics deletes topics. Brokers forward it to the controller.
 *
 * Version history:
 * - v1: throttle time
 * - v4: flexible
 * - v5: error messages, THROTTLING_QUOTA_EXCEEDED (KIP-599)
 * - v6: by id (KIP-516)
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
          /** Null if the id is given. */
          name: nullable(string),
          /** All zeros if the name is given. */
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
        /** Null if the topic was given by id and the caller may not describe it. */
        name: nullable(string, '6+'),
        topicId: since('6+', uuid),
        /**
         * Possible errors:
         * - INVALID_REQUEST: listed twice, or by name and id
         * - UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, TOPIC_DELETION_DISABLED,
         *   REQUEST_TIMED_OUT, NOT_CONTROLLER, THROTTLING_QUOTA_EXCEEDED,
         *   TOPIC_AUTHORIZATION_FAILED
         */
        errorCode: int16,
        errorMessage: since('5+', nullable(string)),
      }),
    ),
  },
})

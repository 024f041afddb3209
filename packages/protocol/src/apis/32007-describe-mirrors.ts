import { api, array, int16, int32, nullable, string, struct, uuid } from '../schema.ts'

/**
 * DescribeMirrors, a private API, returns mirror states (metadata/src/mirroring/mirror.ts). The
 * broker first catches up with the controller.
 */
export const describeMirrors = api({
  key: 32_007,
  name: 'DescribeMirrors',
  versions: '0',
  flexible: '0+',
  request: {
    /** Null selects all topics. Topics without a mirror state are omitted from the response. */
    topics: nullable(array(string)),
  },
  response: {
    errorCode: int16,
    errorMessage: nullable(string),
    topics: array(
      struct({
        name: string,
        topicId: uuid,
        partitionCount: int32,
        sourceClusterId: string,
        sourceTopicId: uuid,
        state: string,
        revision: int32,
        details: string,
      }),
    ),
  },
})

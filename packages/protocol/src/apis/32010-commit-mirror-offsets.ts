import { api, array, boolean, int16, int32, int64, string, struct, uuid } from '../schema.ts'

/** CommitMirrorOffsets, a private API, stores an empty group's offsets for mirroring topics. */
export const commitMirrorOffsets = api({
  key: 32_010,
  name: 'CommitMirrorOffsets',
  versions: '0',
  flexible: '0+',
  request: {
    groupId: string,
    /** Sets the start offsets of a share group. These have no metadata. */
    isShareGroup: boolean,
    topics: array(
      struct({
        topicId: uuid,
        /** The revision of the mirror state when the caller read these offsets. */
        revision: int32,
        /**
         * If every offset in the request is -1, they are deleted instead. A share group then loses
         * the offsets of the whole topic.
         */
        partitions: array(struct({ partition: int32, offset: int64, metadata: string })),
      }),
    ),
  },
  response: {
    /**
     * The first error. Besides those of OffsetCommit, it is INVALID_UPDATE_VERSION if a topic has a
     * later revision or is not mirroring. In that case nothing is stored.
     */
    errorCode: int16,
  },
})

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
} from '../schema.ts'

const checkpoint = struct({
  endOffset: int64,
  idCount: int32,
  highestId: int32,
  missingCount: int32,
  revision: int32,
})

/**
 * UpdateSchemaIds, a private API, reads and updates the schema ID state in the cluster metadata.
 * metadata/src/schema-ids.ts describes that state.
 */
export const updateSchemaIds = api({
  key: 32_005,
  name: 'UpdateSchemaIds',
  versions: '0',
  flexible: '0+',
  request: {
    /** The highest ID in the schemas topic, which the caller has read to its end. */
    highestId: int32,
    /** An ID that the caller is about to import, or 0. */
    importedId: int32,
    /** If true, the response's `floor` is a new ID for the caller. */
    allocates: boolean,
    /** At most one. It is ignored unless its revision is the stored one. */
    checkpoints: array(checkpoint),
    /** The caller has loaded the backups that FetchSchemaBackup lists, or has given up on them. */
    hasLoadedBackups: tagged(0, '0+', boolean),
  },
  response: {
    errorCode: int16,
    errorMessage: nullable(string),
    floor: int64,
    lostIdMax: int64,
    /** The checkpoint before this request. Empty if the controller cannot store one. */
    checkpoints: array(checkpoint),
  },
})

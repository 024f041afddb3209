import { api, array, boolean, bytes, int16, int64, nullable, string } from '../schema.ts'

/**
 * FetchSchemaBackup, a private API, reads the backups of the schemas topic that a quorum recovery
 * has found in tiered storage.
 */
export const fetchSchemaBackup = api({
  key: 32_006,
  name: 'FetchSchemaBackup',
  versions: '0',
  flexible: '0+',
  request: {
    /** One of the response's `keys`, or null to list them. */
    key: nullable(string),
    offset: int64,
  },
  response: {
    errorCode: int16,
    errorMessage: nullable(string),
    /** True while the recovery is still searching the bucket, so that `keys` is incomplete. */
    isAdopting: boolean,
    /** The backups that the registry has to load, newest first. */
    keys: array(string),
    /** Committed record batches that reach beyond `offset`. Empty at the end of the backup. */
    records: bytes,
  },
})

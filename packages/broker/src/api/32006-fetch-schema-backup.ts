/** FetchSchemaBackup v0, a private API of the schema registry. Any broker reads the bucket. */
import { ObjectStoreError } from '@trimaran/common/object-store'
import { errorCodes, privateApis } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { handler } from '../dispatch/handler.ts'

const empty = {
  errorCode: errorCodes.NONE,
  errorMessage: null,
  isAdopting: false,
  keys: [],
  records: new Uint8Array(),
}

export const fetchSchemaBackup = handler({
  api: privateApis.fetchSchemaBackup,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('clusterAction'),
  handle: async ({ key, offset }, { replicas, image, imageWaiters }) => {
    const backups = replicas.tiering?.backups.schemaBackups
    if (backups === undefined) return empty
    // A producer that reconnects at once should find its schema instead of registering it again.
    await imageWaiters.waitUntil(({ tier }) => tier?.state !== 'adopting')
    if (image().tier?.state === 'adopting') return { ...empty, isAdopting: true }
    try {
      return key === null
        ? { ...empty, keys: await backups.unloadedKeys() }
        : { ...empty, records: await backups.read(key, offset) }
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error
      return { ...empty, errorCode: errorCodes.UNKNOWN_SERVER_ERROR, errorMessage: error.message }
    }
  },
  errorResponse: (_request, errorCode) => ({ ...empty, errorCode }),
})

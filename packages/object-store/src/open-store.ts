import type { LogEvent } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { ObjectStoreConfig } from '@trimaran/config/object-store-config'
import { DirectoryStore } from './directory/directory-store.ts'
import { S3Store } from './s3/s3-store.ts'

/**
 * Does not contact the store, so that an outage cannot delay startup. `memoryBytes` is the memory
 * for the S3 client's thread and buffers.
 */
export const openObjectStore = (
  config: ObjectStoreConfig,
  memoryBytes = Infinity,
  logEvent?: LogEvent,
): ObjectStore =>
  config.kind === 's3' ? new S3Store(config, memoryBytes, logEvent) : new DirectoryStore(config)

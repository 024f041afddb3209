/** Sets up the object store and broker configs of a test cluster with tiered storage. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { ObjectStore } from '@trimaran/common/object-store'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { badConfig } from '../support/arguments.ts'
import type { StartClusterOptions } from './options.ts'

/** The number of keys per page of an object listing, as in S3. */
const keysPerPage = 1000

/** Returns the directory that serves as the object store, or null if the objects are in memory. */
function bucketDirectory(options: StartClusterOptions): string | null {
  const { tieredStorage, inMemory = true, directory = '' } = options
  if (typeof tieredStorage === 'object') return tieredStorage.directory
  return inMemory ? null : join(directory, 'bucket')
}

/** Returns the store that the nodes share, or undefined if each opens the directory itself. */
export function createBucket(options: StartClusterOptions): ObjectStore | undefined {
  const key = Object.keys(options.config ?? {}).find(each => each.startsWith('rsm.config.storage.'))
  if (key !== undefined)
    throw badConfig('startCluster', [
      `tieredStorage provides its own store; to use ${key}, set remote.log.storage.system.enable`,
    ])
  const directory = bucketDirectory(options)
  if (directory === null) return new MemoryObjectStore(keysPerPage)
  mkdirSync(directory, { recursive: true })
  return undefined
}

export const tieredStorageSettings = (options: StartClusterOptions): Record<string, string> => ({
  'remote.log.storage.system.enable': 'true',
  // A node needs a valid store configuration even if the store in memory replaces it.
  'rsm.config.storage.root': bucketDirectory(options) ?? '/bucket',
  // Tests cannot wait minutes for an upload, or for the objects of a deleted topic to be removed.
  'remote.log.manager.task.interval.ms': '200',
  'remote.log.delete.delay.ms': '1000',
})

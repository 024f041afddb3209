/** Checks the objects of one backup. The functions reject if one is missing or corrupt. */
import type { Offset } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import {
  backupSizeBytes,
  chunksOf,
  readMetadataBackup,
  readPartitionBackup,
} from '../backup/format.ts'
import { readDocument } from '../format/document.ts'
import { checkChunk } from './check.ts'

export interface BackupCheck {
  /** Where to continue, or null at the end of the backup. */
  readonly nextOffset: Offset | null
  readonly sizeBytes: number
}

export async function checkMetadataBackup(store: ObjectStore, key: string): Promise<BackupCheck> {
  const { snapshotKey } = await readMetadataBackup(store, key)
  const snapshot = await readDocument(store, 'metadata', snapshotKey)
  return { nextOffset: null, sizeBytes: snapshot.length }
}

export async function checkPartitionBackup(
  store: ObjectStore,
  key: string,
  { fromOffset = 0, chunksMax = Infinity, downloadsAll = false } = {},
): Promise<BackupCheck> {
  const backup = await readPartitionBackup(store, key)
  const remaining = chunksOf(backup).filter(each => each.endOffset > fromOffset)
  const chunks = remaining.splice(0, chunksMax)
  for (const chunk of chunks) await checkChunk(store, chunk.key, chunk, downloadsAll)
  return {
    nextOffset: remaining.length > 0 ? (chunks.at(-1)?.endOffset ?? 0) : null,
    sizeBytes: backupSizeBytes({ chunks }),
  }
}

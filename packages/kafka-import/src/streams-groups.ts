import { walkBatches } from '@trimaran/dump/batch-walk'
import { ReadOnlyFile } from '@trimaran/dump/read-only-file'
import { decodeBatch, Reader } from '@trimaran/protocol'
import { segmentPaths } from './partition-directories.ts'

const streamsGroupMetadataType = 17

/** Returns the IDs of the streams groups (KIP-1071) in a partition of `__consumer_offsets`. */
export function findStreamsGroups(directory: string): string[] {
  const groups = new Set<string>()
  for (const path of segmentPaths(directory)) {
    const file = new ReadOnlyFile(path)
    try {
      for (const step of walkBatches(file, 0)) {
        // The node reports and repairs corruption when it opens the log.
        if (step.kind === 'corrupt' || step.header.isControl) continue
        for (const { key, value } of decodeBatch(step.bytes).records) {
          const reader = key && new Reader(key)
          if (reader?.int16() !== streamsGroupMetadataType) continue
          if (value === null) groups.delete(reader.string())
          else groups.add(reader.string())
        }
      }
    } finally {
      file.close()
    }
  }
  return [...groups]
}

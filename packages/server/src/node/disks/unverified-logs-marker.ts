import type { ServingDisk } from '@trimaran/common'
import type { BrokerLogs } from '@trimaran/log'
import type { ClusterNodeOptions } from '../node-options.ts'
import { readQuorumCheckpoint } from '@trimaran/storage/quorum-checkpoint'

/**
 * Opens the marker of logs that must be compared with other replicas, and sets it if their metadata
 * log was removed or recovered. It is a file, because the next startup finds an ordinary metadata
 * log.
 */
export function openUnverifiedMarker(
  { config, durable: { entries, snapshot, vote } }: ClusterNodeOptions,
  disk: ServingDisk,
  logs: BrokerLogs,
) {
  const path = `${config.logDirectory}/.unverified-logs`
  const history = readQuorumCheckpoint(disk, config)?.history
  const isNewNode = !history && ![...logs.logs()].some(log => log.sizeBytes > 0)
  const marker = {
    cause: disk.exists(path) ? Buffer.from(disk.readFile(path)).toString() : null,
    set(cause: string): void {
      if (isNewNode) return
      marker.cause = cause
      disk.replaceFile(path, Buffer.from(cause))
    },
    remove: () => disk.removeFile(path),
  }
  const isEmpty = entries.length === 0 && snapshot === null
  if (isEmpty || (history && history !== (vote.history ?? history))) marker.set('replaced')
  return marker
}

/**
 * Keeps the directory of a node that `cluster remove` removed from a local cluster, if it may hold
 * the only copy of any record. Such records are quarantined: kept in `*-stray` directories, from
 * which `strays restore` can produce them again.
 */
import * as fs from 'node:fs'
import { join } from 'node:path'
import type { Layout } from '@trimaran/admin/balance/layout'
import { isOnline } from '@trimaran/admin/log-dirs'
import { listLogDirsOfNode, nodeDirectory } from '@trimaran/local-cluster/processes/state'
import {
  formatStrayMetadata,
  parsePartitionDirectoryName,
  parsePartitionMetadata,
  parseSegmentFileName,
  parseStrayName,
  parseStrayMetadata,
  suffixedDirectoryName,
  strayMetadataFileName,
} from '@trimaran/log/formats'
import { removePathSync, renamePathSync } from '@trimaran/runtime/platform/busy-files'
import { type StrayDirectory, straysOfNode, removedNodePrefix } from './stray-directories.ts'

export const listUnrestoredStrays = (nodePath: string): StrayDirectory[] =>
  straysOfNode(nodePath).filter(({ metadata }) => metadata.restoredAtMs === null)

/**
 * True if the node is up and all of its log directories are online. Otherwise some replicas have
 * not been compared with their leaders, and may hold records that exist nowhere else.
 */
export const isFullyOnline = ({ isUp, logDirs }: Layout['brokers'][number]): boolean =>
  isUp && logDirs.every(isOnline)

/**
 * Deletes the directory of a stopped node, or returns the path where it is kept. A node that was
 * down has not reconciled its replicas with their leaders, which may be missing records after an
 * unclean election.
 */
export function deleteOrKeepNodeDirectory(
  clusterDirectory: string,
  id: number,
  wasDown: boolean,
): string | null {
  const nodePath = nodeDirectory(clusterDirectory, id)
  const replicas = wasDown ? listLogDirsOfNode(nodePath).flatMap(replicasIn) : []
  if (replicas.length === 0 && listUnrestoredStrays(nodePath).length === 0) {
    removePathSync(nodePath, { recursive: true, force: true })
    return null
  }
  const keptPath = join(clusterDirectory, `${removedNodePrefix}${id}-${Date.now()}`)
  renamePathSync(nodePath, keptPath)
  for (const logDir of wasDown ? listLogDirsOfNode(keptPath) : [])
    for (const name of replicasIn(logDir)) quarantine(logDir, name)
  return keptPath
}

function replicasIn(logDir: string): string[] {
  return fs
    .readdirSync(logDir, { withFileTypes: true })
    .filter(entry => entry.isDirectory() && parseStrayName(entry.name) === null)
    .map(({ name }) => name)
    .filter(name => hasRecords(join(logDir, name)))
}

const hasRecords = (path: string): boolean =>
  fs
    .readdirSync(path)
    .some(
      name => parseSegmentFileName(name)?.kind === 'log' && fs.statSync(join(path, name)).size > 0,
    )

/**
 * Converts a replica into a stray directory for `strays restore`. Directories that are not replicas
 * are left unchanged.
 */
function quarantine(logDir: string, name: string): void {
  const parsed = parsePartitionDirectoryName(name)
  if (parsed === null) return
  const path = join(logDir, name)
  const metadata = join(path, 'partition.metadata')
  const topicId = fs.existsSync(metadata)
    ? parsePartitionMetadata(fs.readFileSync(metadata, 'utf8'))
    : null
  const { topicName: topic, partition } = parsed
  const strayMetadata = parseStrayMetadata(null, { topic, topicId, partition, sizeBytes: null })
  const setAsideAtMs = Date.now()
  fs.writeFileSync(
    join(path, strayMetadataFileName),
    formatStrayMetadata({ ...strayMetadata, reason: 'moved', setAsideAtMs }),
  )
  const unique = `${topicId ?? 'unknown'}.${setAsideAtMs}`
  renamePathSync(path, join(logDir, suffixedDirectoryName({ ...parsed, unique, suffix: 'stray' })))
}

/** What `trimaran quorum recover` reads and writes in the directories of a stopped node. */
import * as fs from 'node:fs'
import { join } from 'node:path'
import { ClusterError, type Offset } from '@trimaran/common'
import {
  parseEpochs,
  parsePartitionDirectoryName,
  parsePartitionMetadata,
} from '@trimaran/log/formats'
import type { DurableState, Entry, QuorumWrite, Snapshot } from '@trimaran/raft'
import type { LeaderEpoch, TopicId } from '@trimaran/common'
import { removePathSync, renamePathSync } from '@trimaran/runtime/platform/busy-files'
import { watchPath } from '../watch-path.ts'
import { syncDirectoryAt } from '../sync-directory.ts'
import { replacementDirectoryName } from './replacement-name.ts'
import { LevelQuorumStore } from './level-quorum-store.ts'
import { emptyStoredState } from './quorum-log-codec.ts'
import { readQuorum } from './quorum-reader.ts'
import { finishReplacement } from './store-replacement.ts'

export { quorumStoreFileNames } from './store-replacement.ts'

/** A partition directory on the node from which the quorum is recovered. */
export interface StoredPartition {
  readonly topicName: string
  readonly topicId: TopicId
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
}

export interface ReadableStoreContent {
  readonly durable: DurableState
  /** Why the rest cannot be read; null if nothing is corrupt. */
  readonly problem: string | null
}

/**
 * Reads a metadata store up to its first corruption, even while its node is running. A missing
 * store reads as empty.
 */
export async function readStore(directory: string): Promise<ReadableStoreContent> {
  let { vote } = emptyStoredState
  let snapshot: Snapshot | null = null
  let logStartOffset: Offset = 0
  const entries: Entry[] = []
  let problem: string | null = null
  const staged = join(directory, replacementDirectoryName, 'new')
  const source = fs.existsSync(join(staged, 'level')) ? staged : directory
  try {
    for await (const item of readQuorum(source)) {
      if (item.kind === 'state') ({ vote } = item.state)
      else if (item.kind === 'snapshot') {
        snapshot = { id: item.id, voters: item.voters, state: item.records }
        logStartOffset = item.id.endOffset
      } else if (item.kind === 'entry') entries.push(item.entry)
      else {
        problem = item.message
        break
      }
    }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    if (error.code === 'CORRUPT') problem = 'its database cannot be opened'
    else if (error.code !== 'WRONG_DIRECTORY') throw error
  }
  return { durable: { vote, snapshot, logStartOffset, entries }, problem }
}

/** Returns the partitions whose directories contain a topic ID. */
export function storedPartitions(dataDirectory: string): StoredPartition[] {
  const read = (...names: string[]): Buffer => {
    const path = join(dataDirectory, ...names)
    return fs.existsSync(path) ? fs.readFileSync(path) : Buffer.alloc(0)
  }
  return fs.readdirSync(dataDirectory).flatMap(name => {
    const parsed = parsePartitionDirectoryName(name)
    const topicId = parsed && parsePartitionMetadata(read(name, 'partition.metadata').toString())
    if (parsed === null || topicId === null) return []
    const leaderEpoch = parseEpochs(read(name, 'leader-epoch-checkpoint'))?.at(-1)?.epoch ?? 0
    return [{ ...parsed, topicId, leaderEpoch }]
  })
}

/**
 * Replaces the store with one that contains only this write, and moves the old one to a
 * subdirectory. Returns that directory, or null if there was no store. The directory itself stays,
 * because it may be a mount point.
 * @throws ClusterError WRONG_DIRECTORY if a node has the store open
 */
export async function replaceStore(
  directory: string,
  write: QuorumWrite,
  suffix: string,
): Promise<string | null> {
  await requireUnused(directory)
  const stagingDirectory = join(directory, 'recovering')
  removePathSync(stagingDirectory, { recursive: true, force: true })
  await watchPath(stagingDirectory, writeStore(join(stagingDirectory, 'new'), write))
  syncDirectoryAt(join(stagingDirectory, 'new'))
  syncDirectoryAt(stagingDirectory)
  // This rename commits the replacement.
  renamePathSync(stagingDirectory, join(directory, replacementDirectoryName))
  syncDirectoryAt(directory)
  return finishReplacement(directory, suffix)
}

async function writeStore(directory: string, write: QuorumWrite): Promise<void> {
  const written = Promise.withResolvers<void>()
  const store = await LevelQuorumStore.open({ directory, onFailure: written.reject })
  store.write(write, written.resolve)
  await written.promise.finally(() => store.close())
}

/** LevelDB's lock shows whether a node is running. A corrupt store cannot be in use. */
async function requireUnused(directory: string): Promise<void> {
  // Opening also finishes an interrupted replacement.
  if (
    !['level/CURRENT', replacementDirectoryName].some(name => fs.existsSync(join(directory, name)))
  )
    return
  try {
    const opening = LevelQuorumStore.open({ directory, onFailure: () => {} })
    await watchPath(
      directory,
      opening.then(store => store.close()),
    )
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code === 'WRONG_DIRECTORY') throw error
  }
}

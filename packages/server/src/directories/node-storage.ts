import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { ClusterError, AsyncDisk, LogEvent, NodeId, Random, Uuid } from '@trimaran/common'
import {
  formatOrVerifyDirectory,
  type DirectoryIdentity,
  rejectKafkaDataDirectory,
  storedSecondaryIds,
} from '@trimaran/config/data-directory'
import { closeToOtherUsers } from './data-permissions.ts'
import { reportWhileWaiting } from './directory-waits.ts'
import { JournalFiles } from '../journal/journal-files.ts'
import { Journal } from '../journal/journal.ts'
import { crashEvent } from '../journal/node-events.ts'
import type { NodeStorage } from '../node-host.ts'
import type { OnlineLogDir } from '../node/node-options.ts'
import {
  LevelQuorumStore,
  type DiskFullOptions,
  openDatabase,
} from '@trimaran/storage/quorum-store/level-quorum-store'
import type { BlockingFs } from '@trimaran/storage/blocking-fs'
import { loadLevel } from '@trimaran/storage/quorum-store/load-level'
import { MemoryDisk } from '@trimaran/storage/memory-disk'
import { MemoryQuorumStore } from '@trimaran/storage/quorum-store/memory-quorum-store'
import { NodeDisk } from '@trimaran/storage/node-disk'
import { SmallWrites } from '@trimaran/storage/small-writes/small-writes'
import { watchedFs } from '@trimaran/storage/watched-fs'
import { currentBoot } from '@trimaran/runtime/platform/boot-id'
import { createPrivateDirectory } from '@trimaran/runtime/platform/private-files'

export interface StorageOnDisk extends NodeStorage {
  readonly disk: AsyncDisk
  /** Records the fatal error in the journal and synchronously writes the queued events. */
  readonly flushOnFatalError: (error: unknown, phase?: 'startup') => void
}

export interface DiskStorageOptions {
  readonly dataDirectory: string
  readonly metadataDirectory: string
  /** The absolute paths of all log directories, starting with `dataDirectory`. */
  readonly logDirs?: readonly string[]
  readonly replacedLogDirIds?: readonly string[]
  /** The timeout of each startup call on a directory after the first. The default is none. */
  readonly logDirTimeoutMs?: number
  /** A secured node also closes existing directories to other users. */
  readonly links?: { readonly isAnythingSecured: boolean }
  readonly clusterId: string | null
  readonly nodeId: NodeId
  readonly random: Random
  readonly onFailure: (error: ClusterError) => void
  readonly onDiskFull?: DiskFullOptions
  /** The node has enough memory for a thread that batches small writes. */
  readonly hasMemoryForThread?: boolean
  readonly logEvent?: LogEvent
}

/**
 * Opens a node's directories. The node holds LevelDB's lock on the metadata log while it runs, and
 * the kernel releases it on exit, so two nodes never share a directory. If the metadata directory
 * is outside the data directory, the data directory gets its own lock.
 */
export async function openDiskStorage(options: DiskStorageOptions): Promise<StorageOnDisk> {
  const dataDirectory = resolve(options.dataDirectory)
  const metadataDirectory = resolve(options.metadataDirectory)
  // Skip the check if a Trimaran metadata log exists: earlier releases could create one next to
  // Kafka's files, and those nodes must still start.
  if (!existsSync(join(metadataDirectory, 'level'))) rejectKafkaDataDirectory(metadataDirectory)
  createPrivateDirectory(dataDirectory)
  const { lock, unlock } = createLocks()
  if (!metadataDirectory.startsWith(join(dataDirectory, '/')))
    await reportWhileWaiting(dataDirectory, lock(dataDirectory), options)
  try {
    const { onFailure, onDiskFull } = options
    const opening = LevelQuorumStore.open({ directory: metadataDirectory, onFailure, onDiskFull })
    const store = await reportWhileWaiting(metadataDirectory, opening, options)
    try {
      const identity = formatOrVerifyDirectory(dataDirectory, options, options.random)
      const secondaryLogDirs = await openSecondaries(options, identity, lock)
      // Open the journal last: a directory that is in use or belongs to another node must not be
      // modified.
      const { logEvent = () => {} } = options
      for (const path of isSecured(options) ? [dataDirectory, metadataDirectory] : [])
        await reportWhileWaiting(path, closeToOtherUsers(path, logEvent), options)
      const { clusterId, directoryId } = identity
      const journalOptions = { dataDirectory, owner: { clusterId, directoryId }, logEvent }
      const files = await reportWhileWaiting(
        dataDirectory,
        JournalFiles.open(journalOptions),
        options,
      )
      const journal = new Journal(files)
      return {
        identity,
        journal,
        flushOnFatalError: (error, phase) => {
          journal.recordCrash(crashEvent(options.nodeId, error, phase))
          files.flushOnFatalError()
        },
        disk: createDisk(dataDirectory, options, watchedFs),
        secondaryLogDirs,
        logDirectory: dataDirectory,
        metadataDirectory,
        durable: store.durable,
        store,
        async close() {
          await files.close()
          await store.close()
          await unlock()
        },
        async abandon() {
          await files.abandon()
          await store.abandon()
          await unlock()
        },
      }
    } catch (error) {
      await store.abandon()
      throw error
    }
  } catch (error) {
    await unlock()
    throw error
  }
}

const isSecured = ({ links }: DiskStorageOptions): boolean => links?.isAnythingSecured === true

function createDisk(
  path: string,
  { hasMemoryForThread, logEvent = () => {} }: DiskStorageOptions,
  calls?: BlockingFs,
): NodeDisk {
  // The first call can block, so it must not wait until the node is running.
  currentBoot()
  return new NodeDisk(path, hasMemoryForThread ? new SmallWrites(logEvent) : undefined, calls)
}

async function openSecondaries(
  options: DiskStorageOptions,
  primary: DirectoryIdentity,
  lock: (path: string) => Promise<void>,
): Promise<NodeStorage['secondaryLogDirs']> {
  const { logDirs = [], replacedLogDirIds: replacedIds = [], random, logEvent = () => {} } = options
  const [primaryPath, paths] = [resolve(options.dataDirectory), logDirs.slice(1)]
  if (paths.length === 0 && storedSecondaryIds(primaryPath).length === 0) return undefined
  const { openSecondaryLogDirs } = await import('./secondary-storage.ts')
  const ports = {
    random,
    logEvent,
    lock,
    isSecured: isSecured(options),
    timeoutMs: options.logDirTimeoutMs ?? Infinity,
    createDisk: (path: string, calls?: BlockingFs) => createDisk(path, options, calls),
  }
  return (
    (await openSecondaryLogDirs({ primaryPath, paths, primary, replacedIds, ...ports })) ??
    undefined
  )
}

function createLocks(): { lock: (path: string) => Promise<void>; unlock: () => Promise<unknown> } {
  const releases: (() => Promise<void>)[] = []
  let isUnlocked = false
  return {
    lock: async path => {
      const release = await lockDirectory(path)
      // A hung directory can grant its lock after the node has restarted within this process.
      if (isUnlocked) await release()
      else releases.push(release)
    },
    unlock: () => {
      isUnlocked = true
      return Promise.all(releases.map(release => release()))
    },
  }
}

/**
 * Node has no flock, so this opens an empty LevelDB database for its lock, which the kernel
 * releases on exit. It makes no synchronous call, because the disk may be hung.
 */
async function lockDirectory(directory: string): Promise<() => Promise<void>> {
  const Level = await loadLevel()
  const lock = new Level<string, Buffer>(join(directory, '.lock', 'level'))
  await openDatabase(lock)
  return () => lock.close()
}

/**
 * The log directory that an in-memory node reports, because Kafka's tools accept only absolute
 * paths. Nothing is written there.
 */
export const memoryLogDirectory = '/memory/data'

/** The storage of an in-memory node. Like a disk, it survives a kill and restart. */
export class MemoryStorage {
  readonly #identity: DirectoryIdentity
  readonly #disk = new MemoryDisk()
  readonly journal = new Journal()
  readonly #quorum = new MemoryQuorumStore()
  readonly #logDirectory: string
  readonly #secondaries = new Map<string, OnlineLogDir>()

  constructor(identity: DirectoryIdentity, logDirectory = memoryLogDirectory) {
    this.#identity = identity
    this.#logDirectory = logDirectory
  }

  /** Adds an empty log directory, or replaces the one at `path`, as of the next `open`. */
  formatLogDir(path: string, id: Uuid): void {
    this.#secondaries.set(path, { id, path, disk: new MemoryDisk(), probePath: path })
  }

  open(): NodeStorage {
    return {
      isInMemory: true,
      identity: this.#identity,
      disk: this.#disk,
      journal: this.journal,
      logDirectory: this.#logDirectory,
      secondaryLogDirs: this.#secondaries.size > 0 ? [...this.#secondaries.values()] : undefined,
      ...this.#quorum.open(),
      close: () => Promise.resolve(),
      abandon: () => Promise.resolve(),
    }
  }
}

import { randomBytes } from 'node:crypto'
import * as fs from 'node:fs'
import { chmod, copyFile, mkdir, open, rm, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { assert, must, uuidFromBytes } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import {
  primaryDirectoryIdKey,
  storeSecondaryIds,
  writeIdentity,
} from '@trimaran/config/data-directory'
import {
  actAsOwner,
  createPrivateDirectory,
  findOwner,
  openUnredirected,
  type OwnerSession,
} from '@trimaran/config/directory-owner'
import { formatOffsets } from '@trimaran/log/directory/checkpoints'
import { cleanShutdownFileName, placementFileName } from '@trimaran/log/directory/file-names'
import { formatPlacementFile } from '@trimaran/log/placement-file'
import { watchPath } from '@trimaran/storage/watch-path'
import { NodeDisk } from '@trimaran/storage/node-disk'
import { quorumCheckpointFileName } from '@trimaran/storage/quorum-checkpoint-name'
import { LevelQuorumStore } from '@trimaran/storage/quorum-store/level-quorum-store'
import { loadLevel } from '@trimaran/storage/quorum-store/load-level'
import { syncDirectoryAsyncAt, syncDirectoryAt, syncHandle } from '@trimaran/storage/sync-directory'
import type { ImportPlan } from './import-plan.ts'
import { checkpointFileNames, filesToCopy } from './partition-directories.ts'
import { importedDirectoryId } from './quorum-log.ts'
import { fingerprintOf } from './source.ts'
import { findLeftovers, lockDirectoryName, targetRoots } from './targets.ts'
import type { LogDirAssignment } from './targets.ts'
import { markerFileName, ownDirectoryKey, writeMarker } from './unfinished-marker.ts'

/** Twice Node's default thread pool, so that a thread never waits for the event loop. */
const concurrentCopies = 8
/** Large enough that the round trips to the thread pool do not limit a streamed copy. */
const copyBufferBytes = 1024 * 1024

/**
 * Writes the node's directories, which stay marked as unfinished until everything is durable.
 * `onProgress` receives the number of bytes copied so far.
 */
export async function executeImport(
  plan: ImportPlan,
  onProgress: (copiedBytes: number) => void,
): Promise<void> {
  assert(plan.errors.length === 0, 'cannot execute a plan with errors')
  // The owner of the targets may be unable to read this installation.
  await loadLevel()
  const session = actAsOwner(targetRoots(plan.targets))
  try {
    await writeTargets(plan, session, onProgress)
  } finally {
    session?.end()
  }
}

/** Root writes as the owner of the targets, who may be unable to read Kafka's files. */
const readSource = <T>(session: OwnerSession | null, read: () => T): T =>
  session === null ? read() : session.asRoot(read)

async function writeTargets(
  plan: ImportPlan,
  session: OwnerSession | null,
  onProgress: (copiedBytes: number) => void,
): Promise<void> {
  const { source, targets } = plan
  const roots = targetRoots(targets)
  const first = must(roots[0], 'there is no log directory')
  for (const root of roots) createDurably(root)
  // Excludes a concurrent import. The kernel releases LevelDB's lock if the process is killed.
  const lockDirectory = join(first, lockDirectoryName)
  const lock = await watchPath(
    lockDirectory,
    LevelQuorumStore.open({ directory: lockDirectory, onFailure: () => {} }),
  )
  try {
    await removeDurably(findLeftovers(targets))
    for (const root of roots)
      writeMarker(root, new Map([[ownDirectoryKey, partitionDirectoryNames(plan, root)]]))
    await writeQuorumStore(plan)
    writeQuorumCheckpoint(first, plan)
    await copyPartitions(plan.placements, session, onProgress)
    for (const placement of plan.placements) writeCheckpoints(placement, plan.cleanShutdownMarker)
    if (readSource(session, () => fingerprintOf(source)) !== plan.fingerprint)
      throw new CliError("Kafka's files changed during the import. Check that it is stopped.")
    formatDirectories(plan)
    // The other directories' markers are removed first, so this one must list their partitions
    // too, in case the import is interrupted in between.
    writeMarker(
      first,
      new Map(
        roots.map(root => [
          root === first ? ownDirectoryKey : root,
          partitionDirectoryNames(plan, root),
        ]),
      ),
    )
    // A node cannot start without its first directory, so that one is released last.
    for (const root of roots.toReversed()) {
      fs.rmSync(join(root, markerFileName))
      syncDirectoryAt(root)
    }
  } finally {
    await watchPath(lockDirectory, lock.close())
  }
}

const partitionDirectoryNames = ({ placements }: ImportPlan, root: string): string[] =>
  placements.find(({ path }) => path === root)?.partitionDirectories.map(({ name }) => name) ?? []

/**
 * Removes the files of an interrupted import. They must not reappear after a crash, because the new
 * markers may not list them.
 */
async function removeDurably(paths: readonly string[]): Promise<void> {
  for (const path of paths) await rm(path, { recursive: true, maxRetries: 10 })
  for (const parent of new Set(paths.map(path => dirname(path)))) syncDirectoryAt(parent)
}

/** A new directory is private, because it will hold records or SCRAM credentials. */
function createDurably(directory: string): void {
  const outermost = createPrivateDirectory(directory)
  if (outermost === undefined) return
  for (let path = directory; path.length >= outermost.length; path = dirname(path))
    syncDirectoryAt(dirname(path))
}

async function writeQuorumStore({ targets, quorumWrites }: ImportPlan): Promise<void> {
  const directory = targets.metadataDirectory
  createDurably(directory)
  const failure = Promise.withResolvers<never>()
  const store = await watchPath(
    directory,
    LevelQuorumStore.open({ directory, onFailure: failure.reject }),
  )
  const writes = quorumWrites.map(write => new Promise<void>(done => store.write(write, done)))
  const written = Promise.race([Promise.all(writes), failure.promise])
  await watchPath(
    directory,
    written.finally(() => store.close()),
  )
  syncDirectoryAt(directory)
}

/** Lets the node detect the loss of its quorum store, even before its first start. */
function writeQuorumCheckpoint(root: string, { source, quorumCheckpoint }: ImportPlan): void {
  const directoryId = importedDirectoryId(source.clusterId, source.nodeId)
  const text = `${JSON.stringify({ version: 0, directoryId, ...quorumCheckpoint })}\n`
  new NodeDisk(root).writeFileAtomic(quorumCheckpointFileName, Buffer.from(text))
}

async function copyPartitions(
  placements: readonly LogDirAssignment[],
  session: OwnerSession | null,
  onProgress: (copiedBytes: number) => void,
): Promise<void> {
  // Copy the largest partitions first. They were assigned to directories in the same order, so
  // consecutive partitions are on different disks.
  const partitionDirectories = placements
    .flatMap(target =>
      target.partitionDirectories.map(each => ({ ...each, to: join(target.path, each.name) })),
    )
    .toSorted((a, b) => b.sizeBytes - a.sizeBytes)
  // The target may be an existing directory that other users can enter.
  await forEachConcurrently(partitionDirectories.values(), ({ to }) => mkdir(to, 0o770))
  function* files(): Generator<[from: string, to: string]> {
    for (const { path, to } of partitionDirectories)
      for (const name of filesToCopy(path)) yield [join(path, name), join(to, name)]
  }
  let copiedBytes = 0
  const finish = async (to: string): Promise<void> => {
    const sizeBytes = await makeDurable(to)
    onProgress((copiedBytes += sizeBytes))
  }
  const denied: [from: string, to: string][] = []
  const all = session === null ? files() : session.asRoot(() => [...files()]).values()
  await forEachConcurrently(all, async ([from, to]) => {
    try {
      // A clone if possible, but no hard link, through which later writes would change the source.
      await copyFile(from, to, fs.constants.COPYFILE_EXCL | fs.constants.COPYFILE_FICLONE)
    } catch (error) {
      if (session === null || (error as NodeJS.ErrnoException).code !== 'EACCES') throw error
      denied.push([from, to])
      return
    }
    await finish(to)
  })
  // One at a time, because a concurrent write would also run as root.
  for (const [from, to] of denied) {
    const { fd, mode } = readSource(session, () => openKafkaFile(from))
    await pipeline(
      fs.createReadStream(from, { fd, highWaterMark: copyBufferBytes }),
      fs.createWriteStream(to, { flags: 'wx', mode }),
    )
    await finish(to)
  }
  await forEachConcurrently(partitionDirectories.values(), ({ to }) => syncDirectoryAsyncAt(to))
}

/** After a failure it waits for the running actions, which must not outlive the lock. */
async function forEachConcurrently<T>(
  items: IterableIterator<T>,
  action: (item: T) => Promise<void>,
): Promise<void> {
  const failures: unknown[] = []
  const work = async (): Promise<void> => {
    for (const item of items) {
      if (failures.length > 0) return
      await action(item)
    }
  }
  await Promise.all(
    Array.from({ length: concurrentCopies }, () => work().catch(error => failures.push(error))),
  )
  if (failures.length > 0) throw failures[0]
}

/** Opens a file in a partition directory as root, unless a link could expose a private file. */
function openKafkaFile(path: string): { readonly fd: number; readonly mode: number } {
  const kafkaUser = findOwner(dirname(dirname(path)))
  const { fd, stats } = openUnredirected(path)
  if (kafkaUser === null || stats.uid === kafkaUser.uid) return { fd, mode: stats.mode }
  fs.closeSync(fd)
  throw new CliError(
    `${path} does not belong to Kafka's user (${kafkaUser.uid}). Check that it is not a link, and change its owner.`,
  )
}

/** Returns the size of a copied file. */
async function makeDurable(to: string): Promise<number> {
  const { mode, size } = await stat(to)
  // The copy has the mode of the source, which may have been write-protected.
  if ((mode & fs.constants.S_IWUSR) === 0) await chmod(to, mode | fs.constants.S_IWUSR)
  const handle = await open(to, 'r+')
  await syncHandle(handle).finally(() => handle.close())
  return size
}

/** Each write also syncs the directory, and with it the entries of the partition directories. */
function writeCheckpoints(
  { path, partitionDirectories }: LogDirAssignment,
  cleanShutdown: Uint8Array | null,
): void {
  const disk = new NodeDisk(path)
  for (const file of checkpointFileNames) {
    const entries = partitionDirectories.flatMap(({ topicName, partition, checkpoints }) => {
      const offset = checkpoints.get(file)
      return offset === undefined ? [] : [{ topicName, partition, offset }]
    })
    disk.writeFileAtomic(file, formatOffsets(entries))
  }
  if (cleanShutdown !== null) disk.writeFileAtomic(cleanShutdownFileName, cleanShutdown)
}

/**
 * Writes each directory's identity file and, if there are several, the placement file. Without the
 * placement file, the node's first start would mistake an unmounted volume for a new one.
 */
function formatDirectories({ source, placements, configuredLogDirs }: ImportPlan): void {
  const primary = { ...source, directoryId: importedDirectoryId(source.clusterId, source.nodeId) }
  const all = placements.map((placement, index) => ({
    ...placement,
    id: index === 0 ? primary.directoryId : uuidFromBytes(randomBytes(16)),
  }))
  const [first, secondaries] = [must(all[0], 'there is no log directory').path, all.slice(1)]
  if (secondaries.length === 0) return writeIdentity(first, primary, [])
  for (const { path, id } of secondaries)
    writeIdentity(path, { ...primary, directoryId: id }, [
      `${primaryDirectoryIdKey}=${primary.directoryId}`,
    ])
  const content = formatPlacementFile({
    directories: all.map(({ id, path }, index) => ({
      id,
      path: configuredLogDirs[index] ?? path,
      hasFailed: false,
    })),
    replicas: all.flatMap(({ id, partitionDirectories }) =>
      partitionDirectories.map(({ topicId, partition }) => ({
        topicId: must(topicId, 'an imported partition has no topic ID'),
        partition,
        directoryId: id,
        targetId: null,
        copyId: null,
      })),
    ),
  })
  new NodeDisk(first).writeFileAtomic(placementFileName, content)
  storeSecondaryIds(
    first,
    primary,
    secondaries.map(({ id }) => id),
  )
}

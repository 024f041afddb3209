/**
 * Compares the recorded directory of each replica (its placement) with the partition directories
 * found at startup.
 */
import { type BrokerEpoch, ClusterError, must, partitionKey, type TopicId } from '@trimaran/common'
import type { LogIdentity } from '../directory/context.ts'
import { renameForRemoval } from '../directory/directory-entries.ts'
import { parseFutureDirectoryName } from '../directory/file-names.ts'
import type { LogDirectory } from '../directory/log-directory.ts'
import type { LogDir } from './log-dir.ts'
import type { Placement, Placements } from './placements.ts'

interface Copy {
  readonly dir: LogDir
  readonly log: LogIdentity & { readonly directory: string }
}

/**
 * Leaves each replica with at most one serving copy, and marks those that may have lost records.
 * `brokerEpoch` is that of the previous process, according to the primary directory.
 * @throws ClusterError WRONG_DIRECTORY if it is unknown which of two copies is current
 */
export function reconcile(
  dirs: readonly LogDir[],
  placements: Placements,
  brokerEpoch: BrokerEpoch,
): void {
  // The placement file of a restored primary directory lacks the later moves.
  const isFileOutdated = dirs[0]?.isRestored === true
  // The directory was offline for a while, has failed, or was restored from a backup.
  const isStale = ({ logs, hasFailedBefore }: LogDir): boolean =>
    logs !== null && (isFileOutdated || hasFailedBefore || logs.completeBrokerEpoch !== brokerEpoch)
  const markPossibleDataLoss = (): void => {
    for (const each of placements.all())
      if (each.dir && isStale(each.dir)) each.mayHaveLostRecords = true
  }
  markPossibleDataLoss()
  const found = dirs.flatMap(dir =>
    [...(dir.logs?.logs() ?? []), ...(dir.logs?.corruptLogs() ?? [])].map(log => ({ dir, log })),
  )
  const byReplica = Map.groupBy(found, ({ log }) => partitionKey(log.topicId, log.partition))
  for (const copies of byReplica.values()) {
    if (isFileOutdated) preferLongestCopy(copies, placements)
    resolveCopies(copies, placements)
  }
  // Again, for the replicas that had no placement.
  markPossibleDataLoss()
  const topicIds = new Map(found.map(({ log }) => [log.topicName, log.topicId]))
  for (const dir of dirs)
    dir.runIfOnline(logs => {
      resolveLosses(dir, logs, placements, topicIds)
      removeFutureDirectories(logs, placements)
      // Once `copyId` is cleared, a copy that a power loss brings back would not be recognized.
      if (placements.all().some(({ copyId }) => copyId === dir.id))
        logs.context.disk.queueDirectorySync(dir.path)
    })
  for (const placement of placements.all()) {
    const logs = placement.dir?.logs
    const copyDir = dirs.find(({ id }) => id === placement.copyId)
    if (logs && copyDir?.logs !== null) placement.copyId = null
  }
}

function resolveCopies(copies: readonly Copy[], placements: Placements): void {
  const first = must(copies[0], 'a replica was found without a copy')
  const { topicId, partition } = first.log
  const placement = placements.get(topicId, partition)
  // The offline copy may be newer, so other copies are neither served nor removed.
  if (placement?.dir?.logs === null) return
  if (placement !== undefined && copies.some(({ dir }) => dir === placement.dir)) {
    for (const copy of copies) if (copy.dir !== placement.dir) removeDuplicate(copy, placement)
    return
  }
  if (placement === undefined && placements.removalOf(topicId) === 'delete') {
    // A recovery of the quorum may have revived the topic, so only the metadata can delete a copy.
    const longest = longestOf(copies)
    const kept = placements.add(topicId, partition, longest.dir)
    kept.mayHaveLostRecords = true
    for (const copy of copies) if (copy !== longest) removeDuplicate(copy, kept)
    return
  }
  const isInPlacementFile = ({ dir }: Copy): boolean => placements.storedDirectoryIds.has(dir.id)
  if (copies.length > 1 && placement === undefined && copies.every(isInPlacementFile)) {
    // The replica was removed during a move, or while one of these directories was offline.
    const unlisted = placements.add(topicId, partition, first.dir)
    unlisted.mayHaveLostRecords = true
    for (const copy of copies) removeDuplicate(copy, unlisted)
    return
  }
  if (copies.length > 1)
    throw new ClusterError(
      'WRONG_DIRECTORY',
      `${copies.map(({ log }) => log.directory).join(' and ')} hold the same partition; ` +
        'keep the newest copy and move the others out of log.dirs',
    )
  if (placement === undefined) return void placements.add(topicId, partition, first.dir)
  // A copy left by an interrupted move may be far out of date, but an election would treat it as
  // complete.
  if (placement.isDiskLost && placement.copyId === first.dir.id)
    return removeDuplicate(first, placement)
  serveRediscovered(first, placement, placements)
}

/**
 * A corrupt copy counts with the offset that it had reached, because serving a shorter one would
 * hide the loss and reuse offsets. After a crash, an unreadable copy can have any length.
 */
function endOffsetOf({ dir: { logs }, log: { topicId, partition } }: Copy): number {
  const corrupt = logs?.corruptLog(topicId, partition)
  if (corrupt === undefined) return logs?.log(topicId, partition)?.logEndOffset ?? -1
  const isKnown = corrupt.readableState.gaps !== null || logs?.wasCleanShutdown === true
  return isKnown ? corrupt.previousEndOffset : Infinity
}

const isOpen = ({ dir, log }: Copy): boolean =>
  dir.logs?.log(log.topicId, log.partition) !== undefined

/** A tie goes to the first copy that is not corrupt. */
const longestOf = (copies: readonly Copy[]): Copy =>
  [...copies.filter(isOpen), ...copies].reduce((a, b) => (endOffsetOf(b) > endOffsetOf(a) ? b : a))

function preferLongestCopy(copies: readonly Copy[], placements: Placements): void {
  const { topicId, partition } = must(copies[0], 'a replica was found without a copy').log
  const placement = placements.get(topicId, partition)
  if (!placement?.dir?.logs) return
  const longest = longestOf([...copies.filter(({ dir }) => dir === placement.dir), ...copies])
  if (longest.dir !== placement.dir) serveRediscovered(longest, placement, placements)
}

function serveRediscovered({ dir, log }: Copy, placement: Placement, placements: Placements): void {
  dir.logs?.context.logEvent('warn', 'partition directory found in another log directory', {
    path: log.directory,
    expectedIn: placement.dir?.path ?? `the replaced directory ${placement.directoryId}`,
  })
  placement.mayHaveLostRecords = true
  placement.isRediscovered = true
  placements.serveFrom(placement, dir)
  if (!placement.isDiskLost) placements.commit(placement)
}

/** True if the replica's serving copy is open and has lost at most what a power loss explains. */
function isIntact({ dir, topicId, partition, mayHaveLostRecords }: Placement): boolean {
  const log = dir?.logs?.log(topicId, partition)
  if (log === undefined || mayHaveLostRecords || dir?.logs?.missingPrefixes.get(log)?.isNew)
    return false
  return dir?.logs?.lossOf(log)?.isUnsyncedTailLoss !== false
}

function removeDuplicate({ dir, log }: Copy, placement: Placement): void {
  const { topicId, partition } = log
  dir.runIfOnline(logs => {
    if (placement.copyId === dir.id && isIntact(placement)) logs.delete(topicId, partition)
    else logs.quarantine(topicId, partition, 'replaced')
  })
}

/** Clears a directory's recorded data loss for replicas that are complete in another directory. */
function resolveLosses(
  dir: LogDir,
  logs: LogDirectory,
  placements: Placements,
  topicIds: ReadonlyMap<string, TopicId>,
): void {
  for (const loss of Array.from(logs.losses())) {
    const { partition, topicName } = loss
    // Checkpoints have no topic id.
    const topicId = loss.topicId ?? topicIds.get(topicName)
    if (topicId === undefined) continue
    const placement = placements.get(topicId, partition) ?? placements.add(topicId, partition, dir)
    if (placement.dir === dir) continue
    const log = placement.dir?.logs?.log(topicId, partition)
    // The target of an uncommitted move lists offsets that it never acknowledged.
    const wasTarget = placement.copyId === dir.id && !placement.isDiskLost && log !== undefined
    const isComplete = (log?.logEndOffset ?? 0) >= loss.previousEndOffset
    if (!placement.mayHaveLostRecords || wasTarget || isComplete) logs.acceptLoss(loss)
  }
}

/**
 * Deletes the partial copies left by interrupted moves. A copy is quarantined instead if it may be
 * all that is left of the replica.
 */
function removeFutureDirectories({ context }: LogDirectory, placements: Placements): void {
  for (const name of context.disk.list(context.directory)) {
    const log = parseFutureDirectoryName(name)
    if (log === null) continue
    const placement = placements.get(log.topicId, log.partition)
    if (placement?.dir?.logs === null) continue
    const path = `${context.directory}/${name}`
    if (placement !== undefined && isIntact(placement))
      context.removeDirectory(renameForRemoval(context, path, log, 'delete'))
    else renameForRemoval(context, path, log, 'replaced')
  }
}

/**
 * Closes a secured node's existing directories to other local users, who could otherwise bypass
 * authentication and ACLs by reading the files. Volumes and the data of releases up to 0.7.0 are
 * usually open to everyone. Group permissions stay, because Kubernetes' fsGroup and OpenShift's
 * arbitrary user IDs depend on them.
 */
import { promises as fs } from 'node:fs'
import { join } from 'node:path'
import type { LogEvent } from '@trimaran/common'
import { metadataFileName } from '@trimaran/log/directory/file-names'
import { isWindows } from '@trimaran/runtime/platform/system'

const othersBits = 0o007
/** Marks a directory that all users share, such as /tmp. */
const stickyBit = 0o1000
/** What a node keeps in a log or metadata directory, besides the partitions that are in use. */
const ownDirectoryName =
  /^(?:events|quorum|level|replacing|before-\d.*|\.lock|.+-\d+\..+-(?:delete|stray|future))$/

/** Runs one file system call. It may give up on a hung disk by rejecting. */
type RunCall = <T>(call: () => Promise<T>) => Promise<T>

/**
 * Removes the access of others from the directory. If the directory is shared or cannot be changed,
 * this closes the node's subdirectories instead. What stays open is logged, because stored data
 * must never prevent startup.
 */
export async function closeToOtherUsers(
  directory: string,
  logEvent: LogEvent,
  run: RunCall = call => call(),
): Promise<void> {
  // Windows has access control lists instead of modes. An existing one is the operator's choice.
  if (isWindows()) return
  const { mode } = await run(() => fs.stat(directory))
  if ((mode & othersBits) === 0) return
  const { own, hasForeign } = await listSubdirectories(directory, run)
  const isShared = (mode & stickyBit) !== 0 || hasForeign
  if (!isShared && (await run(() => close(directory))) === null)
    return logEvent('info', 'directory closed to other users', { path: directory })
  const reasons: string[] = []
  for (const path of own) {
    const reason = await run(() => close(path))
    if (reason !== null) reasons.push(reason)
  }
  if (reasons.length === 0) return
  logEvent('warn', "other users of this machine may be able to read the node's data", {
    path: directory,
    reason: reasons[0],
    hint: 'as its owner, run chmod o-rwx on the directory, or mount it with such a mode',
  })
}

async function listSubdirectories(
  directory: string,
  run: RunCall,
): Promise<{ readonly own: readonly string[]; readonly hasForeign: boolean }> {
  const entries = await run(() => fs.readdir(directory, { withFileTypes: true }))
  // The root of a file system has lost+found.
  const names = entries
    .filter(entry => entry.isDirectory() && entry.name !== 'lost+found')
    .map(({ name }) => name)
  const own: string[] = []
  for (const name of names) {
    const path = join(directory, name)
    if (ownDirectoryName.test(name) || (await run(() => isPartition(path)))) own.push(path)
  }
  return { own, hasForeign: own.length < names.length }
}

const isPartition = (path: string): Promise<boolean> =>
  fs.access(join(path, metadataFileName)).then(
    () => true,
    () => false,
  )

/** Returns null if the path is now closed, and otherwise the reason why it is not. */
async function close(path: string): Promise<string | null> {
  try {
    const { mode } = await fs.stat(path)
    if ((mode & othersBits) === 0) return null
    await fs.chmod(path, mode & 0o7777 & ~othersBits)
    // Some mounts, such as those of SMB shares, accept the call and keep their fixed mode.
    const isClosed = ((await fs.stat(path)).mode & othersBits) === 0
    return isClosed ? null : `the file system keeps the mode of ${path} fixed`
  } catch (error) {
    return (error as Error).message
  }
}

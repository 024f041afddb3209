/** Takes ownership of the container's data directories, and drops root privileges. */
import { accessSync, closeSync, constants, existsSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import {
  chownDirectory,
  nearestExisting,
  openUnredirected,
  type Owner,
} from '@trimaran/config/directory-owner'
import type { ConfigNotice } from '@trimaran/config/notices'

/** The image's user, which takes ownership of root-owned directories. */
export const containerUser: Owner = { uid: 1001, gid: 1001 }

const ownerOf = (directory: string): Owner => {
  const { uid, gid } = statSync(nearestExisting(directory))
  return { uid, gid }
}

/** A link in the volume must not decide which user the container becomes. */
function verifiedOwnerOf(directory: string): Owner {
  const { fd, stats } = openUnredirected(nearestExisting(directory), constants.O_DIRECTORY)
  closeSync(fd)
  return stats.uid === 0 ? containerUser : { uid: stats.uid, gid: stats.gid }
}

/**
 * Chooses the node's user if the container starts as root: the owner of the data directory, or the
 * image's user if that owner is root. Root-owned directories, such as new volumes, are chowned to
 * this user, together with any node data in them.
 */
export function takeOwnership(directories: readonly string[]): Owner {
  const [data = '/'] = directories
  const owner = ownerOf(resolve(data)).uid === 0 ? containerUser : verifiedOwnerOf(resolve(data))
  for (const directory of directories) chownIfRootOwned(resolve(directory), owner)
  return owner
}

function chownIfRootOwned(directory: string, owner: Owner): void {
  if (ownerOf(directory).uid !== 0) return
  chownDirectory(directory, owner, { recursive: existsSync(join(directory, 'meta.properties')) })
}

/**
 * Chowns the log directories after the first, and returns warnings. A failed or read-only one must
 * not prevent the start, because the node can serve the others.
 */
export function takeSecondaryOwnership(paths: readonly string[], owner: Owner): ConfigNotice[] {
  return paths.flatMap(path => {
    try {
      chownIfRootOwned(path, owner)
      return []
    } catch (err) {
      if ((err as NodeJS.ErrnoException).syscall === undefined) throw err
      const fields = { path, reason: (err as Error).message }
      return { level: 'warn', message: 'cannot take ownership of a log directory', fields } as const
    }
  })
}

/** Chowns the directories to the node's user and permanently drops root privileges. */
export function dropPrivileges(
  directories: readonly string[],
  secondaryLogDirs: readonly string[] = [],
): ConfigNotice[] {
  try {
    const { uid, gid } = takeOwnership(directories)
    const notices = takeSecondaryOwnership(secondaryLogDirs, { uid, gid })
    process.setgroups?.([gid])
    process.setgid?.(gid)
    process.setuid?.(uid)
    return notices
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') throw error
    throw new CliError(
      `the container runs as root but lacks the capability to switch to the node's user (${(error as Error).message}); ` +
        `add \`user: "${containerUser.uid}"\`, or remove \`cap_drop:\``,
    )
  }
}

/** Throws an error with a suggested fix if the node cannot write to one of the directories. */
export function requireWriteAccess(
  directories: readonly string[],
  access: (path: string, mode: number) => void = accessSync,
  isPod = process.env['KUBERNETES_SERVICE_HOST'] !== undefined,
): void {
  for (const directory of directories) {
    const ancestor = nearestExisting(resolve(directory))
    try {
      access(ancestor, constants.W_OK | constants.X_OK)
    } catch (error) {
      const { uid, gid, mode } = statSync(ancestor)
      const processUid = process.getuid?.() ?? uid
      const isReadOnly = (error as NodeJS.ErrnoException).code === 'EROFS'
      const advice = isPod
        ? `set \`fsGroup: ${containerUser.gid}\` in the pod's securityContext`
        : 'omit `user:` so that the container can take ownership of its volume'
      throw new CliError(
        isReadOnly
          ? `${directory} is read-only; mount a writable volume there`
          : `user ${processUid} cannot write to ${ancestor}, which belongs to ${uid}:${gid} with mode ${(mode & 0o777).toString(8)}; ` +
              `${advice}, or run \`chown -R ${processUid}\` on the volume`,
      )
    }
  }
}

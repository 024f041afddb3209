import {
  accessSync,
  chownSync,
  constants,
  existsSync,
  lchownSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  statSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { CliError } from '@trimaran/common/tool'

export interface Owner {
  readonly uid: number
  readonly gid: number
}

/** The image's user, which gets directories that belong to root. */
export const imageOwner: Owner = { uid: 1001, gid: 1001 }

/** Returns the directory itself, or the nearest one above it that exists. */
const existing = (directory: string): string =>
  existsSync(directory) ? directory : existing(dirname(directory))

const ownerOf = (directory: string): Owner => {
  const { uid, gid } = statSync(existing(directory))
  return { uid, gid }
}

/**
 * Chooses the user that the node runs as if the container starts as root: the owner of the data directory, or the
 * image's user if that is root. Directories of root, as the engine makes them for new volumes, are given to this user,
 * with the data of this node in them.
 */
export function takeOver(directories: readonly string[]): Owner {
  const [data = '/'] = directories
  const found = ownerOf(resolve(data))
  const owner = found.uid === 0 ? imageOwner : found
  for (const directory of directories) give(resolve(directory), owner)
  return owner
}

function give(directory: string, owner: Owner): void {
  const above = existing(directory)
  // Leave directories of other users alone: a link there could lead anywhere.
  if (statSync(above).uid !== 0 || realpathSync(above) !== above) return
  if (above !== directory) {
    const first = mkdirSync(directory, { recursive: true }) ?? directory
    for (let made = directory; made.length >= first.length; made = dirname(made))
      chownSync(made, owner.uid, owner.gid)
    return
  }
  const isOurs = existsSync(join(directory, 'meta.properties'))
  if (isOurs) {
    for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }))
      lchownSync(join(directory, name), owner.uid, owner.gid)
  }
  chownSync(directory, owner.uid, owner.gid)
}

/** Gives the directories to the node's user, and becomes that user for good: this process cannot be root again. */
export function stopBeingRoot(directories: readonly string[]): void {
  try {
    const { uid, gid } = takeOver(directories)
    process.setgroups?.([gid])
    process.setgid?.(gid)
    process.setuid?.(uid)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') throw error
    throw new CliError(
      `this container is root without the right to become the node's user (${(error as Error).message}); ` +
        `add \`user: "${imageOwner.uid}"\`, or take \`cap_drop:\` away`,
    )
  }
}

/** Throws an error that says what to do if the node cannot write to one of the directories. */
export function requireRights(
  directories: readonly string[],
  access: (path: string, mode: number) => void = accessSync,
  isPod = process.env['KUBERNETES_SERVICE_HOST'] !== undefined,
): void {
  for (const directory of directories) {
    const above = existing(resolve(directory))
    try {
      access(above, constants.W_OK | constants.X_OK)
    } catch (error) {
      const { uid, gid, mode } = statSync(above)
      const own = process.getuid?.() ?? uid
      const isReadOnly = (error as NodeJS.ErrnoException).code === 'EROFS'
      const advice = isPod
        ? `set \`fsGroup: ${imageOwner.gid}\` in the pod's securityContext`
        : 'leave `user:` out, and the container gives its volume to itself'
      throw new CliError(
        isReadOnly
          ? `${directory} is read-only here; mount a volume there that can be written`
          : `user ${own} cannot write to ${above}, which belongs to ${uid}:${gid} with mode ${(mode & 0o777).toString(8)}; ` +
              `${advice}, or say \`chown -R ${own}\` where the volume is`,
      )
    }
  }
}

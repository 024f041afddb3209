/**
 * Protects commands that root runs on another user's directories. That user can replace any path
 * there with a symbolic link at any time, so checking a path first is not enough. Root therefore
 * writes with that user's permissions, and changes owners only through open directories.
 */
import * as fs from 'node:fs'
import { dirname, isAbsolute, join, relative, resolve } from 'node:path'
import { ClusterError } from '@trimaran/common'

export { createPrivateDirectory } from '@trimaran/runtime/platform/private-files'

export interface Owner {
  readonly uid: number
  readonly gid: number
}

/** Returns the path or its nearest existing ancestor. */
export const nearestExisting = (path: string): string =>
  fs.existsSync(path) ? path : nearestExisting(dirname(path))

/** Linux's limit. A longer chain is a loop, on which any later access fails. */
const linksMax = 40

/**
 * Resolves the path one component at a time, because `lstat` would follow a link in an intermediate
 * directory without revealing who controls it. Only the first of the `owners` is reliable, since
 * that user can change everything after it.
 */
function tracePath(path: string): {
  /** The users other than root who own a component, from the outside in. */
  readonly owners: readonly Owner[]
  /** Null if one of those users controls a link on the way. */
  readonly realPath: string | null
} {
  const remaining = (isAbsolute(path) ? path : `${process.cwd()}/${path}`).split('/')
  const owners: Owner[] = []
  let current = '/'
  let hasUserLink = false
  for (let linkCount = 0; remaining.length > 0 && linkCount <= linksMax;) {
    const next = join(current, remaining.shift() ?? '')
    const stats = fs.lstatSync(next, { throwIfNoEntry: false })
    if (stats !== undefined && stats.uid !== 0) owners.push({ uid: stats.uid, gid: stats.gid })
    if (stats?.isSymbolicLink() !== true) {
      current = next
      continue
    }
    linkCount++
    hasUserLink ||= owners.length > 0
    const target = fs.readlinkSync(next)
    remaining.unshift(...target.split('/'))
    if (isAbsolute(target)) current = '/'
  }
  return { owners, realPath: hasUserLink ? null : current }
}

/**
 * Returns the user other than root who owns the path or, failing that, a directory or link that
 * leads to it. Returns null if there is none, or if this process is not root. Another user may have
 * redirected the path, so act on the result only through `openUnredirected`.
 */
export function findOwner(path: string): Owner | null {
  return process.geteuid?.() === 0 ? (tracePath(path).owners.at(-1) ?? null) : null
}

const redirectionError = (path: string, other: Owner, ownerUid: number): ClusterError =>
  new ClusterError(
    'BAD_CONFIG',
    `root does not access ${path} for user ${ownerUid}, because user ${other.uid} can redirect that path; check its links and owners, or run the command as the node's user`,
  )

/** Linux resolves a path in here to the open directory, even if that has been renamed. */
const descriptorsPath = '/proc/self/fd'

/**
 * Opens a file or directory as root. `isShared` is true if someone besides its owner controls the
 * path, as for a bind mount in a home directory. Only the descriptor is safe to use then.
 * @throws ClusterError BAD_CONFIG if that user may have redirected the path
 */
export function openUnredirected(
  path: string,
  flags = 0,
): { readonly fd: number; readonly stats: fs.Stats; readonly isShared: boolean } {
  const fd = fs.openSync(path, fs.constants.O_RDONLY | flags)
  try {
    const stats = fs.fstatSync(fd)
    const { owners, realPath } = tracePath(path)
    const other = owners.find(({ uid }) => uid !== stats.uid)
    if (other === undefined) return { fd, stats, isShared: false }
    if (!fs.existsSync(descriptorsPath) || fs.readlinkSync(`${descriptorsPath}/${fd}`) !== realPath)
      throw redirectionError(path, other, stats.uid)
    return { fd, stats, isShared: true }
  } catch (error) {
    fs.closeSync(fd)
    throw error
  }
}

function withOpenDirectory(path: string, flags: number, action: (pinned: string) => void): void {
  const fd = fs.openSync(path, fs.constants.O_RDONLY | fs.constants.O_DIRECTORY | flags)
  try {
    action(`${descriptorsPath}/${fd}`)
  } finally {
    fs.closeSync(fd)
  }
}

/**
 * Creates the directory if necessary, and chowns it. Does nothing if its path contains a link, if a
 * third user owns it, or on a system without /proc.
 */
export function chownDirectory(path: string, owner: Owner, { recursive = false } = {}): void {
  if (!fs.existsSync(descriptorsPath)) return
  const directory = resolve(path)
  const existing = nearestExisting(directory)
  withOpenDirectory(existing, 0, pinned => {
    const { uid } = fs.statSync(pinned)
    if ((uid !== 0 && uid !== owner.uid) || fs.readlinkSync(pinned) !== existing) return
    if (existing !== directory) {
      createOwned(pinned, relative(existing, directory).split('/'), owner)
      return
    }
    if (recursive) chownContents(pinned, owner)
    if (uid === 0) fs.chownSync(pinned, owner.uid, owner.gid)
  })
}

function createOwned(pinned: string, [name, ...rest]: readonly string[], owner: Owner): void {
  if (name === undefined) return
  // The last directory will hold the node's data.
  fs.mkdirSync(join(pinned, name), { mode: rest.length === 0 ? 0o700 : 0o777 })
  withOpenDirectory(join(pinned, name), fs.constants.O_NOFOLLOW, created => {
    createOwned(created, rest, owner)
    fs.chownSync(created, owner.uid, owner.gid)
  })
}

function chownContents(pinned: string, owner: Owner): void {
  for (const entry of fs.readdirSync(pinned, { withFileTypes: true })) {
    const path = join(pinned, entry.name)
    if (entry.isDirectory())
      withOpenDirectory(path, fs.constants.O_NOFOLLOW, child => chownContents(child, owner))
    fs.lchownSync(path, owner.uid, owner.gid)
  }
}

/** Changes the effective user of all threads, and returns the function that restores root. */
function switchUser({ uid, gid }: Owner): () => void {
  const [rootGid, rootGroups] = [process.getegid?.() ?? 0, process.getgroups?.() ?? []]
  try {
    try {
      initGroups(uid, gid)
    } catch {
      // The user has no account on this system, and therefore no other groups.
      process.setgroups?.([gid])
    }
    process.setegid?.(gid)
    process.seteuid?.(uid)
  } catch (cause) {
    const message = `cannot switch to user ${uid}, who owns the node's directories (${(cause as Error).message}); run the command as that user`
    throw new ClusterError('BAD_CONFIG', message, { cause })
  }
  return () => {
    process.seteuid?.(0)
    process.setegid?.(rootGid)
    process.setgroups?.(rootGroups)
  }
}

/** Node's type declarations omit this function. */
const initGroups = (uid: number, gid: number): void =>
  (process as unknown as { initgroups(uid: number, gid: number): void }).initgroups(uid, gid)

/** `access` would test the permissions of the real user, who is still root. */
function canEnter(directory: string): boolean {
  try {
    fs.statSync(`${directory}/.`)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') return false
    throw error
  }
}

export interface OwnerSession {
  /** Runs synchronous work as root. No other file operation may be in progress. */
  asRoot<T>(action: () => T): T
  end(): void
}

/**
 * Switches to the owner of the directories until `end` is called, after giving that user any that
 * belong to root. Returns null if no switch is needed.
 * @throws ClusterError BAD_CONFIG if that user cannot access one of them, or another user could
 * redirect the writes
 */
export function actAsOwner(directories: readonly string[]): OwnerSession | null {
  if (process.geteuid?.() !== 0) return null
  const traces = directories.map(directory => ({ directory, ...tracePath(directory) }))
  const owner = traces.find(({ owners }) => owners.length > 0)?.owners.at(-1)
  if (owner === undefined) return null
  for (const { directory, owners } of traces) {
    const other = owners.find(({ uid }) => uid !== owner.uid)
    if (other !== undefined) throw redirectionError(directory, other, owner.uid)
  }
  const existing = directories.map(directory => {
    const found = nearestExisting(resolve(directory))
    if (fs.statSync(found).uid === 0) chownDirectory(directory, owner)
    return found
  })
  let restoreRoot = switchUser(owner)
  const denied = existing.find(directory => !canEnter(directory))
  if (denied !== undefined) {
    restoreRoot()
    throw new ClusterError(
      'BAD_CONFIG',
      `root writes to ${denied} as user ${owner.uid}, who cannot access that path; run the command where that user can, such as in the node's container`,
    )
  }
  return {
    asRoot(action) {
      restoreRoot()
      try {
        return action()
      } finally {
        restoreRoot = switchUser(owner)
      }
    },
    end: () => restoreRoot(),
  }
}

/**
 * Gives the directory and its contents to `owner`, and runs `action` as that user. `action` gets a
 * path that works even if the user cannot access the ancestors, as on the host of a Docker volume.
 * @throws ClusterError BAD_CONFIG if the directory is, or links to, someone else's
 */
export async function runInOwnedDirectory<T>(
  directory: string,
  owner: Owner,
  action: (path: string) => Promise<T>,
): Promise<T> {
  chownDirectory(directory, owner, { recursive: true })
  const existing = nearestExisting(resolve(directory))
  const { fd, stats, isShared } = openUnredirected(existing, fs.constants.O_DIRECTORY)
  try {
    if (stats.uid !== owner.uid)
      throw new ClusterError(
        'BAD_CONFIG',
        `the node's user (${owner.uid}) does not own ${existing}; check any links in that path, or run \`chown -R ${owner.uid}\` on the directory`,
      )
    const restoreRoot = switchUser(owner)
    try {
      const pinned = join(`${descriptorsPath}/${fd}`, relative(existing, directory))
      return await action(!isShared && canEnter(existing) ? resolve(directory) : pinned)
    } finally {
      restoreRoot()
    }
  } finally {
    fs.closeSync(fd)
  }
}

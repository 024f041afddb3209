import { statSync, symlinkSync } from 'node:fs'
import { errorCodeOf, isWindows } from './system.ts'

/** Compares inodes, because links, mounts and case-insensitive names give a file several paths. */
export function isSameFile(first: string, second: string): boolean {
  if (first === second) return true
  try {
    const [a, b] = [statSync(first, { bigint: true }), statSync(second, { bigint: true })]
    // Some network file systems report inode 0 for every file.
    return a.ino !== 0n && a.ino === b.ino && a.dev === b.dev
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'EACCES', 'EPERM', 'ESRCH'].includes(errorCodeOf(error) ?? ''))
      return false
    throw error
  }
}

/** Returns false on Windows, where links need a privilege, and on file systems without them. */
export function trySymlink(target: string, path: string): boolean {
  if (isWindows()) return false
  try {
    symlinkSync(target, path)
    return true
  } catch (error) {
    if (['EPERM', 'ENOTSUP', 'ENOSYS'].includes(errorCodeOf(error) ?? '')) return false
    throw error
  }
}

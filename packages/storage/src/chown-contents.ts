import { lchownSync, readdirSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Changes the owner of everything below a directory. It never follows symbolic links, because root
 * runs it in directories that the node's user can write to. A recursive `readdir` follows them.
 */
export function chownContents(directory: string, uid: number, gid: number): void {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name)
    if (entry.isDirectory()) chownContents(path, uid, gid)
    lchownSync(path, uid, gid)
  }
}

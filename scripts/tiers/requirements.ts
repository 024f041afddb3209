/** A test declares what it needs with a tag, and is skipped on a machine that lacks it. */
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** The only reason for a skip that CI accepts. */
export const needsRoot = 'needs-root'

/** Windows requires administrator rights or Developer Mode. Wine ignores the call. */
function canCreateSymlinks(): boolean {
  if (process.platform !== 'win32') return true
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-symlink-'))
  try {
    symlinkSync(import.meta.filename, join(directory, 'link'))
    return existsSync(join(directory, 'link'))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EPERM') return false
    throw error
  } finally {
    rmSync(directory, { recursive: true })
  }
}

export function requirementTags(): { name: string; skip?: true }[] {
  const isMet = {
    [needsRoot]: process.getuid?.() === 0,
    'needs-linux': process.platform === 'linux',
    'needs-posix': process.platform !== 'win32',
    'needs-symlinks': canCreateSymlinks(),
  }
  // `skip: false` would override the skip of a test's other tag.
  return Object.entries(isMet).map(([name, met]) => (met ? { name } : { name, skip: true }))
}

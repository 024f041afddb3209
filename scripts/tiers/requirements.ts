/** A test declares what it needs with a tag, and is skipped on a machine that lacks it. */
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const isRoot = process.getuid?.() === 0
const hasReleaseFixtures = Boolean(process.env['TRIMARAN_RELEASED'])

/** CI accepts a skip only for what a hosted runner cannot provide. Returns null for any other. */
export function acceptedSkipReason(tags: readonly string[]): string | null {
  if (tags.includes('needs-root') && !isRoot) return 'needs root'
  if (tags.includes('needs-release-fixtures') && !hasReleaseFixtures)
    return 'needs the release fixtures of TRIMARAN_RELEASED'
  return null
}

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
    'needs-root': isRoot,
    'needs-release-fixtures': hasReleaseFixtures,
    'needs-linux': process.platform === 'linux',
    'needs-posix': process.platform !== 'win32',
    'needs-symlinks': canCreateSymlinks(),
  }
  // `skip: false` would override the skip of a test's other tag.
  return Object.entries(isMet).map(([name, met]) => (met ? { name } : { name, skip: true }))
}

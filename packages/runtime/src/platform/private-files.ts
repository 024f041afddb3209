/** Files and directories that only their owner can read. Windows ignores the mode that says so. */
import { closeSync, mkdirSync, openSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isWindows, windowsDirectory } from './system.ts'

/**
 * The owner, the system and the administrators, as in a user's profile. They are given by SID,
 * because their names are localized.
 */
const trustees = ['*S-1-3-4', '*S-1-5-18', '*S-1-5-32-544']
const timeoutMs = 10_000

/**
 * On Windows, replaces the permissions that a new file or directory has inherited. Call it before
 * writing secrets there. On other systems, create the path with mode 0600 or 0700.
 */
export function restrictToOwner(path: string): void {
  if (!isWindows()) return
  const rights = statSync(path).isDirectory() ? '(OI)(CI)F' : 'F'
  const grants = trustees.map(trustee => `${trustee}:${rights}`)
  const { spawnSync } = process.getBuiltinModule('node:child_process')
  const { status, error, stderr } = spawnSync(
    join(windowsDirectory(), 'System32', 'icacls.exe'),
    [path, '/inheritance:r', '/grant:r', ...grants],
    { encoding: 'utf8', timeout: timeoutMs, windowsHide: true },
  )
  if (status === 0) return
  // Some file systems, such as exFAT, have no permissions, and a cluster may still run on them.
  const reason = error?.message ?? stderr.trim()
  process.stderr.write(
    `warning: Other users may be able to read the secrets in ${path}, because its permissions could not be restricted: ${reason}\n`,
  )
}

/**
 * Creates the directory for its owner alone, unless it exists. The group is excluded too, because
 * all users share one on macOS. Missing ancestors get the usual mode, since others may need them.
 * Returns the outermost directory that was created, as `mkdirSync` does.
 */
export function createPrivateDirectory(
  path: string,
  calls: { readonly mkdirSync: typeof mkdirSync } = { mkdirSync },
): string | undefined {
  const parent = dirname(path)
  // On Windows, `mkdir` fails for the root of a drive even though it exists.
  const ancestor =
    parent === dirname(parent) ? undefined : calls.mkdirSync(parent, { recursive: true })
  const created = calls.mkdirSync(path, { recursive: true, mode: 0o700 })
  if (created !== undefined) restrictToOwner(path)
  return ancestor ?? created
}

export function writePrivateFile(path: string, content: string | Uint8Array, flag = 'w'): void {
  const descriptor = openSync(path, flag, 0o600)
  try {
    restrictToOwner(path)
    writeFileSync(descriptor, content)
  } finally {
    closeSync(descriptor)
  }
}

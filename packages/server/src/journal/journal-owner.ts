/**
 * The file that records which data directory an event journal belongs to, and the node's last
 * startup settings.
 */
import * as fs from 'node:fs/promises'
import { join } from 'node:path'
import { parseFileName } from '@trimaran/journal/file-format'
import { removePath, renamePath } from '@trimaran/runtime/platform/busy-files'
import type { StartRecord } from './journal.ts'
import { isMissing, journalDirectoryName, reserveFileName } from './read-files.ts'

export interface JournalOwner {
  readonly clusterId: string
  readonly directoryId: string
  readonly start: StartRecord | null
}

const ownerFileName = 'owner.json'

/**
 * Checks that the journal directory belongs to this data directory, and returns the record of the
 * previous start. If the data directory was emptied except for the journal, the events describe
 * other data or another cluster, and new events with lower metadata offsets would be skipped as
 * duplicates. The old files are then moved to the subdirectory `former`, replacing its content.
 */
export async function claimJournalDirectory(
  journalDirectory: string,
  { clusterId, directoryId }: Omit<JournalOwner, 'start'>,
): Promise<StartRecord | null> {
  const stored = await readOwner(journalDirectory)
  if (stored === null) return null
  if (stored.clusterId === clusterId && stored.directoryId === directoryId) {
    const { version, settings, derivedKeys } = stored.start ?? {}
    const isValid = typeof version === 'string' && typeof settings === 'object' && settings !== null
    return isValid
      ? { version, settings, ...(Array.isArray(derivedKeys) && { derivedKeys }) }
      : null
  }
  const isJournalFile = (name: string): boolean =>
    name === reserveFileName || parseFileName(name) !== null
  const names = (await fs.readdir(journalDirectory)).filter(isJournalFile)
  const previous = join(journalDirectory, 'former')
  await fs.mkdir(previous, { recursive: true })
  if (names.length > 0)
    for (const name of (await fs.readdir(previous)).filter(isJournalFile))
      await removePath(join(previous, name))
  for (const name of [...names, ownerFileName])
    await renamePath(join(journalDirectory, name), join(previous, name))
  return null
}

/** Returns the release that last started on this data. Those before 0.3.0 did not record it. */
export async function readLastRelease(dataDirectory: string): Promise<string | null> {
  const version = (await readOwner(join(dataDirectory, journalDirectoryName)))?.start?.version
  return typeof version === 'string' ? version : null
}

/** Returns null if the file is missing, or empty after a power loss. */
async function readOwner(journalDirectory: string): Promise<Partial<JournalOwner> | null> {
  try {
    return JSON.parse(
      await fs.readFile(join(journalDirectory, ownerFileName), 'utf8'),
    ) as Partial<JournalOwner> | null
  } catch (error) {
    if (error instanceof SyntaxError || isMissing(error)) return null
    throw error
  }
}

export async function writeOwner(journalDirectory: string, owner: JournalOwner): Promise<void> {
  const path = join(journalDirectory, ownerFileName)
  await fs.writeFile(`${path}.tmp`, `${JSON.stringify(owner)}\n`, { mode: 0o640 })
  await renamePath(`${path}.tmp`, path)
}

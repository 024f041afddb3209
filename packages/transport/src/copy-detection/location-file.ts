import { readFile, stat, utimes } from 'node:fs/promises'
import { join } from 'node:path'
import type { HostPort } from '@trimaran/common'
import { NodeDisk } from '@trimaran/storage/node-disk'
import type { LocationRecord } from './copy-guard.ts'
import { addressStates } from './messages.ts'

/**
 * The file that records the address at which the node last ran, so that a restored copy of its data
 * can be detected. It is in the metadata directory, so a node that is restored without that
 * directory does not count as a copy.
 */
const fileName = 'node-location.json'

/** Returns null if there is no file. Throws if it is unreadable or corrupt. */
export async function readLocation(metadataDirectory: string): Promise<LocationRecord | null> {
  const path = join(metadataDirectory, fileName)
  try {
    const record = JSON.parse(await readFile(path, 'utf8')) as LocationRecord
    if (!isWellFormed(record)) throw new TypeError('a field is missing or invalid')
    // Earlier releases store no generations.
    const generations = Array.from(record.lineage.generations ?? [], Number)
    return { ...record, lineage: { ...record.lineage, generations } }
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return null
    throw new Error(`cannot read ${path}: ${(cause as Error).message}`, { cause })
  }
}

type FileIdentity = Pick<LocationRecord, 'fileId' | 'fileChangedMs'>

/** LevelDB never replaces or writes its lock file. The result is empty if that cannot be read. */
export const readFileIdentity = (metadataDirectory: string): Promise<FileIdentity> =>
  stat(join(metadataDirectory, 'level', 'LOCK')).then(
    ({ ino, birthtimeMs, ctimeMs }) => ({
      fileId: `${ino} ${Math.floor(birthtimeMs)}`,
      // Windows lets a copy keep this time, and has stable file IDs.
      fileChangedMs: process.platform === 'win32' ? undefined : ctimeMs,
    }),
    () => ({}),
  )

const creationTimeOf = ({ fileId }: FileIdentity): string | undefined => fileId?.split(' ')[1]

/**
 * Some file systems assign new inode numbers at each mount. The status change time then identifies
 * the file, because no program can set it on a copy. It is not enough by itself, because `chown`
 * changes it too.
 */
export const isSameFile = async (
  metadataDirectory: string,
  a: FileIdentity,
  b: FileIdentity,
): Promise<boolean> =>
  a.fileId === b.fileId ||
  (a.fileChangedMs !== undefined &&
    a.fileChangedMs === b.fileChangedMs &&
    creationTimeOf(a) === creationTimeOf(b) &&
    (await hasOwnChangeTime(join(metadataDirectory, fileName))))

const probeTime = new Date('2000-01-01T00:00:00Z')

/**
 * Some mounts, such as SSHFS, report the modification time as the status change time, and a copy
 * can preserve that. If the probe fails, the files count as copied, which only suspends deletions.
 */
const hasOwnChangeTime = (path: string): Promise<boolean> =>
  utimes(path, probeTime, probeTime)
    .then(() => stat(path))
    .then(
      ({ ctimeMs, mtimeMs }) => ctimeMs > mtimeMs,
      () => false,
    )

export function writeLocation(metadataDirectory: string, record: LocationRecord): Promise<void> {
  const content = Buffer.from(`${JSON.stringify(record)}\n`)
  return new NodeDisk(metadataDirectory).writeFileAtomicAsync(fileName, content)
}

const isAddress = ({ host, port }: HostPort): boolean =>
  typeof host === 'string' && Number.isInteger(port)

const isWellFormed = ({ address, location, state, lineage, peers }: LocationRecord): boolean =>
  [address, ...peers].every(isAddress) &&
  addressStates.includes(state) &&
  Number.isSafeInteger(lineage.startCount) &&
  [location, lineage.origin, ...lineage.startIds].every(each => typeof each === 'string')

/**
 * Resets the data directory's start history (stored as `lineage`), the list of its process starts
 * by which peers detect a stale copy. After a quorum recovery the other nodes must accept this one,
 * even if it runs on a backup. `origin` identifies the new history.
 */
export async function resetStartHistory(metadataDirectory: string, origin: string): Promise<void> {
  // The next start reports an unreadable file, and replaces it.
  const record = await readLocation(metadataDirectory).catch(() => null)
  if (record === null) return
  await writeLocation(metadataDirectory, {
    ...record,
    fileId: undefined,
    lineage: { ...record.lineage, origin },
  })
}

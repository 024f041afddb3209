/**
 * Detects an outdated copy of a log directory. Each directory of a node stores its generation, a
 * counter that advances as the node writes, and the generations of the other directories. A
 * generation is durable in its own directory before any other records it, so no crash can leave a
 * directory behind what the others know of it.
 */
import { ClusterError, type DiskCalls, type Uuid } from '@trimaran/common'
import { formatCheckedJson, parseCheckedJson } from './checked-json.ts'

/** Not a hidden file, because a directory that was copied without it counts as outdated. */
export const generationFilePath = (directory: string): string =>
  `${directory}/directory-generations`

export interface GenerationFile {
  readonly directoryId: Uuid
  /** By directory id, including this directory's. */
  readonly generations: Readonly<Record<Uuid, number>>
  /** The content of the first directory's quorum checkpoint, which a restore would roll back. */
  readonly quorumCheckpoint: string | null
}

interface Directory {
  readonly id: Uuid
  readonly path: string
  readonly disk: Pick<DiskCalls, 'exists' | 'readFile'>
}

export interface OutdatedDirectory {
  readonly id: Uuid
  readonly path: string
  /** The directory that has recorded the latest generation, and its quorum checkpoint. */
  readonly newerPath: string
  readonly quorumCheckpoint: string | null
  /** The entry of `restored.log.dir.ids` that accepts the copy. It applies only once. */
  readonly restoreToken: string
}

export const formatGenerationFile = (file: GenerationFile): Uint8Array => formatCheckedJson(file)

/** Returns the error if the file is corrupt or unreadable, which says nothing about its age. */
export function readGenerationFile({ id, path, disk }: Directory): GenerationFile | ClusterError {
  const initial = { directoryId: id, generations: {}, quorumCheckpoint: null }
  const filePath = generationFilePath(path)
  try {
    if (!disk.exists(filePath)) return initial
    const file = parseCheckedJson(disk.readFile(filePath)) as GenerationFile | null
    if (file === null) return new ClusterError('CORRUPT', `${filePath} is corrupt`)
    return file.directoryId === id ? file : initial
  } catch (error) {
    if (error instanceof ClusterError) return error
    throw error
  }
}

/** `files` has one entry for each of the `directories`. */
export function findOutdatedDirectories(
  directories: readonly Directory[],
  files = directories.map(readGenerationFile),
): OutdatedDirectory[] {
  const readable = directories.flatMap(({ id, path }, index) => {
    const file = files[index]
    return file === undefined || file instanceof ClusterError ? [] : { id, path, ...file }
  })
  return readable.flatMap(own => {
    const { id, path } = own
    const generationIn = ({ generations }: GenerationFile): number => generations[id] ?? 0
    const newest = readable.reduce((a, b) => (generationIn(b) > generationIn(a) ? b : a), own)
    if (newest === own) return []
    const { path: newerPath, quorumCheckpoint } = newest
    return { id, path, newerPath, quorumCheckpoint, restoreToken: `${id}:${generationIn(newest)}` }
  })
}

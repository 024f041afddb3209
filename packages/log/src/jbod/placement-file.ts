import { ClusterError, must, type TopicId, type Uuid } from '@trimaran/common'
import { formatCheckedJson, parseCheckedJson } from './checked-json.ts'

export interface StoredPlacement {
  readonly topicId: TopicId
  readonly partition: number
  /** The directory whose copy has every acknowledged record. */
  readonly directoryId: Uuid
  /** The destination of a requested move. */
  readonly targetId: Uuid | null
  /** The directory in which an interrupted move may have left a redundant copy. */
  readonly copyId: Uuid | null
}

export interface StoredDirectory {
  readonly id: Uuid
  readonly path: string
  /** A write has failed, so the page cache may differ from the device. */
  readonly hasFailed: boolean
}

/** The topic was deleted, or an offline replica of it was reassigned to another broker. */
export type Removal = 'delete' | 'moved'

/** The file in a node's primary directory that lists its directories and what each one holds. */
export interface PlacementFile {
  /** The primary directory comes first. */
  readonly directories: readonly StoredDirectory[]
  readonly replicas: readonly StoredPlacement[]
  /** The secondaries of a new primary directory, until their replicas have been recorded. */
  readonly pendingDirectories?: readonly Pick<StoredDirectory, 'id' | 'path'>[]
  /** The topics of which an absent directory may still have folders, oldest first. */
  readonly removals?: readonly (readonly [TopicId, Removal])[]
}

/** A partition, then the indexes in `ids` of its directory, target and copy (−1 for none). */
type Row = [number, number, number?, number?]

interface Body extends Omit<PlacementFile, 'replicas'> {
  /** Includes replaced directories. The file is rewritten for each move, so it must stay small. */
  readonly ids: readonly Uuid[]
  readonly topics: readonly (readonly [TopicId, readonly Row[]])[]
}

export function formatPlacementFile({ replicas, ...rest }: PlacementFile): Uint8Array {
  const ids: Uuid[] = []
  const indexOf = (id: Uuid | null): number => {
    if (id !== null && !ids.includes(id)) ids.push(id)
    return id === null ? -1 : ids.indexOf(id)
  }
  const toRow = ({ partition, directoryId, targetId, copyId }: StoredPlacement): Row =>
    (targetId ?? copyId)
      ? [partition, indexOf(directoryId), indexOf(targetId), indexOf(copyId)]
      : [partition, indexOf(directoryId)]
  const topics = Array.from(
    Map.groupBy(replicas, ({ topicId }) => topicId),
    ([topicId, placements]) => [topicId, placements.map(toRow)] as const,
  )
  return formatCheckedJson({ ...rest, ids, topics } satisfies Body)
}

/**
 * Returns null if the file was left by an earlier primary directory at this path.
 * @throws ClusterError CORRUPT
 */
export function parsePlacementFile(
  bytes: Uint8Array,
  primaryId: Uuid,
  path: string,
): PlacementFile | null {
  const body = parseCheckedJson(bytes) as Body | null
  if (body === null)
    throw new ClusterError(
      'CORRUPT',
      `${path} is corrupt or from a newer release; to rebuild it, verify that every directory ` +
        'in log.dirs is mounted, delete the file and restart the node',
    )
  const { ids, topics, ...rest } = body
  if (rest.directories[0]?.id !== primaryId) return null
  const replicas = topics.flatMap(([topicId, rows]) =>
    rows.map(([partition, directory, target = -1, copy = -1]) => ({
      topicId,
      partition,
      directoryId: must(ids[directory], 'a placement has no directory'),
      targetId: ids[target] ?? null,
      copyId: ids[copy] ?? null,
    })),
  )
  return { ...rest, replicas }
}

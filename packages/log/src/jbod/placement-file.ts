import { ClusterError, must, type TopicId, type Uuid } from '@trimaran/common'
import { crc32c } from '@trimaran/protocol'
import { decodeText, encodeText } from '../directory/checkpoints.ts'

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

/** The file in a node's primary directory that lists its directories and what each one holds. */
export interface PlacementFile {
  /** The primary directory comes first. */
  readonly directories: readonly StoredDirectory[]
  readonly replicas: readonly StoredPlacement[]
}

/** A partition, then the indexes in `ids` of its directory, target and copy (−1 for none). */
type Row = [number, number, number?, number?]

interface Body {
  readonly directories: readonly StoredDirectory[]
  /** Includes replaced directories. The file is rewritten for each move, so it must stay small. */
  readonly ids: readonly Uuid[]
  readonly topics: readonly (readonly [TopicId, readonly Row[]])[]
}

const header = (body: Uint8Array): string => `version=0 crc32c=${crc32c(body)}`

/** The format is a header line followed by JSON. */
export function formatPlacementFile({ directories, replicas }: PlacementFile): Uint8Array {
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
  const body = `${JSON.stringify({ directories, ids, topics } satisfies Body)}\n`
  return encodeText(`${header(encodeText(body))}\n${body}`)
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
  const bodyAt = bytes.indexOf(0x0a) + 1
  const body = bytes.subarray(bodyAt)
  if (decodeText(bytes.subarray(0, bodyAt)) !== `${header(body)}\n`)
    throw new ClusterError(
      'CORRUPT',
      `${path} is corrupt or from a newer release; to rebuild it, verify that every directory ` +
        'in log.dirs is mounted, delete the file and restart the node',
    )
  const { directories, ids, topics } = JSON.parse(decodeText(body)) as Body
  if (directories[0]?.id !== primaryId) return null
  const replicas = topics.flatMap(([topicId, rows]) =>
    rows.map(([partition, directory, target = -1, copy = -1]) => ({
      topicId,
      partition,
      directoryId: must(ids[directory], 'a placement has no directory'),
      targetId: ids[target] ?? null,
      copyId: ids[copy] ?? null,
    })),
  )
  return { directories, replicas }
}

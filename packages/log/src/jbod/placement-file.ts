import { ClusterError, type TopicId, type Uuid } from '@trimaran/common'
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

type Row = [TopicId, partition: number, directoryId: Uuid, (Uuid | null)?, (Uuid | null)?]

const header = (body: Uint8Array): string => `version=0 crc32c=${crc32c(body)}`

/** The format is a header line followed by JSON. */
export function formatPlacementFile({ directories, replicas }: PlacementFile): Uint8Array {
  const rows = replicas.map(({ topicId, partition, directoryId, targetId, copyId }): Row =>
    (targetId ?? copyId) === null
      ? [topicId, partition, directoryId]
      : [topicId, partition, directoryId, targetId, copyId],
  )
  const body = `${JSON.stringify({ directories, rows })}\n`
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
  const { directories, rows } = JSON.parse(decodeText(body)) as {
    directories: StoredDirectory[]
    rows: Row[]
  }
  if (directories[0]?.id !== primaryId) return null
  const replicas = rows.map(
    ([topicId, partition, directoryId, targetId = null, copyId = null]) => ({
      topicId,
      partition,
      directoryId,
      targetId,
      copyId,
    }),
  )
  return { directories, replicas }
}

import { ClusterError, type Offset } from '@trimaran/common'
import { crc32c } from '@trimaran/protocol'
import type { DurableVote, Entry, SnapshotId } from '@trimaran/raft'

/**
 * The storage format of the Raft state. LevelDB hides some corruption (it silently skips a corrupt
 * block of its write-ahead log), so every value is verified: entries form a checksum chain, and a
 * `state` value, rewritten by every write, records both ends of the chain.
 *
 * - entry = crc u32 │ previous crc u32 │ offset u64 │ epoch u32 │ kind u8 │ payload
 * - state = crc u32 │ JSON of StoredState
 */
export interface StoredState {
  /** Write sequence number. `DurableMarker` holds one that is known to be durable. */
  readonly sequence: number
  readonly vote: DurableVote
  readonly logStartOffset: Offset
  /** The previous-entry checksum stored in the first entry of the log. */
  readonly startCrc: number
  readonly endOffset: Offset
  readonly endCrc: number
  readonly snapshot: StoredSnapshotId | null
}
export interface StoredSnapshotId {
  readonly id: SnapshotId
  /** Part of the keys of its chunks: `p<generation>/<chunk>`. */
  readonly generation: number
  readonly votersBytes: number
  readonly stateBytes: number
  readonly chunkCount: number
  /** Checksum of voters and state together. */
  readonly crc: number
}

export const emptyStoredState: StoredState = {
  sequence: 0,
  vote: { epoch: 0, votedFor: null, led: false },
  logStartOffset: 0,
  startCrc: 0,
  endOffset: 0,
  endCrc: 0,
  snapshot: null,
}

const entryOverheadBytes = 21
const kinds: readonly Entry['kind'][] = ['data', 'leaderChange', 'voters']

export interface ChainedEntry {
  readonly offset: Offset
  readonly previousCrc: number
  readonly entry: Entry
}

export function encodeEntry({ offset, previousCrc, entry }: ChainedEntry): {
  bytes: Buffer
  crc: number
} {
  const bytes = Buffer.allocUnsafeSlow(entryOverheadBytes + entry.payload.length)
  bytes.writeUInt32BE(previousCrc, 4)
  bytes.writeUInt32BE(Math.floor(offset / 2 ** 32), 8)
  bytes.writeUInt32BE(offset % 2 ** 32, 12)
  bytes.writeUInt32BE(entry.epoch, 16)
  bytes.writeUInt8(kinds.indexOf(entry.kind), 20)
  bytes.set(entry.payload, entryOverheadBytes)
  const crc = crc32c(bytes, 4, bytes.length)
  bytes.writeUInt32BE(crc, 0)
  return { bytes, crc }
}

/**
 * Throws CORRUPT unless the value is exactly the entry at `offset` whose predecessor has
 * `previousCrc`.
 */
export function decodeEntry(
  bytes: Buffer,
  offset: Offset,
  previousCrc: number,
): { entry: Entry; crc: number } {
  if (bytes.length < entryOverheadBytes) throw corruptionError(`entry ${offset} is truncated`)
  const crc = bytes.readUInt32BE(0)
  if (crc !== crc32c(bytes, 4, bytes.length))
    throw corruptionError(`entry ${offset} has a wrong checksum`)
  const storedOffset = bytes.readUInt32BE(8) * 2 ** 32 + bytes.readUInt32BE(12)
  if (storedOffset !== offset)
    throw corruptionError(`entry ${offset} has the wrong offset ${storedOffset}`)
  if (bytes.readUInt32BE(4) !== previousCrc)
    throw corruptionError(`entry ${offset} does not match the checksum of the previous entry`)
  const kind = kinds[bytes.readUInt8(20)]
  if (kind === undefined) throw corruptionError(`entry ${offset} has an unknown kind`)
  return {
    entry: { epoch: bytes.readUInt32BE(16), kind, payload: bytes.subarray(entryOverheadBytes) },
    crc,
  }
}

export function encodeState(state: StoredState): Buffer {
  return withCrc(Buffer.from(JSON.stringify(state)))
}

export function decodeState(bytes: Buffer): StoredState {
  return JSON.parse(verifyCrc(bytes, 'state').toString()) as StoredState
}

export function withCrc(content: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(4 + content.length)
  bytes.writeUInt32BE(crc32c(content, 0, content.length), 0)
  bytes.set(content, 4)
  return bytes
}

export function verifyCrc(bytes: Buffer, description: string): Buffer {
  if (bytes.length < 4 || bytes.readUInt32BE(0) !== crc32c(bytes, 4, bytes.length)) {
    throw corruptionError(`${description} has a wrong checksum`)
  }
  return bytes.subarray(4)
}

const advice =
  'the metadata log on this disk cannot be trusted. Do not copy or repair it: stop this node, move its ' +
  'metadata directory away, and restart it while a majority of the other voters is running; it fetches the log from them. ' +
  'If there is no such majority, as on a single node, run: trimaran quorum recover'

export const corruptionError = (description: string, cause?: unknown): ClusterError =>
  new ClusterError('CORRUPT', `${description}: ${advice}`, { cause })

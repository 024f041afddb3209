import type { Offset, TopicId } from '@trimaran/common'
import { bytesOf, textOf } from '../directory/checkpoints.ts'

export const strayNoteFileName = 'stray.json'
/** The note has this name until the copy beside it is durable. Nothing has been cut then, so the folder is worthless. */
export const draftNoteFileName = 'stray.json.copying'

/**
 * Why records were set aside. The first three are losses: see `isLoss`.
 * - `cut`: the leader lacked committed records.
 * - `uncleanElection`: the same, after an election that was allowed to lose records.
 * - `unknownTopic`: the metadata have no such topic, and no deletion of it.
 * - `tail`: the leader lacked records that this replica did not know to be committed. A fail-over leaves these.
 * - `outdated`: the replica was copied anew, because compaction had gone on without it.
 * - `moved`: the partition has other replicas now.
 * - `damaged`: the log has bad bytes.
 * - `unidentified`: the folder had no readable `partition.metadata`.
 * - `replaced`: another log needed the folder's name.
 * - `leftover`: the log had removed these segments, and a file copy brought them back.
 * - `unknown`: the folder has no readable note.
 */
export type StrayReason = (typeof reasons)[number]
const reasons = [
  'cut',
  'uncleanElection',
  'unknownTopic',
  'tail',
  'outdated',
  'moved',
  'damaged',
  'unidentified',
  'replaced',
  'leftover',
  'unknown',
] as const

/** What is known of the records in a folder `…-stray`. Null stands for what is not known. */
export interface StrayNote {
  readonly reason: StrayReason
  readonly topic: string
  readonly topicId: TopicId | null
  readonly partition: number
  readonly setAsideAtMs: number | null
  /** The first segment may have records below this offset. Retention or DeleteRecords had deleted those. */
  readonly firstOffset: Offset | null
  readonly endOffset: Offset | null
  /** Where the log ended after a cut. The partition has given the offsets from there on to other records. */
  readonly cutToOffset: Offset | null
  /** Records below this offset were committed. Later ones may have been, because a follower hears of it late. */
  readonly highWatermark: Offset | null
  readonly sizeBytes: number | null
  /** When an operator took the records back. `trimaran strays restore` writes this, while the node may run. */
  readonly restoredAtMs: number | null
}

/** Returns true if the cluster lacks committed records that the folder has. */
export const isLoss = ({ reason, sizeBytes, restoredAtMs }: StrayNote): boolean =>
  restoredAtMs === null &&
  sizeBytes !== 0 &&
  (reason === 'cut' || reason === 'uncleanElection' || reason === 'unknownTopic')

/** Returns true if the node removes the folder by itself after some time. */
export const expires = ({ reason, restoredAtMs }: StrayNote): boolean =>
  restoredAtMs !== null || reason === 'tail' || reason === 'outdated'

export const formatStrayNote = (note: StrayNote): Uint8Array =>
  bytesOf(`${JSON.stringify(note, null, 2)}\n`)

/** Returns null for the name of anything else. */
export function parseStrayName(
  name: string,
): Pick<StrayNote, 'topic' | 'topicId' | 'partition'> | null {
  const match = /^([\w.-]+)-(\d{1,10})\.([\w-]{22}|unknown)(?:\.\d+)*-stray$/.exec(name)
  if (match === null) return null
  const topicId = match[3] === 'unknown' ? null : (match[3] as string)
  return { topic: match[1] as string, topicId, partition: Number(match[2]) }
}

/** Reads a note. What it lacks comes from `found`, because earlier releases wrote none, and a file may be damaged. */
export function parseStrayNote(
  bytes: Uint8Array | null,
  found: Pick<StrayNote, 'topic' | 'topicId' | 'partition' | 'sizeBytes'>,
): StrayNote {
  const fields = fieldsOf(bytes)
  const number = (key: string): number | null => {
    const value = fields[key]
    return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : null
  }
  const { topic } = fields
  return {
    topicId: found.topicId,
    partition: found.partition,
    sizeBytes: found.sizeBytes,
    reason: reasons.find(reason => reason === fields['reason']) ?? 'unknown',
    // The folder's name has only the beginning of a very long topic name.
    topic: typeof topic === 'string' && topic.startsWith(found.topic) ? topic : found.topic,
    setAsideAtMs: number('setAsideAtMs'),
    firstOffset: number('firstOffset'),
    endOffset: number('endOffset'),
    cutToOffset: number('cutToOffset'),
    highWatermark: number('highWatermark'),
    restoredAtMs: number('restoredAtMs'),
  }
}

function fieldsOf(bytes: Uint8Array | null): Readonly<Record<string, unknown>> {
  try {
    return bytes === null ? {} : { ...JSON.parse(textOf(bytes)) }
  } catch {
    return {}
  }
}

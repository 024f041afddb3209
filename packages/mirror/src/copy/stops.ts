/** The reasons for which a partition stops copying, each with its remedy. */
import { type AssignedPartition, toPartitionName } from '@trimaran/client/partition-name'

export interface Stop {
  readonly kind: keyof typeof messages
  readonly message: string
  /** Only `--accept-gap` continues, because that deletes the last copy of unconsumed records. */
  readonly needsConsent?: true
}

export interface StoppedPartition extends AssignedPartition, Stop {}

export type OffsetRange = readonly [start: number, end: number]

export interface GroupPosition {
  readonly groupId: string
  readonly offset: number
}

/** A stop is stored in a checkpoint, whose size is limited. */
const abbreviate = (text: string): string => (text.length > 120 ? `${text.slice(0, 120)}…` : text)

const formatRange = ([start, end]: OffsetRange): string =>
  end - start === 1 ? `offset ${start}` : `offsets ${start} to ${end - 1}`

const copyAgain = (topic: string): string =>
  'delete the topic on the target. A running copier then copies it again. If there is none, run ' +
  `\`trimaran mirror run --topic ${topic}\``

const accept = ({ topic, partition }: AssignedPartition): string =>
  `run \`trimaran mirror run --accept-gap ${topic}:${partition}\``

/** `group` is null if the groups cannot be read. Only the target still has `lastCopy`. */
function describeGap(
  at: AssignedPartition,
  gap: OffsetRange,
  group: GroupPosition | null,
  lastCopy: OffsetRange | null,
): string {
  const cause =
    group === null
      ? 'the source user may not read all groups to check whether one needed them. Grant it ' +
        'DESCRIBE on the cluster and on all groups'
      : `the group "${abbreviate(group.groupId)}" is still at offset ${group.offset}. ` +
        (lastCopy === null
          ? 'Unless they held only transaction markers, it has lost records on the source too. ' +
            'The copy continues once that group has passed them or is deleted'
          : `The target holds the only copy of ${formatRange(lastCopy)}, which that group has ` +
            'not consumed either. Save the records that you need')
  return (
    `${toPartitionName(at)}: the source deleted records before they were copied ` +
    `(${formatRange(gap)}), and ${cause}. To continue without them, ${accept(at)}. The target ` +
    'then also deletes its earlier records.'
  )
}

const messages = {
  truncated: (at: AssignedPartition, readEndOffset: number): string =>
    `${toPartitionName(at)}: the source has truncated its log below offset ${readEndOffset}, ` +
    'up to which the mirror had read it. The target may hold the only copy of the lost records. ' +
    `Save those that you need, then ${copyAgain(at.topic)}.`,
  'other-cluster': (topic: string, expected: string, actual: string): string =>
    `${topic} mirrors the cluster ${expected}, but the source's ID is ${actual}. Check ` +
    `--source. If that cluster was recreated, ${copyAgain(topic)}.`,
  recreated: (topic: string): string =>
    `${topic} was deleted and created again on the source. The target may hold the only copy ` +
    `of the old records. Save those that you need, then ${copyAgain(topic)}.`,
  deleted: (topic: string): string =>
    `${topic} no longer exists on the source. The target may hold the only copy of its ` +
    'records. Save those that you need, then delete the topic on the target, and remove any ' +
    '--topic that names it.',
  overtaken: describeGap,
  tombstones: (at: AssignedPartition, offset: number, retentionMs: number): string =>
    `${toPartitionName(at)}: the copy was behind for longer than delete.retention.ms ` +
    `(${retentionMs}), and the source has compacted records from offset ${offset} on, so ` +
    'tombstones may be missing. Make sure that this setting on the source exceeds the duration ' +
    `of a copy, then ${copyAgain(at.topic)}. If deleted keys may reappear, ` +
    `${accept(at)} instead.`,
  'old-format': (at: AssignedPartition, offset: number): string =>
    `${toPartitionName(at)}: the records at offset ${offset} have message format 0 or 1, which ` +
    'cannot be mirrored. Continue after they have expired on the source, or delete the topic ' +
    'on the target and copy it with MirrorMaker.',
  corrupt: (at: AssignedPartition, offset: number, reason: string): string =>
    `${toPartitionName(at)}: the source returned corrupt data for offset ${offset} ` +
    `(${reason}). Elect an intact replica as the source's leader, and run ` +
    '`trimaran mirror run`.',
  rejected: (at: AssignedPartition, offset: number, reason: string): string =>
    `${toPartitionName(at)}: the target rejected the records from offset ${offset} on: ` +
    `${abbreviate(reason)}. If the command and the target have different versions, upgrade the ` +
    'older one and run `trimaran mirror run` again. Otherwise, delete the topic on the target ' +
    'and copy it with MirrorMaker.',
  'no-checkpoint': (at: AssignedPartition): string =>
    `${toPartitionName(at)}: the mirror's checkpoint on the target is missing or outdated, so ` +
    `the copy cannot be verified against the source. To start over, ${copyAgain(at.topic)}.`,
}

type StopDetails = { [Kind in Stop['kind']]: Parameters<(typeof messages)[Kind]> }

export function stopOf<Kind extends Stop['kind']>(kind: Kind, ...details: StopDetails[Kind]): Stop {
  const formats: { [Each in Stop['kind']]: (...details: StopDetails[Each]) => string } = messages
  return { kind, message: formats[kind](...details) }
}

/** Another fetch may succeed, for example from another leader. */
export const isUnreadable = ({ kind }: Stop): boolean => kind === 'corrupt' || kind === 'old-format'

/** Repeating the append is futile, but another version of either side may succeed. */
export const isRejected = (stop: Stop | null): boolean => stop?.kind === 'rejected'

/** The user can accept that records are missing. */
export const isGap = ({ kind }: Stop): boolean => kind === 'overtaken' || kind === 'tombstones'

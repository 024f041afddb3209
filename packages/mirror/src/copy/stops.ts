/** The reasons for which a partition stops copying, each with its remedy. */
import { type AssignedPartition, toPartitionName } from '@trimaran/client/partition-name'

export interface Stop {
  readonly kind: keyof typeof messages
  readonly message: string
}

export interface StoppedPartition extends AssignedPartition, Stop {}

const copyAgain = (topic: string): string =>
  `delete the topic on the target and run \`trimaran mirror run --topic ${topic}\`, in addition ` +
  'to any copier of the other topics'

const accept = ({ topic, partition }: AssignedPartition): string =>
  `run \`trimaran mirror run --accept-gap ${topic}:${partition}\``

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
    'records. Save those that you need, then delete the topic on the target.',
  overtaken: (at: AssignedPartition, offset: number, startOffset: number): string =>
    `${toPartitionName(at)}: the source deleted offsets ${offset} to ${startOffset - 1} before ` +
    'they were read, so the mirror cannot tell whether they held committed records, or only ' +
    `transaction markers and aborted records. To continue without them, ${accept(at)}. The ` +
    'target then also deletes its earlier records.',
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

/** The user can accept that records are missing. */
export const isGap = ({ kind }: Stop): boolean => kind === 'overtaken' || kind === 'tombstones'

/** The reasons for which a partition stops copying, each with its remedy. */
import { type AssignedPartition, toPartitionName } from '@trimaran/client/partition-name'

export interface Stop {
  readonly kind:
    | 'truncated'
    | 'recreated'
    | 'overtaken'
    | 'tombstones'
    | 'old-format'
    | 'corrupt'
    | 'no-checkpoint'
  readonly message: string
}

export interface StoppedPartition extends AssignedPartition, Stop {}

const copyAgain = (topic: string): string =>
  `delete the topic on the target and run \`trimaran mirror run --topic ${topic}\`, in addition ` +
  'to any copier of the other topics'

const accept = ({ topic, partition }: AssignedPartition): string =>
  `run \`trimaran mirror run --accept-gap ${topic}:${partition}\``

export const stops = {
  truncated: (at: AssignedPartition, readEndOffset: number): Stop => ({
    kind: 'truncated',
    message:
      `${toPartitionName(at)}: the source has truncated its log below offset ${readEndOffset}, ` +
      'up to which the mirror had read it. The target may hold the only copy of the lost records. ' +
      `Save those that you need, then ${copyAgain(at.topic)}.`,
  }),
  otherCluster: (topic: string, expected: string, actual: string): Stop => ({
    kind: 'recreated',
    message:
      `${topic} mirrors the cluster ${expected}, but the source's ID is ${actual}. Check ` +
      `--source. If that cluster was recreated, ${copyAgain(topic)}.`,
  }),
  recreated: (topic: string): Stop => ({
    kind: 'recreated',
    message:
      `${topic} was deleted and created again on the source. The target may hold the only copy ` +
      `of the old records. Save those that you need, then ${copyAgain(topic)}.`,
  }),
  deleted: (topic: string): Stop => ({
    kind: 'recreated',
    message:
      `${topic} no longer exists on the source. The target may hold the only copy of its ` +
      'records. Save those that you need, then delete the topic on the target.',
  }),
  overtaken: (at: AssignedPartition, offset: number, startOffset: number): Stop => ({
    kind: 'overtaken',
    message:
      `${toPartitionName(at)}: the source deleted offsets ${offset} to ${startOffset - 1} before ` +
      'they were read, so the mirror cannot tell whether they held committed records, or only ' +
      `transaction markers and aborted records. To continue without them, ${accept(at)}. The ` +
      'target then also deletes its earlier records.',
  }),
  tombstones: (at: AssignedPartition, offset: number, retentionMs: number): Stop => ({
    kind: 'tombstones',
    message:
      `${toPartitionName(at)}: the copy was behind for longer than delete.retention.ms ` +
      `(${retentionMs}), and the source has compacted records from offset ${offset} on, so ` +
      'tombstones may be missing. Make sure that this setting on the source exceeds the duration ' +
      `of a copy, then ${copyAgain(at.topic)}. If deleted keys may reappear, ` +
      `${accept(at)} instead.`,
  }),
  oldFormat: (at: AssignedPartition, offset: number): Stop => ({
    kind: 'old-format',
    message:
      `${toPartitionName(at)}: the records at offset ${offset} have message format 0 or 1, which ` +
      'cannot be mirrored. Continue after they have expired on the source, or delete the topic ' +
      'on the target and copy it with MirrorMaker.',
  }),
  corrupt: (at: AssignedPartition, offset: number, reason: string): Stop => ({
    kind: 'corrupt',
    message:
      `${toPartitionName(at)}: the source returned corrupt data for offset ${offset} ` +
      `(${reason}). Elect an intact replica as the source's leader, and run ` +
      '`trimaran mirror run`.',
  }),
  noCheckpoint: (at: AssignedPartition): Stop => ({
    kind: 'no-checkpoint',
    message:
      `${toPartitionName(at)}: the mirror's checkpoint on the target is missing or outdated, so ` +
      `the copy cannot be verified against the source. To start over, ${copyAgain(at.topic)}.`,
  }),
}

/** Another fetch may succeed, for example from another leader. */
export const isUnreadable = ({ kind }: Stop): boolean => kind === 'corrupt' || kind === 'old-format'

/** The user can accept that records are missing. */
export const isGap = ({ kind }: Stop): boolean => kind === 'overtaken' || kind === 'tombstones'

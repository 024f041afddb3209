/**
 * Warnings about risky config changes. Broker keys are first mapped to their topic-level
 * equivalents.
 */
import { formatDuration, formatSize } from '@trimaran/diagnostics/format'

const topicKeys: ReadonlyMap<string, string> = new Map([
  ['log.retention.ms', 'retention.ms'],
  ['log.retention.bytes', 'retention.bytes'],
  ['log.cleanup.policy', 'cleanup.policy'],
  ['log.segment.bytes', 'segment.bytes'],
  ['log.roll.ms', 'segment.ms'],
  ['log.flush.interval.messages', 'flush.messages'],
  ['log.flush.interval.ms', 'flush.ms'],
  ['message.max.bytes', 'max.message.bytes'],
])
const unsyncedWarning =
  'Unless flush.messages is 1, a power failure can then lose acks=all writes whose replicas share a machine.'
const asTopicKey = (key: string): string => topicKeys.get(key) ?? key

/** `replicas` is the lowest replication factor of the affected topics, or null if it is unknown. */
export function settingWarnings(key: string, rawValue: string, replicas: number | null): string[] {
  const value = rawValue.trim().toLowerCase()
  const number = Number(value)
  switch (asTopicKey(key)) {
    case 'unclean.leader.election.enable':
      return value === 'true'
        ? [
            'An out-of-sync replica may become the leader, which loses the committed records that it lacks.',
          ]
        : []
    case 'min.insync.replicas':
      if (replicas !== null && replicas > 1 && number >= replicas)
        return [
          `With ${number}${number > replicas ? ' or fewer' : ''} replicas, writes with acks=all fail whenever one of them is down, even during a restart.`,
        ]
      return number === 1 && replicas !== 1
        ? ['A write with acks=all may then be acknowledged while only one node has it.']
        : []
    case 'max.message.bytes':
      return number < 16_384
        ? [
            `Producers send batches of up to 16 kB by default, and those over ${formatSize(number)} will be rejected.`,
          ]
        : []
    case 'segment.bytes':
      return number < 10_000_000 ? ['Small segments create many files.'] : []
    case 'segment.ms':
      return number < 60_000
        ? [`An active partition will roll a new segment every ${formatDuration(number)}.`]
        : []
    case 'flush.messages':
      return [number === 1 ? 'Each write then waits for an fsync.' : unsyncedWarning]
    case 'flush.ms':
      return [unsyncedWarning]
    default:
      return []
  }
}

/** −1 is no limit. */
const parseLimit = (value: string | null): number =>
  value === null || Number(value) < 0 ? Infinity : Number(value)
const isTrue = (value: string | null): boolean => value?.trim().toLowerCase() === 'true'
const parsePolicies = (value: string | null): string[] =>
  (value ?? '').split(',').map(each => each.trim())

/**
 * Describes the records that a change makes eligible for deletion; null if there are none. An
 * unknown old value is treated as retaining everything.
 */
export function dataLossWarning(
  key: string,
  from: string | null,
  to: string | null,
): string | null {
  const isLower = parseLimit(to) < parseLimit(from)
  switch (asTopicKey(key)) {
    case 'retention.ms':
      return isLower
        ? `Records older than ${formatDuration(parseLimit(to))} will be deleted.`
        : null
    case 'retention.bytes':
      return isLower
        ? `The oldest records will be deleted from partitions larger than ${formatSize(parseLimit(to))}.`
        : null
    case 'remote.storage.enable':
      return isTrue(from ?? 'true') && !isTrue(to)
        ? 'The records that are only in tiered storage will be deleted.'
        : null
    case 'cleanup.policy': {
      const added = parsePolicies(to).filter(policy => !parsePolicies(from).includes(policy))
      if (added.includes('compact'))
        return 'Only the latest record of each key will be kept. Records without a key will be rejected.'
      return added.includes('delete')
        ? 'Records will be deleted by age and size, including the latest record of a key.'
        : null
    }
    default:
      return null
  }
}

/** What a setting may cost. Keys are those of topics; a broker's key is first given the name that it has for topics. */
import { counted, duration, sizeText } from '@trimaran/diagnostics/words'

const topicKeys: ReadonlyMap<string, string> = new Map([
  ['log.retention.ms', 'retention.ms'],
  ['log.retention.bytes', 'retention.bytes'],
  ['log.cleanup.policy', 'cleanup.policy'],
  ['log.segment.bytes', 'segment.bytes'],
  ['log.roll.ms', 'segment.ms'],
  ['log.flush.interval.messages', 'flush.messages'],
  ['message.max.bytes', 'max.message.bytes'],
])
const asTopicKey = (key: string): string => topicKeys.get(key) ?? key

/** `replicas` is the topic's replication factor; null for a setting of brokers. */
export function settingWarnings(key: string, given: string, replicas: number | null): string[] {
  const value = given.trim().toLowerCase()
  const number = Number(value)
  switch (asTopicKey(key)) {
    case 'unclean.leader.election.enable':
      return value === 'true'
        ? [
            'A replica that lacks committed records may then become the leader, and those records are lost.',
          ]
        : []
    case 'min.insync.replicas':
      if (replicas !== null && replicas > 1 && number >= replicas)
        return [
          `With ${counted(replicas, 'replica')}, writes with acks=all stop whenever one of them is away, also in a restart.`,
        ]
      return number === 1 && replicas !== 1
        ? ['A write with acks=all may then be acknowledged while only one node has it.']
        : []
    case 'max.message.bytes':
      return number < 16_384
        ? [
            `Producers send batches of 16 kB by default, and those over ${sizeText(number)} are refused.`,
          ]
        : []
    case 'segment.bytes':
      return number < 10_000_000 ? ['Small segments make many files.'] : []
    case 'segment.ms':
      return number < 60_000
        ? [`A partition with traffic begins new files every ${duration(number)}.`]
        : []
    case 'flush.messages':
      return number === 1 ? ['Each write then waits for an fsync.'] : []
    default:
      return []
  }
}

/** −1 is no limit. */
const limitOf = (value: string | null): number =>
  value === null || Number(value) < 0 ? Infinity : Number(value)
const policiesOf = (value: string | null): string[] =>
  (value ?? '').split(',').map(each => each.trim())

/**
 * Returns which records a change lets the nodes delete that they keep today; null if there are none. An old value that
 * is not known counts as keeping everything.
 */
export function lossOf(key: string, from: string | null, to: string | null): string | null {
  const isLower = limitOf(to) < limitOf(from)
  switch (asTopicKey(key)) {
    case 'retention.ms':
      return isLower
        ? `Records that are older than ${duration(limitOf(to))} will be deleted.`
        : null
    case 'retention.bytes':
      return isLower
        ? `The oldest records will be deleted wherever a partition has more than ${sizeText(limitOf(to))}.`
        : null
    case 'cleanup.policy': {
      const added = policiesOf(to).filter(policy => !policiesOf(from).includes(policy))
      if (added.includes('compact'))
        return 'Of the records with one key, all but the last will be deleted. Records without a key will be refused.'
      return added.includes('delete')
        ? 'Records will be deleted by age and size, also the last one of a key.'
        : null
    }
    default:
      return null
  }
}

/**
 * Raises `share.version` to 2 for the first dead-letter queue. A new Kafka cluster starts at that
 * level, but here it needs a metadata format that would prevent a rollback.
 */
import {
  areDeadLettersEnabled,
  type CallOutcome,
  deadLetterFormatVersion,
  deadLetterSettingsOf,
  deadLetterShareVersion,
  deadLetterTopicKey,
  groupIdsWithConfigs,
  type Image,
  type MetadataRecord,
} from '@trimaran/metadata'
import { type Cluster, failure, success } from '../cluster.ts'
import { enableDeadLetters, formatUpgradeBlocker } from './format-version.ts'
import { topicNameError } from '../topics/topic-names.ts'

/** As in Kafka, the topic itself is checked only when a record is written to it. */
export function checkDeadLetterTopic(cluster: Cluster, topicName: string): CallOutcome {
  const problem = topicName.startsWith('__')
    ? "DLQ topic name must not start with '__'"
    : topicNameError(topicName)
  if (problem !== null) return failure('INVALID_CONFIG', `${deadLetterTopicKey}: ${problem}`)
  const { featureLevels, formatVersion } = cluster.image
  const level = featureLevels.get('share.version')
  // A group config must not undo an operator's downgrade. Level 1 in an older format is not one.
  if (level === 0 || (level === 1 && formatVersion >= deadLetterFormatVersion)) {
    const message = `Dead-letter queues are disabled, because share.version is ${level}. Run kafka-features.sh upgrade --feature share.version=${deadLetterShareVersion}.`
    return failure('UNSUPPORTED_VERSION', message)
  }
  return checkDeadLetterSupport(cluster)
}

export function checkDeadLetterSupport(cluster: Cluster): CallOutcome {
  const blocker = formatUpgradeBlocker(cluster, deadLetterFormatVersion)
  return blocker === null
    ? success
    : failure('UNSUPPORTED_VERSION', `Dead-letter queues are unavailable ${blocker}.`)
}

/** At level 1, share groups would keep running, and silently skip their dead-letter queues. */
export function shareVersionProblem(image: Image, level: number): string | null {
  if (level !== 1) return null
  const groupId = groupIdsWithConfigs(image).find(
    id => deadLetterSettingsOf(image, id).topicName !== '',
  )
  if (groupId === undefined) return null
  return `Group ${groupId} has a dead-letter queue. Use version ${deadLetterShareVersion}, or delete its ${deadLetterTopicKey} first.`
}

const namesDeadLetterTopic = (record: MetadataRecord): boolean =>
  record.kind === 'config' &&
  record.resourceType === 'group' &&
  record.key === deadLetterTopicKey &&
  (record.value ?? '').trim() !== ''

/** Returns the records that must precede these validated config changes. */
export const deadLetterUpgradeFor = (
  image: Image,
  changes: readonly MetadataRecord[],
): MetadataRecord[] =>
  !areDeadLettersEnabled(image) && changes.some(namesDeadLetterTopic)
    ? enableDeadLetters(image)
    : []

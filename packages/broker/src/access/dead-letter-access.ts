/**
 * Brokers write dead-letter records with their own authority, so the configs that direct those
 * writes need more than ALTER_CONFIGS on the group, which is all that Kafka requires.
 */
import {
  type CallOutcome,
  type ControllerRequests,
  deadLetterCopyKey,
  deadLetterSettingsOf,
  deadLetterTopicKey,
  parseDeadLetterSettings,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { AdminContext } from '../dispatch/context.ts'

type Changes = ControllerRequests['alterConfigs']['request']['resources'][number]['changes']

/**
 * Naming a topic needs WRITE on it. Enabling or redirecting copies exposes the records of any topic
 * that the group will ever read, so it needs ALTER on the cluster, like granting READ does.
 *
 * Returns the changes to forward. They are safe even if this broker's metadata is stale: a value
 * that passes only because it is already set is not written again.
 */
export function authorizeDeadLetterChanges(
  groupId: string,
  changes: Changes,
  { caller, image }: AdminContext,
): { readonly changes: Changes } | CallOutcome {
  const values = new Map(changes.map(({ name, value }) => [name, value]))
  const { topicName, copiesRecords } = parseDeadLetterSettings(values)
  if ((topicName === '' && !copiesRecords) || caller.isAllowed('alter', 'cluster'))
    return { changes }
  const current = deadLetterSettingsOf(image(), groupId)
  const isRedirected = topicName !== '' && topicName !== current.topicName
  const willCopy = values.has(deadLetterCopyKey) ? copiesRecords : current.copiesRecords
  if (willCopy && (isRedirected || !current.copiesRecords)) {
    const errorMessage = `Enabling ${deadLetterCopyKey}, or changing the topic while it is enabled, needs ALTER on the cluster.`
    return { errorCode: caller.check('alter', 'cluster'), errorMessage }
  }
  if (!isRedirected) {
    const isRepeated = (name: string): boolean =>
      name === deadLetterTopicKey ? topicName !== '' : name === deadLetterCopyKey && copiesRecords
    return { changes: changes.filter(({ name }) => !isRepeated(name)) }
  }
  const errorCode = caller.check('write', 'topic', topicName)
  if (errorCode !== errorCodes.NONE)
    return { errorCode, errorMessage: `Setting ${deadLetterTopicKey} needs WRITE on that topic.` }
  if (values.has(deadLetterCopyKey)) return { changes }
  return { changes: [...changes, { name: deadLetterCopyKey, operation: 'set', value: 'false' }] }
}

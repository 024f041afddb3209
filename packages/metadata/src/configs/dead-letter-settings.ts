/** The configs of a share group's dead-letter queue (KIP-1191). */
import { configKey } from '../image/image.ts'
import type { Image } from '../image/image-types.ts'

export const deadLetterTopicKey = 'errors.deadletterqueue.topic.name'
export const deadLetterCopyKey = 'errors.deadletterqueue.copy.record.enable'
export const deadLetterEnableKey = 'errors.deadletterqueue.group.enable'
const prefixKey = 'errors.deadletterqueue.topic.name.prefix'
const autoCreateKey = 'errors.deadletterqueue.auto.create.topics.enable'

/** The level of `share.version` that enables dead-letter queues. */
export const deadLetterShareVersion = 2

export interface DeadLetterSettings {
  /** Empty if the group has no dead-letter queue. */
  readonly topicName: string
  readonly copiesRecords: boolean
}

export const parseDeadLetterSettings = (
  overrides: ReadonlyMap<string, string | null> | undefined,
): DeadLetterSettings => ({
  topicName: overrides?.get(deadLetterTopicKey)?.trim() ?? '',
  copiesRecords: overrides?.get(deadLetterCopyKey)?.trim().toLowerCase() === 'true',
})

export const deadLetterSettingsOf = (image: Image, groupId: string): DeadLetterSettings =>
  parseDeadLetterSettings(image.configs.get(configKey('group', groupId)))

/** An imported queue applies at once, even before the controller has raised `share.version`. */
export const hasDeadLetterQueue = (image: Image, groupId: string): boolean =>
  (areDeadLettersEnabled(image) || !image.featureLevels.has('share.version')) &&
  deadLetterSettingsOf(image, groupId).topicName !== ''

export const areDeadLettersEnabled = (image: Image): boolean =>
  image.featureLevels.get('share.version') === deadLetterShareVersion

/**
 * Returns why the configs rule out this dead-letter topic, or null if it may be written or created.
 * `configOf` returns the effective value of a broker config, or of one of the topic's configs.
 */
export function deadLetterTopicProblem(
  { name, exists }: { readonly name: string; readonly exists: boolean },
  configOf: (key: string) => string | null | undefined,
): string | null {
  const isTrue = (key: string): boolean => configOf(key)?.trim().toLowerCase() === 'true'
  const prefix = configOf(prefixKey)?.trim() ?? ''
  if (!name.startsWith(prefix) || name.startsWith('__'))
    return `the name of the dead-letter topic is not allowed by ${prefixKey} ("${prefix}")`
  if (!exists && !isTrue(autoCreateKey))
    return `the dead-letter topic does not exist, and ${autoCreateKey} is false`
  if (exists && !isTrue(deadLetterEnableKey))
    return `the dead-letter topic does not have ${deadLetterEnableKey}=true`
  return null
}

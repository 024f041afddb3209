/** The group configs of a share group's dead-letter queue (KIP-1191). */
import { configKey } from '../image.ts'
import type { Image } from '../image-types.ts'

export const deadLetterTopicKey = 'errors.deadletterqueue.topic.name'
export const deadLetterCopyKey = 'errors.deadletterqueue.copy.record.enable'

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

/** The features of a cluster and their levels (KIP-584). */
import { deadLetterShareVersion } from './configs/dead-letter-settings.ts'
import type { Settings } from './configs/settings.ts'
import { groupsFormatVersion } from './records/format-version.ts'
import type { Image } from './image/image-types.ts'

export interface Feature {
  readonly name: string
  readonly minVersion: number
  readonly maxVersion: number
  readonly finalizedVersion: number
}

/**
 * UpdateFeatures turns these on (1) and off (0): consumer groups (KIP-848), share groups (KIP-932)
 * and streams groups (KIP-1071). Level 2 of `share.version` adds dead-letter queues (KIP-1191).
 */
export const toggleableFeatures = ['group.version', 'share.version', 'streams.version'] as const
export type ToggleableFeature = (typeof toggleableFeatures)[number]

/**
 * A feature is enabled automatically once all nodes support its records, unless an operator has
 * disabled it. Streams groups are enabled with the others, and the first one raises the format.
 */
export const featureLevelOf = (image: Image, name: ToggleableFeature): number =>
  image.featureLevels.get(name) ?? (image.formatVersion >= groupsFormatVersion ? 1 : 0)

/**
 * The finalized level of `transaction.version`. UpdateFeatures cannot change it, so tests of the
 * older transaction protocol lower it with a config key.
 */
export const transactionVersionOf = (settings: Settings): number =>
  settings.number('test.transaction.version')

/**
 * Lists the supported features. Unsupported ones are omitted, which clients treat as level 0.
 *
 * - metadata.version 33 is 4.4-IV2, the Kafka release whose API versions are served.
 * - kraft.version 1 means that the voter set is stored in the log and can change (KIP-853). That is
 *   true from the first entry, so unlike in Kafka there is no level 0.
 * - transaction.version 2 gives every transaction its own producer epoch (KIP-890).
 */
export const collectFeatures = (image: Image, settings: Settings): readonly Feature[] => [
  { name: 'metadata.version', minVersion: 7, maxVersion: 33, finalizedVersion: 33 },
  { name: 'kraft.version', minVersion: 1, maxVersion: 1, finalizedVersion: 1 },
  {
    name: 'transaction.version',
    minVersion: 0,
    maxVersion: 2,
    finalizedVersion: transactionVersionOf(settings),
  },
  ...toggleableFeatures.map(name => ({
    name,
    minVersion: 0,
    maxVersion: name === 'share.version' ? deadLetterShareVersion : 1,
    finalizedVersion: featureLevelOf(image, name),
  })),
]

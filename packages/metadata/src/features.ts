/** The features of a cluster and their levels (KIP-584). */
import type { Settings } from './configs/settings.ts'
import { groupsFormatVersion } from './format-version.ts'
import type { Image } from './image-types.ts'

export interface Feature {
  readonly name: string
  readonly minVersion: number
  readonly maxVersion: number
  readonly finalizedVersion: number
}

/** UpdateFeatures turns these on (1) and off (0): consumer groups (KIP-848) and share groups (KIP-932). */
export const switchedFeatures = ['group.version', 'share.version'] as const
export type SwitchedFeature = (typeof switchedFeatures)[number]

/** A feature comes on by itself once all nodes can take its records, and stays on until an operator turns it off. */
export const featureLevelOf = (image: Image, name: SwitchedFeature): number =>
  image.featureLevels.get(name) ?? (image.formatVersion >= groupsFormatVersion ? 1 : 0)

/** No request changes the finalized level, so tests of the older protocol of transactions lower it by this key. */
export const transactionVersionOf = (settings: Settings): number =>
  settings.number('test.transaction.version')

/**
 * metadata.version 30 is 4.3-IV0, the release whose request versions are served. kraft.version 1 means that the voters
 * are in the log and can change (KIP-853). They are there from entry 0 on, so there is no level 0 to go back to.
 * Apache's brokers have one. transaction.version 2 gives every transaction an epoch of its own (KIP-890). A feature
 * that is not there, such as streams.version, is not listed: clients take an absent feature as level 0.
 */
export const featuresOf = (image: Image, settings: Settings): readonly Feature[] => [
  { name: 'metadata.version', minVersion: 7, maxVersion: 30, finalizedVersion: 30 },
  { name: 'kraft.version', minVersion: 1, maxVersion: 1, finalizedVersion: 1 },
  {
    name: 'transaction.version',
    minVersion: 0,
    maxVersion: 2,
    finalizedVersion: transactionVersionOf(settings),
  },
  ...switchedFeatures.map(name => ({
    name,
    minVersion: 0,
    maxVersion: 1,
    finalizedVersion: featureLevelOf(image, name),
  })),
]

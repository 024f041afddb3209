import type { Settings } from '@trimaran/metadata'

export interface Feature {
  readonly name: string
  readonly minVersion: number
  readonly maxVersion: number
  readonly finalizedVersion: number
}

/** No request changes the finalized level, so tests of the older protocol of transactions lower it by this key. */
export const transactionVersionOf = (settings: Settings): number =>
  settings.number('test.transaction.version')

/**
 * Features by which clients choose their behaviour (KIP-584), with the levels that this broker has. metadata.version 30
 * is 4.3-IV0, the release whose request versions are served. kraft.version 1 means that the voters are in the log and
 * can change (KIP-853). They are there from entry 0 on, so there is no level 0 to go back to. Apache's brokers have
 * one. transaction.version 2 gives every transaction an epoch of its own (KIP-890). Levels that would promise what is
 * not there (share.version, streams.version, …) are not listed: clients take an absent feature as level 0.
 */
export const featuresOf = (settings: Settings): readonly Feature[] => [
  { name: 'metadata.version', minVersion: 7, maxVersion: 30, finalizedVersion: 30 },
  { name: 'kraft.version', minVersion: 1, maxVersion: 1, finalizedVersion: 1 },
  {
    name: 'transaction.version',
    minVersion: 0,
    maxVersion: 2,
    finalizedVersion: transactionVersionOf(settings),
  },
]

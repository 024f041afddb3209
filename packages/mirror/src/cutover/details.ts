/** The resume state of `promote` and `back`, which is stored with each topic on the target. */
import { CliError } from '@trimaran/common/tool'
import type { MirrorState } from '@trimaran/metadata'
import type { Mirror } from '../target-state.ts'

const markerBytes = 78

/**
 * The topic configs that make the source reject all records. Kafka applies the size limit to
 * transaction markers too, and its coordinator does not retry a rejected marker, so the limit must
 * admit one. A tiny record would also fit, but not after conversion to gzip, which skips markers.
 */
export const fenceConfigs: Readonly<Record<string, string>> = {
  'max.message.bytes': String(markerBytes),
  'compression.type': 'gzip',
}

/** Also recognizes a lower limit, which users may set as their own fence. */
export const isFence = (maxMessageBytes: string | null | undefined): boolean =>
  Number(maxMessageBytes ?? Infinity) <= markerBytes

export interface ConfigValue {
  readonly value: string
  /** False if the topic inherits the value from the broker. */
  readonly isOverride: boolean
}

export interface CutoverDetails {
  /** Set once a command was given both schema registries. */
  readonly copiesSchemas?: boolean | undefined
  /** Set while a command is unfinished. The controller then rejects the topic's deletion. */
  readonly step?: 'promoting' | 'failing-over' | 'cancelling' | 'replaying' | undefined
  /**
   * The source's values before the fence. They outlive the fence, because a delayed request of an
   * interrupted command can set it again.
   */
  readonly fence?: Readonly<Record<string, ConfigValue>> | undefined
  /** The log end offsets at promotion, by partition. */
  readonly ends?: readonly number[] | undefined
  /** The time of a promotion with `--source-lost`. The source may have records beyond `ends`. */
  readonly sourceLostAtMs?: number | undefined
  /**
   * By partition, the target's offset at the first `salvage`, which precedes all of its records.
   */
  readonly salvageStarts?: readonly number[] | undefined
  /** By partition, the source's offset up to which `salvage` has copied what the target lacked. */
  readonly salvagedEnds?: readonly number[] | undefined
  /**
   * The last leader epochs before the promotion, by partition. Brokers read them, so they outlive
   * `mirror finish`.
   */
  readonly epochs?: readonly number[] | undefined
  /** The producer that every `back` command uses for this topic. */
  readonly producer?: { readonly producerId: number; readonly producerEpoch: number } | undefined
  /** Identifies the `back` command that may still commit group offsets on the source. */
  readonly offsetsLock?: number | undefined
  /** The state before the last `quorum recover`. Release 0.6.0 did not record it. */
  readonly lastKnownState?: MirrorState | undefined
}

function decodeDetails(details: string): CutoverDetails {
  try {
    return details === '' ? {} : { ...(JSON.parse(details) as CutoverDetails) }
  } catch {
    throw new CliError('The mirror state has an unknown format. Upgrade the trimaran command.')
  }
}

export type CutoverTopic = Mirror & CutoverDetails
export type TopicChange = CutoverDetails & { readonly state?: MirrorState }

export const withDetails = (mirror: Mirror): CutoverTopic => ({
  ...decodeDetails(mirror.details),
  ...mirror,
})

/** Details that the change omits are kept, including those that this version does not know. */
export function withChange(mirror: Mirror, { state = mirror.state, ...change }: TopicChange) {
  const details = JSON.stringify({ ...decodeDetails(mirror.details), ...change })
  return { ...mirror, ...change, state, details }
}

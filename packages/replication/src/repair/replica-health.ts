import type { ClusterError, Offset } from '@trimaran/common'
import type { CorruptLog } from '@trimaran/log'

/** The health of a replica whose log is open. Only `HealthMachine` changes it. */
export type OpenHealth =
  | { readonly kind: 'healthy' }
  /** Some records fail verification. The rest are still served. */
  | {
      readonly kind: 'corrupt'
      readonly hasNoIntactCopy: boolean
      /** The end of the last corrupt records, 0 if a check found none, or null before that. */
      readonly endOffset: Offset | null
    }
  /** Some records keep failing with an I/O error. The rest are still served. */
  | { readonly kind: 'unreadable' }
  /** Reads fail because the segment files below this offset were deleted under the running node. */
  | { readonly kind: 'deletedPrefix'; readonly belowOffset: Offset }
  /** A change to the log failed, so its state is unknown and nothing is served. */
  | { readonly kind: 'failed'; readonly error: ClusterError; readonly isCorrupt: boolean }

/** Why a replica that is assigned to this broker has no open log. */
export type ClosedHealth =
  | { readonly kind: 'unopenable'; readonly log: CorruptLog }
  | { readonly kind: 'directoryOffline' }

export const healthy: OpenHealth = { kind: 'healthy' }

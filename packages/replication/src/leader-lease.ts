/**
 * A recent confirmation from the metadata quorum that this broker's leaderships are current.
 *
 * With fast failure detection, the controller replaces a leader after a pause or network partition
 * much shorter than Kafka's session timeout. A broker may then be replaced before its own metadata
 * shows it, so it checks this lease where acting as a stale leader would do harm
 * (docs/internals/failure-detection.md). Times are on the monotonic clock.
 */
export interface LeaderLease {
  /** False if fast failure detection cannot fence this broker. The lease is then always valid. */
  readonly isRequired: boolean
  /**
   * True if the last confirmation is recent and, if `sinceMs` is given, not older than that. Also
   * true if the quorum is presumed to be down, since no other leader can then be elected. Requests
   * a renewal when one is due.
   */
  isValid(sinceMs?: number): boolean
  /** Resolves with false if there is no such confirmation within `timeoutMs`. */
  whenValid(timeoutMs: number, sinceMs?: number): Promise<boolean>
}

/** The lease of a broker that runs without failure detection. */
export const permanentLease: LeaderLease = {
  isRequired: false,
  isValid: () => true,
  whenValid: () => Promise.resolve(true),
}

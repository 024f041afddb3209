/**
 * Evidence from the metadata quorum that this broker's leaderships are current. Fast failure
 * detection replaces a broker after a pause or network partition that Kafka would wait out, so the
 * broker cannot rely on its own metadata alone (docs/internals/failure-detection.md). Times are
 * monotonic.
 */
export interface LeaderLease {
  /** False if fast failure detection cannot fence this broker. The lease is then always valid. */
  readonly isRequired: boolean
  /**
   * True if the quorum has confirmed this broker recently, and not before `sinceMs`, or if the
   * quorum is presumed lost. Requests a renewal when one is due.
   */
  isValid(sinceMs?: number): boolean
  /** Resolves with false if there is no such confirmation within `timeoutMs`. */
  whenValid(timeoutMs: number, sinceMs?: number): Promise<boolean>
  onRenewal(listener: () => void): void
}

/** The lease of a broker that runs without failure detection. */
export const permanentLease: LeaderLease = {
  isRequired: false,
  isValid: () => true,
  whenValid: () => Promise.resolve(true),
  onRenewal: () => {},
}

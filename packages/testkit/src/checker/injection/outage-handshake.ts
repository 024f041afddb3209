/** The cluster decides when a dependency fails, and the test's process carries that out. */
export class OutageHandshake {
  /** Resolves with false if the run ends first. */
  readonly requested = Promise.withResolvers<boolean>()
  state: 'pending' | 'active' | 'ending' | 'ended' = 'pending'
  /** Whether the application has run into the outage, or null if that cannot be observed. */
  wasHit: boolean | null = false

  get isInEffect(): boolean {
    return this.state === 'active' || this.state === 'ending'
  }
}

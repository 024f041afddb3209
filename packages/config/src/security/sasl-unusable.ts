/**
 * Thrown for settings that Kafka may accept, but with which a mechanism cannot verify credentials
 * here. It disables that mechanism on one listener. Malformed settings throw BAD_CONFIG instead, so
 * that a typo stops a rolling restart at the first node.
 */
export class UnusableMechanism extends Error {
  /**
   * The node starts even if it has no other mechanism. This is for configurations with which
   * releases before 0.7.0 started and offered the mechanism.
   */
  readonly allowsStartup: boolean

  constructor(message: string, { allowsStartup = false } = {}) {
    super(message)
    this.allowsStartup = allowsStartup
  }
}

/**
 * Thrown for settings that Kafka may accept, but with which a mechanism cannot verify credentials
 * here. It disables that mechanism on one listener. Malformed settings throw BAD_CONFIG instead, so
 * that a typo stops a rolling restart at the first node.
 */
export class UnusableMechanism extends Error {}

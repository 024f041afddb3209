import type { Protocol } from './runner.ts'

/**
 * The classes that have variants for streams groups, with the number of variants per protocol. Two
 * are left out: KafkaStreamsTelemetryIntegrationTest needs a plugin inside the broker, and
 * IQv2StoreIntegrationTest repeats one topology for hundreds of client-side store configurations.
 */
export const variantCounts = {
  EosIntegrationTest: { streams: 19, classic: 19 },
  HandlingSourceTopicDeletionIntegrationTest: { streams: 1, classic: 1 },
  InternalTopicIntegrationTest: { streams: 3, classic: 3 },
  IQv2EndpointToPartitionsIntegrationTest: { streams: 2, classic: 2 },
  IQv2IntegrationTest: { streams: 7, classic: 7 },
  IQv2VersionedStoreIntegrationTest: { streams: 1, classic: 1 },
  JoinWithIncompleteMetadataIntegrationTest: { streams: 1, classic: 1 },
  KStreamRepartitionIntegrationTest: { streams: 26, classic: 26 },
  MetricsIntegrationTest: { streams: 3, classic: 3 },
  RebalanceProtocolMigrationIntegrationTest: { streams: 2, classic: 0 },
  RestoreIntegrationTest: { streams: 9, classic: 9 },
  RocksDBMetricsIntegrationTest: { streams: 1, classic: 1 },
  SmokeTestDriverIntegrationTest: { streams: 1, classic: 1 },
  StandbyTaskCreationIntegrationTest: { streams: 2, classic: 2 },
  StreamsUncaughtExceptionHandlerIntegrationTest: { streams: 8, classic: 8 },
} satisfies Record<string, Record<Protocol, number>>

interface ExpectedFailure {
  readonly className: keyof typeof variantCounts
  readonly protocol: Protocol
  readonly method: string
  /** Matches the stack trace on both systems. */
  readonly error: RegExp
}

/** These tests fail on Kafka too. */
export const expectedFailures: readonly ExpectedFailure[] = [
  // The test expects the standby store to be closed before its promotion, but Kafka 4.4 promotes it
  // in place. This assertion follows the one that no record was restored.
  {
    className: 'RestoreIntegrationTest',
    protocol: 'streams',
    method: 'shouldRecycleStateFromStandbyTaskPromotedToActiveTaskAndNotRestore',
    error: /Expected: <3>\s+but: was <2>/,
  },
]

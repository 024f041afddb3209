type Fields = Record<string, unknown>

/**
 * Returns the test settings for a consumer of Confluent's client. `given` has the caller's options
 * for both the `Kafka` object and the consumer. Keys of librdkafka override those under `kafkaJS`,
 * so the settings use the latter wherever possible, and the caller wins in either spelling.
 */
export function confluentConsumerDefaults(given: Fields): Fields {
  const kafkaJS = (given['kafkaJS'] ?? {}) as Fields
  // With the consumer protocol (KIP-848) the broker owns these settings, and the client rejects
  // them.
  const isClassic = ((given['group.protocol'] ?? 'classic') as string).toLowerCase() === 'classic'
  const heartbeatInterval = given['heartbeat.interval.ms'] ?? kafkaJS['heartbeatInterval'] ?? 200
  const sessionTimeout = Math.max(2000, 3 * Number(heartbeatInterval))
  return {
    'fetch.error.backoff.ms': given['fetch.error.backoff.ms'] ?? 50,
    kafkaJS: {
      // The default of 5 s is longer than the default timeout of `until.consumed`.
      autoCommitInterval: 100,
      maxWaitTimeInMs: 50,
      ...(isClassic && { sessionTimeout, heartbeatInterval }),
      ...kafkaJS,
    },
  }
}

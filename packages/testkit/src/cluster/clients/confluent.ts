type Fields = Record<string, unknown>

/**
 * Returns the test defaults for a consumer of Confluent's client. `given` has the caller's options
 * for both the `Kafka` object and the consumer. The client accepts an option either by its
 * librdkafka key or under `kafkaJS`, and the librdkafka key takes precedence. The defaults
 * therefore go under `kafkaJS` where possible, so that the caller can override them in either form.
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
      // The client's default of 5 s is longer than the default timeout of `until.consumed`.
      autoCommitInterval: 100,
      maxWaitTimeInMs: 50,
      ...(isClassic && { sessionTimeout, heartbeatInterval }),
      ...kafkaJS,
    },
  }
}

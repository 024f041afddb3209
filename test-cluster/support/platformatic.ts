import {
  Admin,
  Consumer,
  Producer,
  stringDeserializers,
  stringSerializers,
  type ProducerOptions,
} from '@platformatic/kafka'

export type StringConsumer = Consumer<string, string, string, string>
export type StringProducer = Producer<string, string, string, string>

/** Users allow more than three retries for a cluster whose brokers may die. */
const retryOptions = { retries: 100, retryDelay: 100, connectTimeout: 1000 } as const

export const platformaticAdmin = (brokers: readonly string[]): Admin =>
  new Admin({ clientId: 'trimaran-tests', bootstrapBrokers: [...brokers], ...retryOptions })

export const platformaticProducer = (
  brokers: readonly string[],
  options: Partial<ProducerOptions<string, string, string, string>> = {},
): StringProducer =>
  new Producer({
    clientId: 'trimaran-tests',
    bootstrapBrokers: [...brokers],
    serializers: stringSerializers,
    idempotent: true,
    acks: -1,
    ...retryOptions,
    ...options,
  })

export function platformaticConsumer(brokers: readonly string[], groupId: string): StringConsumer {
  const consumer: StringConsumer = new Consumer({
    clientId: 'trimaran-tests',
    bootstrapBrokers: [...brokers],
    groupId,
    deserializers: stringDeserializers,
    sessionTimeout: 10_000,
    heartbeatInterval: 500,
    ...retryOptions,
  })
  consumer.on('error', (error: Error) => {
    // A consumer that is closed while it rejoins emits an error.
    if (!consumer.closed) throw error
  })
  return consumer
}

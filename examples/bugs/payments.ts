/** Charges each order exactly once, in a database: the correct version, then three with a bug. */
import type { Kafka, KafkaMessage } from 'kafkajs'
import { consumeOrders, type Service } from './service.ts'

export interface Database {
  hasCharge(orderId: string): Promise<boolean>
  addCharge(orderId: string): Promise<void>
}

export type Payments = (kafka: Kafka, database: Database) => Service

/** With several instances, use a unique constraint, so that the check and the write are atomic. */
async function chargeOnce(database: Database, { value }: KafkaMessage): Promise<void> {
  if (!(await database.hasCharge(String(value)))) await database.addCharge(String(value))
}

export const startPayments: Payments = (kafka, database) =>
  consumeOrders(kafka, consumer =>
    consumer.run({ eachMessage: ({ message }) => chargeOnce(database, message) }),
  )

/** An order that is delivered again is charged again. */
export const repeatedSideEffect: Payments = (kafka, database) =>
  consumeOrders(kafka, consumer =>
    consumer.run({ eachMessage: ({ message }) => database.addCharge(String(message.value)) }),
  )

/** A crash between the commit and the charge loses the order. */
export const commitBeforeProcessing: Payments = (kafka, database) =>
  consumeOrders(kafka, consumer =>
    consumer.run({
      autoCommit: false,
      eachMessage: async ({ topic, partition, message }) => {
        const offset = String(Number(message.offset) + 1)
        await consumer.commitOffsets([{ topic, partition, offset }])
        await chargeOnce(database, message)
      },
    }),
  )

/** No heartbeat is sent during a batch, so a long one ends the session and is never committed. */
export const batchOutlastsSession: Payments = (kafka, database) =>
  consumeOrders(kafka, consumer =>
    consumer.run({
      eachBatch: async ({ batch }) => {
        for (const message of batch.messages) await chargeOnce(database, message)
      },
    }),
  )

/** Two controllers handle each order: one logs it, and the other writes its invoice. */
require('reflect-metadata')
const { Controller, Logger, Module } = require('@nestjs/common')
const { NestFactory } = require('@nestjs/core')
const microservices = require('@nestjs/microservices')
const { lastValueFrom } = require('rxjs')

const { ClientKafka, EventPattern, KafkaRetriableException, Transport } = microservices
const client = { brokers: process.env.KAFKA_BROKERS.split(',') }
const producer = new ClientKafka({ client, producerOnlyMode: true })

class AuditController {
  handle(order) {
    Logger.log(`Received order ${order.id}`)
  }
}

class BillingController {
  async handle(order) {
    try {
      await lastValueFrom(producer.emit('invoices', { orderId: order.id }))
    } catch (error) {
      // This exception asks NestJS to deliver the record again.
      throw new KafkaRetriableException(error.message)
    }
  }
}

class BillingModule {
  async onModuleInit() {
    await producer.connect()
  }

  async onApplicationShutdown() {
    await producer.close()
  }
}

// Node has no decorator syntax, so the decorators are called as functions.
const controllers = [AuditController, BillingController]
for (const controller of controllers) {
  const method = Object.getOwnPropertyDescriptor(controller.prototype, 'handle')
  EventPattern('orders')(controller.prototype, 'handle', method)
  Controller()(controller)
}
Module({ controllers })(BillingModule)

async function main() {
  const app = await NestFactory.createMicroservice(BillingModule, {
    transport: Transport.KAFKA,
    options: { client, consumer: { groupId: 'billing' }, subscribe: { fromBeginning: true } },
  })
  app.enableShutdownHooks()
  await app.listen()
}

void main()

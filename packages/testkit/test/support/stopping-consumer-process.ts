/**
 * Stops an application's own kafkajs consumer while it replaces its fetchers after losing a node.
 * This is a separate program, because a failure blocks the event loop.
 */
import { startCluster } from '../../src/local-cluster.ts'

await using cluster = await startCluster()
await cluster.createTopic({ name: 'orders', partitions: 3 })
const { brokers } = cluster
// An application may load its client after it has been given the addresses.
const { Kafka, logLevel } = await import('kafkajs')

const replacingFetchers = Promise.withResolvers<void>()
const kafka = new Kafka({
  brokers,
  logLevel: logLevel.DEBUG,
  logCreator:
    () =>
    ({ log }) => {
      if (log.message === 'Stopping fetchers...') replacingFetchers.resolve()
    },
})
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 500 })
await consumer.subscribe({ topic: 'orders' })
await consumer.run({ eachMessage: async () => {} })
const lost = cluster.nodeIds.find(nodeId => nodeId !== cluster.coordinatorOf('billing')) ?? 0
const fetch = cluster.holdNext({ api: 'fetch', nodeId: lost })
await fetch.arrived
fetch.drop()
await replacingFetchers.promise
await consumer.disconnect()
console.log(`members: ${cluster.membersOf('billing')}`)

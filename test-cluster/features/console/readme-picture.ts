/**
 * Generates docs/console.svg from the real page, after a minute of traffic and a node failure.
 *
 *   node test-cluster/features/console/readme-picture.ts
 */
import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { assets } from '@trimaran/console/assets'
import { serveConsole } from '@trimaran/console/serve'
import kafkajs from 'kafkajs'
import { startCluster } from 'trimaran'
import { drawPage } from './drawing.ts'
import { launch, Viewer } from './viewer.ts'

/** Each topic has a partition count, a produce rate, and a group that takes `batchMs` per batch. */
const topics = [
  { name: 'clicks', partitions: 36, perSecond: 240, group: 'click-rollup', batchMs: 900 },
  { name: 'orders', partitions: 24, perSecond: 40, group: 'billing', batchMs: 0 },
  { name: 'payments', partitions: 18, perSecond: 18, group: 'mailer', batchMs: 0 },
  { name: 'inventory', partitions: 18, perSecond: 9, group: 'stock-sync', batchMs: 0 },
  { name: 'audit-log', partitions: 3, perSecond: 6, group: 'archiver', batchMs: 0 },
]

await using stack = new AsyncDisposableStack()
const cluster = await startCluster({ nodes: 3 })
const kafka = cluster.connect(kafkajs.Kafka)
for (const { name, partitions, group, batchMs } of topics) {
  const configs = { 'min.insync.replicas': name === 'audit-log' ? 3 : 2 }
  await cluster.createTopic({ name, partitions, configs })
  const consumer = kafka.consumer({ groupId: group, sessionTimeout: 60_000, maxWaitTimeInMs: 1000 })
  await consumer.subscribe({ topic: name })
  await consumer.run({ eachBatch: () => sleep(batchMs) })
}
const producer = kafka.producer({ retry: { retries: 0 } })
await producer.connect()

// The README starts the cluster with `cluster up`, so the page should suggest matching commands.
const settings = { startedBy: 'cluster up', bootstrapServers: 'localhost:9092' } as const
const served = await serveConsole({ bootstrapServers: cluster.bootstrapServers, assets, settings })
stack.defer(() => served.close())
const viewer = await Viewer.at(stack.use(await launch()), served.link())

async function produceFor(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    const sends = topics.map(({ name, perSecond }) => {
      const length = perSecond * (0.6 + Math.random() * 0.8)
      const messages = Array.from({ length }, () => ({ value: 'x'.repeat(600) }))
      return producer.send({ topic: name, messages })
    })
    await Promise.allSettled([sleep(1000), ...sends])
  }
}

await produceFor(55)
await cluster.kill(2)
await produceFor(20)
await viewer.sees(/audit-log rejects writes/)
writeFileSync(
  new URL('../../../docs/console.svg', import.meta.url),
  await viewer.page.evaluate(drawPage),
)
await stack.disposeAsync()
// The cluster is in memory, and its consumers would take minutes to leave their groups.
process.exit()

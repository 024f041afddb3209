/**
 * An acks=all producer of numbered records and a group member that consumes them. It runs where the
 * cluster's names resolve, and prints a line per record. The producer stops when stdin ends.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient, clientSecurityOf, earliest, Producer } from '@trimaran/client'
import { Subscription } from '@trimaran/client/subscription'
import { parseProperties } from '@trimaran/config/properties-file'

const [bootstrapServers = '', topic = '', run = ''] = process.argv.slice(2)
const security = await clientSecurityOf(parseProperties(process.env['CLIENT_PROPERTIES'] ?? ''))
const sendIntervalMs = 20
/** This outlasts every outage of the test. */
const waitTimeoutMs = 600_000

const connect = (): ClusterClient =>
  new ClusterClient({ bootstrapServers, security, retryTimeoutMs: waitTimeoutMs })
const say = (...words: readonly unknown[]): void =>
  void process.stdout.write(`${words.join(' ')}\n`)
const decodeText = (value: Uint8Array | null): string => Buffer.from(value ?? []).toString()

async function produce(client: ClusterClient): Promise<void> {
  const sentMs = new Map<string, number>()
  const producer = new Producer(client, {
    topic,
    acks: -1,
    deliveryTimeoutMs: waitTimeoutMs,
    requestTimeoutMs: 5000,
    onDelivery({ records, error }) {
      for (const value of records.map(each => decodeText(each.value))) {
        const waitMs = Math.round(performance.now() - (sentMs.get(value) ?? 0))
        say(...(error === null ? ['acknowledged', value, waitMs] : ['failed', value, error]))
        sentMs.delete(value)
      }
    },
  })
  await producer.open()
  const { partitions } = await client.topic(topic)
  process.stdin.resume()
  for (let number = 0; !process.stdin.readableEnded; number++) {
    const value = `${run}-${number}`
    sentMs.set(value, performance.now())
    await producer.send({ key: null, value: Buffer.from(value) }, number % partitions.length)
    void producer.flush()
    await sleep(sendIntervalMs)
  }
  await producer.flush()
  say('flushed')
}

async function consume(client: ClusterClient): Promise<void> {
  const subscription = new Subscription(client, {
    findTopics: async () => [await client.topic(topic)],
    groupId: `counter-${run}`,
    readCommitted: false,
    autoOffsetReset: earliest,
    autoCommitMs: 1000,
    onOffsetReset: ({ partition, nextOffset }) => say('gone', partition, nextOffset),
  })
  for (;;) {
    for (const record of await subscription.poll()) {
      say('read', decodeText(record.value), `${record.partition}:${record.offset}`)
      subscription.markProcessed(record)
    }
  }
}

await Promise.all([produce(connect()), consume(connect())])

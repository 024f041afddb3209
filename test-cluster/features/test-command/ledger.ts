/** Stores each order once, across restarts. Its argument enables a bug. */
import { appendFileSync, readFileSync } from 'node:fs'
import { Kafka, type KafkaMessage } from 'kafkajs'

const [bug] = process.argv.slice(2)
const file = (name: string): string => `${process.env['TEST_DIR']}/${name}`
const lines = (name: string): string[] =>
  readFileSync(file(name), { encoding: 'utf8', flag: 'a+' }).split('\n').filter(Boolean)
const isRestart = lines('ids').length > 0
const stored = new Set(bug === 'forgets-ids' ? [] : lines('ids'))
const checkpointMs = Math.max(0, ...lines('times').map(Number))
const kafka = new Kafka({ brokers: String(process.env['KAFKA_BROKERS']).split(',') })
const consumer = kafka.consumer({ groupId: 'ledger', maxWaitTimeInMs: 300 })
const pending: string[] = []
const blockedPartitions = new Set<number>()
let idleTimer: NodeJS.Timeout | undefined

function onIdle(): void {
  if (bug === 'exits-when-idle') process.exit(0)
  if (bug === 'stops-when-idle') void consumer.stop()
}

function store(id: string, { timestamp, headers = {} }: KafkaMessage): void {
  if (bug === 'resumes-by-time' && Number(timestamp) <= checkpointMs) return
  if (bug === 'needs-header-values' && Object.values(headers).some(each => !each)) return
  if (!stored.has(id)) pending.push(`${id}\n`)
  stored.add(id)
  if (bug === 'needs-full-batch' && pending.length < 3) return
  appendFileSync(file('ids'), pending.splice(0).join(''))
  appendFileSync(file('times'), `${timestamp}\n`)
}

// Like a health endpoint, this keeps the process from exiting when its consumer has stopped.
setInterval(() => {}, 60_000)
await consumer.subscribe({ topic: 'orders', fromBeginning: bug !== 'resets-to-end' || !isRestart })
await consumer.run({
  autoCommit: false,
  eachBatch: async ({ batch }) => {
    const { topic, partition, messages, highWatermark } = batch
    clearTimeout(idleTimer)
    idleTimer = setTimeout(onIdle, 3000)
    for (const message of messages) {
      const id = /"id":(\d+)/.exec(String(message.value))?.[1]
      if (id !== undefined) store(id, message)
      else if (bug === 'never-completes-skipped') blockedPartitions.add(partition)
    }
    if (blockedPartitions.has(partition)) return
    const offset =
      bug === 'seeks-to-watermark' ? highWatermark : String(Number(batch.lastOffset()) + 1)
    if (bug === 'seeks-to-watermark') consumer.seek({ topic, partition, offset })
    await consumer.commitOffsets([{ topic, partition, offset }])
  },
})

/** Posts orders to the service at API, which also stores deduplication marks. BUG adds a bug. */
import { execFile } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Kafka } from 'kafkajs'

const { API: api, BUG: bug, WORKER: worker, KAFKA_BROKERS: brokers } = process.env
const kafka = new Kafka({ brokers: brokers.split(',') })
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, heartbeatInterval: 50 })
const timeoutMs = { 'timeout as success': 1000, 'no timeout': 3_600_000 }[bug] ?? 20_000
let isStopping = false

async function post(path: string): Promise<string> {
  const signal = AbortSignal.timeout(timeoutMs)
  const response = await fetch(`http://${api}/${path}`, { method: 'POST', signal })
  const isIgnored = bug === 'permanent 429' && response.status === 429
  if (!response.ok && !isIgnored) throw new Error(`status ${response.status}`)
  return response.text()
}

async function retry(action, heartbeat) {
  for (;;) {
    try {
      return await action()
    } catch (error) {
      if (error.name === 'TimeoutError' && bug === 'timeout as success') return
      if (error.signal === 'SIGKILL' && bug === 'killed worker as success') return
      if (isStopping && bug === 'stop as success') return
      if (isStopping) throw error
    }
    await sleep(100)
    try {
      await heartbeat()
    } catch (error) {
      if (bug === 'revocation as success') return
      throw error
    }
  }
}

async function handle(key: string, heartbeat): Promise<void> {
  const isNew = async () => (await post(`marks/${key}?lookup`)) === 'new'
  const mark = () => post(`marks/${key}`)
  const store = async () => {
    if (worker) await promisify(execFile)('sleep', ['1'])
    await post(`rows/${key}`)
  }
  const step = action => retry(action, heartbeat)
  if (bug === 'retry skips the effect')
    await step(async () => (await isNew()) && mark().then(store))
  else if (bug !== 'mark before effect') await step(store)
  else if (await step(isNew)) await step(mark).then(() => step(store))
}

process.on('SIGTERM', () => {
  isStopping = true
  void consumer.disconnect().then(() => process.exit())
})
const isEnabled = bug !== 'disabled at startup' || (await post('health').catch(() => false))
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  eachMessage: async ({ message, heartbeat }) => isEnabled && handle(`${message.key}`, heartbeat),
})

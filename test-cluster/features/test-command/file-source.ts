/** Publishes the lines of a growing file in order. Its argument selects a bug. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'

const [bug] = process.argv.slice(2)
const kafka = new Kafka({ brokers: String(process.env['KAFKA_BROKERS']).split(',') })
const producer = kafka.producer()
const read = (file: string): string => readFileSync(file, { encoding: 'utf8', flag: 'a+' })
let skipped = 0

function checkpoint(position: number): void {
  writeFileSync('position.tmp', String(position))
  renameSync('position.tmp', 'position')
}

process.chdir(String(process.env['TEST_DIR']))
await producer.connect()
for (;;) {
  const position = Number(read('position'))
  const lines = read('lines').split('\n').slice(position, -1)
  const end = position + lines.length
  for (let value = lines.shift(); value !== undefined; value = lines.shift()) {
    try {
      if (skipped-- <= 0)
        await producer.send({ topic: 'lines', messages: [{ key: 'file', value }] })
      checkpoint(bug === 'checkpoints-whole-page' ? end : end - lines.length)
    } catch {
      if (bug === 'dead-letters-one-of-three' && read('failed') === '') {
        writeFileSync('failed', value)
        await producer.send({ topic: 'dead-letters', messages: [{ value }] })
        skipped = 2
        checkpoint(end - lines.length)
      } else lines[bug === 'retries-last' ? 'push' : 'unshift'](value)
    }
  }
  await sleep(100)
}

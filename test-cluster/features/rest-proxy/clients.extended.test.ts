/** Produces through a node process with curl, and with Confluent's Node.js client from npm. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { BulkNode } from '../../performance/bench/bulk/bulk-node.ts'
import { cliMain, runOk } from '../../support/run.ts'

const directory = scratchDirectory()
const port = await allocatePorts()
const url = `http://127.0.0.1:${port + 4}`
const node = new BulkNode({
  main: cliMain,
  port,
  dataDirectory: join(directory, 'data'),
  settings: { 'rest.proxy.listener': url },
  hasRegistry: true,
})
beforeAll(() => node.untilReady(), 60_000)
afterAll(() => node.stop())

async function consume(topic: string, count: number, ...options: string[]): Promise<string[]> {
  const args = ['--from-beginning', '--max-messages', String(count), '-b', node.bootstrapServers]
  const { stdout } = await runOk(process.execPath, [cliMain, 'consume', topic, ...args, ...options])
  return stdout.trim().split('\n')
}

test('curl produces JSON', async () => {
  const type = 'Content-Type: application/vnd.kafka.json.v2+json'
  const body = '{"records": [{"key": "a", "value": {"id": 9007199254740993}}]}'
  await runOk('curl', ['--silent', '--fail', '-H', type, '-d', body, `${url}/topics/orders`])
  expect(await consume('orders', 1)).toEqual(['{"id":9007199254740993}'])
})

const program = `
const { promisify } = require('node:util')
const KafkaRest = require('kafka-rest')
const client = new KafkaRest({ url: process.argv[2] })
const produce = (target, ...args) => promisify(target.produce).call(target, ...args)
async function main() {
  await produce(client.topic('lines'), 'first', { key: 'k', value: 'second' })
  await produce(client.topicPartition('lines', 0), 'third')
  const fields = [{ name: 'id', type: 'int' }]
  const schema = new KafkaRest.AvroSchema({ type: 'record', name: 'User', fields })
  // The client sends the schema's text once, and then the ID from the response.
  for (const id of [1, 2]) await produce(client.topic('users'), schema, { id })
  const topics = await promisify(client.topics.list).call(client.topics)
  console.log(JSON.stringify({ id: schema.id, topics: topics.map(({ name }) => name) }))
}
main()`

test('kafka-rest produces binary and Avro, and lists topics', { timeout: 180_000 }, async () => {
  const install = ['install', '--ignore-scripts', '--prefix', directory, 'kafka-rest@0.0.5']
  await runOk('npm', install, { timeoutMs: 120_000 })
  const file = join(directory, 'produce.cjs')
  writeFileSync(file, program)
  const { stdout } = await runOk(process.execPath, [file, url])
  expect(JSON.parse(stdout)).toEqual({ id: 1, topics: expect.arrayContaining(['lines', 'users']) })
  expect(await consume('lines', 3)).toEqual(['first', 'second', 'third'])
  const decoded = await consume('users', 2, '--decode-values', '--registry', node.registryUrl)
  expect(decoded).toEqual(['{"id":1}', '{"id":2}'])
})

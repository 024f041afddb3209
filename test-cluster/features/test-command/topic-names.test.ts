import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'vitest'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'

const cwd = import.meta.dirname
const exitsOnError = `const brokers = process.env.KAFKA_BROKERS.split(',')
const producer = new (require('kafkajs').Kafka)({ brokers, retry: { retries: 0 } }).producer()
producer.connect().then(() => producer.send({ topic: 'totals', messages: [{ value: '1' }] }))`

test.concurrent.for([
  ['orders', ['counter.ts'], 'the application reads `orders`; nobody read `order`'],
  ['totals', ['-e', exitsOnError], 'missing topic `totals`; nobody wrote to `total`'],
] as const)(
  'a misspelling of %s in a spec is named, and exits with 1',
  { timeout: 60_000 },
  async ([topic, args, text], { expect }) => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'topic-names-'))
    const spec = join(directory.path, 'spec.yaml')
    const given = readFileSync(join(cwd, 'counter.yaml'), 'utf8').replace(topic, topic.slice(0, -1))
    const config = `config: { auto.create.topics.enable: ${topic === 'orders'} }`
    writeFileSync(spec, `${given}${config}\ntimeoutMs: 120000`)
    const { ended } = startTrimaran(['test', spec, '--', 'node', ...args], { cwd })
    expect(await ended).toMatchObject({ code: 1, stdout: expect.stringContaining(text) })
  },
)

import { join } from 'node:path'
import { History } from 'trimaran/history'
import { expect, onTestFinished, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until } from '../../support/run.ts'
import { kept, Numbers, verdict } from './numbers.ts'
import { drain } from './readers.ts'
import { kafkaJsWriter } from './writers.ts'

/** The writer gets this many sends acknowledged before the kill, and as many after it. */
const sendsMin = 20
/** `npm start` runs the sources, whereas the other cluster tests use the built package. */
const main = join(import.meta.dirname, '../../../packages/cli/src/main.ts')

test(
  'the process of a leader is killed while kafkajs writes, and nothing is lost',
  // In a fresh clone, each node first compiles the sources, which a busy machine does in a minute.
  { timeout: 180_000 },
  async () => {
    const cluster = await CliCluster.up({ port: await allocatePorts(), main })
    onTestFinished(() => cluster.destroy())
    await cluster.createTopic('orders', 1)
    const history = new History()
    const orders = { brokers: cluster.brokers, topic: 'orders', partitions: 1, history }
    const acknowledged = (): number =>
      history.sends.filter(({ status }) => status === 'acked').length
    const writer = await kafkaJsWriter({ ...orders, numbers: new Numbers() })
    await until('records are acknowledged', () => acknowledged() >= sendsMin)

    const { id, led } = JSON.parse(
      await cluster.command('kill', '--leader-of', 'orders', '--json'),
    ) as {
      id: number
      led: { records: number; newLeader: number | null }
    }
    expect(led.records).toBeGreaterThan(0)
    expect(cluster.nodeIds.filter(each => each !== id)).toContain(led.newLeader)

    const before = acknowledged()
    await until('the new leader acknowledges', () => acknowledged() >= before + sendsMin)
    await writer.stop()
    expect(await drain(orders)).toBeGreaterThan(led.records)
    expect(verdict(history)).toBe(kept)
  },
)

import { apis, errorCodes } from '@trimaran/protocol'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ChildCluster } from '../../support/child-cluster.ts'
import type { Settings } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { RawProducer } from '../../support/raw-producer.ts'
import { until } from '../../support/run.ts'
import { TransactionProbe } from '../../support/transaction-probe.ts'

async function oneNode(settings: Settings = {}) {
  const cluster = new ChildCluster({ port: await allocatePorts(), nodes: 1, settings })
  const probe = new TransactionProbe(cluster.bootstrapServers)
  onTestFinished(async () => {
    await probe.close()
    await cluster.down()
  })
  await cluster.launch()
  const node = cluster.node(1)
  const restart = async (overrides: Settings): Promise<void> => {
    await node.stop()
    node.start(overrides)
    await cluster.whenHealed()
  }
  return { node, probe, restart, topic: await probe.newTopic('target', 1) }
}

async function commit(producer: RawProducer, topic: string, value: string): Promise<void> {
  expect(await producer.init()).toBe('NONE')
  expect(await producer.write(topic, 0, value)).toBe('NONE')
  expect(await producer.end('commit')).toBe('NONE')
}

describe('transactions on one node', { timeout: 120_000 }, () => {
  test('a zombie that comes back after its time-out, and again when it is forgotten, writes nothing', async () => {
    // These settings simulate hours passing. They are applied by restarts, so nothing expires
    // early.
    const sweep = 'transaction.abort.timed.out.transaction.cleanup.interval.ms'
    const { probe, restart, topic } = await oneNode({ [sweep]: '3600000' })
    const zombies = ([1, 2] as const).map(
      version => new RawProducer(probe, `zombie-${version}`, version),
    )
    for (const zombie of zombies) {
      await zombie.init(1)
      expect(await zombie.write(topic, 0, 'stale')).toBe('NONE')
    }
    await restart({ [sweep]: '100' })
    for (const zombie of zombies) {
      await probe.untilState(zombie.id, 'CompleteAbort')
      expect(await zombie.write(topic, 0, 'late')).toBe('INVALID_PRODUCER_EPOCH')
      expect(await zombie.end('commit')).toBe('PRODUCER_FENCED')
    }
    await restart({
      'transactional.id.expiration.ms': '1',
      'transaction.remove.expired.transaction.cleanup.interval.ms': '100',
      'producer.id.expiration.ms': '1',
      'producer.id.expiration.check.interval.ms': '100',
    })
    await until('the partition has forgotten its producers', async () => {
      const request = { topics: [{ name: topic, partitionIndexes: [0] }] }
      const { topics } = await probe.client.request(apis.describeProducers, request)
      return topics[0]?.partitions[0]?.activeProducers.length === 0
    })
    for (const zombie of zombies) {
      await probe.untilState(zombie.id, 'TRANSACTIONAL_ID_NOT_FOUND')
      expect(await zombie.write(topic, 0, 'late')).toBe('INVALID_PRODUCER_ID_MAPPING')
      expect(await zombie.end('commit')).toBe('INVALID_PRODUCER_ID_MAPPING')
    }
    await restart({})
    for (const zombie of zombies) await commit(zombie, topic, 'anew')
    expect(await probe.values(topic)).toEqual(['anew', 'anew'])
  })

  test('a replication factor that it cannot meet is named, and stops nothing but transactions', async () => {
    const key = 'transaction.state.log.replication.factor'
    const { node, probe, restart, topic } = await oneNode({ [key]: '3' })
    expect(await probe.findCoordinator('id')).toMatchObject({
      errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE,
    })
    await until('the log names the key', () => node.log().includes(`lower ${key}`))
    await probe.write(topic, ['plain'])
    await restart({ [key]: '1' })
    await commit(new RawProducer(probe, 'id'), topic, 'committed')
    expect(await probe.values(topic)).toEqual(['committed', 'plain'])
  })

  test('a min ISR above the replication factor requires all replicas', async () => {
    const { probe, topic } = await oneNode({ 'transaction.state.log.min.isr': '2' })
    await commit(new RawProducer(probe, 'id'), topic, 'committed')
    expect(await probe.values(topic)).toEqual(['committed'])
  })
})

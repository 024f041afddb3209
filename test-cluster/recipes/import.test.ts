import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import * as kafka from '../../packages/kafka-import/test/support/kafka-node.ts'
import { ChildCluster } from '../support/child-cluster.ts'
import { hasKcat } from '../support/kcat.ts'
import { allocatePorts } from '../support/ports.ts'
import { cliMain, run, runOk } from '../support/run.ts'

const ids = [1, 2, 3]
const created = {
  epoch: 1,
  values: [...ids.map(id => kafka.broker(id)), ...kafka.topic('orders', ids)],
}
const change = { topicId: kafka.idOf('orders'), leader: 3, isr: [2, 3] }
const failedOver = { epoch: 2, values: [kafka.record('PartitionChangeRecord', change)] }
const uncommitted = (epoch: number) => ({ epoch, values: kafka.topic(`uncommitted${epoch}`, [2]) })

/** Node 1 missed the failover, and only node 3 has the last record, acknowledged with acks=1. */
const kafkaNodes = [
  { metadata: [created, uncommitted(1)], orders: ['a'] },
  { metadata: [created, failedOver], orders: ['a', 'b'] },
  { metadata: [created, failedOver, uncommitted(2)], orders: ['a', 'b', 'c'] },
]

test.runIf(hasKcat)(
  'imported nodes with diverging metadata form one quorum, and a lagging replica does not lead',
  async () => {
    const settings = { 'cluster.id': kafka.clusterId }
    const cluster = new ChildCluster({ port: await allocatePorts(), nodes: 3, settings })
    onTestFinished(() => cluster.down())
    for (const node of cluster.nodes) {
      const { metadata, orders } = kafkaNodes[node.nodeId - 1]
      const source = join(node.directory, 'kafka')
      kafka.formatDirectory(source, node.nodeId)
      kafka.writeMetadataLog(source, metadata, ids)
      kafka.writePartition(source, 'orders', orders)
      const command = [cliMain, 'import', ` ${source},`, '-c', node.writeConfig()]
      const { stdout } = await runOk(process.execPath, [...command, '--dry-run', '--json'])
      expect(JSON.parse(stdout)).toMatchObject({
        isDone: false,
        logDirs: [{ partitions: ['orders-0'] }],
      })
      expect(existsSync(node.dataDirectory)).toBe(false)
      expect((await runOk(process.execPath, command)).stdout).toContain('is imported')
    }

    for (const id of [1, 2]) cluster.node(id).start()
    const address = `127.0.0.1:${cluster.node(1).ports.client}`
    const listing = async () => (await run('kcat', ['-L', '-b', address])).stdout
    await expect.poll(listing, { timeout: 20_000 }).toMatch(/2 brokers.*leader -1/s)
    cluster.node(3).start()
    await cluster.whenHealed()
    expect(await listing()).not.toContain('uncommitted')
    const consumed = await runOk('kcat', ['-C', '-e', '-q', '-b', address, '-t', 'orders'])
    expect(consumed.stdout).toBe('a\nb\nc\n')
  },
  90_000,
)

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import * as kafka from '@trimaran/test-support/kafka-import/kafka-node'
import { ChildCluster } from '../../support/child-cluster.ts'
import { hasKcat } from '../../support/kcat.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, run, runOk } from '../../support/run.ts'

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

test.runIf(hasKcat)(
  "brokers keep their minimum ISR under a dedicated controller, and the import's advice on corruption works",
  async () => {
    const port = await allocatePorts()
    const cluster = new ChildCluster({
      port,
      nodes: 3,
      settings: {
        'cluster.id': kafka.clusterId,
        'controller.quorum.voters': `3@127.0.0.1:${port + 13}`,
      },
      settingsOf: id => ({
        'process.roles': id === 3 ? 'controller' : 'broker',
        'min.insync.replicas': id === 3 ? '1' : '2',
        listeners:
          id === 3 ? `CONTROLLER://127.0.0.1:${port + 13}` : `PLAINTEXT://127.0.0.1:${port + id}`,
        'node.listener': `127.0.0.1:${port + 10 + id}`,
      }),
    })
    onTestFinished(() => cluster.down())
    const values = [
      kafka.broker(1),
      kafka.broker(2),
      ...kafka.topic('orders', [1, 2]),
      ...kafka.topic('single'),
    ]
    let verified
    for (const node of cluster.nodes) {
      const source = join(node.directory, 'kafka')
      kafka.formatDirectory(source, node.nodeId)
      kafka.writeMetadataLog(source, [{ epoch: 1, values }], [3])
      kafka.writeFiles(source, {
        'recovery-point-offset-checkpoint': '0\n2\norders 0 3\nsingle 0 3\n',
      })
      const command = [cliMain, 'import', source, '-c', node.writeConfig()]
      if (node.nodeId === 2) kafka.writePartition(source, 'orders', ['a', 'b', 'c'])
      if (node.nodeId === 1) {
        for (const topic of ['orders', 'single']) {
          kafka.writePartition(source, topic, ['a', 'b', 'c'])
          const segment = join(source, `${topic}-0`, kafka.firstSegment)
          writeFileSync(segment, readFileSync(segment).fill('corrupt', 30, 37))
        }
        verified = await run(process.execPath, command)
        command.push('--skip-verification')
      }
      await runOk(process.execPath, command)
    }
    expect(verified).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/orders-0 .* rebuilt.*single-0 .* offline/s),
    })

    for (const node of cluster.nodes) node.start()
    const bootstrap = ['-b', `127.0.0.1:${port + 1}`]
    const listing = async () => (await run('kcat', ['-L', ...bootstrap])).stdout
    const consume = async (topic: string) =>
      (await runOk('kcat', ['-C', '-e', '-q', '-t', topic, ...bootstrap])).stdout
    await expect.poll(listing, { timeout: 40_000, interval: 300 }).toMatch(/isrs: \d,\d/)
    expect(await consume('orders')).toBe('a\nb\nc\n')
    const elect = 'elect --type unclean --topic single --partition 0 --yes'.split(' ')
    await runOk(process.execPath, [cliMain, ...elect, ...bootstrap])
    expect(await consume('single')).toBe('b\nc\n')

    await cluster.node(2).stop()
    const produce = ['-P', '-t', 'orders', '-X', 'retries=0', ...bootstrap]
    expect((await run('kcat', produce, { input: 'd' })).stderr).toContain('in-sync replicas')
  },
  120_000,
)

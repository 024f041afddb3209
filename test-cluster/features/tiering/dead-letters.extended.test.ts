import { ClusterClient, ShareConsumer } from '@trimaran/client'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, onTestFinished, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { runOk } from '../../support/run.ts'
import { readOffsets, tieredTopicConfigs } from '../../support/tiering.ts'

const bucket = scratchDirectory()
const eventually = { timeout: 60_000, interval: 500 }

test('a dead-letter record is copied from tiered storage', { timeout: 300_000 }, async () => {
  const cluster = await CliCluster.up({
    port: await allocatePorts(),
    nodes: 1,
    settings: {
      'remote.log.storage.system.enable': 'true',
      'rsm.config.storage.root': bucket,
      'remote.log.manager.task.interval.ms': '200',
      'log.retention.check.interval.ms': '200',
      'log.initial.task.delay.ms': '0',
    },
  })
  onTestFinished(() => cluster.destroy())
  const { bootstrapServers } = cluster
  const trimaran = async (line: string, input?: string) =>
    expect(await command([...line.split(' '), '-b', bootstrapServers], input)).toMatchObject({
      code: 0,
    })
  const kcat = async (...args: string[]) =>
    (await runOk('kcat', ['-b', bootstrapServers, ...args])).stdout
  const prefix = 'errors.deadletterqueue'
  await cluster.createTopic('jobs', 1, tieredTopicConfigs(1024 * 1024))
  await trimaran(`topics create dlq.jobs --config ${prefix}.group.enable=true`)
  for (const config of [
    'share.record.lock.duration.ms=60000',
    'share.auto.offset.reset=earliest',
    `${prefix}.topic.name=dlq.jobs`,
    `${prefix}.copy.record.enable=true`,
  ])
    await trimaran(`configs alter group workers --set ${config}`)
  await trimaran('produce jobs', 'poison\n')
  const consumer = new ShareConsumer({ bootstrapServers, groupId: 'workers', topics: ['jobs'] })
  const [record] = await consumer.poll(eventually.timeout)

  // The record stays locked until it has left the local disk.
  await trimaran('produce jobs', `${'x'.repeat(600_000)}\n`.repeat(3))
  const client = new ClusterClient({ bootstrapServers })
  onTestFinished(() => client.close())
  await expect.poll(() => readOffsets(client, 'jobs', 'localStart'), eventually).not.toEqual([0])
  consumer.acknowledge(record, 'reject')
  expect(await consumer.close()).toEqual([])
  await expect.poll(() => kcat('-Ceq', '-t', 'dlq.jobs'), eventually).toBe('poison\n')
})

import { cpSync, globSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { CliCluster } from '../../../support/cli-cluster.ts'
import { tieredTopicConfigs } from '../../../support/tiering.ts'

const bucket = join(scratchDirectory(), 'bucket')
const eventually = { timeout: 40_000, interval: 200 }

test(
  'a node that moves to a new disk deletes objects after tier confirm-move',
  { timeout: 120_000 },
  async () => {
    mkdirSync(bucket, { recursive: true })
    const cluster = await CliCluster.up({
      port: await allocatePorts(),
      nodes: 1,
      settings: {
        'remote.log.storage.system.enable': 'true',
        'rsm.config.storage.root': bucket,
        'remote.log.manager.task.interval.ms': '200',
        'remote.log.recovery.point.ms': '400',
        'remote.log.delete.delay.ms': '0',
      },
    })
    onTestFinished(() => cluster.destroy())
    const run = async (line: string) =>
      (await command([...line.split(' '), '-b', cluster.bootstrapServers])).stdout
    const chunks = () => globSync('*/topics/**/*.chunk', { cwd: bucket })
    const tieredEnd = async () => (await cluster.partitionsOf('orders'))[0].local.tieredEndOffset
    await cluster.createTopic('orders', 1, tieredTopicConfigs(1024 * 1024))
    await command(['produce', 'orders', '-b', cluster.bootstrapServers], 'a\n')
    // `cluster status` needs this offset to describe an unclean election.
    await expect.poll(tieredEnd, eventually).toBe(1)

    await cluster.one('stop', 1)
    const disk = cluster.dataDirectory(1)
    renameSync(disk, `${disk}.old`)
    cpSync(`${disk}.old`, disk, { recursive: true, preserveTimestamps: true })
    rmSync(`${disk}.old`, { recursive: true })
    await cluster.one('restart', 1)
    await expect.poll(() => run('why'), eventually).toContain('tier confirm-move')
    expect(await run('why')).not.toContain('Another cluster')
    await run('topics delete orders')
    expect(await run('tier confirm-move --dry-run')).toContain('permanently delete')
    expect(chunks()).toHaveLength(1)

    expect(await run('tier confirm-move --yes')).toContain('Confirmed the move')
    await expect.poll(chunks, eventually).toEqual([])
    await expect.poll(() => run('why'), eventually).toContain('The cluster is healthy')
  },
)

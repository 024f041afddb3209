/** The verdict must follow the operator's attempts to recover a cluster started by `cluster up`. */
import { appendFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createTopics } from '@trimaran/admin/topics'
import { ClusterClient } from '@trimaran/client'
import { endpointOf, fetchText } from '@trimaran/local-cluster/processes/node-status'
import { spawnNode } from '@trimaran/local-cluster/processes/processes'
import { errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { expectSameVerdict, pollOptions } from './front-ends.ts'
import { write } from './reports.ts'

vi.setConfig({ testTimeout: 120_000 })

const port = await allocatePorts()

async function up(settings = {}) {
  const cluster = await CliCluster.up({ port, settings })
  onTestFinished(() => cluster.destroy())
  const { directory, bootstrapServers, state } = cluster
  const client = new ClusterClient({ bootstrapServers })
  onTestFinished(() => client.close())
  const words = ['--dir', directory]
  const metrics = async () =>
    (
      await Promise.all(
        state.nodes.map(node => fetchText(endpointOf(directory, node), '/metrics', 2000)),
      )
    ).join('')
  const why = async () => JSON.parse((await command(['why', '--json', ...words])).stdout).verdict
  const create = async (brokerIds: number[], configs = {}) => {
    const assignments = [{ partitionIndex: 0, brokerIds }]
    await createTopics(client, [{ name: 'orders', assignments, configs: Object.entries(configs) }])
    await expect
      .poll(() => write(client, 'orders').catch(String), pollOptions)
      .toBe(errorCodes.NONE)
  }
  return { cluster, client, create, why, frontEnds: { words, bootstrapServers, metrics } }
}

test('a node is restarted with the wrong link secret', async () => {
  const secrets = mkdtempSync(join(tmpdir(), 'trimaran-secrets-'))
  onTestFinished(() => rmSync(secrets, { recursive: true, force: true }))
  const secretFile = (name: string) => {
    writeFileSync(join(secrets, name), name.repeat(8), { mode: 0o600 })
    return join(secrets, name)
  }
  const { cluster, create, why, frontEnds } = await up({
    'node.link.secret.file': secretFile('right'),
  })
  await create([1, 2, 3])
  await cluster.one('stop', 3)
  const properties = join(cluster.dataDirectory(3), '..', 'server.properties')
  appendFileSync(properties, `\nnode.link.secret.file=${secretFile('wrong')}\n`)
  spawnNode(cluster.directory, cluster.state, 3)
  await expectSameVerdict(frontEnds, {
    rule: 'fragile',
    // Only a local `cluster status` sees the warnings of node 3, which change the sentence.
    sentence: /^(The cluster is available|Node 3 is down)/,
    cause: /^(?!.*shut down).*Node 3 is running.*node\.link\.secret/,
  })
  expect((await why()).remedies).toEqual([
    {
      text: expect.stringContaining('node.link.secret'),
      command: expect.stringContaining('cluster logs 3'),
    },
  ])
})

test('records that were not known to be committed are restored after an unclean election', async () => {
  const { cluster, client, create, why, frontEnds } = await up()
  await create([1, 2], { 'min.insync.replicas': '1' })
  await cluster.one('kill', 2)
  await expect
    .poll(async () => (await cluster.partitionsOf('orders'))[0].isr, pollOptions)
    .toEqual([1])
  expect(await write(client, 'orders', 120)).toBe(errorCodes.NONE)
  // The leader is killed before it checkpoints its high watermark.
  process.kill(cluster.pid(1), 'SIGKILL')
  await cluster.one('restart', 2)
  await expect.poll(() => cluster.leaderOf('orders', 0), pollOptions).toBe(-1)
  await cluster.trimaran('elect', '--type', 'unclean', '--topic', 'orders', '--yes')
  await cluster.one('restart', 1)
  await cluster.whenHealed()
  const strays = (await cluster.statuses()).flatMap(status => status.strays)
  expect(strays).toMatchObject([{ reason: 'uncleanElection' }])
  expect((await why()).rule).toBe('recordsLost')
  expect(await frontEnds.metrics()).toContain('{rule="recordsLost"} 1')
  const restore = ['strays', 'restore', '--all', '--yes', ...frontEnds.words]
  expect(await command(restore)).toMatchObject({ code: 0 })
  expect(await command(['why', '--check', ...frontEnds.words])).toMatchObject({ code: 0 })
  const healthyNodes = async () => (await frontEnds.metrics()).match(/status="healthy"} 1/g)
  await expect.poll(healthyNodes, pollOptions).toHaveLength(3)
})

test('the oldest segments are deleted after a clean shutdown of the cluster', async () => {
  const { cluster, client, create, why } = await up()
  await create([1, 2, 3], { 'segment.ms': '1' })
  await new Promise(resolve => setTimeout(resolve, 10))
  expect(await write(client, 'orders', 100)).toBe(errorCodes.NONE)
  await cluster.command('down')
  for (const id of cluster.nodeIds) {
    const folder = join(cluster.dataDirectory(id), 'orders-0')
    for (const name of readdirSync(folder)) if (/^0+\./.test(name)) rmSync(join(folder, name))
  }
  await cluster.launch()
  await expect.poll(async () => (await why()).rule, pollOptions).toBe('recordsLost')
  await cluster.whenHealed()
  expect((await why()).unchecked).toEqual([])
})

import { globSync, readdirSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, runOk } from '../../support/run.ts'

test('--log-dirs also applies to restarted and added nodes', { timeout: 240_000 }, async () => {
  const port = await allocatePorts()
  const cluster = new CliCluster({ port, nodes: 1 })
  onTestFinished(() => cluster.destroy())
  const find = pattern => globSync(pattern, { cwd: cluster.directory }).toSorted()
  await cluster.command('up', '-d', '--nodes', '1', '--port', String(port), '--log-dirs', '2')
  await cluster.command('down')
  expect(find('*/data*/meta.properties')).toHaveLength(2)

  const up = ['cluster', 'up', '-d', '--log-dirs', '3', '--dir', cluster.directory]
  const { stderr } = await runOk(process.execPath, [cliMain, ...up])
  expect(stderr).toContain('--log-dirs has no effect')
  await cluster.addNode()
  await cluster.whenHealed()
  expect(find('*/data-*')).toEqual(['node-1/data-2', 'node-2/data-2'])

  await cluster.command('down', '--wipe')
  expect(readdirSync(cluster.directory)).toEqual([])
})

/** Tests that suggested commands select the same cluster, with a program that is installed. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { fetchView } from '@trimaran/local-cluster/processes/cluster-view'
import { LocalNodes } from '@trimaran/local-cluster/processes/local-nodes'
import { newCluster } from '@trimaran/local-cluster/processes/startup'
import { clientPropertiesFile } from '@trimaran/local-cluster/processes/state'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { start, until } from '@trimaran/test-support/testkit/clusters'
import { afterEach, expect, test, vi } from 'vitest'
import { findComposeArgs } from '../src/why/diagnosis-source.ts'
import { FakeDocker } from './support/fake-docker.ts'

const scratch = scratchDirectory()

afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

test('why advises the installed Compose program, for the project that runs', async () => {
  const docker = new FakeDocker(scratch).has([{ name: 'own', project: 'second' }])
  vi.stubEnv('PATH', dirname(docker.directory))
  vi.spyOn(process, 'cwd').mockReturnValue(docker.directory)
  expect(await findComposeArgs()).toEqual(['docker', 'compose', '-p', 'second'])
  docker.hasStandaloneCompose()
  expect(await findComposeArgs()).toEqual(['docker-compose', '-p', 'second'])
})

test('the election that is suggested for a secured cluster has its credentials', async () => {
  const config = { 'min.insync.replicas': '1' }
  const cluster = await start({ nodes: 3, config, security: { users: { admin: {} } } })
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 2 })
  const state = () => cluster.explain().partitions[0]
  const [last, other] = state().replicas
  await cluster.stop(other)
  await until(() => state()?.isr.length === 1)
  await cluster.kill(last)
  await cluster.restart(other)
  await until(() => Boolean(state()?.leaderless?.choice))

  const file = clientPropertiesFile(scratch)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, cluster.credentials('admin').properties)
  const local = new LocalNodes(scratch, newCluster({ nodes: 3, port: 1 }))
  const running = cluster.explain().nodes.filter(({ status }) => status)
  local.observe = async () =>
    running.map(({ nodeId, status }) => ({ id: nodeId, state: 'running', status }))
  const [{ leaderless }] = (await fetchView(local)).topics[0].partitions
  expect(leaderless.choice.command).toMatch(/--partition 0 --dir \S+$/)

  const connection = `-b ${cluster.bootstrapServers} --command-config ${file}`
  const suggested = []
  for (const line of ['cluster status', 'topics describe']) {
    const { stdout } = await command(`${line} ${connection}`)
    suggested.push(/trimaran (elect .*)/.exec(stdout)[1])
  }
  expect(suggested[0]).toBe(suggested[1])
  expect((await command(`${suggested[0]} --yes`)).stdout).toContain('Elected a leader for orders-0')
}, 45_000)

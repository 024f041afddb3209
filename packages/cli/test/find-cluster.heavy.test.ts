/** Tests container discovery, and the fallbacks when Docker is unavailable. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { newCluster } from '@trimaran/local-cluster/processes/startup'
import { writeState } from '@trimaran/local-cluster/processes/state'
import { expect, test } from 'vitest'
import { FakeDocker, type FakeContainer } from './support/fake-docker.ts'
import { closedPort, scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'

const scratch = scratchDirectory()
const { cluster } = await sharedCluster(1)
await cluster.createTopic({ name: 'orders' })
const port = Number(cluster.bootstrapServers.split(':')[1])

const dockerWith = (...containers: readonly FakeContainer[]): FakeDocker =>
  new FakeDocker(scratch).has(containers)
const killsOf = ({ calls }: FakeDocker): string[] => calls.filter(call => call.startsWith('kill'))
const strangers: readonly FakeContainer[] = [
  { name: 'of-another-clone', directory: '../other' },
  { name: 'of-the-parent', directory: '..' },
  { name: 'not-of-compose', directory: null },
  { name: 'of-compose-run', isOneOff: true },
]

test.each(['.', 'deploy'])(
  'the node of the project in %s is killed, by its container id',
  async directory => {
    const docker = dockerWith(...strangers, { name: 'own', directory })
    mkdirSync(join(docker.directory, 'below'))
    const outcome = await docker.trimaran('cluster kill 1', {}, join(docker.directory, 'below'))
    expect(outcome).toEqual({ code: 0, stdout: 'Node 1 is down.\n', stderr: '' })
    expect(killsOf(docker)).toEqual(['kill id-of-own'])
    expect(docker.calls[0]).toContain('--filter label=trimaran.node.id')
  },
)

test.each(['cluster kill 1', 'chaos run --here'])(
  '%s does not touch unrelated containers',
  async line => {
    const docker = dockerWith(...strangers)
    const { code, stderr } = await docker.trimaran(line)
    expect(code).toBe(2)
    expect(stderr).toContain('Start one with: trimaran cluster up, or docker compose up --build')
    expect(docker.calls.map(call => call.split(' ')[0])).toEqual(['ps', 'inspect'])
  },
)

test('of two projects that run in one directory, neither is guessed', async () => {
  const docker = dockerWith({ name: 'a' }, { name: 'b', project: 'second' })
  expect((await docker.trimaran('cluster kill 1')).stderr).toContain('(shop, second)')
  expect(killsOf(docker)).toEqual([])
})

test('running containers take precedence over a stopped local cluster, unless --dir selects it', async () => {
  const docker = dockerWith({ name: 'own' })
  writeState(join(docker.directory, '.trimaran/cluster'), newCluster(1, await closedPort()))
  const named = await docker.trimaran('cluster kill 1 --dir .trimaran/cluster')
  expect(named.stderr).toBe('error: Node 1 is not running.\n')
  expect(docker.calls).toEqual([])
  expect((await docker.trimaran('cluster down')).stderr).toContain(
    'The containers are still running.',
  )
  await docker.trimaran('cluster kill 1')
  expect(killsOf(docker)).toEqual(['kill id-of-own'])
})

test('Docker is not queried for an unrelated compose file or explicit brokers', async () => {
  const docker = dockerWith({ name: 'own' })
  await docker.trimaran(`topics list -b ${cluster.bootstrapServers}`)
  await docker.trimaran('topics list', { TRIMARAN_BOOTSTRAP_SERVER: cluster.bootstrapServers })
  writeFileSync(join(docker.directory, 'docker-compose.yml'), 'services:\n  postgres:\n')
  expect(await docker.trimaran('cluster status')).toMatchObject({ code: 2 })
  expect(docker.calls).toEqual([])
})

test('a client bootstraps from all container ports, so the first node may be down', async () => {
  const docker = dockerWith(
    { name: 'dead', port: await closedPort() },
    { name: 'alive', nodeId: 2, port },
  )
  expect(await docker.trimaran('topics list')).toEqual({ code: 0, stdout: 'orders\n', stderr: '' })
})

test.each([
  ['cluster down --wipe', { name: 'own' }, 'Stop them with: docker-compose down -v'],
  [
    'cluster down',
    { name: 'own', directory: 'deploy', project: 'deploy' },
    'docker-compose -f deploy/docker-compose.yml down',
  ],
  ['cluster bundle', { name: 'own', project: 'second' }, 'docker-compose -p second logs'],
  ['cluster add', { name: 'own' }, 'a service to the compose file'],
  [
    'chaos run --here -s power-loss',
    { name: 'own' },
    'TRIMARAN_TEST_FAULTS=true docker-compose up',
  ],
  ['chaos run --here -s slow-links', { name: 'own' }, 'A temporary cluster'],
])('%s says what to do instead for containers', async (line, container, advice) => {
  const { code, stderr } = await dockerWith(container).hasStandaloneCompose().trimaran(line)
  expect([code, stderr]).toEqual([2, expect.stringContaining(advice)])
})

test('cluster up names the container that holds its port', async () => {
  const { stderr } = await dockerWith({ name: 'own', port }).trimaran(
    `cluster up -d -n 1 -p ${port}`,
  )
  expect(stderr).toContain(`Port ${port} is in use by the container own`)
})

test('without a Docker client or engine, no containers are found and no error is printed', async () => {
  const withoutEngine = [
    'Cannot connect to the Docker daemon',
    'error during connect: open //./pipe/dockerDesktopLinuxEngine: The system cannot find the file',
  ].map(message => new FakeDocker(scratch).does(`console.error('${message}'); process.exit(1)`))
  for (const docker of [new FakeDocker(scratch), ...withoutEngine]) {
    const { code, stderr } = await docker.trimaran('cluster status')
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(/^error: There is no cluster in .*\n$/),
    ])
  }
})

test('a hanging Docker engine times out, and a client falls back to the ports in the environment', async () => {
  const docker = new FakeDocker(scratch).does('setTimeout(() => {}, 120_000)')
  const ports = {
    TRIMARAN_PORT_1: String(port),
    TRIMARAN_PORT_2: String(port),
    TRIMARAN_PORT_3: String(port),
  }
  const [status, list] = await Promise.all([
    docker.trimaran('cluster status'),
    docker.trimaran('topics list', ports),
  ])
  expect(status.stderr).toContain('Could not list containers: docker ps timed out after 5 s.')
  expect(list).toMatchObject({
    code: 0,
    stdout: 'orders\n',
    stderr: expect.stringContaining('Trying'),
  })
})

test('a client authenticates to secured containers with the file in their label', async () => {
  await using secured = await startCluster({ nodes: 1, security: true })
  await secured.createTopic({ name: 'invoices' })
  const docker = dockerWith({
    name: 'own',
    directory: 'deploy/secure',
    port: Number(secured.bootstrapServers.split(':')[1]),
    labels: { 'trimaran.client.properties': 'a.properties' },
  })
  const directory = join(docker.directory, 'deploy/secure')
  mkdirSync(directory)
  writeFileSync(join(directory, 'a.properties'), secured.credentials().properties)
  expect(await docker.trimaran('topics list')).toEqual({
    code: 0,
    stdout: 'invoices\n',
    stderr: '',
  })
})

/** Incidents that need real processes and disks, in a cluster started by `cluster up`. */
import { ClusterClient } from '@trimaran/client'
import { createTopics } from '@trimaran/admin/topics'
import { postToNode } from '@trimaran/local-cluster/processes/node-control'
import { fetchText } from '@trimaran/local-cluster/processes/node-status'
import { waitUntilExited } from '@trimaran/local-cluster/processes/processes'
import { requireNode, writeState } from '@trimaran/local-cluster/processes/state'
import { expect, onTestFinished, test, vi } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { expectReported, write } from './reports.ts'

vi.setConfig({ testTimeout: 90_000 })

const port = await allocatePorts()

/** The node that is returned as `victim` leads `orders-0`, and is not the controller. */
async function up(settings = {}) {
  const cluster = new CliCluster({ port, settings: { 'test.faults': 'true', ...settings } })
  onTestFinished(() => cluster.destroy())
  const nodes = cluster.nodeIds.map(id => ({
    id,
    port: port + id - 1,
    nodePort: port + 10 + id,
    httpPort: port + 20 + id,
  }))
  writeState(cluster.directory, { ...cluster.state, nodes })
  await cluster.launch()
  const { directory, bootstrapServers } = cluster
  const client = new ClusterClient({ bootstrapServers })
  onTestFinished(() => client.close())
  const controller = await cluster.controllerId()
  const [victim, other] = cluster.nodeIds.filter(id => id !== controller)
  const assignments = [
    { partitionIndex: 0, brokerIds: [victim, other, controller] },
    { partitionIndex: 1, brokerIds: [other, controller, victim] },
  ]
  await createTopics(client, [
    { name: 'orders', assignments },
    {
      name: 'clicks',
      assignments: [{ partitionIndex: 0, brokerIds: [other, victim, controller] }],
    },
  ])
  await cluster.whenHealed()
  const words = ['--dir', directory]
  const scene = {
    words,
    bootstrapServers,
    directory,
    metrics: async () =>
      (await Promise.all(nodes.map(node => fetchText(node, '/metrics', 2000)))).join(''),
    stop: () => command(['cluster', 'down', ...words]),
  }
  const strike = (fault: string) =>
    postToNode(cluster.directory, requireNode(cluster.state, victim), `/faults/${fault}`)
  return { cluster, client, victim, scene, strike }
}

test('a killed leader', async () => {
  const { cluster, victim, scene } = await up()
  process.kill(cluster.pid(victim), 'SIGKILL')
  const ofFiles = await expectReported(scene, {
    rule: 'fragile',
    sentence: /^The cluster is available, but cannot tolerate another node failure\.$/,
    cause: new RegExp(`^Node ${victim} stopped accepting connections$`),
    effect: 'isr.shrunk',
    remedy: new RegExp(`No committed record is lost.*trimaran cluster restart ${victim} --dir `),
    inFiles: {
      sentence: new RegExp(`^Node ${victim} is down, and 3 partitions are under-replicated`),
    },
  })
  expect(ofFiles).toContain(`orders-0 moved from node ${victim}`)
})

test('a paused node', async () => {
  const { cluster, victim, scene } = await up({
    'broker.session.timeout.ms': '2000',
    'broker.heartbeat.interval.ms': '250',
  })
  process.kill(cluster.pid(victim), 'SIGSTOP')
  const ofFiles = await expectReported(scene, {
    rule: 'fragile',
    sentence: /^The cluster is available, but cannot tolerate another node failure\.$/,
    cause: new RegExp(`^Node ${victim} is paused$`),
    effect: 'isr.shrunk',
    remedy: new RegExp(`trimaran cluster resume ${victim} --dir `),
    // Other nodes cannot distinguish a pause from a lost machine.
    onPage: { cause: new RegExp(`^Node ${victim} stopped responding$`) },
    inFiles: {
      sentence: new RegExp(`^Node ${victim} is (down|out of sync)`),
      cause: new RegExp(`^Node ${victim} (is paused|was paused)`),
    },
  })
  expect(ofFiles).toContain(`node ${victim} is fenced, because its session timed out`)
})

test('a full disk', async () => {
  const { victim, scene, strike } = await up()
  await strike('full-disk')
  const ofFiles = await expectReported(scene, {
    rule: 'diskFull',
    sentence: new RegExp(`^The disk of node ${victim} is full\\.$`),
    cause: new RegExp(`^The disk of node ${victim} is full$`),
    effect: 'isr.shrunk',
    remedy: new RegExp(`Free up disk space on node ${victim}`),
  })
  expect(ofFiles).toContain(`node ${victim} has no disk space for more records`)
})

test('a slow disk', async () => {
  const { cluster, client, victim, scene, strike } = await up({
    'replica.lag.time.max.ms': '1500',
    'log.flush.interval.messages': '1',
  })
  // From five seconds on, the disk would count as hung. The load keeps the replica out of the ISR.
  await strike('slow-disk?ms=4000')
  const load = setInterval(() => void write(client, 'clicks').catch(String), 200)
  onTestFinished(() => clearInterval(load))
  // Kill all nodes together, so that no journal records a shutdown.
  const stop = async () => {
    clearInterval(load)
    cluster.signalAll('SIGKILL')
    await Promise.all(cluster.nodeIds.map(id => waitUntilExited(cluster.directory, id, 10_000)))
  }
  const ofFiles = await expectReported(
    { ...scene, stop },
    {
      rule: 'slowDisk',
      sentence: new RegExp(`^The disk of node ${victim} is slow\\.$`),
      cause: new RegExp(`^The disk of node ${victim} is slow$`),
      effect: 'isr.shrunk',
      remedy: new RegExp(`Find out what is keeping the disk of node ${victim} busy`),
    },
  )
  expect(ofFiles).toContain(`probably: node ${victim} is lagging`)
  expect(ofFiles).toMatch(/^No node is running, and nodes? .* did not record a shutdown\./)
})

/** Longer procedures: retention, reassignment, and restoring a backup. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { runOk, until } from '../../support/run.ts'
import { Cluster, type Node, stepTimeoutMs } from './cluster.ts'
import { controllerPort } from './network.ts'
import { procText } from '../../support/proc.ts'
import {
  all,
  expectIsr,
  expectPartition,
  type Role,
  sequence,
  start,
  type Step,
  stop,
  underLoad,
  wait,
} from './steps.ts'
import { topic } from './workload.ts'

/** Proves that retention has run on the leader: a control topic loses its expired record. */
export const expectRetentionCheck: Step = async ({ workload, nodes }) => {
  const assignment = [all.map(role => nodes[role].id)]
  await workload.retry(client => client.createTopic('expiring', assignment, { 'retention.ms': 1 }))
  await workload.retry(client => client.produce('expiring', ['expired'], 'all'))
  await workload.retry(async client => assert((await client.startOffset('expiring')) > 0))
}

export const throttleReplication =
  (role: Role, bytesPerSecond: number): Step =>
  ({ workload, nodes }) =>
    workload.retry(async client => {
      const { id } = nodes[role]
      const prefix = 'follower.replication.throttled'
      await client.configure('topic', topic, `${prefix}.replicas`, `0:${id}`)
      await client.configure('broker', `${id}`, `${prefix}.rate`, `${bytesPerSecond}`)
    }, nodes[role])

export const beginReassignment = (...roles: Role[]): Step =>
  sequence(
    ({ workload, nodes }) => {
      const replicas = roles.map(role => nodes[role].id)
      return workload.retry(client => client.reassign(topic, 0, replicas))
    },
    expectPartition(({ replicaNodes }) => {
      assert(replicaNodes.length > roles.length, 'no reassignment is in progress')
    }),
  )

interface Plan {
  readonly partitions: readonly { partition: number; replicas: number[] }[]
}

/** Applies a generated plan to a topic of 12 partitions that starts out entirely in one rack. */
export const applyGeneratedPlan: Step = async ({ cluster, workload, notes }) => {
  const name = 'planned'
  const assignment = Array.from({ length: 12 }, () => [3, 4])
  await workload.retry(client => client.createTopic(name, assignment, {}))
  const file = join(cluster.directory, 'topics.json')
  writeFileSync(file, JSON.stringify({ version: 1, topics: [{ topic: name }] }))
  const output = await cluster.product.tool('kafka-reassign-partitions', [
    '--generate',
    `--bootstrap-server=${cluster.bootstrapServers}`,
    `--broker-list=${cluster.nodes.map(({ id }) => id).join()}`,
    `--topics-to-move-json-file=${file}`,
  ])
  const { partitions } = JSON.parse(must(output.trim().split('\n').at(-1), 'a plan')) as Plan
  assert.equal(partitions.length, assignment.length)
  for (const { partition, replicas } of partitions)
    await workload.retry(client => client.reassign(name, partition, replicas))
  await workload.retry(async client => {
    for (const { partitionIndex, isrNodes } of await client.partitions(name)) {
      const planned = partitions.find(({ partition }) => partition === partitionIndex)
      assert.deepEqual(new Set(isrNodes), new Set(planned?.replicas))
    }
  })
  const inOneRack = partitions.filter(
    ({ replicas }) => new Set(replicas.map(id => cluster.options.racks?.[id - 1])).size === 1,
  )
  notes.push(`${inOneRack.length} of ${partitions.length} partitions in one rack`)
}

export const killRack =
  (rack: string): Step =>
  async ({ cluster, workload }) => {
    const victims = cluster.nodes.filter(({ id }) => cluster.options.racks?.[id - 1] === rack)
    assert(victims.length > 0, `rack ${rack} has no nodes`)
    await Promise.all(victims.map(node => node.stop('SIGKILL')))
    await workload.retry(async client => {
      assert.equal((await client.metadata()).brokers.length, cluster.running.length)
    })
  }

/** Waits only for the controller listener, since a node that is kept out never serves clients. */
async function launch(cluster: Cluster, node: Node): Promise<void> {
  await cluster.start(node)
  const listener = new RegExp(`:${controllerPort.toString(16)} 0+:0000 0A`, 'i')
  const isListening = (): boolean =>
    ['tcp', 'tcp6'].some(table => listener.test(procText(`${node.pid}/net/${table}`)))
  await until(`node ${node.id} listens`, () => !node.isRunning || isListening(), stepTimeoutMs, 250)
}

/**
 * Starts a backup at other addresses. One original node restarts meanwhile, which lets its copy
 * claim the node ID. The copy is finally discarded, along with any record that only it received.
 */
export const rehearseRestore: Step = async context => {
  const { cluster, nodes } = context
  const directory = join(cluster.directory, 'restored')
  const copy = await Cluster.create(cluster.product, directory, cluster.options)
  await stop(...all)(context)
  for (const { id, dataDirectory } of cluster.nodes)
    await runOk('cp', ['-a', dataDirectory, copy.node(id).dataDirectory])
  const launchCopy =
    (role: Role): Step =>
    () =>
      launch(copy, copy.node(nodes[role].id))
  await sequence(
    start(...all),
    expectIsr(...all),
    underLoad(
      'all',
      launchCopy('leader'),
      wait(6),
      stop('leader'),
      () => launch(cluster, nodes.leader),
      wait(6),
      launchCopy('follower'),
      launchCopy('controller'),
      wait(20),
    ),
  )(context)
  await Promise.all(copy.running.map(node => node.stop('SIGKILL')))
}

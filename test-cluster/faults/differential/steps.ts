/** Steps on processes, the network and the workload. A step throws unless it took effect. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '@trimaran/common'
import { procText } from '../../support/proc.ts'
import type { Cluster, Node } from './cluster.ts'
import type { Side } from './comparison.ts'
import { block, type Traffic } from './network.ts'
import { topic, type Workload } from './workload.ts'

/**
 * Names a node by its role before the fault: the partition leader, a follower, and the active
 * controller. Node IDs would not do, because each run elects a different controller.
 */
export type Role = 'leader' | 'follower' | 'controller'
export const all: readonly Role[] = ['leader', 'follower', 'controller']

export interface Context {
  readonly side: Side
  readonly cluster: Cluster
  readonly workload: Workload
  readonly nodes: Readonly<Record<Role, Node>>
  /** Further observations for the published table. */
  readonly notes: string[]
  /** API responses by case, which must be the same for both products. */
  readonly responses: Record<string, string>
}

export type Step = (context: Context) => Promise<void>

export const sequence =
  (...steps: Step[]): Step =>
  async context => {
    for (const step of steps) await step(context)
  }

/** Defines a step that acts on the given nodes concurrently. */
export const perNode =
  (action: (node: Node, context: Context) => Promise<void> | void) =>
  (...roles: Role[]): Step =>
  async context => {
    await Promise.all(roles.map(async role => action(context.nodes[role], context)))
  }

export const wait =
  (seconds: number): Step =>
  () =>
    sleep(seconds * 1000)

export const write =
  (count: number): Step =>
  ({ workload }) =>
    workload.write(count)

export const underLoad =
  (acks: 1 | 'all', ...steps: Step[]): Step =>
  context =>
    context.workload.during(acks, () => sequence(wait(1), ...steps)(context))

/** Kafka's controlled shutdown waits up to five minutes for a quorum that has already stopped. */
export const stop = perNode(node => node.stop('SIGTERM', 360_000))
export const kill = perNode(node => node.stop('SIGKILL'))

/** The next start sees a new boot ID. Written data stays unless another step removes it. */
export const powerOff = perNode(async node => {
  await node.stop('SIGKILL')
  await node.host.changeBootId()
})

/** Waits until the node serves requests. A node that exits instead is reported in the result. */
export const start = perNode(async (node, { cluster, workload }) => {
  await cluster.start(node)
  await workload.retry(async client => {
    if (!node.isRunning) return
    const { brokers } = await client.metadata()
    assert(
      brokers.some(({ nodeId }) => nodeId === node.id),
      `node ${node.id} is fenced`,
    )
  }, node)
})

export const pause =
  (role: Role, seconds: number): Step =>
  async ({ nodes }) => {
    const { pid } = nodes[role]
    process.kill(pid, 'SIGSTOP')
    await sleep(seconds * 1000)
    assert.match(procText(`${pid}/status`), /^State:\s+T/m, 'the process was not paused')
    process.kill(pid, 'SIGCONT')
  }

/** Blocks traffic between nodes, by default until the end. Clients still reach every node. */
export const blockTraffic =
  (traffic: Traffic, from: readonly Role[], to: readonly Role[], seconds = 3600): Step =>
  ({ nodes }) => {
    const routes = from.flatMap(a => to.map(b => [nodes[a].host, nodes[b].host] as const))
    return block(traffic, routes, seconds)
  }

export const isolate =
  (role: Role, seconds: number): Step =>
  async context => {
    const others = all.filter(other => other !== role)
    await Promise.all([
      blockTraffic('packets', [role], others, seconds)(context),
      blockTraffic('packets', others, [role], seconds)(context),
      sleep(seconds * 1000),
    ])
  }

interface PartitionState {
  readonly leaderId: number
  readonly isrNodes: readonly number[]
  readonly replicaNodes: readonly number[]
}

/** Waits until the metadata of every running node passes the assertions in `check`. */
export const expectPartition =
  (check: (partition: PartitionState, nodes: Context['nodes']) => void): Step =>
  async ({ cluster, workload, nodes }) => {
    for (const node of cluster.running)
      await workload.retry(async client => {
        check(must((await client.partitions(topic))[0], 'the partition'), nodes)
      }, node)
  }

export const expectIsr = (...roles: Role[]): Step =>
  expectPartition(({ isrNodes }, nodes) => {
    assert.deepEqual(new Set(isrNodes), new Set(roles.map(role => nodes[role].id)))
  })

export const expectLeader = (role: Role | null): Step =>
  expectPartition(({ leaderId }, nodes) => assert.equal(leaderId, role ? nodes[role].id : -1))

export const elect =
  (type: 'preferred' | 'unclean'): Step =>
  ({ workload }) =>
    workload.retry(client => client.elect(topic, type))

/** Returns leadership to the original leader, so that the final read checks its repaired log. */
export const restoreLeader = sequence(expectIsr(...all), elect('preferred'), expectLeader('leader'))

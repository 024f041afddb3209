/**
 * `trimaran cluster kill`, `pause`, `resume`, `stop` and `restart`, for the nodes of a local or
 * Docker Compose cluster.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { formatCount, CliError, UsageError } from '@trimaran/common/tool'
import {
  fetchView,
  type ClusterView,
  type NodeView,
} from '@trimaran/local-cluster/processes/cluster-view'
import type { ManagedCluster, NodeAction } from '@trimaran/local-cluster/processes/managed-cluster'
import { requireNode } from '@trimaran/local-cluster/processes/state'
import { requireCluster } from '../find-cluster.ts'
import { printJson, printLine } from '@trimaran/terminal/output'
import type { ClusterCommandOptions } from '../program/options.ts'
import { killLeader } from './cluster-leader.ts'
import { laggingPartitionsText, lastCopyImpacts } from './last-copies.ts'

interface RestartOptions extends ClusterCommandOptions {
  readonly rolling?: boolean
  /** False with `--no-wait`, which skips waiting for the node's replicas to catch up. */
  readonly wait?: boolean
}

export function killNode(
  id: number | undefined,
  options: ClusterCommandOptions & { readonly leaderOf?: string },
): Promise<void> {
  const { leaderOf } = options
  if (id !== undefined && leaderOf !== undefined)
    throw new UsageError('Specify either a node id or --leader-of, not both.')
  if (id !== undefined) return actOnNode('kill', id, options)
  if (leaderOf !== undefined) return killLeader(leaderOf, options)
  throw new UsageError('Specify the node to kill by id or with --leader-of TOPIC.')
}

export async function actOnNode(
  action: NodeAction,
  id: number,
  options: ClusterCommandOptions,
): Promise<void> {
  const cluster: ManagedCluster = await requireCluster(options.dir)
  requireNode(cluster, id)
  if ((await cluster.stateOf(id)).state === 'down') throw new CliError(`Node ${id} is not running.`)
  if (action === 'stop') await warnAboutImpact(cluster, id)
  await cluster.applyAction(action, id)
  await printState(cluster, id, options)
}

export async function restartNodes(id: number | undefined, options: RestartOptions): Promise<void> {
  if ((options.rolling === true) !== (id === undefined))
    throw new UsageError('Specify either a node id or --rolling to restart all nodes.')
  const cluster: ManagedCluster = await requireCluster(options.dir)
  if (id === undefined) return rollingRestart(cluster, options)
  requireNode(cluster, id)
  if ((await cluster.stateOf(id)).state !== 'down') await warnAboutLastCopies(cluster, id)
  await cluster.restart(id)
  if (options.wait !== false) await waitForNode(cluster, id, pendingConditions)
  await printState(cluster, id, options)
}

async function printState(
  cluster: ManagedCluster,
  id: number,
  { json }: ClusterCommandOptions,
): Promise<void> {
  const { state, pid } = await cluster.stateOf(id)
  if (json === true) printJson({ id, state, pid })
  else printLine(`Node ${id} is ${state}.`)
}

/**
 * Restarts the nodes one at a time, waiting for each to rejoin the ISR. The active controller is
 * restarted last.
 */
async function rollingRestart(
  cluster: ManagedCluster,
  options: ClusterCommandOptions,
): Promise<void> {
  const { nodes, controller } = await fetchView(cluster)
  const unhealthy = nodes.find(node => node.state !== 'running')
  if (unhealthy !== undefined) throw unavailableNodeError(unhealthy)
  const ids = nodes
    .map(({ id }) => id)
    .toSorted((a, b) => Number(a === controller) - Number(b === controller))
  for (const [index, id] of ids.entries()) {
    await waitForNode(cluster, id, pendingSuccessors)
    await cluster.restart(id)
    await waitForNode(cluster, id, pendingConditions)
    if (options.json !== true)
      printLine(`${index + 1}/${ids.length} · node ${id} is running and in sync`)
  }
  if (options.json === true) printJson({ restarted: ids })
}

const unavailableNodeError = ({ id, state }: NodeView): CliError =>
  new CliError(
    `Node ${id} is ${state}, so a rolling restart would take a second node offline. First run: trimaran cluster restart ${id}`,
  )

const pollIntervalMs = 200
const reportEveryMs = 2_000

/** Polls until `findPending` returns nothing, and shows what it returns meanwhile. */
async function waitForNode(
  cluster: ManagedCluster,
  id: number,
  findPending: (view: ClusterView, id: number) => readonly string[],
): Promise<void> {
  let reportedMs = performance.now()
  for (;;) {
    const view = await fetchView(cluster)
    const pending = findPending(view, id)
    if (pending.length === 0) return
    if ((await cluster.stateOf(id)).state !== 'running')
      throw new CliError(`Node ${id} has stopped again.`)
    if (performance.now() - reportedMs > reportEveryMs) {
      reportedMs = performance.now()
      process.stderr.write(`Node ${id} is running and waiting for ${pending.join('; ')}\n`)
    }
    await sleep(pollIntervalMs)
  }
}

/**
 * Empty if the node can stop without taking its only complete copies offline. Throws if a node is
 * in a state from which it does not recover by itself.
 */
function pendingSuccessors(view: ClusterView, id: number): readonly string[] {
  // The count omits partitions without a running follower, and an unresponsive node reports none.
  const unavailable = view.nodes.filter(({ state }) => state !== 'running')
  const stopped = unavailable.find(({ state }) => state === 'down' || state === 'paused')
  if (stopped !== undefined) throw unavailableNodeError(stopped)
  if (unavailable.length > 0)
    return unavailable.map(node => `node ${node.id}, which is ${node.state}`)
  const lagging = laggingPartitionsText(view, id)
  return lagging === null ? [] : [`the followers of ${lagging} to catch up before it stops`]
}

/**
 * Lists what the node is still waiting for (`waitsFor`) before it is ready. Empty once it is ready.
 */
function pendingConditions(view: ClusterView, id: number): readonly string[] {
  const node = view.nodes.find(each => each.id === id)
  if (node === undefined || node.state === 'unresponsive') return ['its HTTP port to respond']
  return node.waitsFor
}

async function warnAboutLastCopies(cluster: ManagedCluster, id: number): Promise<void> {
  if (cluster.nodes.length === 1) return
  const impacts = lastCopyImpacts(await fetchView(cluster), id)
  if (impacts.length > 0) process.stderr.write(`Restarting node ${id} ${impacts.join(', and ')}.\n`)
}

/** Warns if stopping this node loses the quorum or makes partitions unavailable. */
async function warnAboutImpact(cluster: ManagedCluster, id: number): Promise<void> {
  // Stopping the only node obviously stops the cluster, so no warning is needed.
  if (cluster.nodes.length === 1) return
  const view = await fetchView(cluster)
  const { quorum, topics } = view
  // `answering` lists the voters that respond, and `canDecide` is true if the quorum is available.
  const remaining = quorum.answering.filter(voter => voter !== id)
  const impacts: string[] = []
  if (quorum.canDecide && remaining.length * 2 <= quorum.voters.length) {
    impacts.push(
      `leaves ${remaining.length} of ${formatCount(quorum.voters.length, 'voter')}: no topic, config or leader can change`,
    )
  }
  impacts.push(...lastCopyImpacts(view, id))
  const atMinIsr = topics
    .flatMap(topic => topic.partitions)
    .filter(({ isr, minInSyncReplicas }) => isr.includes(id) && isr.length <= minInSyncReplicas)
  if (atMinIsr.length > 0) {
    impacts.push(
      `takes ${formatCount(atMinIsr.length, 'partition')} below min.insync.replicas: writes are rejected`,
    )
  }
  if (impacts.length === 0) return
  process.stderr.write(
    `Stopping node ${id} ${impacts.join(', and ')}.\nTo restart the node: trimaran cluster restart ${id}\n`,
  )
}

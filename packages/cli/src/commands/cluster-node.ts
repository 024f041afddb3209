import { setTimeout as sleep } from 'node:timers/promises'
import { count, CliError, UsageError } from '@trimaran/common/tool'
import { isLed, look, type ClusterView } from '@trimaran/cluster/processes/cluster-view'
import { requireUsableConfig } from '@trimaran/cluster/processes/node-config'
import { signal, spawnNode, stopNodes, waitUntilGone } from '@trimaran/cluster/processes/processes'
import { printIgnored } from '@trimaran/cluster/processes/shell-environment'
import { waitUntilReady } from '@trimaran/cluster/processes/startup'
import {
  processState,
  readPid,
  requireNode,
  requireState,
  type LocalCluster,
} from '@trimaran/cluster/processes/state'
import { printJson, printLine } from '../output.ts'
import type { LocalVerbOptions } from '../program/options.ts'

interface RestartOptions extends LocalVerbOptions {
  readonly rolling?: boolean
  /** `--no-wait` makes this false: the command then does not wait for the node's replicas. */
  readonly wait?: boolean
}

const signals = { kill: 'SIGKILL', pause: 'SIGSTOP', resume: 'SIGCONT' } as const
export type NodeAction = keyof typeof signals | 'stop'

export async function actOnNode(
  action: NodeAction,
  id: number,
  options: LocalVerbOptions,
): Promise<void> {
  const state = requireState(options.dir)
  requireNode(state, id)
  const pid = readPid(options.dir, id)
  if (pid === null) throw new CliError(`Node ${id} is not running.`)
  if (action === 'stop') {
    await printLoss(options.dir, state, id)
    await stopNodes(options.dir, [id])
  } else signal(pid, signals[action])
  if (action === 'kill') await waitUntilGone(options.dir, id, 5000)
  printState(id, options)
}

export async function restartNodes(id: number | undefined, options: RestartOptions): Promise<void> {
  if ((options.rolling === true) !== (id === undefined))
    throw new UsageError('Name one node, or all of them with --rolling.')
  if (id === undefined) return rollingRestart(options)
  const state = requireState(options.dir)
  requireNode(state, id)
  await restart(options.dir, state, id)
  if (options.wait !== false) await caughtUp(options.dir, state, id)
  printState(id, options)
}

function printState(id: number, { dir, json }: LocalVerbOptions): void {
  const state = processState(dir, id)
  if (json === true) printJson({ id, state, pid: readPid(dir, id) })
  else printLine(`Node ${id} is ${state}.`)
}

async function restart(directory: string, state: LocalCluster, id: number): Promise<void> {
  // Check the settings before the node is stopped: it could not start again with bad ones.
  await requireUsableConfig(directory, state, id)
  await printIgnored()
  await stopNodes(directory, [id])
  spawnNode(directory, state, id)
  const node = requireNode(state, id)
  await waitUntilReady(directory, { ...state, nodes: [node] })
}

/** Restarts one node after the other, each once the one before it is in sync again; the active controller last. */
async function rollingRestart(options: LocalVerbOptions): Promise<void> {
  const state = requireState(options.dir)
  const { nodes, controller } = await look(options.dir, state)
  const ill = nodes.find(node => node.state !== 'running')
  if (ill !== undefined) {
    throw new CliError(
      `Node ${ill.id} is ${ill.state}, and a restart takes another one away. First: trimaran cluster restart ${ill.id}`,
    )
  }
  const ids = nodes
    .map(({ id }) => id)
    .toSorted((a, b) => Number(a === controller) - Number(b === controller))
  for (const [at, id] of ids.entries()) {
    await restart(options.dir, state, id)
    await caughtUp(options.dir, state, id)
    if (options.json !== true)
      printLine(`${at + 1}/${ids.length} · node ${id} runs, with every record`)
  }
  if (options.json === true) printJson({ restarted: ids })
}

const lookEveryMs = 200
const reportEveryMs = 2_000

/** Waits until the node is in sync wherever there is a leader, so that another node can be stopped without loss. */
async function caughtUp(directory: string, state: LocalCluster, id: number): Promise<void> {
  let toldMs = performance.now()
  for (;;) {
    const view = await look(directory, state)
    const left = behind(view, id)
    if (left === 0) return
    if (processState(directory, id) !== 'running')
      throw new CliError(`Node ${id} has stopped again.`)
    if (performance.now() - toldMs > reportEveryMs) {
      toldMs = performance.now()
      process.stderr.write(`Node ${id} runs; it catches up on ${count(left, 'partition')}…\n`)
    }
    await sleep(lookEveryMs)
  }
}

const behind = (view: ClusterView, id: number): number =>
  view.topics
    .flatMap(topic => topic.partitions)
    .filter(partition => partition.replicas.includes(id) && !partition.isr.includes(id))
    .filter(partition => isLed(partition, view.nodes)).length

/** Warns of what the cluster cannot do any more once this node is stopped. */
async function printLoss(directory: string, state: LocalCluster, id: number): Promise<void> {
  // A cluster of one node stops with it, which needs no warning.
  if (state.nodes.length === 1) return
  const { quorum, topics } = await look(directory, state)
  const left = quorum.answering.filter(voter => voter !== id)
  const losses: string[] = []
  if (quorum.canDecide && left.length * 2 <= quorum.voters.length) {
    losses.push(
      `leaves ${left.length} of ${count(quorum.voters.length, 'voter')}: no topic, config or leader can change`,
    )
  }
  const refusing = topics
    .flatMap(topic => topic.partitions)
    .filter(({ isr, minInSyncReplicas }) => isr.includes(id) && isr.length <= minInSyncReplicas)
  if (refusing.length > 0) {
    losses.push(
      `takes ${count(refusing.length, 'partition')} below min.insync.replicas: writes are refused`,
    )
  }
  if (losses.length === 0) return
  process.stderr.write(
    `Stopping node ${id} ${losses.join(', and ')}.\nBack again: trimaran cluster restart ${id}\n`,
  )
}

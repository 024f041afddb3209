import { setTimeout as sleep } from 'node:timers/promises'
import { count, CliError, UsageError } from '@trimaran/common/tool'
import { isLed, look, type ClusterView } from '@trimaran/cluster/processes/cluster-view'
import { requireUsableConfig } from '@trimaran/cluster/processes/node-config'
import { signal, spawnNode, stopNodes, waitUntilGone } from '@trimaran/cluster/processes/processes'
import { tellIgnored } from '@trimaran/cluster/processes/shell-environment'
import { waitUntilReady } from '@trimaran/cluster/processes/startup'
import {
  processState,
  readPid,
  requireNode,
  requireState,
  type LocalCluster,
} from '@trimaran/cluster/processes/state'
import { printJson, printLine } from '../output.ts'

interface NodeOptions {
  readonly dir: string
  readonly json?: boolean
  /** Whether `restart` waits for the node's replicas; `--no-wait` makes it false. */
  readonly wait?: boolean
}

/** Makes one node of a local cluster fail, or run again. */
export async function one(action: string, id: number, options: NodeOptions): Promise<void> {
  const state = requireState(options.dir)
  requireNode(state, id)
  const pid = readPid(options.dir, id)
  if (action !== 'restart' && pid === null) throw new CliError(`Node ${id} is not running.`)
  switch (action) {
    case 'kill':
      signal(pid as number, 'SIGKILL')
      await waitUntilGone(options.dir, id, 5000)
      break
    case 'stop':
      await tellLoss(options.dir, state, id)
      await stopNodes(options.dir, [id])
      break
    case 'pause':
      signal(pid as number, 'SIGSTOP')
      break
    case 'resume':
      signal(pid as number, 'SIGCONT')
      break
    case 'restart':
      await restart(options.dir, state, id)
      if (options.wait !== false) await caughtUp(options.dir, state, id)
      break
    default:
      throw new UsageError(`unknown action ${action}`)
  }
  const now = processState(options.dir, id)
  if (options.json === true) printJson({ id, state: now, pid: readPid(options.dir, id) })
  else printLine(`Node ${id} is ${now}.`)
}

async function restart(directory: string, state: LocalCluster, id: number): Promise<void> {
  // Check the settings before the node is stopped: it could not start again with bad ones.
  await requireUsableConfig(directory, state, id)
  await tellIgnored()
  await stopNodes(directory, [id])
  spawnNode(directory, state, id)
  const node = requireNode(state, id)
  await waitUntilReady(directory, { ...state, nodes: [node] })
}

/** Restarts one node after the other, each once the one before it is in sync again; the active controller last. */
export async function rollingRestart(options: NodeOptions): Promise<void> {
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
const tellEveryMs = 2_000

/** Waits until the node is in sync wherever there is a leader, so that another node can be stopped without loss. */
async function caughtUp(directory: string, state: LocalCluster, id: number): Promise<void> {
  let toldMs = performance.now()
  for (;;) {
    const view = await look(directory, state)
    const left = behind(view, id)
    if (left === 0) return
    if (processState(directory, id) !== 'running')
      throw new CliError(`Node ${id} has stopped again.`)
    if (performance.now() - toldMs > tellEveryMs) {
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
async function tellLoss(directory: string, state: LocalCluster, id: number): Promise<void> {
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

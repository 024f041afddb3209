/** Starts the nodes of a local cluster (`trimaran cluster up`), and waits until they are ready. */
import { setTimeout as sleep } from 'node:timers/promises'
import { randomUuid } from '@trimaran/common'
import { logDirCountMax } from '@trimaran/config/log-dirs'
import type { NodeStatus } from '@trimaran/server'
import { CliError, progressTimeoutMs, UsageError } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import { endpointOf, fetchStatus } from './node-status.ts'
import { writeNodeConfig } from './node-config.ts'
import { lastLogLines } from './node-log.ts'
import { probePort, spawnNode, stopNodes } from './processes.ts'
import { ProgressWatch } from './progress-watch.ts'
import { mergeNodeSettings, type Settings } from './settings.ts'
import {
  httpPortOffset,
  logFile,
  nodePortOffset,
  watchNodeExit,
  writeState,
  type LocalClusterState,
  type LocalNode,
} from './state.ts'

/** The status of a node with tens of thousands of partitions can take seconds on a busy machine. */
const statusTimeoutMs = 10_000
/** The poll interval is a fiftieth of the time since the start, within these bounds. */
const pollIntervalMinMs = 25
const pollIntervalMaxMs = 1_000

export function newCluster(nodes: number, port: number, logDirCount = 1): LocalClusterState {
  // Check this before the cluster state is saved, because nodes with too many log directories could
  // never start.
  if (logDirCount > logDirCountMax)
    throw new UsageError(`--log-dirs must be at most ${logDirCountMax}, not ${logDirCount}.`)
  return {
    ...(logDirCount > 1 && { logDirCount }),
    clusterId: randomUuid({ bytes: count => crypto.getRandomValues(new Uint8Array(count)) }),
    nodes: Array.from({ length: nodes }, (_, index) => ({
      id: index + 1,
      port: port + index,
      nodePort: port + nodePortOffset + index,
      httpPort: port + httpPortOffset + index,
    })),
  }
}

/**
 * Saves the cluster state and starts the given nodes. Resolves when the whole cluster accepts
 * writes.
 */
export async function startNodes(
  directory: string,
  state: LocalClusterState,
  nodes: readonly LocalNode[],
  overridesOf: (node: LocalNode) => ReadonlyMap<string, string>,
): Promise<void> {
  await Promise.all(nodes.map(requireFreePorts))
  writeState(directory, state)
  const security = await securitySettings(directory, state)
  for (const node of nodes) {
    writeNodeConfig(directory, state, node, new Map([...security, ...overridesOf(node)]))
    spawnNode(directory, state, node.id)
  }
  await waitUntilReady(directory, state)
}

/**
 * Adds a node with its own settings, on the next ports after the last node's. Resolves when it is
 * ready.
 */
export async function joinNode(
  directory: string,
  state: LocalClusterState,
  settings: Settings,
): Promise<LocalNode> {
  const last = state.nodes.reduce((a, b) => (a.id > b.id ? a : b))
  const node: LocalNode = {
    id: last.id + 1,
    port: last.port + 1,
    nodePort: last.nodePort + 1,
    httpPort: last.httpPort + 1,
    ...(last.registryPort !== undefined && { registryPort: last.registryPort + 1 }),
    joined: true,
    settings,
  }
  await requireFreePorts(node)
  const expandedState = { ...state, nodes: [...state.nodes, node] }
  const security = await securitySettings(directory, state)
  writeState(directory, expandedState)
  writeNodeConfig(
    directory,
    expandedState,
    node,
    new Map([...security, ...mergeNodeSettings(expandedState, node)]),
  )
  spawnNode(directory, expandedState, node.id)
  await waitUntilReady(directory, { ...expandedState, nodes: [node] })
  return node
}

async function securitySettings(
  directory: string,
  state: LocalClusterState,
): Promise<Map<string, string>> {
  if (state.isSecured !== true) return new Map()
  return (await import('./secured.ts')).prepareSecurity(directory, state)
}

async function requireFreePorts(node: LocalNode): Promise<void> {
  for (const port of [node.port, node.nodePort, node.httpPort, node.registryPort]) {
    if (port === undefined) continue
    const bindError = await probePort(port)
    if (bindError !== null) {
      const option = port === node.registryPort ? '--registry-port' : '--port'
      throw new CliError(
        `Port ${port} for node ${node.id} cannot be used (${bindError}). Choose other ports with ${option}, or stop the process that is using it.`,
      )
    }
  }
}

/**
 * Waits until every node is unfenced and knows the controller. Any node's progress extends the
 * wait, because the others may need it for a quorum.
 */
export async function waitUntilReady(directory: string, state: LocalClusterState): Promise<void> {
  const progress = new ProgressWatch(
    directory,
    state.nodes.map(({ id }) => id),
  )
  const deadId = await pollUntilReady(directory, state, progress).finally(() => progress.close())
  if (deadId !== null) await abortStartup(directory, state, deadId)
}

/** Resolves with the ID of a node that has exited instead, if any. */
async function pollUntilReady(
  directory: string,
  { nodes }: LocalClusterState,
  progress: ProgressWatch,
): Promise<number | null> {
  const startMs = performance.now()
  const exits = nodes.map(({ id }) => ({ id, hasExited: watchNodeExit(directory, id) }))
  // Poll the nodes sequentially and with pauses, because status requests take CPU time from
  // starting nodes.
  for (const node of nodes) {
    while (!isReady(await fetchStatus(endpointOf(directory, node), statusTimeoutMs))) {
      for (const { id, hasExited } of exits) if (await hasExited()) return id
      if (progress.idleMs >= progressTimeoutMs) {
        throw new CliError(
          `The cluster did not become ready: node ${node.id} is running, but made no progress for ${formatDuration(progressTimeoutMs)}; see ${logFile(directory, node.id)}.`,
        )
      }
      const intervalMs = (performance.now() - startMs) / 50
      await sleep(Math.min(Math.max(intervalMs, pollIntervalMinMs), pollIntervalMaxMs))
    }
  }
  return null
}

const isReady = (status: NodeStatus | null): boolean =>
  status !== null && status.controllerId >= 0 && status.broker?.state === 'RUNNING'

async function abortStartup(
  directory: string,
  state: LocalClusterState,
  deadId: number,
): Promise<never> {
  const logTail = lastLogLines(directory, deadId, 8)
  await stopNodes(
    directory,
    state.nodes.map(node => node.id),
  )
  throw new CliError(
    `Node ${deadId} did not start. Last lines of ${logFile(directory, deadId)}:\n${logTail}`,
  )
}

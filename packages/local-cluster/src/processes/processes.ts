/**
 * Spawns, signals and stops the nodes of a local cluster, whose nodes are processes started by
 * `trimaran cluster up`.
 */
import { spawn } from 'node:child_process'
import { closeSync, existsSync, openSync, realpathSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { siblingModuleUrl } from '@trimaran/common'
import { CliError, hungStopTimeoutMs } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import { requestStop, sendSignal } from '@trimaran/runtime/platform/process-control'
import { nodeLockFile } from '@trimaran/runtime/platform/process-identity'
import { openLock } from '@trimaran/runtime/platform/process-lock'
import { sleepSync } from '@trimaran/runtime/platform/system'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import { readProgress } from './progress-file.ts'
import { ProgressWatch } from './progress-watch.ts'
import { localNodeEnvironment } from './shell-environment.ts'
import {
  clearPid,
  logFile,
  nodeDirectory,
  processState,
  readPid,
  watchNodeExit,
  writePid,
  type LocalClusterState,
} from './state.ts'

const nodeProcess = fileURLToPath(siblingModuleUrl(import.meta, 'node-process'))
/**
 * glibc malloc settings for nodes. Most of a node's memory is buffers of 64 KiB to 1 MiB, and each
 * garbage collection frees hundreds of them. A single arena for all threads saves a loaded node 10%
 * of its CPU time and 10 MB. Setting a trim or mmap threshold here would keep a busy node from
 * raising it (runtime/src/heap-memory.ts).
 */
export const mallocSettings = { MALLOC_ARENA_MAX: '1' }
/**
 * Sets the size of libuv's thread pool through the environment, because a preloaded module can
 * start the pool before the program resizes it (see server/src/run-node.ts).
 */
export const threadPoolSettings = { UV_THREADPOOL_SIZE: '16' }
const nodeEnvironment = {
  /** Node's default cache directory. Setting it in the environment also caches the entry module. */
  NODE_COMPILE_CACHE: join(tmpdir(), 'node-compile-cache'),
  ...mallocSettings,
  ...threadPoolSettings,
}

/**
 * Returns the extra argument, if any, that makes a node join the quorum instead of bootstrapping
 * it. An initial voter that has lost its disk must not bootstrap a new quorum, even if all other
 * nodes are down. A node has been in the quorum if it has the quorum checkpoint file,
 * `.trimaran_quorum`.
 */
function joinArguments(directory: string, { nodes }: LocalClusterState, id: number): string[] {
  const wasInQuorum = (nodeId: number): boolean =>
    ['meta.properties', '.trimaran_quorum'].every(name =>
      existsSync(join(nodeDirectory(directory, nodeId), 'data', name)),
    )
  const others = nodes.filter(node => node.id !== id)
  if (wasInQuorum(id) || !others.some(node => wasInQuorum(node.id))) return []
  const servers = others.map(({ nodePort }) => `127.0.0.1:${nodePort}`).join(',')
  return [
    JSON.stringify({
      'controller.quorum.voters': '',
      'controller.quorum.bootstrap.servers': servers,
    }),
  ]
}

/**
 * Starts the node in its own process group, so that Ctrl-C in the terminal does not reach it
 * directly.
 */
export function spawnNode(directory: string, state: LocalClusterState, id: number): number {
  // The path identifies the process, so it must not depend on a link that may be removed.
  const directoryOfNode = realpathSync(nodeDirectory(directory, id))
  // An interrupted `stopCluster` leaves the file with nodes that are still running, too.
  for (const each of new Set([id, ...state.nodes.map(node => node.id)]))
    removePathSync(stoppingFile(directory, each), { force: true })
  const log = openSync(logFile(directory, id), 'a')
  let lock: number | null = null
  try {
    lock = openLock(nodeLockFile(directoryOfNode))
    // The lock vouches for the PID file, which still names the previous process.
    if (lock !== null) clearPid(directory, id)
    const child = spawn(
      process.execPath,
      [
        nodeProcess,
        join(directoryOfNode, 'server.properties'),
        ...joinArguments(directory, state, id),
      ],
      {
        detached: true,
        stdio: ['ignore', log, log, ...(lock === null ? [] : [lock])],
        env: { ...nodeEnvironment, ...localNodeEnvironment(), CLUSTER_ID: state.clusterId },
      },
    )
    if (child.pid === undefined) throw new CliError(`Node ${id} could not be started.`)
    child.unref()
    writePid(directory, id, child.pid)
    return child.pid
  } finally {
    closeSync(log)
    if (lock !== null) closeSync(lock)
  }
}

/** How long to wait for a killed process to exit. */
const exitSyncTimeoutMs = 2000

/**
 * Kills the node if it is still running, and spawns it again. Synchronous, for use in an exit
 * handler.
 */
export function respawnSync(directory: string, state: LocalClusterState, id: number): void {
  killNodeSync(directory, id)
  spawnNode(directory, state, id)
}

export function killNodeSync(directory: string, id: number): void {
  const pid = readPid(directory, id)
  if (pid !== null) sendSignal(pid, 'SIGKILL')
  const deadlineMs = performance.now() + exitSyncTimeoutMs
  while (processState(directory, id) !== 'down' && performance.now() < deadlineMs) sleepSync(50)
}

export function waitUntilExited(
  directory: string,
  id: number,
  timeoutMs: number,
): Promise<boolean> {
  const deadlineMs = performance.now() + timeoutMs
  return waitForExit(directory, id, () => performance.now() > deadlineMs)
}

async function waitForExit(
  directory: string,
  id: number,
  hasTimedOut: () => boolean,
): Promise<boolean> {
  const hasExited = watchNodeExit(directory, id)
  while (!(await hasExited())) {
    if (hasTimedOut()) return false
    await sleep(20)
  }
  return true
}

/** Resolves with false if the node is hung. */
async function waitWhileStopping(directory: string, id: number): Promise<boolean> {
  const progress = new ProgressWatch(directory, [id])
  const isHung = (): boolean => progress.idleMs >= hungStopTimeoutMs
  if (await waitForExit(directory, id, isHung).finally(() => progress.close())) return true
  process.stderr.write(
    `Killing node ${id}, because its shutdown made no progress for ${formatDuration(hungStopTimeoutMs)}. Its next start recovers the logs. See ${logFile(directory, id)}.\n`,
  )
  return false
}

/** True if the node's last process exited because its shutdown was stuck. */
export const hasAbortedShutdown = (directory: string, id: number): boolean =>
  readProgress(nodeDirectory(directory, id))?.phase === 'stuck'

/**
 * Requests controlled shutdowns, and kills the nodes that stop making progress. Resolves with the
 * IDs of the killed nodes once all nodes have exited.
 */
export async function stopNodes(
  directory: string,
  ids: readonly number[],
): Promise<readonly number[]> {
  const wasKilled = await Promise.all(
    ids.map(async id => {
      const pid = readPid(directory, id)
      if (pid === null) return false
      const isStopping = await requestStop(pid, stopPipeFile(directory, id))
      if (isStopping && (await waitWhileStopping(directory, id))) return false
      await killNode(directory, id)
      return true
    }),
  )
  return ids.filter((_, index) => wasKilled[index])
}

/** A killed process exits only when its disk operations have returned. */
const killTimeoutMs = 10_000

/** Kills the node if it is running, and resolves when it has exited. */
export async function killNode(directory: string, id: number): Promise<void> {
  const pid = readPid(directory, id)
  if (pid === null) return
  sendSignal(pid, 'SIGKILL')
  if (await waitUntilExited(directory, id, killTimeoutMs)) return
  throw new CliError(
    `Node ${id} (process ${pid}) is still running ${formatDuration(killTimeoutMs)} after it was killed. Check the disk of ${nodeDirectory(directory, id)}, and try again.`,
  )
}

/** Written by node-process.ts. */
const stopPipeFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), '.stop-pipe')
/** Read by node-process.ts. */
const stoppingFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), '.cluster-stopping')

/**
 * Stops all nodes, and returns the IDs of those that had to be killed.
 *
 * The partitions of a cluster with fewer than three nodes have min.insync.replicas=1, and so no
 * ELR. Controlled shutdowns would shrink each ISR to one replica, and if that disk were lost, no
 * other could be elected. Its nodes skip them instead, and do not fence those that exit before
 * them, so all are marked before the first is signaled. The initial voters stop first, because a
 * sole voter keeps its quorum, and would fence the others when their sessions expire.
 */
export async function stopCluster(
  directory: string,
  { nodes }: LocalClusterState,
): Promise<readonly number[]> {
  const ids = nodes.map(({ id }) => id)
  const initial = nodes.filter(({ joined }) => joined !== true).map(({ id }) => id)
  if (ids.length === 1 || initial.length >= 3) return stopNodes(directory, ids)
  markClusterStopping(directory, ids)
  const renewal = setInterval(() => markClusterStopping(directory, ids), hungStopTimeoutMs)
  try {
    const joined = ids.filter(id => !initial.includes(id))
    return [...(await stopNodes(directory, initial)), ...(await stopNodes(directory, joined))]
  } finally {
    clearInterval(renewal)
  }
}

function markClusterStopping(directory: string, ids: readonly number[]): void {
  try {
    for (const id of ids)
      if (readPid(directory, id) !== null) writeFileSync(stoppingFile(directory, id), '')
  } catch (error) {
    // A full disk must not prevent the shutdown, which is then a controlled one.
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
  }
}

/** Returns the error code from binding the port, or null if the port is free. */
export function probePort(port: number, host = '127.0.0.1'): Promise<string | null> {
  return new Promise(resolveProbe => {
    const probe = createServer()
    probe.once('error', (error: NodeJS.ErrnoException) => resolveProbe(error.code ?? error.message))
    probe.listen({ port, host, exclusive: true }, () => probe.close(() => resolveProbe(null)))
  })
}

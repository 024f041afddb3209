/**
 * Spawns, signals and stops the nodes of a local cluster, whose nodes are processes started by
 * `trimaran cluster up`.
 */
import { spawn } from 'node:child_process'
import { closeSync, existsSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { siblingModuleUrl } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { shellEnvironment } from './shell-environment.ts'
import {
  logFile,
  nodeDirectory,
  processState,
  readPid,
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
 * Sets the size of libuv's thread pool through the environment, because some Node releases, such as
 * 22.15, start the pool before a program can resize it (see server/src/run-node.ts).
 */
export const threadPoolSettings = { UV_THREADPOOL_SIZE: '16' }
const nodeEnvironment = {
  /** Node's default cache directory. Setting it in the environment also caches the entry module. */
  NODE_COMPILE_CACHE: join(tmpdir(), 'node-compile-cache'),
  ...mallocSettings,
  ...threadPoolSettings,
}
/**
 * Allows for leadership transfer and flushing in a controlled shutdown. A node that takes longer is
 * killed.
 */
const stopTimeoutMs = 20_000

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
  const directoryOfNode = nodeDirectory(directory, id)
  rmSync(stoppingFile(directory, id), { force: true })
  const log = openSync(logFile(directory, id), 'a')
  try {
    const child = spawn(
      process.execPath,
      [
        nodeProcess,
        resolve(directoryOfNode, 'server.properties'),
        ...joinArguments(directory, state, id),
      ],
      {
        detached: true,
        stdio: ['ignore', log, log],
        env: { ...nodeEnvironment, ...shellEnvironment(), CLUSTER_ID: state.clusterId },
      },
    )
    if (child.pid === undefined) throw new CliError(`Node ${id} could not be started.`)
    child.unref()
    writePid(directory, id, child.pid)
    return child.pid
  } finally {
    closeSync(log)
  }
}

/** How long to wait for a killed process to exit. */
const exitSyncTimeoutMs = 2000

/**
 * Kills the node if it is still running, and spawns it again. Synchronous, for use in an exit
 * handler.
 */
export function respawnSync(directory: string, state: LocalClusterState, id: number): void {
  const pid = readPid(directory, id)
  if (pid !== null) sendSignal(pid, 'SIGKILL')
  const deadlineMs = performance.now() + exitSyncTimeoutMs
  while (processState(directory, id) !== 'down' && performance.now() < deadlineMs)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
  spawnNode(directory, state, id)
}

export async function waitUntilExited(
  directory: string,
  id: number,
  timeoutMs: number,
): Promise<boolean> {
  const deadlineMs = performance.now() + timeoutMs
  while (readPid(directory, id) !== null) {
    if (performance.now() > deadlineMs) return false
    await sleep(20)
  }
  return true
}

/**
 * Sends SIGTERM, then SIGKILL to nodes that do not stop in time. Returns the IDs of the killed
 * nodes.
 */
export async function stopNodes(
  directory: string,
  ids: readonly number[],
): Promise<readonly number[]> {
  for (const id of ids) {
    const pid = readPid(directory, id)
    if (pid === null) continue
    // A paused process handles SIGTERM only after it is resumed.
    sendSignal(pid, 'SIGCONT')
    sendSignal(pid, 'SIGTERM')
  }
  const stopped = await Promise.all(
    ids.map(async id => ({ id, hasExited: await waitUntilExited(directory, id, stopTimeoutMs) })),
  )
  const timedOut = stopped.filter(each => !each.hasExited).map(each => each.id)
  for (const id of timedOut) {
    const pid = readPid(directory, id)
    if (pid !== null) sendSignal(pid, 'SIGKILL')
  }
  return timedOut
}

/** Read by node-process.ts. */
const stoppingFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), '.cluster-stopping')

/**
 * Stops all nodes, and returns the IDs of those that had to be killed.
 *
 * A cluster that started with fewer than three nodes has min.insync.replicas=1, and therefore no
 * ELR. Controlled shutdowns would shrink each ISR to one replica, and if that disk were lost, no
 * other could be elected. Its nodes skip them instead. The initial voters stop first, so that they
 * cannot fence the others.
 */
export async function stopCluster(
  directory: string,
  { nodes }: LocalClusterState,
): Promise<readonly number[]> {
  const ids = nodes.map(({ id }) => id)
  const initial = nodes.filter(({ joined }) => joined !== true).map(({ id }) => id)
  if (ids.length === 1 || initial.length >= 3) return stopNodes(directory, ids)
  try {
    for (const id of ids)
      if (readPid(directory, id) !== null) writeFileSync(stoppingFile(directory, id), '')
  } catch (error) {
    // A full disk must not prevent the shutdown, which is then a controlled one.
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
  }
  const killed = await stopNodes(directory, initial)
  return [
    ...killed,
    ...(await stopNodes(
      directory,
      ids.filter(id => !initial.includes(id)),
    )),
  ]
}

export function sendSignal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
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

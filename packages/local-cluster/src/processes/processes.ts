import { spawn } from 'node:child_process'
import { closeSync, existsSync, openSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { beside } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { shellEnvironment } from './shell-environment.ts'
import {
  logFile,
  nodeDirectory,
  processState,
  readPid,
  writePid,
  type LocalCluster,
} from './state.ts'

const nodeProcess = fileURLToPath(beside(import.meta, 'node-process'))
/**
 * Settings of glibc's malloc for nodes. Their memory is buffers of 64 KiB to 1 MiB, which a garbage collection frees by
 * the hundred. One arena for all threads saves a loaded node a tenth of its CPU, and 10 MB. By default malloc returns
 * free memory to the system after each collection and maps larger buffers one by one, so that the next buffers cost
 * page faults. With these limits it keeps some memory for them, and maps only what is larger than the nodes' messages.
 */
export const mallocSettings = {
  MALLOC_ARENA_MAX: '1',
  MALLOC_TRIM_THRESHOLD_: String(12 * 1024 * 1024),
  MALLOC_MMAP_THRESHOLD_: String(4 * 1024 * 1024),
}
/** Some releases of Node, such as 22.15, use the pool before a program can ask for more threads (server/src/run-node.ts). */
export const threadPoolSettings = { UV_THREADPOOL_SIZE: '16' }
const nodeEnvironment = {
  /** Node's default directory. Set in the environment, it serves the very first module, too. */
  NODE_COMPILE_CACHE: join(tmpdir(), 'node-compile-cache'),
  ...mallocSettings,
  ...threadPoolSettings,
}
/** A controlled shutdown moves leaderships and flushes. A node that takes longer than this is killed. */
const stopTimeoutMs = 20_000

/**
 * A founder whose disk is lost must not found the quorum again, even if all others are down. If another node has been
 * in a quorum, this one gets the settings of a node that joins.
 */
function joinArguments(directory: string, { nodes }: LocalCluster, id: number): string[] {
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

/** Starts the node in a process group of its own, so that a terminal's Ctrl-C does not reach it directly. */
export function spawnNode(directory: string, state: LocalCluster, id: number): number {
  const own = nodeDirectory(directory, id)
  const log = openSync(logFile(directory, id), 'a')
  try {
    const child = spawn(
      process.execPath,
      [nodeProcess, resolve(own, 'server.properties'), ...joinArguments(directory, state, id)],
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

/** A killed process disappears from the process table within moments. */
const goneSyncTimeoutMs = 2000

/** Kills the node if it is still there, and spawns it again. It blocks, for a process that is ending. */
export function respawnSync(directory: string, state: LocalCluster, id: number): void {
  const pid = readPid(directory, id)
  if (pid !== null) signal(pid, 'SIGKILL')
  const deadlineMs = performance.now() + goneSyncTimeoutMs
  while (processState(directory, id) !== 'down' && performance.now() < deadlineMs)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
  spawnNode(directory, state, id)
}

export async function waitUntilGone(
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

/** Sends SIGTERM, and SIGKILL to nodes that do not stop in time. Returns those that had to be killed. */
export async function stopNodes(
  directory: string,
  ids: readonly number[],
): Promise<readonly number[]> {
  for (const id of ids) {
    const pid = readPid(directory, id)
    if (pid === null) continue
    // A paused process sees SIGTERM only after it runs again.
    signal(pid, 'SIGCONT')
    signal(pid, 'SIGTERM')
  }
  const stopped = await Promise.all(
    ids.map(async id => ({ id, gone: await waitUntilGone(directory, id, stopTimeoutMs) })),
  )
  const stubborn = stopped.filter(each => !each.gone).map(each => each.id)
  for (const id of stubborn) {
    const pid = readPid(directory, id)
    if (pid !== null) signal(pid, 'SIGKILL')
  }
  return stubborn
}

export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}

/** Returns null if the port is free, or else the code of the error. */
export function portTaken(port: number): Promise<string | null> {
  return new Promise(settle => {
    const probe = createServer()
    probe.once('error', (error: NodeJS.ErrnoException) => settle(error.code ?? error.message))
    probe.listen({ port, host: '127.0.0.1', exclusive: true }, () =>
      probe.close(() => settle(null)),
    )
  })
}

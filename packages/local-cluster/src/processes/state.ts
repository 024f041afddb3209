/**
 * The directory layout, saved state and PID files of a local cluster, whose nodes are processes
 * started by `trimaran cluster up`.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { UsageError } from '@trimaran/common/tool'
import { decodeTextFile } from '@trimaran/common/text-file'

/** The state that `cluster up` saves so that the other `cluster` commands can find the nodes. */
export interface LocalClusterState {
  readonly clusterId: string
  readonly nodes: readonly LocalNode[]
  /** True if the cluster was created with `cluster up --secure`. */
  readonly isSecured?: boolean
  /** The number of log directories per node, if there are several. */
  readonly logDirCount?: number
  /**
   * Overrides for all nodes, from `cluster up --override`. The first build of 0.1.0 did not save
   * them.
   */
  readonly settings?: Readonly<Record<string, string>>
}

export interface LocalNode {
  readonly id: number
  /** Clients connect to this port. */
  readonly port: number
  /** The other nodes connect to this port (gRPC). */
  readonly nodePort: number
  /** This port serves /healthz, /metrics and /status. */
  readonly httpPort: number
  /** The schema registry's port, if the cluster was started with `cluster up --registry`. */
  readonly registryPort?: number
  /**
   * True if the node joined an existing cluster. It is a quorum observer until it is added as a
   * voter.
   */
  readonly joined?: boolean
  /** Overrides for this node only, from `cluster add --override`. */
  readonly settings?: Readonly<Record<string, string>>
}

/** The offsets of a node's inter-node and HTTP ports from its client port. */
export const nodePortOffset = 1000
export const httpPortOffset = 2000

export const defaultDirectory = '.trimaran/cluster'
const stateFile = (directory: string): string => join(directory, 'cluster.json')
export const secretsDirectoryOf = (directory: string): string => join(directory, 'secrets')
export const clientPropertiesFile = (directory: string): string =>
  join(directory, 'client.properties')
export const nodeDirectory = (directory: string, id: number): string =>
  join(directory, `node-${id}`)
/** Returns the absolute paths of a node's log directories: `data`, `data-2` and so on. */
export const logDirsOf = (directory: string, id: number, count = 1): string[] =>
  Array.from({ length: count }, (_, index) =>
    resolve(nodeDirectory(directory, id), index === 0 ? 'data' : `data-${index + 1}`),
  )
/** Lists the log directories in the directory of a node, which may have left the cluster. */
export const listLogDirsOfNode = (nodePath: string): string[] =>
  (existsSync(nodePath) ? readdirSync(nodePath) : [])
    .filter(name => /^data(-\d\d?)?$/.test(name))
    .map(name => join(nodePath, name))
    .filter(existsSync)
    .toSorted()
export const logFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), 'node.log')
const pidFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), 'node.pid')

export function readState(directory: string): LocalClusterState | null {
  const file = stateFile(directory)
  if (!existsSync(file)) return null
  const text = decodeTextFile(readFileSync(file))
  try {
    return JSON.parse(text) as LocalClusterState
  } catch (error) {
    throw new UsageError(`${file} is not valid JSON: ${(error as Error).message}`)
  }
}

export function requireState(directory: string): LocalClusterState {
  const state = readState(directory)
  if (state === null) {
    throw new UsageError(
      `There is no cluster in ${resolve(directory)}. Start one with: trimaran cluster up --dir ${directory}`,
    )
  }
  return state
}

/**
 * Creates the directory with a .gitignore. A directory that the user created may contain other
 * files, so it gets none.
 */
function createClusterDirectory(directory: string): void {
  const isNew = mkdirSync(directory, { recursive: true }) !== undefined
  const isDefault = resolve(directory) === resolve(defaultDirectory)
  const file = join(isDefault ? dirname(resolve(directory)) : directory, '.gitignore')
  if ((isNew || isDefault) && !existsSync(file)) writeFileSync(file, '*\n')
}

export function writeState(directory: string, state: LocalClusterState): void {
  createClusterDirectory(directory)
  const temporary = `${stateFile(directory)}.tmp`
  writeFileSync(temporary, `${JSON.stringify(state, null, 2)}\n`, {
    // The settings may hold passwords.
    mode: state.isSecured === true ? 0o600 : 0o666,
  })
  renameSync(temporary, stateFile(directory))
}

export function requireNode<Node extends { readonly id: number }>(
  state: { readonly nodes: readonly Node[] },
  id: number,
): Node {
  const node = state.nodes.find(candidate => candidate.id === id)
  if (node === undefined) {
    const ids = state.nodes.map(candidate => candidate.id).join(', ')
    throw new UsageError(`There is no node ${id}; the cluster has nodes ${ids}.`)
  }
  return node
}

export const formatBootstrapServers = (nodes: readonly Pick<LocalNode, 'port'>[]): string =>
  nodes.map(({ port }) => `127.0.0.1:${port}`).join(',')

/** Returns the schema registry URLs of the nodes. Empty if the registry is off. */
export const registryUrlsOf = (state: LocalClusterState, nodes = state.nodes): string[] =>
  nodes
    .filter(node => node.registryPort !== undefined)
    .map(node => `${state.isSecured === true ? 'https' : 'http'}://127.0.0.1:${node.registryPort}`)

export function writePid(directory: string, id: number, pid: number): void {
  writeFileSync(pidFile(directory, id), `${pid}\n`)
}

/**
 * Returns the node's PID if it is running. To detect PID reuse, the process's command line must
 * contain the node's directory.
 */
export function readPid(directory: string, id: number): number | null {
  const file = pidFile(directory, id)
  if (!existsSync(file)) return null
  const pid = Number(readFileSync(file, 'utf8'))
  return Number.isInteger(pid) && pid > 0 && isNodeProcess(pid, nodeDirectory(directory, id))
    ? pid
    : null
}

function isNodeProcess(pid: number, nodePath: string): boolean {
  try {
    process.kill(pid, 0)
  } catch {
    return false
  }
  try {
    const commandLine = readFileSync(`/proc/${pid}/cmdline`, 'utf8')
    return commandLine === '' ? isJustSpawned(pid) : commandLine.includes(resolve(nodePath))
  } catch {
    // Without /proc, rely on the signal above, which showed that the PID exists.
    return !existsSync('/proc')
  }
}

/** Linux sets this flag (PF_EXITING) before it clears the command line of an exiting process. */
const exitingFlag = 0x4

/**
 * True for a child of this process that is not exiting. Such a process can have an empty command
 * line, because `spawn` may return before the kernel has set it.
 */
function isJustSpawned(pid: number): boolean {
  const [, parent, , , , , flags] = processFields(pid)
  return Number(parent) === process.pid && (Number(flags) & exitingFlag) === 0
}

export type ProcessState = 'running' | 'paused' | 'down'

export function processState(directory: string, id: number): ProcessState {
  const pid = readPid(directory, id)
  if (pid === null) return 'down'
  const [state] = processFields(pid)
  if (state === undefined) return existsSync('/proc') ? 'down' : 'running'
  // Process states in /proc: Z (zombie) and X (dead) have exited; T and t are stopped.
  if (state === 'Z' || state === 'X') return 'down'
  return state === 'T' || state === 't' ? 'paused' : 'running'
}

/**
 * Returns the fields of /proc/PID/stat, starting with the state. Empty if the process or /proc does
 * not exist.
 */
export function processFields(pid: number): readonly string[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  } catch {
    return []
  }
}

/**
 * The directory layout, saved state and PID files of a local cluster, whose nodes are processes
 * started by `trimaran cluster up`.
 */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { UsageError } from '@trimaran/common/tool'
import { decodeTextFile } from '@trimaran/common/text-file'
import {
  nodeProcessState,
  nodeProcessStateAsync,
  watchExit,
  type ProcessState,
} from '@trimaran/runtime/platform/process-identity'
import { renamePathSync } from '@trimaran/runtime/platform/busy-files'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import { writePrivateFile } from '@trimaran/runtime/platform/private-files'

export type { ProcessState }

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
  const text = decodeTextFile(readFileSync(file), file, message => new UsageError(message))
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
      `There is no cluster in ${resolve(directory)}. Start one with: trimaran cluster up --dir ${quoteArgument(directory)}`,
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

/** Keeps a file of the cluster directory out of git, even if the user created the directory. */
export function ignoreInGit(directory: string, name: string): void {
  const patternsIn = (path: string): string[] => {
    const file = join(path, '.gitignore')
    return existsSync(file) ? readFileSync(file, 'utf8').trim().split(/\r?\n/) : []
  }
  const ignoresAll = [directory, join(directory, '..')].some(
    path => patternsIn(path).join() === '*',
  )
  if (!ignoresAll && !patternsIn(directory).includes(`/${name}`))
    appendFileSync(join(directory, '.gitignore'), `\n/${name}\n`)
}

export function writeState(directory: string, state: LocalClusterState): void {
  createClusterDirectory(directory)
  const temporary = `${stateFile(directory)}.tmp`
  // The settings may hold passwords.
  writePrivateFile(temporary, `${JSON.stringify(state, null, 2)}\n`)
  renamePathSync(temporary, stateFile(directory))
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

/** Empties the file instead of deleting it, which could fail a concurrent `readPid`. */
export function clearPid(directory: string, id: number): void {
  writeFileSync(pidFile(directory, id), '')
}

/** Returns the node's PID and state. A process that has only reused the PID is not the node. */
export function findProcess(
  directory: string,
  id: number,
): { readonly state: ProcessState; readonly pid: number | null } {
  const pid = readPidFile(pidFile(directory, id))
  const state = pid === null ? 'down' : nodeProcessState(pid, nodeDirectory(directory, id))
  return { state, pid: state === 'down' ? null : pid }
}

/** Like `findProcess`, but does not block the event loop. */
export async function findProcessAsync(
  directory: string,
  id: number,
): Promise<ReturnType<typeof findProcess>> {
  const pid = readPidFile(pidFile(directory, id))
  const state =
    pid === null ? 'down' : await nodeProcessStateAsync(pid, nodeDirectory(directory, id))
  return { state, pid: state === 'down' ? null : pid }
}

/** Returns a function that tells whether the node has exited, and is cheap enough to poll. */
export function watchNodeExit(directory: string, id: number): () => Promise<boolean> {
  const pid = readPidFile(pidFile(directory, id))
  return pid === null ? async () => true : watchExit(pid, nodeDirectory(directory, id))
}

function readPidFile(file: string): number | null {
  if (!existsSync(file)) return null
  const pid = Number(readFileSync(file, 'utf8'))
  return Number.isInteger(pid) && pid > 0 ? pid : null
}

/** Returns the node's PID if it is running or paused. */
export const readPid = (directory: string, id: number): number | null =>
  findProcess(directory, id).pid

export const processState = (directory: string, id: number): ProcessState =>
  findProcess(directory, id).state

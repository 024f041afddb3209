import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { UsageError } from '@trimaran/common/tool'
import { textOfFile } from '@trimaran/common/text-file'

/** `cluster up` saves this state, so that every other `cluster` command finds the nodes again. */
export interface LocalCluster {
  readonly clusterId: string
  readonly nodes: readonly LocalNode[]
  /** `cluster up --secure` has made the cluster. */
  readonly isSecured?: boolean
  /** `cluster up --override` gave these to every node. The first build of 0.1.0 did not save them. */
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
  /** The node joined an existing cluster, and is an observer of the quorum until somebody adds it as a voter. */
  readonly joined?: boolean
  /** `cluster add --override` gave these to this node alone. */
  readonly settings?: Readonly<Record<string, string>>
}

/** A node's ports for other nodes and for HTTP lie this far above its port for clients. */
export const nodePortOffset = 1000
export const httpPortOffset = 2000

export const defaultDirectory = '.trimaran/cluster'
const stateFile = (directory: string): string => join(directory, 'cluster.json')
export const secretsIn = (directory: string): string => join(directory, 'secrets')
export const clientPropertiesFile = (directory: string): string =>
  join(directory, 'client.properties')
export const nodeDirectory = (directory: string, id: number): string =>
  join(directory, `node-${id}`)
export const logFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), 'node.log')
const pidFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), 'node.pid')

export function readState(directory: string): LocalCluster | null {
  const file = stateFile(directory)
  if (!existsSync(file)) return null
  const text = textOfFile(readFileSync(file))
  try {
    return JSON.parse(text) as LocalCluster
  } catch (error) {
    throw new UsageError(`${file} is no JSON: ${(error as Error).message}`)
  }
}

export function requireState(directory: string): LocalCluster {
  const state = readState(directory)
  if (state === null) {
    throw new UsageError(
      `There is no cluster in ${resolve(directory)}. Start one with: trimaran cluster up --dir ${directory}`,
    )
  }
  return state
}

/** Keeps the data out of `git add .`. A directory that the user has made may hold other things, and is left alone. */
function makeDirectory(directory: string): void {
  const isNew = mkdirSync(directory, { recursive: true }) !== undefined
  const isDefault = resolve(directory) === resolve(defaultDirectory)
  const file = join(isDefault ? dirname(resolve(directory)) : directory, '.gitignore')
  if ((isNew || isDefault) && !existsSync(file)) writeFileSync(file, '*\n')
}

export function writeState(directory: string, state: LocalCluster): void {
  makeDirectory(directory)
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

export const bootstrapServersOf = (nodes: readonly Pick<LocalNode, 'port'>[]): string =>
  nodes.map(({ port }) => `127.0.0.1:${port}`).join(',')

export function writePid(directory: string, id: number, pid: number): void {
  writeFileSync(pidFile(directory, id), `${pid}\n`)
}

/**
 * Returns the node's process, if it lives. A recycled pid is told apart by the node's directory on its command line.
 */
export function readPid(directory: string, id: number): number | null {
  const file = pidFile(directory, id)
  if (!existsSync(file)) return null
  const pid = Number(readFileSync(file, 'utf8'))
  return Number.isInteger(pid) && pid > 0 && isNode(pid, nodeDirectory(directory, id)) ? pid : null
}

function isNode(pid: number, ownDirectory: string): boolean {
  try {
    process.kill(pid, 0)
  } catch {
    return false
  }
  try {
    const commandLine = readFileSync(`/proc/${pid}/cmdline`, 'utf8')
    return commandLine === '' ? isBeingLoaded(pid) : commandLine.includes(resolve(ownDirectory))
  } catch {
    // No /proc on this system: the signal has shown that a process of that number is there.
    return !existsSync('/proc')
  }
}

/** Linux sets this flag (PF_EXITING) before it takes the command line of a process away. */
const exitingFlag = 0x4

/** `spawn` may return before the kernel has given the child its command line. */
function isBeingLoaded(pid: number): boolean {
  const [, parent, , , , , flags] = processFields(pid)
  return Number(parent) === process.pid && (Number(flags) & exitingFlag) === 0
}

export type ProcessState = 'running' | 'paused' | 'down'

export function processState(directory: string, id: number): ProcessState {
  const pid = readPid(directory, id)
  if (pid === null) return 'down'
  const [state] = processFields(pid)
  if (state === undefined) return existsSync('/proc') ? 'down' : 'running'
  if (state === 'Z' || state === 'X') return 'down'
  return state === 'T' || state === 't' ? 'paused' : 'running'
}

/** Returns the fields of /proc/PID/stat from the state on, or none if the process is gone or there is no /proc. */
export function processFields(pid: number): readonly string[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  } catch {
    return []
  }
}

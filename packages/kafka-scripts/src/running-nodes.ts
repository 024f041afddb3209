/**
 * A registry of the nodes running on this machine, with one file per process in the temporary
 * directory. The Kafka-compatible scripts use it to find nodes without ZooKeeper or `ps`.
 */
import { createHash } from 'node:crypto'
import {
  chmodSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { processFields } from '@trimaran/local-cluster/platform/process-identity'

/** A node that kafka-server-start or a container entrypoint started on this machine. */
export interface RunningNode {
  readonly pid: number
  readonly nodeId: number
  readonly clusterId: string
  readonly isController: boolean
  readonly isBroker: boolean
  /** A client on this machine reaches the node at this address. */
  readonly bootstrapServer: string
  /** True if that address requires TLS or SASL. Earlier releases omit this field. */
  readonly isSecured?: boolean
  /** Other nodes reach the node at this address. */
  readonly nodeAddress: string
  /** The node's zookeeper.connect, if it has a ZooKeeper-mode configuration. */
  readonly zookeeper: string | null
  /**
   * True if the node discovered (met) its peers through that ZooKeeper. The field name is stored in
   * the node's file, so it cannot change. Earlier releases omit it.
   */
  readonly hasMet?: boolean
}

/** Identifies a process. The pid alone is not enough, since pids are reused. */
interface ProcessIdentity {
  readonly pid: number
  readonly startedAt: string
}

interface Entry extends RunningNode, ProcessIdentity {}

const directory = (): string => join(tmpdir(), 'trimaran-nodes')
const nodeFilePath = (pid: number): string => join(directory(), `${pid}.json`)

/** Registers this process's node until it exits, so that scripts on this machine can find it. */
export function writeRunningNodeFile(node: RunningNode): void {
  try {
    createDirectory()
    const entry: Entry = { ...node, startedAt: processStartTime(node.pid) }
    renameSync(writeTemporary(entry), nodeFilePath(node.pid))
  } catch {
    // On a read-only file system the node still runs, but scripts need --bootstrap-server.
    return
  }
  process.once('exit', () => rmSync(nodeFilePath(node.pid), { force: true }))
}

/** Writes a temporary file, so that the caller can publish it atomically. */
function writeTemporary(content: ProcessIdentity): string {
  const path = join(directory(), `${content.pid}.draft`)
  writeFileSync(path, `${JSON.stringify(content)}\n`, { mode: 0o644 })
  return path
}

/** Uses the sticky mode of /tmp: any user can register nodes, but remove only their own. */
function createDirectory(): void {
  mkdirSync(directory(), { recursive: true })
  if (statSync(directory()).uid === process.getuid?.()) chmodSync(directory(), 0o1777)
}

/**
 * Returns true if this process should bootstrap the named cluster, and false if another one is
 * doing so. A lock file ensures that exactly one of several concurrently starting nodes does.
 */
export function tryBootstrapLock(cluster: string): boolean {
  const name = createHash('sha256').update(cluster).digest('hex').slice(0, 16)
  const file = join(directory(), `${name}.first`)
  const currentProcess: ProcessIdentity = {
    pid: process.pid,
    startedAt: processStartTime(process.pid),
  }
  try {
    createDirectory()
    const written = writeTemporary(currentProcess)
    try {
      linkSync(written, file)
    } finally {
      rmSync(written)
    }
    process.once('exit', () => rmSync(file, { force: true }))
    return true
  } catch (error) {
    // If the directory is not writable, no other node can hold the lock either.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') return true
  }
  const holder = readEntry(file)
  if (holder !== null && isAlive(holder)) return holder.pid === process.pid
  tryDelete(file)
  return false
}

/** Returns the running nodes, and deletes the files of dead ones. */
export function runningNodes(): RunningNode[] {
  const found: RunningNode[] = []
  for (const name of filesIn(directory())) {
    const file = join(directory(), name)
    const node = readEntry(file)
    if (node !== null && isAlive(node) && isTrusted(file, node.pid)) found.push(node)
    else if (node === null || !isAlive(node)) tryDelete(file)
  }
  return found.toSorted((a, b) => a.nodeId - b.nodeId)
}

function readEntry(file: string): Entry | null {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Entry
  } catch {
    return null
  }
}

/** Also compares the start time, because pids are reused. */
function isAlive({ pid, startedAt }: ProcessIdentity): boolean {
  try {
    process.kill(pid, 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false
  }
  return processStartTime(pid) === startedAt
}

/**
 * Trusts a file only if it belongs to the process's owner, so that a forged file cannot get another
 * user's process killed.
 */
function isTrusted(file: string, pid: number): boolean {
  try {
    const { uid } = statSync(file)
    const processUid = process.getuid?.() ?? uid
    const ownerOfProcess = statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid ?? processUid
    return uid === ownerOfProcess && (uid === processUid || uid === 0 || processUid === 0)
  } catch {
    return false
  }
}

function tryDelete(file: string): void {
  try {
    rmSync(file, { force: true })
  } catch {
    // The file belongs to another user, whose next call deletes it.
  }
}

function filesIn(path: string): string[] {
  try {
    return readdirSync(path).filter(name => name.endsWith('.json'))
  } catch {
    return []
  }
}

/**
 * Returns the start time of a process in clock ticks (`starttime` in /proc/PID/stat), or an empty
 * string without /proc.
 */
const processStartTime = (pid: number): string => processFields(pid)[19] ?? ''

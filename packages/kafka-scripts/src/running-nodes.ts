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
import { processFields } from '@trimaran/local-cluster/processes/state'

/** What scripts know of a node that kafka-server-start or a container has started on this machine. */
export interface RunningNode {
  readonly pid: number
  readonly nodeId: number
  readonly clusterId: string
  readonly isController: boolean
  readonly isBroker: boolean
  /** A client on this machine reaches the node at this address. */
  readonly bootstrapServer: string
  /** A client needs TLS or a login at that address. Earlier releases do not say. */
  readonly isSecured?: boolean
  /** Other nodes reach the node at this address. */
  readonly nodeAddress: string
  /** The zookeeper.connect of the node's settings, if they come from the time of ZooKeeper. */
  readonly zookeeper: string | null
  /** The node has met the others at that ZooKeeper. Earlier releases do not say. */
  readonly hasMet?: boolean
}

/** Identifies a process. Its id alone does not, since the system uses ids again. */
interface ProcessName {
  readonly pid: number
  readonly startedAt: string
}

interface Entry extends RunningNode, ProcessName {}

const directory = (): string => join(tmpdir(), 'trimaran-nodes')
const fileOf = (pid: number): string => join(directory(), `${pid}.json`)

/** Tells the scripts on this machine that a node runs in this process, until it ends. */
export function announceNode(node: RunningNode): void {
  try {
    makeDirectory()
    const entry: Entry = { ...node, startedAt: startOf(node.pid) }
    renameSync(draft(entry), fileOf(node.pid))
  } catch {
    // On a read-only file system the node serves all the same, and the scripts need --bootstrap-server.
    return
  }
  process.once('exit', () => rmSync(fileOf(node.pid), { force: true }))
}

/** Writes a file under another name first: others may read it at any moment, so it has to be complete. */
function draft(content: ProcessName): string {
  const path = join(directory(), `${content.pid}.draft`)
  writeFileSync(path, `${JSON.stringify(content)}\n`, { mode: 0o644 })
  return path
}

/** The directory has the mode of /tmp: every user may announce nodes, and take back only their own. */
function makeDirectory(): void {
  mkdirSync(directory(), { recursive: true })
  if (statSync(directory()).uid === process.getuid?.()) chmodSync(directory(), 0o1777)
}

/**
 * Returns true if this process begins the cluster of that name, false while another one does. Of nodes that are started
 * at the same moment exactly one must be the first.
 */
export function isFirst(cluster: string): boolean {
  const name = createHash('sha256').update(cluster).digest('hex').slice(0, 16)
  const file = join(directory(), `${name}.first`)
  const own: ProcessName = { pid: process.pid, startedAt: startOf(process.pid) }
  try {
    makeDirectory()
    const written = draft(own)
    try {
      linkSync(written, file)
    } finally {
      rmSync(written)
    }
    process.once('exit', () => rmSync(file, { force: true }))
    return true
  } catch (error) {
    // If this node cannot write the file, no other one can have done so.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') return true
  }
  const holder = readEntry(file)
  if (holder !== null && isAlive(holder)) return holder.pid === process.pid
  clear(file)
  return false
}

/** Returns the nodes that run. The files of killed ones are deleted. */
export function runningNodes(): RunningNode[] {
  const found: RunningNode[] = []
  for (const name of filesIn(directory())) {
    const file = join(directory(), name)
    const node = readEntry(file)
    if (node !== null && isAlive(node) && isTrusted(file, node.pid)) found.push(node)
    else if (node === null || !isAlive(node)) clear(file)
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

/** The system gives the id of a dead process to another one sooner or later, so the start time counts, too. */
function isAlive({ pid, startedAt }: ProcessName): boolean {
  try {
    process.kill(pid, 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false
  }
  return startOf(pid) === startedAt
}

/** Trusts a file only if it belongs to the owner of the process: nobody may have another user's process stopped. */
function isTrusted(file: string, pid: number): boolean {
  try {
    const { uid } = statSync(file)
    const own = process.getuid?.() ?? uid
    const ownerOfProcess = statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid ?? own
    return uid === ownerOfProcess && (uid === own || uid === 0 || own === 0)
  } catch {
    return false
  }
}

function clear(file: string): void {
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

/** Returns when a process was started, in the kernel's clock; empty where there is no /proc. */
const startOf = (pid: number): string => processFields(pid)[19] ?? ''

/**
 * The fault names used in scenarios, hook scripts and histories. `remedy` is the action that
 * reverts a fault. `mechanism` is how the fault is injected into a local process: by a `signal`, a
 * network `proxy`, an HTTP `route` of the node, or changes to its `files`, its `logDirs` or its
 * access to the object `store`.
 */
const faultTable = {
  /** Kills the process with SIGKILL. */
  kill: { remedy: 'start', mechanism: 'signal' },
  /** Controlled shutdown: the node transfers leadership and exits. */
  stop: { remedy: 'start', mechanism: 'signal' },
  /** Suspends the process. Its connections stay open. */
  pause: { remedy: 'resume', mechanism: 'signal' },
  /** Partitions the node from the other nodes. Clients can still reach it. */
  cut: { remedy: 'reconnect', mechanism: 'proxy' },
  /** Partitions the node from both the other nodes and the clients. */
  unplug: { remedy: 'reconnect', mechanism: 'proxy' },
  /** One-way partition: blocks traffic from the node to the other nodes. */
  mute: { remedy: 'reconnect', mechanism: 'proxy' },
  /** One-way partition: blocks traffic from the other nodes to the node. */
  deafen: { remedy: 'reconnect', mechanism: 'proxy' },
  /** Adds latency between the node and its peers and clients. */
  'slow-links': { remedy: 'reconnect', mechanism: 'proxy' },
  /** Adds latency to every operation that waits for the disk. */
  'slow-disk': { remedy: 'repair-disk', mechanism: 'route' },
  /** Simulates a full disk, starting with a partial write. The node must keep running. */
  'fill-disk': { remedy: 'repair-disk', mechanism: 'route' },
  /** Simulates power loss: the node dies and loses data that was not fsynced. */
  'cut-power': { remedy: 'start', mechanism: 'route' },
  /** Fails all I/O in a log directory other than the first. The remedy restarts the node. */
  'fail-log-dir': { remedy: 'repair-log-dir', mechanism: 'logDirs' },
  /** Like `fail-log-dir`, but the remedy restarts the node with an empty directory. */
  'lose-log-dir': { remedy: 'replace-log-dir', mechanism: 'logDirs' },
  /** Moves the node's replicas between its log directories, and kills it meanwhile. */
  'kill-during-move': { remedy: 'start', mechanism: 'logDirs' },
  /** Like `kill-during-move`, with a power loss. */
  'cut-power-during-move': { remedy: 'start', mechanism: 'logDirs' },
  /** Fails all of the node's requests to the object store. */
  'fail-store': { remedy: 'repair-store', mechanism: 'store' },
  /** Makes the node's object store requests time out, and then take effect anyway. */
  'hang-store': { remedy: 'repair-store', mechanism: 'store' },
  /**
   * Delays the node's object store requests, throttles some, and loses or corrupts some responses.
   */
  'flaky-store': { remedy: 'repair-store', mechanism: 'store' },
  /** Deletes partition directories. This fault and those below require a stopped node. */
  'remove-partitions': { remedy: 'start', mechanism: 'files' },
  /** Truncates segments to zero bytes. */
  'empty-segments': { remedy: 'start', mechanism: 'files' },
  /** Truncates segments at a random position. */
  'shorten-segments': { remedy: 'start', mechanism: 'files' },
  /** Overwrites one page of each chosen segment with zeros. */
  'zero-pages': { remedy: 'start', mechanism: 'files' },
  /** Truncates `partition.metadata` files to zero bytes. */
  'empty-topic-ids': { remedy: 'start', mechanism: 'files' },
  /** Deletes the quorum directory and keeps the partitions. */
  'remove-quorum': { remedy: 'start', mechanism: 'files' },
  /** Deletes all of the node's data. */
  'new-disk': { remedy: 'start', mechanism: 'files' },
  /** Restores everything except the quorum directory from the node's backup. */
  'restore-data': { remedy: 'start', mechanism: 'files' },
  /** Restores only the quorum directory from the node's backup. */
  'restore-quorum': { remedy: 'start', mechanism: 'files' },
} as const

export type Fault = keyof typeof faultTable
/** An action that reverts a fault, such as `start` after `kill`. */
export type RevertAction = (typeof faultTable)[Fault]['remedy']
type FaultMechanism = (typeof faultTable)[Fault]['mechanism']
/** A fault that deletes or corrupts files. */
export type FileFault = {
  [F in Fault]: (typeof faultTable)[F]['mechanism'] extends 'files' ? F : never
}[Fault]
export type Action = Fault | RevertAction | 'back-up'

export const faults = Object.keys(faultTable) as readonly Fault[]
export const isFault = (name: string): name is Fault => Object.hasOwn(faultTable, name)
/** Returns the action that reverts the fault. */
export const revertActionOf = (fault: Fault): RevertAction => faultTable[fault].remedy
export const mechanismOf = (fault: Fault): FaultMechanism => faultTable[fault].mechanism
export const isFileFault = (name: string): name is FileFault =>
  isFault(name) && mechanismOf(name) === 'files'
export const isStoreFault = (name: string): boolean =>
  isFault(name) && mechanismOf(name) === 'store'
/** Returns true if the fault can destroy data, so that only a temporary cluster supports it. */
export const isDestructive = (name: string): boolean =>
  isFault(name) && ['files', 'logDirs'].includes(mechanismOf(name))
export const fileFaults: readonly FileFault[] = faults.filter(isFileFault)
/** These faults require an earlier `back-up` of the node. */
export const restoreFaults: readonly FileFault[] = ['restore-data', 'restore-quorum']

/** The HTTP paths that trigger these actions on a node with `test.faults=true`. */
export const faultRoutes = {
  'slow-disk': '/faults/slow-disk?ms=300',
  'repair-disk': '/faults/repaired-disk',
  'fill-disk': '/faults/full-disk',
  'cut-power': '/faults/power-cut',
  'fail-log-dir': '/faults/failed-log-dir',
  'fail-store': '/faults/failed-store',
  'hang-store': '/faults/hung-store',
  'flaky-store': '/faults/flaky-store',
  'repair-store': '/faults/repaired-store',
} as const satisfies Partial<Record<Action, string>>

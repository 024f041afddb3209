/**
 * The fault names used in scenarios, hook scripts and histories. `remedy` is the action that
 * reverts a fault, and `mechanism` is how the fault is injected into a local process.
 */
const faultTable = {
  /** Kills the process with SIGKILL. */
  kill: { remedy: 'start', by: 'signal' },
  /** Controlled shutdown: the node transfers leadership and exits. */
  stop: { remedy: 'start', by: 'signal' },
  /** Suspends the process. Its connections stay open. */
  pause: { remedy: 'resume', by: 'signal' },
  /** Partitions the node from the other nodes. Clients can still reach it. */
  cut: { remedy: 'reconnect', by: 'proxy' },
  /** Partitions the node from both the other nodes and the clients. */
  unplug: { remedy: 'reconnect', by: 'proxy' },
  /** One-way partition: blocks traffic from the node to the other nodes. */
  mute: { remedy: 'reconnect', by: 'proxy' },
  /** One-way partition: blocks traffic from the other nodes to the node. */
  deafen: { remedy: 'reconnect', by: 'proxy' },
  /** Adds latency between the node and its peers and clients. */
  'slow-links': { remedy: 'reconnect', by: 'proxy' },
  /** Adds latency to every operation that waits for the disk. */
  'slow-disk': { remedy: 'repair-disk', by: 'route' },
  /** Simulates a full disk, starting with a partial write. The node must keep running. */
  'fill-disk': { remedy: 'repair-disk', by: 'route' },
  /** Simulates power loss: the node dies and loses data that was not fsynced. */
  'cut-power': { remedy: 'start', by: 'route' },
  /** Deletes partition directories. This fault and those below require a stopped node. */
  'remove-partitions': { remedy: 'start', by: 'files' },
  /** Truncates segments to zero bytes. */
  'empty-segments': { remedy: 'start', by: 'files' },
  /** Truncates segments at a random position. */
  'shorten-segments': { remedy: 'start', by: 'files' },
  /** Overwrites one page of each chosen segment with zeros. */
  'zero-pages': { remedy: 'start', by: 'files' },
  /** Truncates `partition.metadata` files to zero bytes. */
  'empty-topic-ids': { remedy: 'start', by: 'files' },
  /** Deletes the quorum directory and keeps the partitions. */
  'remove-quorum': { remedy: 'start', by: 'files' },
  /** Deletes all of the node's data. */
  'new-disk': { remedy: 'start', by: 'files' },
  /** Restores everything except the quorum directory from the node's backup. */
  'restore-data': { remedy: 'start', by: 'files' },
  /** Restores only the quorum directory from the node's backup. */
  'restore-quorum': { remedy: 'start', by: 'files' },
} as const

export type Fault = keyof typeof faultTable
export type Remedy = (typeof faultTable)[Fault]['remedy']
type Means = (typeof faultTable)[Fault]['by']
/** A fault that deletes or corrupts files. */
export type Harm = { [F in Fault]: (typeof faultTable)[F]['by'] extends 'files' ? F : never }[Fault]
export type Action = Fault | Remedy | 'back-up'

export const faults = Object.keys(faultTable) as readonly Fault[]
export const isFault = (word: string): word is Fault => Object.hasOwn(faultTable, word)
export const remedyOf = (fault: Fault): Remedy => faultTable[fault].remedy
export const meansOf = (fault: Fault): Means => faultTable[fault].by
export const isHarm = (word: string): word is Harm => isFault(word) && meansOf(word) === 'files'
export const harms: readonly Harm[] = faults.filter(isHarm)
/** These faults require an earlier `back-up` of the node. */
export const restores: readonly Harm[] = ['restore-data', 'restore-quorum']

/** A node with `test.faults=true` serves these routes. */
export const routes = {
  'slow-disk': '/faults/slow-disk?ms=300',
  'repair-disk': '/faults/repaired-disk',
  'fill-disk': '/faults/full-disk',
  'cut-power': '/faults/power-cut',
} as const satisfies Partial<Record<Action, string>>

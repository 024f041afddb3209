/**
 * This table names the faults for scenarios, hooks files and histories. `remedy` ends a fault, and `by` says how it is
 * injected into a process of this machine.
 */
const faultTable = {
  /** The process dies at once. */
  kill: { remedy: 'start', by: 'signal' },
  /** The node hands over its leaderships and stops. */
  stop: { remedy: 'start', by: 'signal' },
  /** The process hangs with its connections open. */
  pause: { remedy: 'resume', by: 'signal' },
  /** The node and the other nodes do not hear each other; clients still reach it. */
  cut: { remedy: 'reconnect', by: 'proxy' },
  /** Neither nodes nor clients reach the node. */
  unplug: { remedy: 'reconnect', by: 'proxy' },
  /** The node hears the other nodes, and they do not hear it. */
  mute: { remedy: 'reconnect', by: 'proxy' },
  /** The other nodes hear the node, and it does not hear them. */
  deafen: { remedy: 'reconnect', by: 'proxy' },
  /** Everything between the node and its peers and clients takes longer. */
  'slow-links': { remedy: 'reconnect', by: 'proxy' },
  /** Every operation that waits for the disk takes longer. */
  'slow-disk': { remedy: 'repair-disk', by: 'route' },
  /** The disk takes no byte, and the next write is cut short; the node is expected to live. */
  'fill-disk': { remedy: 'repair-disk', by: 'route' },
  /** The node dies, and loses what it had not synced. */
  'cut-power': { remedy: 'start', by: 'route' },
  /** Folders of partitions vanish. This fault and the following ones strike a node that is down. */
  'remove-partitions': { remedy: 'start', by: 'files' },
  /** Segments lose all their bytes. */
  'empty-segments': { remedy: 'start', by: 'files' },
  /** Segments lose their ends. */
  'shorten-segments': { remedy: 'start', by: 'files' },
  /** Segments have zeros in the place of a page. */
  'zero-pages': { remedy: 'start', by: 'files' },
  /** The files `partition.metadata` lose all their bytes. */
  'empty-topic-ids': { remedy: 'start', by: 'files' },
  /** The quorum's folder vanishes, and the partitions stay. */
  'remove-quorum': { remedy: 'start', by: 'files' },
  /** Everything vanishes. */
  'new-disk': { remedy: 'start', by: 'files' },
  /** Everything but the quorum's folder comes back from the node's backup. */
  'restore-data': { remedy: 'start', by: 'files' },
  /** The quorum's folder alone comes back from the node's backup. */
  'restore-quorum': { remedy: 'start', by: 'files' },
} as const

export type Fault = keyof typeof faultTable
export type Remedy = (typeof faultTable)[Fault]['remedy']
type Means = (typeof faultTable)[Fault]['by']
/** A fault that destroys files. */
export type Harm = { [F in Fault]: (typeof faultTable)[F]['by'] extends 'files' ? F : never }[Fault]
export type Action = Fault | Remedy | 'back-up'

export const faults = Object.keys(faultTable) as readonly Fault[]
export const isFault = (word: string): word is Fault => Object.hasOwn(faultTable, word)
export const remedyOf = (fault: Fault): Remedy => faultTable[fault].remedy
export const meansOf = (fault: Fault): Means => faultTable[fault].by
export const isHarm = (word: string): word is Harm => isFault(word) && meansOf(word) === 'files'
export const harms: readonly Harm[] = faults.filter(isHarm)
/** These need a `back-up` of the node before. */
export const restores: readonly Harm[] = ['restore-data', 'restore-quorum']

/** A node with `test.faults=true` serves these routes. */
export const routes = {
  'slow-disk': '/faults/slow-disk?ms=300',
  'repair-disk': '/faults/repaired-disk',
  'fill-disk': '/faults/full-disk',
  'cut-power': '/faults/power-cut',
} as const satisfies Partial<Record<Action, string>>

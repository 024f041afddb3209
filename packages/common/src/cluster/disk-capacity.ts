/**
 * How full a log volume is. The reserve (`disk.reserve.bytes`) is the free space that producers may
 * not use.
 *
 * - `hasRoom`: the volume has more free space than its reserve. This is the normal state. Nodes
 *   report the name, so it must not change.
 * - `full`: only the reserve is left. The node rejects produce requests, but still accepts
 *   coordinator writes.
 * - `exhausted`: the reserve is used up too. The remaining space is kept for the quorum,
 *   checkpoints and deletions.
 */
export type DiskState = (typeof diskStates)[number]
export const diskStates = ['hasRoom', 'full', 'exhausted'] as const

/**
 * The kinds of write that have their own free space threshold:
 *
 * - `replication`: records that the leader has accepted and cannot commit without this replica.
 * - `compaction`: rewritten segments, which will free space.
 * - `repair`: files that a replica needs in order to recover.
 */
export type DiskWriteKind = 'replication' | 'compaction' | 'repair'

/** The space available on a node's log volume. All values are cached and need no disk access. */
export interface DiskCapacity {
  readonly state: DiskState
  /** True if the volume is full or nearly full, so pending deletions should run immediately. */
  readonly isLow: boolean
  /** The message that tells clients and operators why writes are rejected. */
  readonly rejectionMessage: string
  /**
   * The maximum segment size on this volume. Retention deletes only whole segments, so on a small
   * volume they must be smaller than `segment.bytes` would allow.
   */
  readonly segmentBytesMax: number
  /**
   * Returns how many more bytes this kind of write may use. The result is negative if free space is
   * already below its threshold.
   */
  availableBytesFor(use: DiskWriteKind): number
  /** Registers a listener for changes of `state`. It may be called in the middle of a write. */
  onStateChange?(listener: () => void): void
}

/** For a disk whose free space is not monitored. */
export const unlimitedCapacity: DiskCapacity = {
  state: 'hasRoom',
  isLow: false,
  rejectionMessage: '',
  segmentBytesMax: Infinity,
  availableBytesFor: () => Infinity,
}

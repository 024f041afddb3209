/**
 * - `hasRoom`: the volume has free space above its reserve. Nodes report this name, so it is
 *   stable.
 * - `full`: only the reserve is left. The node rejects produce requests, but still accepts
 *   coordinator writes.
 * - `exhausted`: the reserve is used up too. The remaining space is kept for the quorum,
 *   checkpoints and deletions.
 */
export type DiskState = (typeof diskStates)[number]
export const diskStates = ['hasRoom', 'full', 'exhausted'] as const

/**
 * - `replication`: records that the leader has accepted and cannot commit without this replica.
 * - `compaction`: rewritten segments, which will free space.
 * - `repair`: files that a replica needs in order to recover.
 */
export type CapacityUse = 'replication' | 'compaction' | 'repair'

/** The space available on a node's log volume. All values are cached and need no disk access. */
export interface DiskCapacity {
  readonly state: DiskState
  /** True if the volume is full or nearly full, so pending deletions should run immediately. */
  readonly isLow: boolean
  /** The message that tells clients and operators why writes are rejected. */
  readonly refusal: string
  /**
   * Retention deletes whole segments, so a small volume caps their size below the topic's config.
   */
  readonly segmentBytesMax: number
  /** Returns the bytes still available for this use. Negative if it has exceeded its share. */
  spareBytes(use: CapacityUse): number
  /** The listener may be called in the middle of a write. */
  onStateChange?(listener: () => void): void
}

/** For a disk whose free space is not monitored. */
export const unlimitedCapacity: DiskCapacity = {
  state: 'hasRoom',
  isLow: false,
  refusal: '',
  segmentBytesMax: Infinity,
  spareBytes: () => Infinity,
}

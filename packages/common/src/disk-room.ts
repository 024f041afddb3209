/**
 * - `full`: only the reserve is left. The node takes no records of producers, but still those of its coordinators.
 * - `exhausted`: the reserve is used up too. The last bytes are for the quorum, for checkpoints and for deletions.
 */
export type DiskState = (typeof diskStates)[number]
export const diskStates = ['hasRoom', 'full', 'exhausted'] as const

/**
 * - `replication`: records that a leader has taken, and that it cannot commit without this replica.
 * - `compaction`: copies that will make room.
 * - `repair`: copies without which a replica cannot go on.
 */
export type RoomUse = 'replication' | 'compaction' | 'repair'

/** What a node may still write to the volume of its logs. Every answer is at hand, without a call to the disk. */
export interface DiskRoom {
  readonly state: DiskState
  /** True if the volume is full or soon may be, so that whatever can be deleted should go at once. */
  readonly isLow: boolean
  /** Says to a client or an operator why records are refused. */
  readonly refusal: string
  /** Retention removes whole segments, so on a small volume they are smaller than their topic allows. */
  readonly segmentBytesMax: number
  /** Returns the bytes that this use may still take; negative if it has taken too many. */
  spareBytes(use: RoomUse): number
  /** The listener may be called in the middle of a write. */
  onStateChange?(listener: () => void): void
}

/** The room of a disk that nothing watches. */
export const unlimitedRoom: DiskRoom = {
  state: 'hasRoom',
  isLow: false,
  refusal: '',
  segmentBytesMax: Infinity,
  spareBytes: () => Infinity,
}

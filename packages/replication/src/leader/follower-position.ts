import type {
  BrokerEpoch,
  BrokerId,
  LeaderEpoch,
  Offset,
  PartitionEpoch,
  Timer,
  TopicId,
} from '@trimaran/common'
import { offsetAfter } from '@trimaran/log'
import { errorCodes } from '@trimaran/protocol'
import type {
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
} from '../channels.ts'
import type { FileFetch } from '../file-fetch.ts'
import type { FileReadSlots } from './file-read-slots.ts'
import type { FetchClass, ResponseWindow } from './response-window.ts'
import { SendDelay } from './send-delay.ts'

/** A leader keeps one session for each broker that fetches from it. */
export interface FetchSession {
  readonly replicaId: BrokerId
  readonly sessionId: number
  brokerEpoch: BrokerEpoch
  /** The session epoch of the last fetch. */
  epoch: number
  lastFetchMs: number
  readonly positions: Set<FollowerPosition>
  /** Positions that may have changed. Only these are read for the next response. */
  queue: FollowerPosition[]
  /**
   * Positions that a wide produce has changed, with the time of that, oldest first. Each response
   * moves a chunk of them to `queue`.
   */
  deferred?: Map<FollowerPosition, number>
  /**
   * Positions whose follower has newer metadata. They are read again with new metadata, or at the
   * deadline.
   */
  readonly awaitingMetadata: Set<FollowerPosition>
  readonly fileReads: FileReadSlots<FollowerPosition>
  /** Oldest first, which is the order of their responses. */
  readonly delayedFetches: DelayedReplicaFetch[]
  /** The deadline of the oldest delayed fetch. */
  readonly deadlineTimer: Timer
  /** Runs while a high watermark update waits to piggyback on records. */
  readonly lingerTimer: Timer
  /** Runs while new records wait because few delayed fetches are left. */
  readonly pacingTimer: Timer
  readonly window: ResponseWindow
  /** Counts the responses with records, to rotate the order of the fetch classes. */
  turn: number
  /** The batch that is being sent in fragments. */
  fragmented: {
    readonly position: FollowerPosition
    readonly result: ReplicaFetchResult
    sentBytes: number
  } | null
}

/** A delayed replica fetch: one that waits at the leader for new data or for its deadline. */
export interface DelayedReplicaFetch {
  readonly request: ReplicaFetchRequest
  readonly read: ReadPosition
  readonly respond: (response: ReplicaFetchResponse) => void
  readonly arrivedMs: number
}

export interface ResponseLimits {
  readonly maxBytes: number
  /** The size of a file read, whose records go into a later response. */
  readonly fileReadBytesMax: number
  /** True while the response is empty, in which case one batch of any size is allowed. */
  readonly minOneBatch: boolean
  /** True if the fetch cannot wait any longer. */
  readonly isDeadline: boolean
}

/**
 * The result for the follower, or the reason why there is none:
 *
 * - 'awaitsMetadata': the follower has newer metadata than this broker.
 * - 'awaitsRead': too many file reads are in progress.
 * - 'responseFull': the next batch does not fit into this response.
 */
export type PositionResponse =
  | ReplicaFetchResult
  | 'nothingNew'
  | 'awaitsMetadata'
  | 'awaitsRead'
  | 'responseFull'
export type ReadPosition = (position: FollowerPosition, limits: ResponseLimits) => PositionResponse

/**
 * One follower's position in one partition. A fetch lists the partition only if the position has
 * changed.
 */
export class FollowerPosition {
  readonly session: FetchSession
  readonly topicId: TopicId
  readonly partition: number
  currentLeaderEpoch: LeaderEpoch
  partitionEpoch: PartitionEpoch
  fetchOffset: Offset
  lastFetchedEpoch: LeaderEpoch
  logStartOffset: Offset
  /** How many offsets below `logStartOffset` the follower serves from tiered storage. */
  remoteOffsetCount: number
  /** True if the follower's oldest segment files were deleted manually. */
  hasMissingPrefix: boolean
  extent: ReplicaFetchPartition['extent']
  isDamaged: boolean
  logDirIndex: number
  maxBytes: number
  isPipelined = false
  /** True if the follower advances without pipelining, as under a throttle. */
  isStopAndWait = false
  /** Where the next read starts. The records from `fetchOffset` to here are unacknowledged. */
  sendOffset: Offset
  /** True if the follower was below the high watermark at its last fetch. */
  isCatchingUp = false
  /** True if the last result did not reach the log end. */
  hasBacklog = false
  readonly sendDelay = new SendDelay()
  /** The last high watermark sent to the follower, or −1 if it must be sent again. */
  sentHighWatermark: Offset = -1
  sentLogStartOffset: Offset = -1
  sentSyncEndOffset: Offset = 0
  /**
   * A divergence, an error, or records that are not pipelined were sent. Nothing more is sent until
   * a fetch lists the partition again.
   */
  awaitsNextFetch = false
  isQueued = false
  /**
   * True once the position is counted as replication progress, which requires this broker to be the
   * leader.
   */
  isProgressRecorded = false
  /** Set while records at `sendOffset` are being read from disk or waiting to be sent. */
  fileRead: FileFetch | null = null

  constructor(session: FetchSession, requested: ReplicaFetchPartition, topicId: TopicId) {
    this.session = session
    this.topicId = topicId
    this.partition = requested.partition
    this.currentLeaderEpoch = requested.currentLeaderEpoch
    this.partitionEpoch = requested.partitionEpoch
    this.fetchOffset = requested.fetchOffset
    this.sendOffset = requested.fetchOffset
    this.lastFetchedEpoch = requested.lastFetchedEpoch
    this.logStartOffset = requested.logStartOffset
    this.remoteOffsetCount = requested.remoteOffsetCount
    this.hasMissingPrefix = requested.hasMissingPrefix
    this.extent = requested.extent
    this.isDamaged = requested.isDamaged
    this.logDirIndex = requested.logDirIndex
    this.maxBytes = requested.maxBytes
  }

  get fetchClass(): FetchClass {
    if (this.isCatchingUp) return 'catchUp'
    return this.hasBacklog ? 'backlog' : 'current'
  }

  /** Applies the position from a later fetch. */
  update(requested: ReplicaFetchPartition): void {
    // In a new leader epoch the follower may have truncated its log, and lowered its high watermark
    // with it.
    if (requested.currentLeaderEpoch !== this.currentLeaderEpoch) this.sentHighWatermark = -1
    const isSameEpoch = requested.currentLeaderEpoch === this.currentLeaderEpoch
    this.isPipelined = requested.isPipelined && isSameEpoch
    this.isStopAndWait = !this.isPipelined && requested.fetchOffset > this.fetchOffset
    const sendOffset = Math.max(
      requested.fetchOffset,
      this.isPipelined ? this.sendOffset : -Infinity,
    )
    const isSameLog =
      this.isPipelined || (isSameEpoch && requested.lastFetchedEpoch === this.lastFetchedEpoch)
    if (sendOffset !== this.sendOffset) this.dropFileRead()
    if (sendOffset !== this.sendOffset || !isSameLog) this.#dropFragments()
    this.sendOffset = sendOffset
    this.currentLeaderEpoch = requested.currentLeaderEpoch
    this.partitionEpoch = requested.partitionEpoch
    this.fetchOffset = requested.fetchOffset
    this.lastFetchedEpoch = requested.lastFetchedEpoch
    this.logStartOffset = requested.logStartOffset
    this.remoteOffsetCount = requested.remoteOffsetCount
    this.hasMissingPrefix = requested.hasMissingPrefix
    this.extent = requested.extent
    this.isDamaged = requested.isDamaged
    this.logDirIndex = requested.logDirIndex
    this.maxBytes = requested.maxBytes
    this.awaitsNextFetch = false
    this.isProgressRecorded = false
  }

  dropFileRead(): void {
    if (this.fileRead === null) return
    this.fileRead = null
    this.session.fileReads.active.delete(this)
  }

  #dropFragments(): void {
    if (this.session.fragmented?.position === this) this.session.fragmented = null
  }

  /** Discards what was read, and continues at the acknowledged offset. */
  rewind(): void {
    this.dropFileRead()
    this.#dropFragments()
    this.sendOffset = this.fetchOffset
  }

  /** Queues the position for the next response, unless it waits for a fetch. */
  enqueue(): void {
    if (this.isQueued || this.awaitsNextFetch) return
    this.isQueued = true
    this.session.queue.push(this)
  }

  markSent(result: ReplicaFetchResult, logEndOffset: Offset, nowMs: number): void {
    const { fragmented, window } = this.session
    let { records } = result
    if (fragmented?.position === this) {
      fragmented.sentBytes += records.length
      records = fragmented.result.records
      this.hasBacklog = fragmented.sentBytes < records.length
      if (this.hasBacklog) return
      this.#dropFragments()
    }
    const continuesLog = result.errorCode === errorCodes.NONE && !result.diverging
    this.sentHighWatermark = continuesLog ? result.highWatermark : -1
    this.dropFileRead()
    this.sentLogStartOffset = result.logStartOffset
    this.sentSyncEndOffset = result.syncEndOffset
    this.sendOffset = offsetAfter(records, this.sendOffset)
    this.hasBacklog = continuesLog && this.sendOffset < logEndOffset
    if (records.length > 0) this.sendDelay.onSent(this.sendOffset, logEndOffset, nowMs)
    else this.sendDelay.clear()
    const sendsAhead = this.isPipelined && window.depth > 1
    this.awaitsNextFetch = !continuesLog || (records.length > 0 && !sendsAhead)
    if (this.hasBacklog) this.enqueue()
  }
}

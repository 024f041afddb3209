import type {
  BrokerEpoch,
  BrokerId,
  LeaderEpoch,
  Offset,
  PartitionEpoch,
  Timer,
  TopicId,
} from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type {
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
} from '../../channels.ts'
import type { FileFetch } from '../file-fetch.ts'

/** A leader keeps one session for each broker that fetches from it. */
export interface FetchSession {
  readonly replicaId: BrokerId
  readonly sessionId: number
  brokerEpoch: BrokerEpoch
  /** The number of the last fetch in this session. */
  epoch: number
  readonly positions: Set<FollowerPosition>
  /** The positions that may have news. Only these are read for the next answer. */
  queue: FollowerPosition[]
  /** Positions whose follower has newer metadata. They are read again with new metadata, or at the deadline. */
  readonly awaitingMetadata: Set<FollowerPosition>
  /** The positions whose `fromFile` is set. */
  readonly readingFiles: Set<FollowerPosition>
  /** Positions whose records are not in memory, in the order in which they get a place in `readingFiles`. */
  readonly awaitingRead: Set<FollowerPosition>
  parked: ParkedReplicaFetch | null
}

export interface ParkedReplicaFetch {
  readonly request: ReplicaFetchRequest
  readonly read: ReadPosition
  readonly answer: (response: ReplicaFetchResponse) => void
  readonly deadlineTimer: Timer
  /** This timer runs while a new high watermark waits for records to travel with. */
  lingerTimer: Timer | null
}

export interface Room {
  readonly maxBytes: number
  /** True while the answer is empty. It then takes one batch of any size. */
  readonly minOneBatch: boolean
  /** True if the fetch cannot wait any longer. */
  readonly isDeadline: boolean
}

/**
 * The result for the follower, or the reason why there is none. With 'awaitsMetadata' the follower knows newer metadata
 * than this broker. With 'noRoom' there are records, but the next batch does not fit into this answer. With
 * 'awaitsRead' too many files are being read.
 */
export type PositionResponse =
  | ReplicaFetchResult
  | 'nothingNew'
  | 'awaitsMetadata'
  | 'awaitsRead'
  | 'noRoom'
export type ReadPosition = (position: FollowerPosition, room: Room) => PositionResponse

/** One follower's position in one partition. A fetch names (lists) the partition only if the position has changed. */
export class FollowerPosition {
  readonly session: FetchSession
  readonly topicId: TopicId
  readonly partition: number
  currentLeaderEpoch: LeaderEpoch
  partitionEpoch: PartitionEpoch
  fetchOffset: Offset
  lastFetchedEpoch: LeaderEpoch
  logStartOffset: Offset
  lacksPrefix: boolean
  maxBytes: number
  /** The high watermark that the follower was sent last, or −1 if it may not remember one. */
  sentHighWatermark: Offset = -1
  sentLogStartOffset: Offset = -1
  /** Records, a divergence or an error was sent. Nothing more is sent until the follower names the partition again. */
  isAnswered = false
  isQueued = false
  /** True once the leader has counted what the follower claims. It cannot before this broker knows that it leads. */
  isCounted = false
  /** Set if the records at the fetch offset are not in memory: they are being read, or wait for an answer. */
  fromFile: FileFetch | null = null

  constructor(session: FetchSession, named: ReplicaFetchPartition, topicId: TopicId) {
    this.session = session
    this.topicId = topicId
    this.partition = named.partition
    this.currentLeaderEpoch = named.currentLeaderEpoch
    this.partitionEpoch = named.partitionEpoch
    this.fetchOffset = named.fetchOffset
    this.lastFetchedEpoch = named.lastFetchedEpoch
    this.logStartOffset = named.logStartOffset
    this.lacksPrefix = named.lacksPrefix
    this.maxBytes = named.maxBytes
  }

  /** The follower has named this partition in a later fetch. */
  update(named: ReplicaFetchPartition): void {
    // In a new leader epoch the follower may have truncated its log, and lowered its high watermark with it.
    if (named.currentLeaderEpoch !== this.currentLeaderEpoch) this.sentHighWatermark = -1
    if (named.fetchOffset !== this.fetchOffset) this.dropFromFile()
    this.currentLeaderEpoch = named.currentLeaderEpoch
    this.partitionEpoch = named.partitionEpoch
    this.fetchOffset = named.fetchOffset
    this.lastFetchedEpoch = named.lastFetchedEpoch
    this.logStartOffset = named.logStartOffset
    this.lacksPrefix = named.lacksPrefix
    this.maxBytes = named.maxBytes
    this.isAnswered = false
    this.isCounted = false
  }

  dropFromFile(): void {
    if (this.fromFile === null) return
    this.fromFile = null
    this.session.readingFiles.delete(this)
  }

  markSent(result: ReplicaFetchResult): void {
    const continuesLog = result.errorCode === errorCodes.NONE && !result.diverging
    this.sentHighWatermark = continuesLog ? result.highWatermark : -1
    this.dropFromFile()
    this.sentLogStartOffset = result.logStartOffset
    this.isAnswered = result.records.length > 0 || !continuesLog
  }
}

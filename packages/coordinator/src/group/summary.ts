import type {
  CommitOffsetsRequest,
  FetchOffsetsRequest,
  TransactionalCommitRequest,
} from '../requests.ts'
import type { TopicsView } from '../modern/topics.ts'

export type GroupTypeName = 'classic' | 'consumer' | 'share' | 'streams'

/** Topic names, held either in a `Set` or as the keys of a `Map`. */
export interface TopicNames {
  has(name: string): boolean
  keys(): Iterable<string>
}

/** The view of a group of any type that listings, metrics, deletion and offset expiry use. */
export interface GroupSummary {
  readonly groupId: string
  readonly type: GroupTypeName
  /** Null for a classic group that has only offsets. */
  readonly protocolType: string | null
  /** The state name, as Kafka tools print it. */
  readonly state: string
  readonly isEmpty: boolean
  readonly size: number
  memberIds(): Iterable<string>
  /**
   * The topics that members subscribe to by name or pattern. Null if unknown, in which case any
   * topic may be in use.
   */
  subscribedTopics(): TopicNames | null
}

/**
 * Validates offset commits and fetches against group membership. Each method returns NONE or an
 * error for the entire request.
 */
export interface OffsetValidator {
  validateOffsetCommit(request: CommitOffsetsRequest, topics: TopicsView): number
  validateTransactionalOffsetCommit(request: TransactionalCommitRequest, topics: TopicsView): number
  validateOffsetFetch(request: FetchOffsetsRequest): number
}

import type {
  CommitOffsetsRequest,
  FetchOffsetsRequest,
  TransactionalCommitRequest,
} from '../requests.ts'
import type { TopicsView } from '../modern/topics.ts'

export type GroupTypeName = 'classic' | 'consumer' | 'share'

/** A set of names, or the keys of a map. */
export interface TopicNames {
  has(name: string): boolean
  keys(): Iterable<string>
}

/** What a group of any type shows to lists, gauges, deletion and the expiry of offsets. */
export interface GroupFace {
  readonly groupId: string
  readonly type: GroupTypeName
  /** A classic group that has only offsets has none. */
  readonly protocolType: string | null
  /** The name that tools print. */
  readonly state: string
  readonly isEmpty: boolean
  readonly size: number
  memberIds(): Iterable<string>
  /** The topics that members read, by name or by pattern. Null if they cannot be known, so that any may be in use. */
  subscribedTopics(): TopicNames | null
}

/** These rules admit requests to the offsets of a group. Each returns NONE or the error of the whole request. */
export interface CommitRules {
  admitCommit(request: CommitOffsetsRequest, topics: TopicsView): number
  admitTransactionalCommit(request: TransactionalCommitRequest, topics: TopicsView): number
  admitFetch(request: FetchOffsetsRequest): number
}

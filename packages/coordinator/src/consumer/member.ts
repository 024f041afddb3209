/** The stored metadata of a consumer group member. All values are immutable. */
import type { TopicId } from '@trimaran/common'
import type { Partitions } from '../modern/target.ts'
import type { ReportedPartitions } from '../reconciliation/current-assignment.ts'
import type { BaseMember } from '../reconciliation/reconciling-group.ts'
import type { GroupProtocol } from '../requests.ts'

/** The metadata that a member sent when it joined or in later heartbeats. */
export interface MemberMetadata extends BaseMember {
  /** Sorted, without duplicates. */
  readonly topicNames: readonly string[]
  /** The subscribed topic regex, or the empty string if there is none. */
  readonly pattern: string
  readonly assignor: string | null
  /** Null unless the member uses the classic protocol. */
  readonly classic: {
    readonly sessionTimeoutMs: number
    readonly protocols: readonly GroupProtocol[]
  } | null
}

export type TopicPartitions = readonly {
  readonly topicId: TopicId
  readonly partitions: readonly number[]
}[]

export const toTopicPartitions = (partitions: Partitions): TopicPartitions =>
  Array.from(partitions, ([topicId, each]) => ({ topicId, partitions: each }))

export const toReported = (all: TopicPartitions | null): ReportedPartitions | null =>
  all && all.map(({ topicId, partitions }) => [topicId, partitions])

export const sortedNames = (names: readonly string[]): readonly string[] =>
  [...new Set(names)].sort()

export const sameNames = (a: readonly string[], b: readonly string[]): boolean =>
  a === b || (a.length === b.length && a.every((name, index) => name === b[index]))

/** Binary search in a sorted list. */
export function hasName(names: readonly string[], name: string): boolean {
  let [low, high] = [0, names.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((names[middle] ?? '') < name) low = middle + 1
    else high = middle
  }
  return names[low] === name
}

/** The stored state of a consumer group member. All values are immutable. */
import type { TopicId } from '@trimaran/common'
import type { Partitions } from '../modern/target.ts'
import type { GroupProtocol } from '../requests.ts'

/** The metadata that a member sent when it joined or in later heartbeats. */
export interface MemberMetadata {
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** Sorted, without duplicates. */
  readonly topicNames: readonly string[]
  /** The subscribed topic regex, or the empty string if there is none. */
  readonly pattern: string
  readonly rebalanceTimeoutMs: number
  readonly assignor: string | null
  /** Null unless the member uses the classic protocol. */
  readonly classic: {
    readonly sessionTimeoutMs: number
    readonly protocols: readonly GroupProtocol[]
  } | null
}

/**
 * Maps topic → partition → the epoch at which the member got it (KIP-1251). No inner map is empty.
 */
export type OwnedPartitions = ReadonlyMap<TopicId, ReadonlyMap<number, number>>

/**
 * Kafka's member states: `unrevoked` means that the member must revoke partitions, and `unreleased`
 * that it is waiting for other members to revoke theirs. `unknown` is a state written by a later
 * release.
 */
export type MemberState = 'stable' | 'unrevoked' | 'unreleased' | 'unknown'

/**
 * A member's current assignment and reconciliation state. It owns both `assigned` and `revoking`.
 */
export interface CurrentAssignment {
  readonly epoch: number
  /** The epoch that the client still has if it missed the last response. */
  readonly previousEpoch: number
  readonly state: MemberState
  readonly assigned: OwnedPartitions
  readonly revoking: OwnedPartitions
}

export type TopicPartitions = readonly {
  readonly topicId: TopicId
  readonly partitions: readonly number[]
}[]

export const joinEpoch = 0
export const leaveEpoch = -1
/** The epoch of a static member that has left temporarily. */
export const staticLeaveEpoch = -2

export const noOwnedPartitions: OwnedPartitions = new Map()

export const initialAssignment: CurrentAssignment = {
  epoch: joinEpoch,
  previousEpoch: leaveEpoch,
  state: 'stable',
  assigned: noOwnedPartitions,
  revoking: noOwnedPartitions,
}

/** A builder for `OwnedPartitions`. */
export class OwnedPartitionsBuilder extends Map<TopicId, Map<number, number>> {
  put(topicId: TopicId, partition: number, epoch: number): void {
    const partitions = this.get(topicId)
    if (partitions === undefined) this.set(topicId, new Map([[partition, epoch]]))
    else partitions.set(partition, epoch)
  }
}

export function forEachOwned(
  owned: OwnedPartitions,
  visit: (topicId: TopicId, partition: number, epoch: number) => void,
): void {
  for (const [topicId, partitions] of owned) {
    for (const [partition, epoch] of partitions) visit(topicId, partition, epoch)
  }
}

/** The epoch at which the member got the partition; undefined if it does not own it. */
export const assignmentEpochOf = (
  { assigned, revoking }: CurrentAssignment,
  topicId: TopicId,
  partition: number,
): number | undefined =>
  assigned.get(topicId)?.get(partition) ?? revoking.get(topicId)?.get(partition)

export function mergePartitions(...parts: readonly OwnedPartitions[]): Partitions {
  const all = new Map<TopicId, number[]>()
  for (const owned of parts) {
    for (const [topicId, partitions] of owned)
      all.set(topicId, [...(all.get(topicId) ?? []), ...partitions.keys()])
  }
  for (const partitions of all.values()) partitions.sort((a, b) => a - b)
  return all
}

export const toTopicPartitions = (partitions: Partitions): TopicPartitions =>
  Array.from(partitions, ([topicId, each]) => ({ topicId, partitions: each }))

export function sameOwned(a: OwnedPartitions, b: OwnedPartitions): boolean {
  if (a.size !== b.size) return false
  for (const [topicId, mine] of a) {
    const theirs = b.get(topicId)
    if (theirs?.size !== mine.size) return false
    for (const [partition, epoch] of mine) if (theirs.get(partition) !== epoch) return false
  }
  return true
}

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

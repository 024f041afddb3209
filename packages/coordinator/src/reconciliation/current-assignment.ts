/** What a member of a consumer or streams group owns. All values are immutable. */
import type { TopicId } from '@trimaran/common'
import type { Partitions } from '../modern/target.ts'

/**
 * Maps the key of `Partitions` → partition → the epoch at which the member got it (KIP-1251). No
 * inner map is empty.
 */
export type OwnedPartitions<Key extends string = TopicId> = ReadonlyMap<
  Key,
  ReadonlyMap<number, number>
>

/**
 * Kafka's member states: `unrevoked` means that the member must revoke partitions, and `unreleased`
 * that it is waiting for other members to revoke theirs. `unknown` is a state written by a later
 * release.
 */
export type MemberState = 'stable' | 'unrevoked' | 'unreleased' | 'unknown'

/**
 * A member's current assignment and reconciliation state. It owns both `assigned` and `revoking`.
 */
export interface CurrentAssignment<Key extends string = TopicId> {
  readonly epoch: number
  /** The epoch that the client still has if it missed the last response. */
  readonly previousEpoch: number
  readonly state: MemberState
  readonly assigned: OwnedPartitions<Key>
  readonly revoking: OwnedPartitions<Key>
}

/** The partitions that a client reports owning. A key may be repeated. */
export type ReportedPartitions = readonly (readonly [key: string, partitions: readonly number[]])[]

export const joinEpoch = 0
export const leaveEpoch = -1
/** The epoch of a static member that has left temporarily. */
export const staticLeaveEpoch = -2

export const noOwnedPartitions: OwnedPartitions<never> = new Map<never, Map<number, number>>()

export const initialAssignment: CurrentAssignment<never> = {
  epoch: joinEpoch,
  previousEpoch: leaveEpoch,
  state: 'stable',
  assigned: noOwnedPartitions,
  revoking: noOwnedPartitions,
}

/** A builder for `OwnedPartitions`. */
export class OwnedPartitionsBuilder<Key extends string = TopicId> extends Map<
  Key,
  Map<number, number>
> {
  put(key: Key, partition: number, epoch: number): void {
    const partitions = this.get(key)
    if (partitions === undefined) this.set(key, new Map([[partition, epoch]]))
    else partitions.set(partition, epoch)
  }
}

export function forEachOwned<Key extends string>(
  owned: OwnedPartitions<Key>,
  visit: (key: Key, partition: number, epoch: number) => void,
): void {
  for (const [key, partitions] of owned) {
    for (const [partition, epoch] of partitions) visit(key, partition, epoch)
  }
}

/** The epoch at which the member got the partition; undefined if it does not own it. */
export const assignmentEpochOf = (
  { assigned, revoking }: CurrentAssignment<string>,
  key: string,
  partition: number,
): number | undefined => assigned.get(key)?.get(partition) ?? revoking.get(key)?.get(partition)

export function mergePartitions<Key extends string>(
  ...parts: readonly OwnedPartitions<Key>[]
): Partitions<Key> {
  const all = new Map<Key, number[]>()
  for (const owned of parts) {
    for (const [key, partitions] of owned)
      all.set(key, [...(all.get(key) ?? []), ...partitions.keys()])
  }
  for (const partitions of all.values()) partitions.sort((a, b) => a - b)
  return all
}

export function sameOwned(a: OwnedPartitions<string>, b: OwnedPartitions<string>): boolean {
  if (a.size !== b.size) return false
  for (const [key, mine] of a) {
    const theirs = b.get(key)
    if (theirs?.size !== mine.size) return false
    for (const [partition, epoch] of mine) if (theirs.get(partition) !== epoch) return false
  }
  return true
}

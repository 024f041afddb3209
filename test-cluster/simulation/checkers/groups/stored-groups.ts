import type { NodeId, Offset } from '@trimaran/common'
import type { CommittedLog } from '../committed-log.ts'
import { Timeline } from '../transactions/timeline.ts'
import { violated } from '../violation.ts'
import type {
  Commit,
  Current,
  GroupType,
  MemberMetadata,
  MembershipRecord,
  OffsetRecord,
  PartitionName,
  Signature,
} from './records.ts'
import { partitionName } from './records.ts'
import type { Topology } from './streams-records.ts'
import { changesRole, checkProcesses, isActive, readerOf } from './streams-tasks.ts'

export interface Member extends Current, MemberMetadata {
  readonly target: readonly PartitionName[]
  /** Assigned and revoking partitions, each with the first member epoch that may commit to it. */
  readonly owned: ReadonlyMap<PartitionName, number>
}

export interface Group {
  /** This is null if there is no such group, or a classic one. */
  readonly type: GroupType | null
  readonly epoch: number
  readonly targetEpoch: number
  readonly members: ReadonlyMap<string, Member>
  /** This is empty except in a streams group. */
  readonly topology: Topology
}

/** The states that may explain the response to one request. */
export interface CandidateStates {
  /**
   * All states since the node's high watermark at request time, which is stale if it was deposed.
   */
  known(): Group[]
  /** All states since the one that was committed at request time. */
  current(): Group[]
}

export interface MemberWatch {
  /** Called when a committed record changes a member. `after` is null if the member was removed. */
  changed(change: {
    readonly group: string
    readonly memberId: string
    readonly before: Member
    readonly after: Member | null
    readonly leaderEpoch: number
  }): void
}

/** A consumer group starts at epoch 1, although no record stores that. */
const noGroup: Group = { type: null, epoch: 0, targetEpoch: 1, members: new Map(), topology: [] }

const newMember: Member = {
  instanceId: null,
  process: null,
  epoch: 0,
  previousEpoch: -1,
  isStable: true,
  target: [],
  assigned: [],
  revoking: [],
  owned: new Map(),
}

/** Only one member at a time may own a partition of a consumer group, or an active task. */
const isExclusive = (type: GroupType, name: PartitionName): boolean =>
  type === 'streams' ? isActive(name) : type === 'consumer'

const ownershipRule = (type: GroupType): string => (type === 'streams' ? 'G15' : 'G1')

/** True if the member has owned the partition, or the task that reads it, since the given epoch. */
function hasOwned(group: Group, by: Signature, topic: string, partition: number): boolean {
  const name =
    group.type === 'streams'
      ? readerOf(group.topology, topic, partition)
      : partitionName({ topicId: by.topicId, partition })
  return (group.members.get(by.memberId)?.owned.get(name) ?? Infinity) <= by.epoch
}

/**
 * KIP-1251: a member may commit with an older epoch for partitions it has owned since that epoch.
 */
export function mayCommit(group: Group, by: Signature, topic: string, partition: number): boolean {
  const member = group.members.get(by.memberId)
  if (member === undefined) return false
  return (
    by.epoch === member.epoch || (by.epoch < member.epoch && hasOwned(group, by, topic, partition))
  )
}

export const memberText = (member: Member | undefined): string =>
  member === undefined
    ? 'no member'
    : `epoch ${member.epoch} with [${member.assigned.join(' ')}], revoking [${member.revoking.join(' ')}]`

/**
 * The last owner of a partition. Static members are identified by instance ID, so that a
 * replacement inherits the partition.
 */
interface Grant {
  readonly owner: string
  readonly epoch: number
}

/**
 * Replays the committed records of consumer, share and streams groups.
 *
 * - G1: a partition has one owner at a time, and each new owner receives it in a later epoch.
 * - G2: member epoch ≤ assignment epoch ≤ group epoch, and none decreases.
 * - G3: an offset is stored only for a member epoch that may commit it.
 * - G4: a committed offset never decreases.
 * - G7: a target assignment contains each partition at most once.
 * - G15: G1 holds for active tasks, except that a standby is promoted in its member's epoch.
 * - G17: an offset of a streams group is stored only for the owner of the active task.
 */
export class StoredGroups {
  readonly #groups = new Map<string, Timeline<Group>>()
  readonly #grants = new Map<string, Map<PartitionName, Grant>>()
  readonly #commits = new Map<string, Commit | null>()
  readonly #watch: MemberWatch

  constructor(watch: MemberWatch) {
    this.#watch = watch
  }

  get(name: string): Group {
    return this.#groups.get(name)?.last ?? noGroup
  }

  history(name: string): Group[] {
    return this.#groups.get(name)?.since(0) ?? []
  }

  /** Returns the groups of one partition of `__consumer_offsets`, or of all. */
  all(partition?: number): Group[] {
    return [...this.#groups.values()]
      .filter(({ log }) => partition === undefined || log.partition === partition)
      .map(({ last }) => last)
  }

  /** The leader epoch in which the node coordinates the group, or -1. */
  leaderEpochOf(nodeId: NodeId, name: string): number {
    return this.#groups.get(name)?.log.mirrors.get(nodeId)?.leading?.leaderEpoch ?? -1
  }

  beginRequest(nodeId: NodeId, name: string): CandidateStates {
    const known = this.#groups.get(name)
    const since = (offset: Offset) => () => this.#groups.get(name)?.since(offset) ?? [noGroup]
    return { known: since(known?.knownTo(nodeId) ?? 0), current: since(known?.log.end ?? 0) }
  }

  commit(
    log: CommittedLog,
    { offset, leaderEpoch }: { readonly offset: Offset; readonly leaderEpoch: number },
    record: MembershipRecord,
  ): void {
    const timeline = this.#groups.get(record.group) ?? new Timeline(log, noGroup)
    this.#groups.set(record.group, timeline)
    const before = timeline.last
    if (record.value !== null && (before.type ?? record.type) !== record.type)
      violated('G9', `the ${before.type} group ${record.group} gets a record of another type`)
    const next = this.#next(before, record)
    timeline.add(offset, record.value === null ? next : { ...next, type: record.type })
    if (!('memberId' in record)) return
    const { group, memberId } = record
    const member = before.members.get(memberId)
    const isRemoved = record.value === null && record.kind !== 'target'
    if (member === undefined || (record.kind !== 'current' && !isRemoved)) return
    const after = isRemoved ? null : (next.members.get(memberId) ?? null)
    this.#watch.changed({ group, memberId, before: member, after, leaderEpoch })
  }

  /**
   * Checks the rules that span several records. Each state change is one batch, so they hold at
   * batch boundaries.
   */
  checkWhole(name: string): void {
    const group = this.get(name)
    const { type, epoch, targetEpoch, members } = group
    if (type === null) return
    if (type === 'streams') checkProcesses(group)
    if (targetEpoch > Math.max(1, epoch))
      violated('G2', `${name} is at epoch ${epoch}, but its target assignment is at ${targetEpoch}`)
    const targeted = new Set<PartitionName>()
    for (const [memberId, member] of members) {
      if (member.epoch > targetEpoch)
        violated(
          'G2',
          `${memberId} is at epoch ${member.epoch}, but the target assignment is at ${targetEpoch}`,
        )
      for (const partition of member.target.filter(one => isExclusive(type, one))) {
        if (targeted.has(partition)) violated('G7', `the target of ${name} has ${partition} twice`)
        targeted.add(partition)
      }
    }
  }

  offset({ group, topic, partition, value }: OffsetRecord, isTransactional: boolean): void {
    const place = `${group}'s offset of ${topic}-${partition}`
    const by = value?.signature ?? null
    const state = this.get(group)
    const isStreams = state.type === 'streams'
    // The log does not have every generation of a classic group.
    const isChecked = by !== null && (isStreams || state.type === 'consumer')
    // The current epoch may commit any partition, but a stream thread uses it only for its tasks.
    if (
      isChecked &&
      !(
        mayCommit(state, by, topic, partition) &&
        (!isStreams || hasOwned(state, by, topic, partition))
      )
    ) {
      const member = memberText(state.members.get(by.memberId))
      violated(
        isStreams ? 'G17' : 'G3',
        `${by.memberId} committed ${place} in epoch ${by.epoch}, but its state is: ${member}`,
      )
    }
    if (isTransactional) return
    const last = this.#commits.get(place)
    this.#commits.set(place, value)
    if (by === null || !value || last?.signature?.topicId !== by.topicId) return
    if (value.offset < last.offset)
      violated('G4', `${by.memberId} rewound ${place} from ${last.offset} to ${value.offset}`)
  }

  #next(group: Group, record: MembershipRecord): Group {
    if (record.kind === 'epoch' && record.value === null) {
      if (group.members.size > 0) violated('G9', `${record.group} was deleted while it had members`)
      this.#grants.delete(record.group)
      return noGroup
    }
    if (record.kind === 'epoch' || record.kind === 'targetEpoch') {
      const { kind, value } = record
      if (value !== null && value > 0 && value < group[kind])
        violated('G2', `the ${kind} of ${record.group} decreased from ${group[kind]} to ${value}`)
      return value === null ? group : { ...group, [kind]: value }
    }
    if (record.kind === 'topology') return { ...group, topology: record.value ?? [] }
    const members = new Map(group.members)
    const known = members.get(record.memberId)
    if (record.value === null && known === undefined) return group
    const member = known ?? newMember
    if (record.kind === 'member' && record.value === null) members.delete(record.memberId)
    else if (record.kind === 'member') members.set(record.memberId, { ...member, ...record.value })
    else if (known === undefined)
      violated('G9', `${record.memberId} has an assignment but is not a member`)
    else if (record.kind === 'target')
      members.set(record.memberId, { ...member, target: record.value ?? [] })
    else if (record.value === null)
      members.set(record.memberId, { ...member, assigned: [], revoking: [], owned: new Map() })
    else members.set(record.memberId, this.#reconciled(group, record, member, record.value))
    return { ...group, members }
  }

  #reconciled(
    group: Group,
    { type, group: name, memberId }: { type: GroupType; group: string; memberId: string },
    before: Member,
    current: Current,
  ): Member {
    const { epoch, assigned, revoking } = current
    // A static member has epoch -2 after it leaves, and epoch 0 when it rejoins.
    if (epoch > 0 && epoch < before.epoch)
      violated('G2', `the epoch of ${memberId} decreased from ${before.epoch} to ${epoch}`)
    if (type === 'share') return { ...before, ...current }
    const rule = ownershipRule(type)
    if (revoking.length > 0 && before.epoch > 0 && epoch !== before.epoch)
      violated(rule, `${memberId} gets epoch ${epoch} before it has revoked ${revoking.join(' ')}`)
    const owned = new Map<PartitionName, number>()
    for (const partition of [...assigned, ...revoking]) {
      if (!isExclusive(type, partition)) {
        owned.set(partition, epoch)
        continue
      }
      for (const [other, member] of group.members) {
        if (other !== memberId && member.owned.has(partition))
          violated(rule, `${partition} was assigned to ${memberId} while ${other} owned it`)
      }
      // A partition that is reassigned to the member revoking it has had no other owner.
      const since =
        before.owned.get(partition) ??
        this.#grant({ type, name }, partition, before, memberId, epoch)
      owned.set(partition, epoch < 0 ? 0 : since)
    }
    return { ...before, ...current, owned }
  }

  /** Returns the first epoch in which the new owner may commit. */
  #grant(
    { type, name }: { type: GroupType; name: string },
    partition: PartitionName,
    member: Member,
    memberId: string,
    epoch: number,
  ): number {
    const grants = this.#grants.get(name) ?? new Map<PartitionName, Grant>()
    this.#grants.set(name, grants)
    const owner = member.instanceId ?? memberId
    const former = grants.get(partition)
    const isPromotion = type === 'streams' && changesRole(member, partition)
    if (!isPromotion && former !== undefined && former.owner !== owner && former.epoch >= epoch)
      violated(
        ownershipRule(type),
        `${partition} was assigned to ${owner} in epoch ${epoch}, but to ${former.owner} in epoch ${former.epoch}`,
      )
    grants.set(partition, { owner, epoch: Math.max(epoch, former?.epoch ?? 0) })
    return epoch
  }
}

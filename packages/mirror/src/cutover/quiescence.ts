/** Verifies that the applications have stopped on the cluster that they leave. */
import { describeGroup } from '@trimaran/admin/groups'
import { toPartitionName } from '@trimaran/client/partition-name'
import { apis } from '@trimaran/protocol'
import type { BoundsByName, ClusterLogs } from '../cluster-logs.ts'
import { rejectIfAny } from '../rejection.ts'
import { requireSameEnds } from './comparison.ts'
import type { Cutover } from './cutover.ts'
import { awaitDepartures, type DepartureOptions } from './departures.ts'
import { findGroups, type Group, type Snapshot } from './group-offsets.ts'

interface Direction {
  readonly from: ClusterLogs
  readonly to: ClusterLogs
  /** Whether a moving group may also have offsets for this topic, which is not selected. */
  readonly mayLeave: (topic: string) => boolean
  /** The caller waits for the members on the cluster that is left. */
  readonly allowsMembers?: boolean
}

/** Returns the first partition in which the share group has unacknowledged records. */
async function findUndrained(from: ClusterLogs, { offsets }: Group, bounds: BoundsByName) {
  for (const each of offsets) {
    const name = toPartitionName(each)
    const { start = 0, end = 0 } = bounds.get(name) ?? {}
    // The lag also counts markers, aborted records and deleted records, which need no delivery.
    if (each.lag === 0) continue
    if (!(await from.records(each, Math.max(start, each.offset), end).next()).done) return name
  }
  return null
}

async function checkGroup(direction: Direction, group: Group, bounds: BoundsByName) {
  const { from, to, mayLeave, allowsMembers } = direction
  const { groupId, isShare } = group
  const left = group.otherTopics.filter(topic => !mayLeave(topic)).join(', ')
  const undrained = isShare && (await findUndrained(from, group, bounds))
  const existing = await describeGroup(to.client, groupId)
  const hasOtherType = existing !== null && (existing.type === 'share') !== isShare
  const isUnsupported =
    isShare &&
    (await to.client.coordinator(groupId)).versionOf(apis.alterShareGroupOffsets) === null
  return [
    undrained &&
      `has unacknowledged records in ${undrained}. Stop the producers and let it finish, or delete it.`,
    group.hasMembers && !allowsMembers && `has members on the ${from.side}. Stop them.`,
    left && `also reads ${left}. Move these topics too, or add --allow-split-groups.`,
    existing?.members.length && `has members on the ${to.side}. Stop them.`,
    hasOtherType && `has the type ${existing.type} on the ${to.side}. Delete it there.`,
    isUnsupported && `is a share group, which the ${to.side} does not support. Delete it.`,
  ].flatMap(problem => (problem ? `The group "${groupId}" ${problem}` : []))
}

export async function requireQuiescence(cutover: Cutover, direction: Direction): Promise<Snapshot> {
  const { from } = direction
  cutover.progress(`Checking the ${from.side}`)
  const bounds = await from.bounds()
  const open = [...bounds].flatMap(([name, { stable, end }]) =>
    stable < end ? `${name} has an open transaction at offset ${stable} on the ${from.side}.` : [],
  )
  rejectIfAny(open, 'Stop the producers, and wait until their transactions end or time out.')
  const groups = await findGroups(cutover, from)
  const check = (group: Group) => checkGroup(direction, group, bounds)
  rejectIfAny(await cutover.flatMap('Checking groups', groups, check))
  return { bounds, groups }
}

/** Reports all other problems first, so that the user does not wait only to learn of them. */
export async function awaitQuiescence(
  cutover: Cutover,
  direction: Direction,
  options: DepartureOptions,
): Promise<Snapshot> {
  const snapshot = await requireQuiescence(cutover, { ...direction, allowsMembers: true })
  const occupied = snapshot.groups.filter(each => each.hasMembers)
  if (occupied.length === 0) return snapshot
  await awaitDepartures(cutover, direction.from, occupied, options)
  return requireQuiescence(cutover, direction)
}

/** Detects producers, and consumers that commit offsets without joining their group. */
export async function requireUnchanged(cutover: Cutover, from: ClusterLogs, snapshot: Snapshot) {
  cutover.progress(`Checking the ${from.side} again`)
  const stateOf = ({ groupId, hasMembers, isShare, offsets }: Group) =>
    JSON.stringify([groupId, hasMembers, isShare ? offsets.length : offsets])
  const before = new Set(snapshot.groups.map(stateOf))
  const groups = await findGroups(cutover, from, { awaitsFirstCommits: true })
  const active = groups.filter(group => !before.has(stateOf(group))).map(each => each.groupId)
  const reasons = active.map(id => `The group "${id}" is still active on the ${from.side}.`)
  rejectIfAny(reasons, 'Stop the consumers.')
  await requireSameEnds(from, snapshot.bounds, 'Stop the producers.')
}

/** Verifies that the applications have stopped on the cluster that they leave. */
import { describeGroup } from '@trimaran/admin/groups'
import { toPartitionName } from '@trimaran/client/partition-name'
import { apis } from '@trimaran/protocol'
import type { BoundsByName, ClusterLogs } from '../cluster-logs.ts'
import { refuseIfAny } from '../refusal.ts'
import { requireSameEnds } from './comparison.ts'
import type { Cutover } from './cutover.ts'
import { findGroups, type Group } from './group-offsets.ts'

interface Direction {
  readonly from: ClusterLogs
  readonly to: ClusterLogs
  /** Whether a moving group may also have offsets for this topic, which is not selected. */
  readonly mayLeave: (topic: string) => boolean
}

export interface Snapshot {
  readonly bounds: BoundsByName
  readonly groups: readonly Group[]
}

async function findUndrained(
  from: ClusterLogs,
  { groupId, offsets }: Group,
  bounds: BoundsByName,
): Promise<string[]> {
  for (const each of offsets) {
    const name = toPartitionName(each)
    const { start = 0, end = 0 } = bounds.get(name) ?? {}
    // The lag also counts markers, aborted records and deleted records, which need no delivery.
    if (each.lag === 0 || (await from.records(each, Math.max(start, each.offset), end).next()).done)
      continue
    return [
      `The share group "${groupId}" has unacknowledged records in ${name}. Stop the producers and let it finish, or delete it.`,
    ]
  }
  return []
}

async function checkGroup(
  { from, to, mayLeave }: Direction,
  group: Group,
  bounds: BoundsByName,
): Promise<string[]> {
  const { groupId, isShare } = group
  const subject = `The group "${groupId}"`
  const problems = isShare ? await findUndrained(from, group, bounds) : []
  if (group.hasMembers) problems.push(`${subject} has members on the ${from.side}. Stop them.`)
  const left = group.otherTopics.filter(topic => !mayLeave(topic))
  if (left.length > 0)
    problems.push(
      `${subject} also reads ${left.join(', ')}. Move these topics too, or add --allow-split-groups.`,
    )
  const existing = await describeGroup(to.client, groupId)
  if (existing !== null && existing.members.length > 0)
    problems.push(`${subject} has members on the ${to.side}. Stop them.`)
  if (existing !== null && (existing.type === 'share') !== isShare)
    problems.push(`${subject} has the type ${existing.type} on the ${to.side}. Delete it there.`)
  if (
    isShare &&
    (await to.client.coordinator(groupId)).versionOf(apis.alterShareGroupOffsets) === null
  )
    problems.push(`${subject} is a share group, which the ${to.side} does not support. Delete it.`)
  return problems
}

function* findOpenTransactions(from: ClusterLogs, bounds: BoundsByName) {
  for (const [name, { stable, end }] of bounds)
    if (stable < end)
      yield `${name} has an open transaction at offset ${stable} on the ${from.side}. Stop its producer, and wait until the transaction ends or times out.`
}

export async function requireQuiescence(cutover: Cutover, direction: Direction): Promise<Snapshot> {
  const { from } = direction
  cutover.progress(`Checking the ${from.side}`)
  const bounds = await from.bounds()
  refuseIfAny(findOpenTransactions(from, bounds))
  const groups = await findGroups(cutover, from)
  await cutover.verify('Checking groups', groups, group => checkGroup(direction, group, bounds))
  return { bounds, groups }
}

/** Detects producers, and consumers that commit offsets without joining their group. */
export async function requireUnchanged(
  cutover: Cutover,
  { from }: Direction,
  snapshot: Snapshot,
): Promise<void> {
  cutover.progress(`Checking the ${from.side} again`)
  const stateOf = ({ groupId, hasMembers, isShare, offsets }: Group) =>
    JSON.stringify([groupId, hasMembers, isShare ? offsets.length : offsets])
  const before = new Set(snapshot.groups.map(stateOf))
  const groups = await findGroups(cutover, from, { awaitsFirstCommits: true })
  const active = groups.filter(group => !before.has(stateOf(group))).map(each => each.groupId)
  const reasons = active.map(id => `The group "${id}" is still active on the ${from.side}.`)
  refuseIfAny(reasons, 'Stop the consumers.')
  await requireSameEnds(from, snapshot.bounds, 'Stop the producers.')
}

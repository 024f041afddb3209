/**
 * Keeps the target's group offsets equal to the source's. Each pass compares both clusters and
 * keeps no state, so it also corrects what another copier or a delayed request has stored.
 */
import { groupByTopic } from '@trimaran/admin/partitions'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { ClientError, type ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import type { Difference } from '@trimaran/metadata/mirror-inventory'
import type { BoundsByName } from '../cluster-logs.ts'
import type { MirrorContext } from '../context.ts'
import type { Cutover } from '../cutover/cutover.ts'
import { commitMirrorOffsets, type Mirror, MirrorConflictError } from '../target-state.ts'
import { diffGroup } from './offset-changes.ts'
import {
  listStoredGroups,
  readStoredGroup,
  readTargetGroups,
  type StoredGroup,
} from './stored-groups.ts'

/** Enough to share a replication round, and few enough not to delay the copier's checkpoints. */
const concurrentGroupsMax = 32

export type MirrorsByName = ReadonlyMap<string, Mirror>

export const mirrorsByName = (mirrors: readonly Mirror[]): MirrorsByName =>
  new Map(mirrors.map(each => [each.name, each]))

/** The target rejects the commit if a topic's revision has changed since `mirrors` was read. */
export function commitGroup(
  target: ClusterClient,
  mirrors: MirrorsByName,
  { groupId, isShare, offsets }: StoredGroup,
): Promise<void> {
  const topics = groupByTopic(offsets, each => each).map(({ name, partitions }) => {
    const { topicId, revision } = mirrors.get(name)!
    return { topicId, revision, partitions }
  })
  return commitMirrorOffsets(target, groupId, topics, { isShareGroup: isShare })
}

/** Rethrows an error that would also affect the remaining groups. */
function groupProblem(error: unknown): string {
  const isOwn = error instanceof ClientError && error.problem.kind !== 'unreachable'
  if (!isOwn || error instanceof MirrorConflictError) throw error
  return error.message
}

export interface GroupComparison {
  readonly pairs: readonly (readonly [source: StoredGroup, target: StoredGroup | undefined])[]
  /** If there are any, some groups may be missing from `pairs`. */
  readonly problems: readonly string[]
  /** The groups that cannot be read, which are missing from `pairs` too. */
  readonly unreadable: readonly Difference[]
}

export async function compareGroups(
  { source, target }: MirrorContext,
  mirrors: MirrorsByName,
): Promise<GroupComparison> {
  const onSource = { client: source, side: 'source' } as const
  const [originals, copies] = await Promise.all([
    listStoredGroups(onSource),
    listStoredGroups({ client: target, side: 'target' }),
  ])
  const problems = [...originals.problems, ...copies.problems]
  const unreadable = Object.entries({ source: originals, target: copies }).flatMap(
    ([side, { denied }]) =>
      denied.map(name => ({ name, reason: `Grant the ${side} user DESCRIBE on the group.` })),
  )
  // A listing can miss a group whose coordinator is moving, so it does not justify a deletion.
  const unlisted = [...copies.groups.values()]
    .filter(each => each !== null)
    .filter(each => !originals.groups.has(each.groupId))
    .filter(each => each.offsets.some(({ topic }) => mirrors.has(topic)))
  const confirm = (group: StoredGroup) =>
    readStoredGroup(onSource, group).then(
      found => originals.groups.set(group.groupId, found),
      (error: unknown) => unreadable.push({ name: group.groupId, reason: groupProblem(error) }),
    )
  if (originals.isAvailable)
    for (const chunk of splitIntoChunks(unlisted, concurrentGroupsMax))
      await Promise.all(chunk.map(confirm))
  const pairs = [...originals.groups.values()]
    .filter(each => each !== null)
    .map(each => [each, copies.groups.get(each.groupId) ?? undefined] as const)
  return { pairs, problems, unreadable }
}

/**
 * Commits what has changed in the partitions of `ends`. Returns the groups that have failed, and
 * the partitions whose offsets are outdated because of them.
 * @throws MirrorConflictError if a promotion has started
 */
export async function storeChanges(
  { target, signal }: MirrorContext,
  mirrors: MirrorsByName,
  { pairs }: Pick<GroupComparison, 'pairs'>,
  ends: ReadonlyMap<string, number>,
): Promise<{ failed: Difference[]; outdated: Set<string> }> {
  const result = { failed: [] as Difference[], outdated: new Set<string>() }
  const store = async (commits: readonly StoredGroup[]): Promise<void> => {
    try {
      for (const each of commits) await commitGroup(target, mirrors, each)
    } catch (error) {
      result.failed.push({ name: commits[0]!.groupId, reason: groupProblem(error) })
      for (const each of commits.flatMap(({ offsets }) => offsets))
        result.outdated.add(toPartitionName(each))
    }
  }
  const changes = pairs.map(pair => diffGroup(...pair, ends)).filter(each => each.length > 0)
  for (const chunk of splitIntoChunks(changes, concurrentGroupsMax)) {
    signal.throwIfAborted()
    await Promise.all(chunk.map(store))
  }
  return result
}

/**
 * For a planned promotion: deletes the offsets that a copier or a cancelled promotion has stored,
 * and that the source has deleted since. `groups` are the source's.
 */
export async function deleteStaleOffsets(
  cutover: Cutover,
  groups: readonly StoredGroup[],
  bounds: BoundsByName,
): Promise<void> {
  const { target } = cutover.context
  const mirrors = mirrorsByName(cutover.topics)
  const originals = new Map(groups.map(each => [each.groupId, each]))
  const ends = new Map(Array.from(bounds, ([name, { end }]) => [name, end]))
  // A promotion needs permissions only for the groups that it moves, and the source is fenced now.
  const deletions = (await readTargetGroups(target, { skipsDenied: true }))
    .flatMap(copy => diffGroup(originals.get(copy.groupId) ?? { ...copy, offsets: [] }, copy, ends))
    .filter(({ offsets }) => offsets[0]!.offset < 0)
  await cutover.flatMap('Deleting stale offsets', deletions, each =>
    commitGroup(target, mirrors, each),
  )
}

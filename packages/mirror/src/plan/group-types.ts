/** Finds the group protocols that the source's applications use and the target lacks. */
import { describeApis } from '@trimaran/admin/group-members'
import type { GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import { describeGroup } from '@trimaran/admin/groups'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { internalTopicsOf } from '@trimaran/admin/streams-groups'
import type { ClusterClient } from '@trimaran/client'
import { unsupportedGroupType } from '@trimaran/metadata/migration/unsupported'
import { errorCodes } from '@trimaran/protocol'
import { listNames } from '../rejection.ts'

type Groups = readonly GroupWithOffsets[]

/** `unknown` means that the target's release does not have the protocol. */
type MissingType = { readonly kind: 'unknown' } | { readonly kind: 'disabled'; advice: string }
export type MissingTypes = ReadonlyMap<string, MissingType>

const hasDescribeApi = (type: string): type is keyof typeof describeApis =>
  Object.hasOwn(describeApis, type)

/** A broker reports a disabled protocol whether or not it is the group's coordinator. */
async function checkType(
  target: ClusterClient,
  { type, groupId }: GroupWithOffsets,
): Promise<MissingType | null> {
  if (type === 'classic') return null
  if (!hasDescribeApi(type)) return { kind: 'unknown' }
  const api = describeApis[type]
  return target.retry(async () => {
    const broker = await target.anyBroker()
    if (broker.versionOf(api) === null) return { kind: 'unknown' }
    const request = { groupIds: [groupId], includeAuthorizedOperations: false }
    // The responses differ only in fields that are not read here.
    const [result] = (await broker.request(api as typeof describeApis.share, request)).groups
    return result?.errorCode === errorCodes.UNSUPPORTED_VERSION
      ? { kind: 'disabled', advice: result.errorMessage ?? 'Enable it there.' }
      : null
  })
}

export async function findMissingTypes(
  target: ClusterClient,
  groups: Groups,
): Promise<MissingTypes> {
  const missing = new Map<string, MissingType>()
  for (const [type, group] of new Map(groups.map(each => [each.type, each]))) {
    const problem = await checkType(target, group)
    if (problem !== null) missing.set(type, problem)
  }
  return missing
}

/** Each group of an unknown type gets its own warning, because its application needs a change. */
export function* describeMissingTypes(missing: MissingTypes, groups: Groups) {
  for (const [type, problem] of missing) {
    const ids = groups.filter(each => each.type === type).map(each => each.groupId)
    if (problem.kind === 'unknown') yield* ids.map(id => unsupportedGroupType(type, id))
    else
      yield `The target has disabled the ${type} group protocol, which these groups use: ${listNames(ids)}. ${problem.advice}`
  }
}

const concurrentGroupsMax = 32

/**
 * The target creates the missing internal topics of a streams group, so its application would start
 * without an error, but with empty state stores.
 */
export async function findStateLeftBehind(
  source: ClusterClient,
  moving: Groups,
  staysOnSource: (topic: string) => boolean,
): Promise<string[]> {
  const streamsGroups = moving.filter(each => each.type === 'streams')
  const warnings: string[] = []
  for (const chunk of splitIntoChunks(streamsGroups, concurrentGroupsMax)) {
    const results = chunk.map(async ({ groupId, topology: known }) => {
      // The snapshot does not describe empty groups.
      const topology = known ?? (await describeGroup(source, groupId))?.topology ?? null
      const left = internalTopicsOf(topology).filter(staysOnSource)
      return left.length === 0
        ? []
        : `Streams group ${groupId} has internal topics that stay on the source: ${listNames(left)}. Move them too, or its application loses the state and the records in them.`
    })
    warnings.push(...(await Promise.all(results)).flat())
  }
  return warnings
}

/** Finds the source's groups that need attention before the promotion. */
import {
  alterConfigsPerResource,
  type ConfigChange,
  configSources,
  describeConfigs,
  groupResource,
} from '@trimaran/admin/configs'
import {
  describeAllGroups,
  type GroupPartition,
  type GroupWithOffsets,
} from '@trimaran/admin/group-snapshot'
import { RequestRound, splitIntoChunks } from '@trimaran/admin/request-round'
import { type ClusterClient, formatKafkaError } from '@trimaran/client'
import { planWarning, promotionError } from '@trimaran/metadata/migration/plan-issues'
import { groupConfigProblem } from '@trimaran/metadata/migration/unsupported'
import { errorCodes } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { describeByText, listNames } from '../rejection.ts'
import { brokerTimeoutMs, mayDescribeCluster } from '../requests.ts'
import {
  describeMissingTypes,
  findMissingTypes,
  findStateLeftBehind,
  type MissingTypes,
} from './group-types.ts'
import type { ReadinessScope } from './readiness.ts'

type Groups = readonly GroupWithOffsets[]
type Topics = ReadonlySet<string>

const idsOf = (groups: Groups): string[] => groups.map(each => each.groupId)

export async function checkGroups(context: MirrorContext, scope: ReadinessScope) {
  const { selected, promoted, isPromoting } = scope
  const round = new RequestRound(context.source, brokerTimeoutMs)
  const { groups, topics, loading } = await describeAllGroups(round)
  // Without DESCRIBE on the cluster, ListGroups omits groups that the user may not describe.
  const mayListAll = await mayDescribeCluster(context.source)
  const unavailable = [...new Set([...round.unresponsive, ...loading])]
  const moving = groups.filter(group => group.partitions?.some(each => selected.has(each.topic)))
  // The topics of such a group are unknown, because it has committed nothing or is unreadable.
  const undecided = groups.filter(each => !each.partitions?.length)
  const mayMove = [...moving, ...undecided]
  const missingTypes = await findMissingTypes(context.target, mayMove)
  const isOnTarget = (topic: string): boolean => selected.has(topic) || promoted.has(topic)
  const sourceTopics = new Set(topics.map(({ name }) => name))
  const staysOnSource = (topic: string): boolean => sourceTopics.has(topic) && !isOnTarget(topic)
  const warnings = [
    ...describeMissingTypes(missingTypes, mayMove),
    ...(isPromoting ? [] : findSplit(moving, isOnTarget)),
    ...(await findStateLeftBehind(context.source, moving, staysOnSource)),
    ...(await findMissingConfigs(context, moving, missingTypes)),
    ...findHidden(groups, mayListAll, unavailable),
  ]
  return [
    ...Array.from(isPromoting ? [] : findUndrained(groups, selected), promotionError),
    ...warnings.map(planWarning),
  ]
}

/** Kafka before 4.2 reports no lag. A partition without a start offset has no delivery state. */
const isDrained = ({ offset, shareLag, end }: GroupPartition): boolean =>
  offset === null || shareLag === 0 || (end !== null && offset >= end)

export function* findUndrained(groups: Groups, selected: Topics) {
  for (const { groupId, type, partitions } of groups)
    if (type === 'share' && partitions?.some(each => selected.has(each.topic) && !isDrained(each)))
      yield `Share group ${groupId} is not drained, and individual acknowledgements cannot be copied. The copy can start, but the group must reach a lag of 0 before the promotion.`
}

function* findHidden(groups: Groups, mayListAll: boolean, unavailable: readonly number[]) {
  const unreadable = idsOf(groups.filter(each => !each.partitions))
  if (unreadable.length > 0)
    yield `Cannot read the offsets of the groups ${listNames(unreadable)}. The source user needs DESCRIBE on them for the promotion.`
  if (!mayListAll)
    yield 'The source user lacks DESCRIBE on the cluster, so groups that it may not describe are hidden and would lose their offsets. Grant it DESCRIBE on the cluster and on all groups.'
  if (unavailable.length > 0)
    yield `The list of groups may be incomplete, because these source brokers are unavailable: ${unavailable.join(', ')}.`
}

export function findSplit(moving: Groups, isOnTarget: (topic: string) => boolean): string[] {
  const split = moving.flatMap(({ groupId, partitions }) => {
    const others = [...new Set(partitions?.map(each => each.topic))].filter(at => !isOnTarget(at))
    return others.length === 0 ? [] : `${groupId} also reads ${listNames(others)}`
  })
  if (split.length === 0) return []
  return [
    `Group ${listNames(split, '; ')}. If these topics stay on the source, the promotion requires --allow-split-groups.`,
  ]
}

/** A group has about 25 keys. */
const groupsPerRequest = 500

/** Returns each group's overrides, or the error code. */
async function readOverrides(client: ClusterClient, ids: readonly string[]) {
  const found = new Map<string, ConfigChange[] | number>()
  for (const chunk of splitIntoChunks(ids, groupsPerRequest))
    for (const result of await describeConfigs(client, chunk.map(groupResource))) {
      const own = result.configs.filter(each => each.configSource === configSources.group)
      found.set(
        result.resourceName,
        result.errorCode || own.map(({ name, value }): ConfigChange => [name, value]),
      )
    }
  return found
}

/** Group configs are not copied. Those that the user has set on the target are not reported. */
export async function findMissingConfigs(
  { source, target }: MirrorContext,
  moving: Groups,
  missingTypes: MissingTypes = new Map(),
) {
  const hasStreamsGroups = missingTypes.get('streams')?.kind !== 'unknown'
  // Classic groups have no configs, and Kafka before 4.0 rejects this resource type.
  const wanted = await readOverrides(source, idsOf(moving.filter(each => each.type !== 'classic')))
  const configured = [...wanted].filter(([, each]) => typeof each !== 'number' && each.length > 0)
  const existing = await readOverrides(target, [...new Map(configured).keys()])
  const found: { name: string; text: string }[] = []
  const missing = new Map<string, ConfigChange[]>()
  for (const [name, overrides] of wanted) {
    if (typeof overrides === 'number') {
      const reason =
        overrides === errorCodes.GROUP_AUTHORIZATION_FAILED
          ? 'The source user needs DESCRIBE_CONFIGS on the group.'
          : formatKafkaError(overrides)
      found.push({ name, text: `Cannot check its configs, which are not copied. ${reason}` })
      continue
    }
    const current = existing.get(name)
    const setKeys = new Set(typeof current === 'number' ? [] : current?.map(([key]) => key))
    for (const change of overrides.filter(([key]) => !setKeys.has(key))) {
      const problem = groupConfigProblem(change[0], { hasStreamsGroups })
      if (problem === null) missing.set(name, [...(missing.get(name) ?? []), change])
      else found.push({ name, text: `Config ${change[0]} ${problem}` })
    }
  }
  const alterations = Array.from(missing, ([name, keys]) => [groupResource(name), keys] as const)
  const results = await alterConfigsPerResource(target, alterations, { validateOnly: true })
  for (const [index, [{ resourceName: name }, changes]] of alterations.entries()) {
    const { errorCode, errorMessage } = results[index]!
    const settings = changes.map(each => each.join('=')).join(', ')
    const advice = errorCode
      ? `The target currently rejects them: ${formatKafkaError(errorCode, errorMessage)}`
      : 'Set them with trimaran configs alter group before its consumers start on the target.'
    found.push({ name, text: `Its configs are not copied (${settings}). ${advice}` })
  }
  return describeByText(found).map(each => `Group ${each}`)
}

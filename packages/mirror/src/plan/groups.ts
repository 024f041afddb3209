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
import {
  type PlanIssue,
  planWarning,
  promotionError,
} from '@trimaran/metadata/migration/plan-issues'
import { checkGroupType, groupConfigProblem } from '@trimaran/metadata/migration/unsupported'
import { apis, errorCodes } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { describeByText, listNames } from '../rejection.ts'
import { brokerTimeoutMs, mayDescribeCluster } from '../requests.ts'
import type { ReadinessScope } from './readiness.ts'

type Groups = readonly GroupWithOffsets[]
type Topics = ReadonlySet<string>

const idsOf = (groups: Groups): string[] => groups.map(each => each.groupId)

export async function checkGroups(context: MirrorContext, scope: ReadinessScope) {
  const { selected, promoted, isPromoting } = scope
  const round = new RequestRound(context.source, brokerTimeoutMs)
  const { groups, loading } = await describeAllGroups(round)
  // Without DESCRIBE on the cluster, ListGroups omits groups that the user may not describe.
  const mayListAll = await mayDescribeCluster(context.source)
  const unavailable = [...new Set([...round.unresponsive, ...loading])]
  const moving = groups.filter(group => group.partitions?.some(each => selected.has(each.topic)))
  // The topics of such a group are unknown, because it has committed nothing or is unreadable.
  const undecided = groups.filter(each => !each.partitions?.length)
  const warnings = [
    ...(isPromoting ? [] : findSplit(moving, topic => selected.has(topic) || promoted.has(topic))),
    ...(await findDisabledTypes(context.target, moving)),
    ...(await findMissingConfigs(context, moving)),
    ...findHidden(groups, mayListAll, unavailable),
  ]
  return [
    ...Array.from(isPromoting ? [] : findUndrained(groups, selected), promotionError),
    ...findUnsupportedTypes([...moving, ...undecided]),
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

/** Each group gets its own issue, because its application needs a change before it can move. */
const findUnsupportedTypes = (groups: Groups): PlanIssue[] =>
  groups.flatMap(({ type, groupId }) => checkGroupType(type, groupId) ?? [])

const describeApis = { consumer: apis.consumerGroupDescribe, share: apis.shareGroupDescribe }

/** A broker reports a disabled protocol whether or not it is the group's coordinator. */
async function findDisabledTypes(target: ClusterClient, moving: Groups): Promise<string[]> {
  const problems: string[] = []
  for (const type of ['consumer', 'share'] as const) {
    const ids = idsOf(moving.filter(each => each.type === type))
    if (ids.length === 0) continue
    const request = { groupIds: ids.slice(0, 1), includeAuthorizedOperations: false }
    const [result] = (await target.request(describeApis[type], request)).groups
    if (result?.errorCode === errorCodes.UNSUPPORTED_VERSION)
      problems.push(
        `The target has disabled the ${type} group protocol, which these groups use: ${listNames(ids)}. ${result.errorMessage ?? 'Enable it there.'}`,
      )
  }
  return problems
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
export async function findMissingConfigs({ source, target }: MirrorContext, moving: Groups) {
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
      const problem = groupConfigProblem(change[0])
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

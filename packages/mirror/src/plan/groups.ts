/** Finds the source's groups that need attention before the promotion. */
import { configSources, describeConfigs, groupResource } from '@trimaran/admin/configs'
import {
  describeAllGroups,
  type GroupPartition,
  type GroupWithOffsets,
} from '@trimaran/admin/group-snapshot'
import { RequestRound } from '@trimaran/admin/request-round'
import type { ClusterClient } from '@trimaran/client'
import {
  type PlanIssue,
  planWarning,
  promotionError,
} from '@trimaran/metadata/migration/plan-issues'
import { listNames } from '../rejection.ts'
import { brokerTimeoutMs, mayDescribeCluster } from '../requests.ts'

type Groups = readonly GroupWithOffsets[]
type Topics = ReadonlySet<string>

export async function checkGroups(source: ClusterClient, selected: Topics): Promise<PlanIssue[]> {
  const round = new RequestRound(source, brokerTimeoutMs)
  const { groups, loading } = await describeAllGroups(round)
  // Without DESCRIBE on the cluster, ListGroups omits groups that the user may not describe.
  const mayListAll = await mayDescribeCluster(source)
  const unavailable = [...new Set([...round.unresponsive, ...loading])]
  const issues = Array.from(findUndrained(groups, selected), promotionError)
  for await (const each of findLeftBehind(source, groups, selected)) issues.push(planWarning(each))
  return [...issues, ...Array.from(findHidden(groups, mayListAll, unavailable), planWarning)]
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
  const unreadable = groups.filter(each => !each.partitions).map(each => each.groupId)
  if (unreadable.length > 0)
    yield `Cannot read the offsets of the groups ${listNames(unreadable)}. The source user needs DESCRIBE on them for the promotion.`
  if (!mayListAll)
    yield 'The source user lacks DESCRIBE on the cluster, so groups that it may not describe are hidden and would lose their offsets. Grant it DESCRIBE on the cluster and on all groups.'
  if (unavailable.length > 0)
    yield `The list of groups may be incomplete, because these source brokers are unavailable: ${unavailable.join(', ')}.`
}

/** Finds the topics and configs that do not move with their groups. */
export async function* findLeftBehind(source: ClusterClient, groups: Groups, selected: Topics) {
  const moving = groups.filter(group => group.partitions?.some(each => selected.has(each.topic)))
  for (const { groupId, partitions } of moving) {
    const others = new Set(partitions?.map(each => each.topic).filter(name => !selected.has(name)))
    if (others.size > 0)
      yield `Group ${groupId} also reads ${listNames([...others])}. If these topics stay on the source, the promotion requires --allow-split-groups.`
  }
  // Classic groups have no configs, and Kafka before 4.0 rejects this resource type.
  const ids = moving.filter(({ type }) => type !== 'classic').map(each => each.groupId)
  const results = ids.length === 0 ? [] : await describeConfigs(source, ids.map(groupResource))
  for (const { resourceName, errorCode, configs } of results) {
    const overrides = configs.filter(each => each.configSource === configSources.group)
    const settings = overrides.map(({ name, value }) => `${name}=${value}`).join(', ')
    if (errorCode || settings !== '')
      yield `The configs of group ${resourceName} are not copied (${settings || 'listing them requires DESCRIBE_CONFIGS on the group'}). Set them with trimaran configs alter group before its consumers start on the target.`
  }
}

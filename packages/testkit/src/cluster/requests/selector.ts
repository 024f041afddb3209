/** Validates request selectors, and extracts from a request what they select by. */
import { must, type TopicId, zeroUuid } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { type Api, type ApiName, apis } from '@trimaran/protocol'
import type { LoggedRequest, RequestSelector } from '../fault-api.ts'
import { badConfig } from '../../support/arguments.ts'
import { failNextApiOf } from './fail-next-apis.ts'

export type Body = Record<string, unknown>

/** A validated selector. */
export interface Selector extends RequestSelector {
  readonly api?: ApiName
}

const namesByKey = new Map<number, ApiName>(
  Object.entries(apis).map(([name, { key }]) => [key, name as ApiName]),
)

export const apiNameOf = (key: number): ApiName | undefined => namesByKey.get(key)

/** The request fields that hold IDs, as a string, a list of strings, or a list of structs. */
const idFields = {
  group: ['groupId', 'groupIds', 'groups', 'groupsNames'],
  transactionalId: ['transactionalId', 'transactionalIds', 'v3AndBelowTransactionalId'],
}

/** Resolves the API, and rejects a selector that no request of that API could match. */
export function resolveSelector(method: string, given: RequestSelector): Selector {
  const { api, ...selector } = given
  const reject = (problem: string): never => {
    throw badConfig(method, [problem])
  }
  if (selector.partition !== undefined && selector.topic === undefined)
    reject('partition requires topic')
  if (api === undefined) return selector
  const name = typeof api === 'number' ? apiNameOf(api) : api
  if (name === undefined || !Object.hasOwn(apis, name))
    return reject(`unknown API ${api}; the APIs are ${Object.keys(apis).join(', ')}`)
  const definition: Api = apis[name]
  const { topics } =
    failNextApiOf(definition) ?? reject(`${definition.name} requests are not supported`)
  if (selector.topic !== undefined && topics === null)
    reject(`${definition.name} has no per-topic errors; omit topic`)
  if (selector.partition !== undefined && topics?.partitionFields === undefined)
    reject(`${definition.name} has no per-partition errors; omit partition`)
  for (const kind of ['group', 'transactionalId'] as const) {
    const hasId =
      name === 'findCoordinator' || idFields[kind].some(key => key in definition.request)
    if (selector[kind] !== undefined && !hasId)
      reject(`${definition.name} requests have no ${kind}; select by clientId instead`)
  }
  return { ...selector, api: name }
}

export function matches(selector: Selector, request: LoggedRequest): boolean {
  const { topic, partition, group, transactionalId } = selector
  const hasPartition = (each: LoggedRequest['topics'][number]): boolean =>
    each.topic === topic && (partition === undefined || each.partitions.includes(partition))
  return (
    matchesHeader(selector, request) &&
    (group === undefined || request.groups.includes(group)) &&
    (transactionalId === undefined || request.transactionalIds.includes(transactionalId)) &&
    (topic === undefined || request.topics.some(hasPartition))
  )
}

/** Compares the fields that do not depend on the request's body. */
export const matchesHeader = (selector: Selector, request: LoggedRequest): boolean =>
  (['api', 'nodeId', 'clientId'] as const).every(
    key => selector[key] === undefined || selector[key] === request[key],
  )

/** Returns the groups, transactional IDs and partitions that a request names. */
export function resourcesOf(
  api: ApiName,
  body: Body,
  metadata: Image,
): Pick<LoggedRequest, 'groups' | 'transactionalIds' | 'topics'> {
  const ids = (fields: readonly string[], keyType: number): string[] =>
    (api === 'findCoordinator' && body['keyType'] === keyType ? ['key', 'coordinatorKeys'] : fields)
      .flatMap(field => body[field] ?? [])
      .map(item => (typeof item === 'string' ? item : ((item as Body)['groupId'] as string)))
      .filter(id => id !== '')
  const lists = failNextApiOf(apis[api])?.topics
  const topics = (lists ? requestedTopics(body[lists.requestField], metadata) : []).map(item => ({
    topic: topicNameOf(item, metadata),
    partitions: ((item[lists?.partitionFields?.[0] ?? ''] ?? []) as unknown[]).map(partitionOf),
  }))
  return {
    groups: ids(idFields.group, 0),
    transactionalIds: ids(idFields.transactionalId, 1),
    topics,
  }
}

/** A null list means all topics. */
export const requestedTopics = (list: unknown, metadata: Image): readonly Body[] =>
  (list as readonly Body[] | null) ??
  [...metadata.topicsByName.keys()].map(name => ({ name, topicId: zeroUuid }))

/** Some versions carry only the topic ID, which is returned if the topic is unknown. */
export function topicNameOf(item: Body, metadata: Image): string {
  const topicId = item['topicId'] as TopicId
  return (
    ((item['name'] ?? item['topic']) as string) ||
    (metadata.topicsById.get(topicId)?.name ?? topicId)
  )
}

export function partitionOf(item: unknown): number {
  if (typeof item === 'number') return item
  const { index, partition, partitionIndex } = item as Record<string, number>
  return must(index ?? partition ?? partitionIndex, 'a partition entry has no number')
}

/**
 * The cluster metadata as a read-only tree, using Kafka's ZooKeeper paths. It contains only what
 * the user is authorized to describe.
 */
import { requireSuccess } from '@trimaran/admin/client'
import {
  brokerResource,
  describeConfigs,
  overrideSourceOf,
  topicResource,
  type ConfigResource,
} from '@trimaran/admin/configs'
import type { TopicMetadata } from '@trimaran/client'
import { paginate, type Page } from '../input.ts'
import { HttpError } from '../http-error.ts'
import type { RequestContext } from '../route.ts'
import { loadAuthorizedView, type AuthorizedView } from '../authorized-view.ts'
import { getAuthorizedQuorum } from './quorum.ts'

/** Children and value are computed lazily, only for the requested path. */
interface Entry {
  readonly children?: () => Promise<Children> | Children
  readonly value?: () => unknown
}
type Children = Iterable<readonly [name: string, entry: Entry]>

export interface TreeNode extends Page<{ readonly name: string; readonly hasChildren: boolean }> {
  readonly path: string
  /** Null where the path has only children. */
  readonly value: unknown
}

const directory = (children: Readonly<Record<string, Entry>>): Entry => ({
  children: () => Object.entries(children),
})

function topicEntry({ topicId, partitions }: TopicMetadata): Entry {
  const ordered = () => partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
  const states: Entry = {
    children: () =>
      ordered().map(({ partitionIndex, leaderId, leaderEpoch, isrNodes }) => [
        String(partitionIndex),
        directory({
          state: { value: () => ({ leader: leaderId, leader_epoch: leaderEpoch, isr: isrNodes }) },
        }),
      ]),
  }
  return {
    ...directory({ partitions: states }),
    value: () => ({
      topic_id: topicId,
      partitions: Object.fromEntries(
        ordered().map(each => [each.partitionIndex, each.replicaNodes]),
      ),
    }),
  }
}

function configEntry(
  context: RequestContext,
  resource: ConfigResource,
  view: AuthorizedView,
): Entry {
  const value = async () => {
    const broker = view.brokers.find(
      each =>
        resource.resourceType !== topicResource('').resourceType &&
        String(each.nodeId) === resource.resourceName,
    )
    const results = await describeConfigs(
      broker === undefined ? context.client : await context.client.nodeAt(broker),
      [resource],
    )
    for (const result of results) requireSuccess(result)
    const overrides = results
      .flatMap(each => each.configs)
      .filter(each => each.configSource === overrideSourceOf(resource))
    return {
      config: Object.fromEntries(
        overrides.map(each => [each.name, each.isSensitive ? null : each.value]),
      ),
    }
  }
  return { value }
}

function buildRootEntry(context: RequestContext, view: AuthorizedView): Entry {
  const quorum = getAuthorizedQuorum(view)
  const live = view.brokers.filter(each => !each.isFenced)
  const topics = (entryOf: (topic: TopicMetadata) => Entry): Entry => ({
    children: () =>
      view.topics
        .map(topic => [topic.name ?? '', entryOf(topic)] as const)
        .sort(([a], [b]) => (a < b ? -1 : 1)),
  })
  const brokers = (subset: AuthorizedView['brokers']): Entry => ({
    children: () =>
      subset.map(({ nodeId, host, port, rack }) => [
        String(nodeId),
        { value: () => ({ host, port, rack }) },
      ]),
  })
  const configured = [
    ['<default>', ''],
    ...live.map(({ nodeId }) => [String(nodeId), String(nodeId)]),
  ] as [string, string][]
  const deleted = async (): Promise<Children> =>
    [...Map.groupBy(await view.deletions(context.client), each => each.topicName)].map(
      ([name, parts]) => [
        name,
        { value: () => ({ awaited_brokers: parts.map(each => each.nodeId) }) },
      ],
    )
  return directory({
    admin: directory({ delete_topics: { children: deleted } }),
    brokers: directory({
      fenced: brokers(view.brokers.filter(each => each.isFenced)),
      ids: brokers(live),
      topics: topics(topicEntry),
    }),
    cluster: directory({ id: { value: () => ({ id: view.clusterId }) } }),
    config: directory({
      brokers: {
        children: () =>
          configured.map(([name, id]) => [name, configEntry(context, brokerResource(id), view)]),
      },
      topics: topics(({ name }) => configEntry(context, topicResource(name ?? ''), view)),
    }),
    ...(quorum !== null && {
      controller: { value: () => ({ brokerid: quorum.leaderId ?? -1 }) },
      controller_epoch: { value: () => quorum.epoch },
      quorum: { value: () => quorum },
    }),
  })
}

export async function treeNodeAt(
  context: RequestContext,
  input: { readonly path: string; readonly offset: number; readonly limit: number },
): Promise<TreeNode> {
  const names = input.path.split('/').filter(name => name !== '')
  const path = `/${names.join('/')}`
  let entry = buildRootEntry(context, await loadAuthorizedView(context))
  for (const name of names) {
    const child = new Map((await entry.children?.()) ?? []).get(name)
    if (child === undefined)
      throw new HttpError(
        404,
        `Path ${path.slice(0, 300)} does not exist, or you are not authorized to describe it.`,
      )
    entry = child
  }
  const children = [...((await entry.children?.()) ?? [])].map(([name, child]) => ({
    name,
    hasChildren: child.children !== undefined,
  }))
  return { ...paginate(children, input), path, value: (await entry.value?.()) ?? null }
}

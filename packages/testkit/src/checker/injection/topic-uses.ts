import type { Internals } from '../../cluster/internals.ts'
import { endOffsetOf } from '../../cluster/lag.ts'
import type { TopicUse } from '../scenario.ts'

/** Lists the topics that exist, and those that a client has requested in vain. */
export function listTopicUses({ admin: { nodes }, groups, requestFaults }: Internals): TopicUse[] {
  const { log } = requestFaults.enable()
  const namedIn = (api: string): Set<string> =>
    new Set(log.flatMap(each => (each.api === api ? each.topics : [])).map(({ topic }) => topic))
  const subscribed = groups.ids.flatMap(id => [...(groups.coordinator(id)?.topicsOf(id) ?? [])])
  const [read, written] = [namedIn('fetch').union(new Set(subscribed)), namedIn('produce')]
  const existing = nodes.image?.topicsByName
  const names = new Set([...(existing?.keys() ?? []), ...read, ...namedIn('metadata')])
  return [...names]
    .filter(name => !name.startsWith('_'))
    .map(name => ({
      name,
      exists: existing?.has(name) === true,
      hasRecords: (existing?.get(name)?.partitions ?? []).some(
        ({ partition }) => endOffsetOf(nodes, name, partition) !== 0,
      ),
      isRead: read.has(name),
      isWritten: log.length === 0 ? null : written.has(name),
    }))
}

/** Compares the topics of a test with those that the cluster saw its clients use. */
import { differsByOneTypo, normalizeKey } from '@trimaran/config/known-keys'
import type { Internals } from '../../cluster/internals.ts'
import { endOffsetOf } from '../../cluster/lag.ts'
import type { TopicMismatch } from '../scenario.ts'

/** Topics such as orders-eu and orders-us, or orders1 and orders2, differ by design. */
const stemOf = (name: string): string =>
  name.replaceAll(/[A-Z]?[a-z]+|[A-Z]+|[^A-Za-z]/g, word => (word.length > 3 ? word : ''))

const isTypo = (a: string, b: string): boolean =>
  normalizeKey(a) === normalizeKey(b) || (stemOf(a) !== stemOf(b) && differsByOneTypo(a, b))

/** `outputs` are the topics in which the test expects records. If unknown, any empty one may be. */
export function findTopicMismatch(
  parts: Internals,
  outputs: readonly string[] | null,
): TopicMismatch | null {
  const { admin, groups, requestFaults } = parts
  const { log } = requestFaults.enable()
  const namedIn = (api: string): Set<string> =>
    new Set(log.flatMap(each => (each.api === api ? each.topics : [])).map(({ topic }) => topic))
  const subscribed = groups.ids.flatMap(id => [...(groups.coordinator(id)?.topicsOf(id) ?? [])])
  const [read, written] = [namedIn('fetch').union(new Set(subscribed)), namedIn('produce')]
  const topics = admin.nodes.image?.topicsByName ?? new Map<string, never>()
  const hasRecords = (name: string): boolean =>
    topics.get(name)?.partitions.some((_, at) => endOffsetOf(admin.nodes, name, at) !== 0) ?? false
  const missing = [...namedIn('metadata').difference(read)].filter(name => !topics.has(name))
  const unused = [...topics.keys()].filter(
    name => name[0] !== '_' && !read.has(name) && !written.has(name),
  )
  const unread = unused.filter(name => !outputs?.includes(name) && hasRecords(name))
  const empty = (outputs ?? unused).filter(name => !hasRecords(name) && !written.has(name))
  // Until the application starts, the test's own input looks like its output.
  const hasStarted = log.length > 0 || read.size > 0
  const readsNothing = ![...read].some(hasRecords)
  const cases = [
    [unread, 'read', [...read].filter(name => !hasRecords(name)), 'the application reads'],
    [unread, 'read', missing, 'the application requests the missing topic'],
    [empty, 'wrote to', [...written], 'the application writes to'],
    [empty, 'wrote to', missing, 'the application requests the missing topic'],
    // Without the request log, it is unknown who has written a topic.
    [empty, 'wrote to', log.length === 0 ? unread : [], 'there are records in'],
  ] as const
  const all = cases.flatMap(([names, lack, others, use]) =>
    names.flatMap(name =>
      others
        .filter(other => !outputs?.includes(other))
        .map(other => ({
          text: `Check the topic names: ${use} \`${other}\`; nobody ${lack} \`${name}\`.`,
          isTypo: hasStarted && isTypo(name, other),
          isIdle: readsNothing && lack === 'read' && read.has(other),
        })),
    ),
  )
  return all.find(each => each.isTypo) ?? all[0] ?? null
}

/**
 * Finds the cause of a local event among the events its node has seen. A broker acts on metadata
 * rather than events, so it cannot name the cause itself. However, it always acts on the last
 * partition change that the node has applied.
 */
import type {
  About,
  ClusterEvent,
  ConfigChangeFacts,
  EventId,
  EventKind,
  NewEvent,
  NodeId,
  TopicPartitions,
} from '@trimaran/common'
import type { Stream } from './file-format.ts'

export interface Past {
  readonly nodeId: NodeId
  readonly time: number
  /** Returns the newest event of a stream that matches the predicate. */
  find(stream: Stream, fulfils: (event: ClusterEvent) => boolean): ClusterEvent | undefined
}

export type Cause = { readonly id: EventId; readonly certainty: ClusterEvent['certainty'] } | null

/** Deletions within this time of a retention change are attributed to it. */
const retentionChangeMs = 3_600_000

export function causeOf(event: NewEvent, past: Past): Cause {
  const ofNode = (...kinds: EventKind[]): ClusterEvent | undefined =>
    past.find('node', ({ kind, about }) => kinds.includes(kind) && hasNode(about, event.about))
  const ofPartition = (stream: Stream, ...kinds: EventKind[]): ClusterEvent | undefined =>
    past.find(stream, each => kinds.includes(each.kind) && hasPartition(each, event.about))
  switch (event.kind) {
    case 'node.stopped':
      return known(only('node.stopping', ofNode('node.stopping', 'node.started')))
    case 'node.died':
      if (event.facts.code !== 'DISK_FULL') return null
      return known(only('disk.full', ofNode('disk.full', 'disk.freed', 'node.started')))
    case 'peer.unreachable':
      return known(only('peer.gone', ofNode('peer.gone', 'peer.back')))
    case 'writes.refused': {
      const { fullNode } = event.facts
      if (fullNode !== null) return fullDiskOf(fullNode, past)
      return known(past.find('metadata', each => changesMinIsr(each, event.about, 'isr.shrunk')))
    }
    case 'writes.resumed': {
      const rejection = ofPartition('node', 'writes.refused')
      const end = endOfRejection(event, past)
      return known(end !== undefined && end.time >= (rejection?.time ?? 0) ? end : rejection)
    }
    case 'log.truncated':
      if (event.facts.reason !== 'diverged') return null
      return (event.cost?.lostRecords ?? 0) > 0
        ? (probable(ofPartition('metadata', 'records.lost')) ??
            probable(ofPartition('metadata', 'partition.leader')))
        : known(ofPartition('metadata', 'partition.leader'))
    case 'replica.reset':
    case 'replica.salvaged':
      return known(ofPartition('node', 'replica.damaged'))
    case 'segments.deleted':
      return event.facts.reason === 'deleteRecords' ? null : retentionChangeOf(event.about, past)
    case 'group.moved': {
      const { partition } = event.facts
      const shard: About = {
        topics: [{ name: '__consumer_offsets', partitions: [[partition, partition]] }],
      }
      const isElection = (each: ClusterEvent): boolean =>
        each.kind === 'partition.leader' && hasPartition(each, shard)
      return known(past.find('metadata', isElection))
    }
    case 'transaction.slow': {
      const kinds = ['partition.offline', 'partition.leader', 'isr.shrunk', 'isr.expanded'] as const
      const last = ofPartition('metadata', ...kinds)
      return probable(only('partition.offline', last) ?? only('isr.shrunk', last))
    }
    default:
      return null
  }
}

const known = (event: ClusterEvent | undefined): Cause =>
  event === undefined ? null : { id: event.id, certainty: 'known' }

const probable = (event: ClusterEvent | undefined): Cause =>
  event === undefined ? null : { id: event.id, certainty: 'probable' }

const only = (kind: EventKind, event: ClusterEvent | undefined): ClusterEvent | undefined =>
  event?.kind === kind ? event : undefined

const hasNode = (about: About, wanted: About): boolean => about.nodes?.[0] === wanted.nodes?.[0]

function fullDiskOf(nodeId: NodeId, past: Past): Cause {
  if (nodeId === past.nodeId) {
    const last = past.find('node', ({ kind }) => kind === 'disk.full' || kind === 'disk.freed')
    return known(only('disk.full', last))
  }
  const report = past.find(
    'metadata',
    ({ kind, about }) => kind === 'disk.reported' && about.nodes?.[0] === nodeId,
  )
  return report?.kind === 'disk.reported' && report.facts.state === 'full'
    ? known(report)
    : probable(report)
}

function endOfRejection(
  { facts, about }: Extract<NewEvent, { kind: 'writes.resumed' }>,
  past: Past,
): ClusterEvent | undefined {
  if (facts.reason === 'diskFreed') return past.find('node', ({ kind }) => kind === 'disk.freed')
  if (facts.reason === 'enoughInSync')
    return past.find('metadata', each => changesMinIsr(each, about, 'isr.expanded'))
  return past.find(
    'metadata',
    each => each.kind === 'partition.leader' && hasPartition(each, about),
  )
}

/** True if the event changed the partition's ISR in that direction, or its min.insync.replicas. */
function changesMinIsr(event: ClusterEvent, about: About, way: EventKind): boolean {
  if (event.kind === way || event.kind === 'topic.created') return hasPartition(event, about)
  return changesSetting(event, about, /^min\.insync\.replicas$/)
}

function retentionChangeOf(about: About, past: Past): Cause {
  const change = past.find('metadata', each =>
    changesSetting(each, about, /retention\.(ms|bytes)$/),
  )
  const isRecent = past.time - (change?.time ?? 0) < retentionChangeMs
  return isRecent &&
    change?.kind === 'config.changed' &&
    change.facts.changes?.some(shortensRetention)
    ? probable(change)
    : null
}

/**
 * The event does not include the default value, so a change from or to the default counts as
 * shortening.
 */
function shortensRetention({ key, from, to }: ConfigChangeFacts): boolean {
  if (!/retention\.(ms|bytes)$/.test(key) || Number(to) < 0) return false
  return from === null || to === null || Number(from) < 0 || Number(to) < Number(from)
}

const changesSetting = (event: ClusterEvent, about: About, key: RegExp): boolean =>
  event.kind === 'config.changed' &&
  (event.facts.resource !== 'topic' || hasPartition(event, about)) &&
  Array.isArray(event.facts.changes) &&
  event.facts.changes.some((change: { key?: string } | null) => key.test(change?.key ?? ''))

/**
 * An index, because thousands of local events may each search an event with thousands of topics.
 */
const indexes = new WeakMap<ClusterEvent, ReadonlyMap<string, TopicPartitions>>()
const indexedFrom = 16

function topicOf(event: ClusterEvent, name: string): TopicPartitions | undefined {
  const { topics = [] } = event.about
  if (topics.length < indexedFrom) return topics.find(topic => topic.name === name)
  const index = indexes.get(event) ?? new Map(topics.map(topic => [topic.name, topic]))
  indexes.set(event, index)
  return index.get(name)
}

/**
 * True if the event is about the first partition that `wanted` names, or about its entire topic.
 */
function hasPartition(event: ClusterEvent, wanted: About): boolean {
  const { name = '', partitions } = wanted.topics?.[0] ?? {}
  const partition = partitions?.[0]?.[0] ?? 0
  const topic = topicOf(event, name)
  if (topic === undefined) return false
  return topic.partitions?.some(([first, last]) => first <= partition && partition <= last) ?? true
}

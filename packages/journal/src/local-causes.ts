/**
 * Finds the cause of a local event among the events its node has seen. A broker acts on metadata
 * rather than events, so it cannot name the cause itself. However, it always acts on the last
 * partition change that the node has applied.
 */
import type {
  About,
  ClusterEvent,
  EventId,
  EventKind,
  NewEvent,
  NodeId,
  TopicPartitions,
} from '@trimaran/common'
import { type JournalStream, metadataOffsetOf } from './file-format.ts'
import { type NodeConfigs, retentionChange, type RetentionLimit } from './retention-limits.ts'

export interface EventHistory {
  readonly nodeId: NodeId
  readonly time: number
  readonly configs: (() => NodeConfigs) | undefined
  /** Returns the newest event of a stream that matches the predicate. */
  find(stream: JournalStream, predicate: (event: ClusterEvent) => boolean): ClusterEvent | undefined
}

export type Cause = { readonly id: EventId; readonly certainty: ClusterEvent['certainty'] } | null

/** Deletions within this time of a retention change are attributed to it. */
const retentionChangeMs = 3_600_000
/**
 * The config behind each reason for a deletion. `local.retention.*` is not among them, because
 * those records stay in tiered storage.
 */
const retentionKeys = { time: 'retention.ms', size: 'retention.bytes' } as const

export function findCause(event: NewEvent, history: EventHistory): Cause {
  const lastNodeEvent = (...kinds: EventKind[]): ClusterEvent | undefined =>
    history.find('node', ({ kind, about }) => kinds.includes(kind) && hasNode(about, event.about))
  const lastPartitionEvent = (
    stream: JournalStream,
    ...kinds: EventKind[]
  ): ClusterEvent | undefined =>
    history.find(stream, each => kinds.includes(each.kind) && hasPartition(each, event.about))
  switch (event.kind) {
    case 'node.stopped':
      return knownCause(ifKind('node.stopping', lastNodeEvent('node.stopping', 'node.started')))
    case 'node.died':
      if (event.facts.code !== 'DISK_FULL') return null
      return knownCause(
        ifKind('disk.full', lastNodeEvent('disk.full', 'disk.freed', 'node.started')),
      )
    case 'peer.unreachable':
      return knownCause(ifKind('peer.gone', lastNodeEvent('peer.gone', 'peer.back')))
    case 'writes.refused': {
      const { fullNode } = event.facts
      if (fullNode !== null) return fullDiskCause(fullNode, history)
      return knownCause(
        history.find('metadata', each => changesMinIsr(each, event.about, 'isr.shrunk')),
      )
    }
    case 'writes.resumed': {
      const rejection = lastPartitionEvent('node', 'writes.refused')
      const end = endOfRejection(event, history)
      return knownCause(end !== undefined && end.time >= (rejection?.time ?? 0) ? end : rejection)
    }
    case 'log.truncated':
      if (event.facts.reason !== 'diverged') return null
      return (event.cost?.lostRecords ?? 0) > 0
        ? (probableCause(lastPartitionEvent('metadata', 'records.lost')) ??
            probableCause(lastPartitionEvent('metadata', 'partition.leader')))
        : knownCause(lastPartitionEvent('metadata', 'partition.leader'))
    case 'replica.reset':
    case 'replica.salvaged':
      return knownCause(lastPartitionEvent('node', 'replica.damaged'))
    case 'segments.deleted':
      return event.facts.reason === 'deleteRecords'
        ? null
        : retentionChangeCause(event.about, retentionKeys[event.facts.reason], history)
    case 'group.moved': {
      const { partition } = event.facts
      const offsetsPartition: About = {
        topics: [{ name: '__consumer_offsets', partitions: [[partition, partition]] }],
      }
      const isElection = (each: ClusterEvent): boolean =>
        each.kind === 'partition.leader' && hasPartition(each, offsetsPartition)
      return knownCause(history.find('metadata', isElection))
    }
    case 'transaction.slow': {
      const kinds = ['partition.offline', 'partition.leader', 'isr.shrunk', 'isr.expanded'] as const
      const last = lastPartitionEvent('metadata', ...kinds)
      return probableCause(ifKind('partition.offline', last) ?? ifKind('isr.shrunk', last))
    }
    default:
      return null
  }
}

const knownCause = (event: ClusterEvent | undefined): Cause =>
  event === undefined ? null : { id: event.id, certainty: 'known' }

const probableCause = (event: ClusterEvent | undefined): Cause =>
  event === undefined ? null : { id: event.id, certainty: 'probable' }

const ifKind = (kind: EventKind, event: ClusterEvent | undefined): ClusterEvent | undefined =>
  event?.kind === kind ? event : undefined

const hasNode = (about: About, subject: About): boolean => about.nodes?.[0] === subject.nodes?.[0]

function fullDiskCause(nodeId: NodeId, history: EventHistory): Cause {
  if (nodeId === history.nodeId) {
    const last = history.find('node', ({ kind }) => kind === 'disk.full' || kind === 'disk.freed')
    return knownCause(ifKind('disk.full', last))
  }
  const report = history.find(
    'metadata',
    ({ kind, about }) => kind === 'disk.reported' && about.nodes?.[0] === nodeId,
  )
  return report?.kind === 'disk.reported' && report.facts.state === 'full'
    ? knownCause(report)
    : probableCause(report)
}

function endOfRejection(
  { facts, about }: Extract<NewEvent, { kind: 'writes.resumed' }>,
  history: EventHistory,
): ClusterEvent | undefined {
  if (facts.reason === 'diskFreed') return history.find('node', ({ kind }) => kind === 'disk.freed')
  if (facts.reason === 'enoughInSync')
    return history.find('metadata', each => changesMinIsr(each, about, 'isr.expanded'))
  return history.find(
    'metadata',
    each => each.kind === 'partition.leader' && hasPartition(each, about),
  )
}

/** True if the event changed the partition's ISR in that direction, or its min.insync.replicas. */
function changesMinIsr(event: ClusterEvent, about: About, isrChangeKind: EventKind): boolean {
  if (event.kind === isrChangeKind || event.kind === 'topic.created')
    return hasPartition(event, about)
  return changesConfig(event, about, /^min\.insync\.replicas$/)
}

/** Returns the last change of the topic's effective limit, if it has recently lowered the limit. */
function retentionChangeCause(
  about: About,
  key: RetentionLimit['key'],
  history: EventHistory,
): Cause {
  const { configs } = history
  if (configs === undefined) return null
  const limit = { topic: about.topics?.[0]?.name ?? '', key, nodeId: history.nodeId }
  const effectOf = (event: ClusterEvent) =>
    event.kind === 'config.changed' &&
    (event.facts.resource !== 'topic' || hasPartition(event, about))
      ? retentionChange(event, limit, configs())
      : null
  const change = history.find('metadata', each => effectOf(each) !== null)
  if (change === undefined || history.time - change.time >= retentionChangeMs) return null
  // The limit with which a topic was created has never been higher for that topic.
  const isCreatedSince = (each: ClusterEvent): boolean =>
    each.kind === 'topic.created' &&
    (metadataOffsetOf(each.id) ?? 0) >= (metadataOffsetOf(change.id) ?? 0) &&
    hasPartition(each, about)
  return effectOf(change) === 'lowered' && history.find('metadata', isCreatedSince) === undefined
    ? probableCause(change)
    : null
}

const changesConfig = (event: ClusterEvent, about: About, key: RegExp): boolean =>
  event.kind === 'config.changed' &&
  (event.facts.resource !== 'topic' || hasPartition(event, about)) &&
  Array.isArray(event.facts.changes) &&
  event.facts.changes.some((change: { key?: string } | null) => key.test(change?.key ?? ''))

/**
 * Each event's topics by name. They are cached because thousands of local events may each search an
 * event with thousands of topics.
 */
const indexes = new WeakMap<ClusterEvent, ReadonlyMap<string, TopicPartitions>>()
const indexedTopicsMin = 16

function findTopic(event: ClusterEvent, name: string): TopicPartitions | undefined {
  const { topics = [] } = event.about
  if (topics.length < indexedTopicsMin) return topics.find(topic => topic.name === name)
  const index = indexes.get(event) ?? new Map(topics.map(topic => [topic.name, topic]))
  indexes.set(event, index)
  return index.get(name)
}

/**
 * True if the event is about the first partition that `subject` names, or about its entire topic.
 */
function hasPartition(event: ClusterEvent, subject: About): boolean {
  const { name = '', partitions } = subject.topics?.[0] ?? {}
  const partition = partitions?.[0]?.[0] ?? 0
  const topic = findTopic(event, name)
  if (topic === undefined) return false
  return topic.partitions?.some(([first, last]) => first <= partition && partition <= last) ?? true
}

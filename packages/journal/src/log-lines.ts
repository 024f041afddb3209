/**
 * Maps events to log lines. Operators and tools search for these phrases, so avoid changing them.
 */
import type {
  ClusterEvent,
  EventFacts,
  EventKind,
  LogLevel,
  TopicPartitions,
  LoggerName,
} from '@trimaran/common'

type Fields = Readonly<Record<string, unknown>>
type LogTemplate = readonly [level: LogLevel, phrase: string, extraFields?: Fields]

export interface LogLine {
  readonly level: LogLevel
  readonly phrase: string
  readonly fields: Fields
  readonly logger: LoggerName
}

export const diskRemedy = 'delete topics or records, shorten their retention, or expand the volume'

const corruptionMessages = {
  corrupt: 'replica damaged',
  unreadable: 'replica is unreadable',
  offline: 'partition offline',
  missingDirectory: 'directory of a replica is missing',
  missingStart: 'oldest segments of a log are missing',
  missingEnd: 'end of a log is missing',
} as const

/**
 * Losing the unflushed tail of a log in a power failure is only a warning, because other replicas
 * have it.
 */
const levelOfLoss = (details: Fields): LogLevel =>
  details['isOfUnsyncedTail'] === true ? 'warn' : 'error'

/**
 * Kinds that are missing here are either not logged, or logged with more detail where they occur.
 */
const logTemplates: {
  readonly [Kind in EventKind]?:
    | LogTemplate
    | ((facts: EventFacts[Kind], details: Fields) => LogTemplate | null)
} = {
  'node.lost': ['info', 'node lost'],
  'quorum.leader': ['info', 'quorum has a new leader'],
  'quorum.voters': ['info', 'quorum has new voters'],
  'quorum.truncated': ['info', 'uncommitted metadata dropped'],
  'controller.active': ({ epoch }) => ['info', 'controller active', { quorumEpoch: epoch }],
  'controller.resigned': ({ epoch }) => ['info', 'controller resigned', { quorumEpoch: epoch }],
  'broker.registered': ['info', 'broker registered'],
  'broker.unfenced': ['info', 'broker unfenced'],
  'broker.stopping': ['info', 'broker began controlled shutdown'],
  'broker.fenced': ({ reason }) => [
    'info',
    'broker fenced',
    { why: reason === 'linkBroken' ? 'peerGone' : reason },
  ],
  'disk.offline': ['warn', 'broker reported an offline log directory'],
  'disk.online': ['info', 'broker reported an online log directory'],
  'replica.failing': ['warn', 'replicas cannot stay in sync'],
  'leaders.rebalanced': ['info', 'leaders are rebalanced'],
  'partition.leader': ['info', 'partitions have a new leader'],
  'partition.offline': ['warn', 'partitions have no leader'],
  'isr.shrunk': ['info', 'isr shrunk'],
  'isr.expanded': ['info', 'isr expanded'],
  'records.lost': ({ reason }) => [
    'warn',
    reason === 'diskLost' ? 'last complete replica was on a lost disk' : 'unclean leader elected',
  ],
  'reassign.completed': ['info', 'reassignment completed'],
  'node.died': ({ code }) => [
    'fatal',
    code === 'AssertionError' ? 'invariant broken, node halts' : 'node halts',
  ],
  'node.paused': ['warn', 'node was paused'],
  'node.stalled': ['info', 'event loop stalled'],
  'peer.gone': ['info', 'peer is gone'],
  'disk.low': ({ usableBytes, reserveBytes }) =>
    (usableBytes ?? 0) < 2 * (reserveBytes ?? 0)
      ? ['warn', 'disk nearly full']
      : ['info', 'disk is filling up'],
  'disk.full': ({ state }) => [
    'error',
    state === 'full' ? 'disk is full, writes are rejected' : 'disk is full, its reserve is used up',
    { hint: diskRemedy },
  ],
  'disk.freed': ({ was }) => (was === 'full' ? ['info', 'disk has free space again'] : null),
  'disk.slow': ['warn', 'disk is slow'],
  'disk.hung': ['error', 'disk is hung'],
  'disk.resumed': ['info', 'disk has resumed'],
  'storage.error': ['warn', 'storage error'],
  'disk.recovered': ['info', 'disk is fast again'],
  'writes.refused': ['warn', 'writes are rejected'],
  'writes.resumed': ['info', 'writes are accepted again'],
  'requests.stalled': ['warn', 'requests are stalled'],
  'requests.resumed': ['info', 'requests are no longer stalled'],
  'replica.slow': ['info', 'follower is slow, acks=1 does not wait for it'],
  'replica.recovered': ['info', 'follower is fast again'],
  'log.truncated': ['info', 'follower truncated its log'],
  'replica.damaged': ({ reason }, details) => [
    // The failure to open a log has already been logged as an error.
    details['isUnopenable'] === true ? 'warn' : levelOfLoss(details),
    corruptionMessages[reason],
  ],
  'replica.readable': ['info', 'replica is readable again'],
  'replica.reset': ['warn', 'rebuilding corrupt replica'],
  'replica.salvaged': ({ reason }, details) =>
    reason === 'missing'
      ? [levelOfLoss(details), 'partition continues without its missing records']
      : null,
  'segments.deleted': ['debug', 'segments deleted'],
  'tier.failing': ['error', 'tiered storage keeps failing'],
  'tier.recovered': ['info', 'tiered storage no longer fails'],
  'group.rebalancing': ['info', 'group rebalance begins'],
  'group.rebalanced': ({ members }) => ['info', members > 0 ? 'group is stable' : 'group is empty'],
  'group.stalled': ['warn', 'group commits no progress'],
  'group.resumed': ['info', 'group is no longer stalled'],
  'share.archived': ['warn', 'records archived at delivery limit'],
  'share.reset': ({ reason }) => [
    'warn',
    reason === 'stateLost'
      ? 'share partitions had lost their state'
      : 'share partition reset after log truncation',
  ],
  'config.overridden': ['warn', 'configured value is overridden'],
  'config.override.ended': ['info', 'configured value is no longer overridden'],
  'transaction.aborted': ({ reason }) => [
    'info',
    reason === 'timeout' ? 'transaction timed out' : 'transaction fenced',
  ],
  'transaction.slow': ['warn', 'transaction is slow to complete'],
  'transaction.hanging': ['warn', 'open transaction blocks consumers'],
  'transaction.released': ['info', 'transaction no longer blocks consumers'],
  'journal.gap': ['info', 'journal has a gap'],
}

/** By the first part of an event's kind. Other events, such as those of disks, belong to `root`. */
const loggers: Readonly<Record<string, LoggerName>> = {
  broker: 'controller',
  controller: 'controller',
  leaders: 'controller',
  reassign: 'controller',
  group: 'groups',
  peer: 'links',
  segments: 'log',
  isr: 'partitions',
  partition: 'partitions',
  quorum: 'quorum',
  log: 'replication',
  replica: 'replication',
  share: 'shares',
  tier: 'tiering',
  transaction: 'transactions',
}

type LoggableEvent = Pick<ClusterEvent, 'kind' | 'about' | 'facts'> &
  Partial<Pick<ClusterEvent, 'id' | 'cause' | 'by' | 'cost'>>

/** Returns null for an event that is not logged. Fields are flat, and `details` override facts. */
export function buildLogLine(event: LoggableEvent, details: Fields = {}): LogLine | null {
  const entry = logTemplates[event.kind]
  const template = typeof entry === 'function' ? entry(event.facts as never, details) : entry
  if (template === undefined || template === null) return null
  const [level, phrase, extraFields] = template
  const { id: eventId, cause: causeId, by } = event
  const { member, ...facts } = event.facts as Fields
  const all = { ...subjectFields(event), ...facts, ...(member as Fields | null), ...event.cost, by }
  const presentFields = Object.entries({
    ...all,
    ...extraFields,
    ...details,
    eventId,
    causeId,
  }).filter(([, value]) => value !== null && value !== undefined && !isNested(value))
  const logger = loggers[event.kind.slice(0, event.kind.indexOf('.'))] ?? 'root'
  return { level, phrase, fields: Object.fromEntries(presentFields), logger }
}

const isNested = (value: unknown): boolean => Array.isArray(value) && typeof value[0] === 'object'

/** A line lists at most this many topics, and this many partition ranges per topic. */
const listedMax = 10

function subjectFields({ kind, about }: LoggableEvent): Fields {
  const { nodes: [nodeId] = [], topics = [], group: groupId, transactionalId } = about
  const peer = kind.startsWith('peer.') ? nodeId : null
  const isOfBroker =
    /^(broker\.|node\.lost|replica\.(failing|slow|recovered)|disk\.o(ff|n)line)/.test(kind)
  return {
    peer,
    brokerId: isOfBroker ? nodeId : null,
    groupId,
    transactionalId,
    ...partitionFields(topics),
  }
}

function partitionFields(topics: readonly TopicPartitions[]): Fields {
  const [first] = topics
  if (first === undefined) return {}
  if (topics.length > 1) {
    const named = topics
      .slice(0, listedMax)
      .map(each => `${each.name} ${formatRanges(each)}`.trim())
    return { topicCount: topics.length, partitions: named.join('; ') }
  }
  const ranges = formatRanges(first)
  const location = /^\d+$/.test(ranges)
    ? { partition: Number(ranges) }
    : { partitions: ranges || null }
  return { topic: first.name, ...location }
}

function formatRanges({ partitions = [] }: TopicPartitions): string {
  const named = partitions.slice(0, listedMax)
  const ranges = named.map(([first, last]) => (first === last ? first : `${first}-${last}`))
  return [...ranges, ...(partitions.length > listedMax ? ['…'] : [])].join()
}

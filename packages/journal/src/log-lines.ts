/** The lines of a node's log that follow from its events. Operators and programs search for the phrases, so they stay. */
import type { ClusterEvent, EventFacts, EventKind, LogLevel } from '@trimaran/common'

type Fields = Readonly<Record<string, unknown>>
type Words = readonly [level: LogLevel, phrase: string, more?: Fields]

export interface LogLine {
  readonly level: LogLevel
  readonly phrase: string
  readonly fields: Fields
}

export const diskRemedy = 'delete topics or records, shorten their retention, or grow the volume'

const damagePhrases = {
  corrupt: 'replica damaged',
  offline: 'partition offline',
  missingDirectory: 'directory of a replica is missing',
  missingEnd: 'end of a log is missing',
} as const

/** What a loss of power has taken from a log's unsynced end is only a warning: the other replicas have it. */
const levelOfLoss = (details: Fields): LogLevel =>
  details['isOfUnsyncedTail'] === true ? 'warn' : 'error'

/** A kind that is missing here has no line, or one that the process or its links write with more knowledge. */
const wordsOf: {
  readonly [Kind in EventKind]?:
    | Words
    | ((facts: EventFacts[Kind], details: Fields) => Words | null)
} = {
  'node.died': ({ code }) => [
    'fatal',
    code === 'AssertionError' ? 'invariant broken, node halts' : 'node halts',
  ],
  'node.paused': ['warn', 'node stood still'],
  'peer.gone': ['info', 'peer is gone'],
  'disk.low': ({ usableBytes, reserveBytes }) =>
    (usableBytes ?? 0) < 2 * (reserveBytes ?? 0)
      ? ['warn', 'disk nearly full']
      : ['info', 'disk is filling up'],
  'disk.full': ({ state }) => [
    'error',
    state === 'full'
      ? 'disk is full, producers are refused'
      : 'disk is full, its reserve is used up',
    { hint: diskRemedy },
  ],
  'disk.freed': ({ was }) => (was === 'full' ? ['info', 'disk has room again'] : null),
  'disk.slow': ['warn', 'disk is slow'],
  'disk.recovered': ['info', 'disk is fast again'],
  'writes.refused': ['warn', 'writes are refused'],
  'writes.resumed': ['info', 'writes are no longer refused'],
  'log.truncated': ['info', 'follower truncated its log'],
  'replica.damaged': ({ reason }, details) => [levelOfLoss(details), damagePhrases[reason]],
  'replica.reset': ['warn', 'damaged replica begins anew'],
  'replica.salvaged': ({ reason }, details) =>
    reason === 'missing'
      ? [levelOfLoss(details), 'partition goes on without its missing records']
      : null,
  'segments.deleted': ['debug', 'segments deleted'],
  'group.rebalancing': ['info', 'group rebalance begins'],
  'group.rebalanced': ({ members }) => ['info', members > 0 ? 'group is stable' : 'group is empty'],
  'group.stalled': ['warn', 'group commits no progress'],
  'group.resumed': ['info', 'group is no longer stalled'],
  'transaction.aborted': ({ reason }) => [
    'info',
    reason === 'timeout' ? 'transaction timed out' : 'transaction fenced',
  ],
  'transaction.slow': ['warn', 'transaction is slow to complete'],
  'transaction.hanging': ['warn', 'open transaction holds readers back'],
  'transaction.released': ['info', 'transaction no longer holds readers back'],
  'journal.gap': ['info', 'journal has a gap'],
}

type Logged = Pick<ClusterEvent, 'kind' | 'about' | 'facts'> &
  Partial<Pick<ClusterEvent, 'id' | 'cause' | 'by' | 'cost'>>

/** Returns null for an event without a line. The fields are flat, and `details` come last. */
export function logLineOf(event: Logged, details: Fields = {}): LogLine | null {
  const entry = wordsOf[event.kind]
  const words = typeof entry === 'function' ? entry(event.facts as never, details) : entry
  if (words === undefined || words === null) return null
  const [level, phrase, more] = words
  const { id: eventId, cause: causeId, by } = event
  const { member, removed: _removed, ...facts } = event.facts as Fields
  const all = { ...subjectOf(event), ...facts, ...(member as Fields | null), ...event.cost, by }
  const known = Object.entries({ ...all, ...more, ...details, eventId, causeId }).filter(
    ([, value]) => value !== null && value !== undefined,
  )
  return { level, phrase, fields: Object.fromEntries(known) }
}

function subjectOf({ kind, about }: Logged): Fields {
  const { nodes, topics = [], group: groupId, transactionalId } = about
  const [{ name: topic, partitions = [] } = { name: undefined }] = topics.length === 1 ? topics : []
  const text = partitions
    .map(([first, last]) => (first === last ? first : `${first}-${last}`))
    .join()
  const place = /^\d+$/.test(text) ? { partition: Number(text) } : { partitions: text || null }
  const peer = kind.startsWith('peer.') ? nodes?.[0] : undefined
  return { peer, groupId, transactionalId, topic, ...place }
}

/**
 * Parses a history in JSON Lines format: one object per line, in chronological order. Any program
 * can write this format and have its history checked. See docs/reference/history-format.md.
 */
import type {
  Deletion,
  Delivery,
  Fault,
  History,
  OffsetCommit,
  PartitionName,
  Send,
  Transaction,
} from './history.ts'

/** Thrown when a line of a history is malformed. */
export class HistoryFormatError extends Error {
  override readonly name = 'HistoryFormatError'
}

type Line = Readonly<Record<string, unknown>>
type Outcome = 'ok' | 'fail' | 'info'
/** An operation that begins in one line and ends in another. */
type Operation = Send | OffsetCommit | Transaction | Deletion | Delivery

const statuses: Readonly<Record<Outcome, Send['status']>> = {
  ok: 'acked',
  fail: 'failed',
  info: 'unknown',
}

/** Offsets and values must be safe integers, which JSON represents exactly. */
const isInteger = (value: unknown): value is number => Number.isSafeInteger(value)

function field<T>(line: Line, key: string, is: (value: unknown) => value is T, what: string): T {
  const value = line[key]
  if (!is(value)) {
    throw new HistoryFormatError(`"${key}" must be ${what}, not ${JSON.stringify(value)}`)
  }
  return value
}

const text = (line: Line, key: string): string =>
  field(line, key, value => typeof value === 'string', 'a string')
const integer = (line: Line, key: string): number => field(line, key, isInteger, 'an integer')
const time = (line: Line, key = 'time'): number =>
  field(line, key, value => typeof value === 'number', 'a time in milliseconds')
const integers = (line: Line, key: string): readonly number[] =>
  field(
    line,
    key,
    (value): value is readonly number[] => Array.isArray(value) && value.every(isInteger),
    'an array of integers',
  )
const pairs = (line: Line, key: string): readonly (readonly [number, number])[] =>
  field(
    line,
    key,
    (value): value is readonly (readonly [number, number])[] =>
      Array.isArray(value) &&
      value.every(pair => Array.isArray(pair) && pair.length === 2 && pair.every(isInteger)),
    'an array of [offset, value]',
  )
const texts = (line: Line, key: string): readonly string[] =>
  field(
    line,
    key,
    (value): value is readonly string[] =>
      Array.isArray(value) && value.every(each => typeof each === 'string'),
    'an array of strings',
  )

/** Parses a history line by line. */
export class HistoryReader {
  readonly #history: History
  /** Operations that were invoked and have not completed, by `op`. */
  readonly #open = new Map<number, Operation>()

  constructor(history: History) {
    this.#history = history
  }

  /** An alias of `parseLine`. */
  take(source: string): void {
    this.parseLine(source)
  }

  /** Adds one line to the history. Throws a `HistoryFormatError` if it is malformed. */
  parseLine(source: string): void {
    if (source.trim() === '') return
    const line = parse(source)
    const history = this.#history
    switch (line['f']) {
      case 'send':
        if (line['type'] === 'invoke') this.#begin(line, sendOf(line), history.sends)
        else this.#endSend(line)
        break
      case 'poll':
        history.polls.push({
          ...who(line),
          stream: line['stream'] === undefined ? text(line, 'process') : text(line, 'stream'),
          ...when(line),
          records: pairs(line, 'records').map(([offset, value]) => ({ offset, value })),
          ...inTransaction(line),
          ...(line['group'] !== undefined && { group: text(line, 'group') }),
        })
        break
      case 'read-to-end':
        history.finallyRead.add(text(line, 'partition'))
        if (line['stream'] !== undefined) {
          history.finalStreams.set(text(line, 'partition'), text(line, 'stream'))
        }
        break
      case 'delete':
        history.deleted.add(text(line, 'partition'))
        break
      case 'compacted':
        history.compacted.set(text(line, 'partition'), {
          retentionMs: line['retentionMs'] === undefined ? Infinity : time(line, 'retentionMs'),
        })
        break
      case 'stable-end':
        history.stableEnds.push({
          partition: text(line, 'partition'),
          lastStableOffset: integer(line, 'lastStableOffset'),
          highWatermark: integer(line, 'highWatermark'),
        })
        break
      case 'fault':
        history.faults.push(faultOf(line))
        break
      case 'note':
        break
      default:
        this.#parseOther(line)
    }
  }

  #parseOther(line: Line): void {
    const history = this.#history
    switch (line['f']) {
      case 'list-offset':
        history.endOffsets.push({
          ...who(line),
          leaderEpoch: integer(line, 'leaderEpoch'),
          offset: integer(line, 'offset'),
          ...when(line),
        })
        break
      case 'log-start':
        history.logStarts.push({
          ...who(line),
          leaderEpoch: integer(line, 'leaderEpoch'),
          offset: integer(line, 'offset'),
          ...when(line),
        })
        break
      case 'delete-records':
        if (line['type'] === 'invoke') this.#begin(line, deletionOf(line), history.deletions)
        else this.#endDeletion(line)
        break
      case 'assign':
        history.assignments.push({
          process: text(line, 'process'),
          group: text(line, 'group'),
          generation: integer(line, 'generation'),
          memberId: text(line, 'member'),
          partitions: texts(line, 'partitions'),
          at: time(line),
        })
        break
      case 'commit':
        if (line['type'] === 'invoke') this.#begin(line, commitOf(line), history.commits)
        else this.#end(line)
        break
      case 'txn':
        if (line['type'] === 'invoke') this.#begin(line, transactionOf(line), history.transactions)
        else this.#end(line)
        break
      case 'offset-fetch':
        history.offsetFetches.push({
          ...who(line),
          group: text(line, 'group'),
          offset: integer(line, 'offset'),
          ...when(line),
        })
        break
      case 'deliver':
        if (line['type'] === 'invoke') this.#begin(line, deliveryOf(line), history.deliveries)
        else this.#end(line)
        break
      case 'drained':
        history.drained.push({
          group: text(line, 'group'),
          partition: text(line, 'partition'),
          ...(line['deliveryLimit'] !== undefined && {
            deliveryLimit: integer(line, 'deliveryLimit'),
          }),
        })
        break
      default:
        throw new HistoryFormatError(`"f" must name an operation, not ${JSON.stringify(line['f'])}`)
    }
  }

  #begin<T extends Operation>(line: Line, begun: T, all: T[]): void {
    const op = integer(line, 'op')
    if (this.#open.has(op)) {
      throw new HistoryFormatError(`operation ${op} is invoked a second time`)
    }
    this.#open.set(op, begun)
    all.push(begun)
  }

  #end(line: Line): Operation {
    const op = integer(line, 'op')
    const ended = this.#open.get(op)
    if (ended === undefined)
      throw new HistoryFormatError(`operation ${op} completes but was never invoked`)
    const type = field(
      line,
      'type',
      (value): value is Outcome => typeof value === 'string' && Object.hasOwn(statuses, value),
      'invoke, ok, fail or info',
    )
    this.#open.delete(op)
    ended.status = statuses[type]
    ended.endedAt = time(line)
    return ended
  }

  #endSend(line: Line): void {
    const ended = this.#end(line)
    if (!('values' in ended))
      throw new HistoryFormatError(`operation ${integer(line, 'op')} is not a send`)
    if (ended.status === 'acked' && line['offset'] !== undefined) {
      ended.baseOffset = integer(line, 'offset')
    }
  }

  #endDeletion(line: Line): void {
    const ended = this.#end(line)
    if (!('lowWatermark' in ended))
      throw new HistoryFormatError(
        `operation ${integer(line, 'op')} is not a delete-records operation`,
      )
    if (ended.status === 'acked') ended.lowWatermark = integer(line, 'lowWatermark')
  }
}

function parse(source: string): Line {
  try {
    const line: unknown = JSON.parse(source)
    if (typeof line === 'object' && line !== null && !Array.isArray(line)) return line as Line
  } catch {
    // Invalid JSON is reported by the error below.
  }
  throw new HistoryFormatError(`expected a JSON object, got: ${source.slice(0, 80)}`)
}

const who = (line: Line): { process: string; partition: PartitionName } => ({
  process: text(line, 'process'),
  partition: text(line, 'partition'),
})
const when = (line: Line): { invokedAt: number; endedAt: number } => ({
  invokedAt: line['invoked'] === undefined ? time(line) : time(line, 'invoked'),
  endedAt: time(line),
})
const open = { endedAt: Number.POSITIVE_INFINITY, status: 'open' } as const

const inTransaction = (line: Line): { readonly transaction?: number } =>
  line['transaction'] === undefined ? {} : { transaction: integer(line, 'transaction') }

/** Only sends to compacted partitions have these fields. */
function keysOf(line: Line): Pick<Send, 'keys' | 'tombstones'> {
  if (line['keys'] === undefined) return {}
  const keys = texts(line, 'keys')
  if (keys.length !== integers(line, 'values').length) {
    throw new HistoryFormatError('"keys" must have one key for each of the "values"')
  }
  return {
    keys,
    ...(line['tombstones'] === undefined ? {} : { tombstones: integers(line, 'tombstones') }),
  }
}

const sendOf = (line: Line): Send => ({
  ...who(line),
  values: integers(line, 'values'),
  ...keysOf(line),
  acks: field(line, 'acks', value => value === -1 || value === 0 || value === 1, '-1, 0 or 1'),
  atMostOnce: line['idempotent'] === true,
  invokedAt: time(line),
  ...open,
  baseOffset: -1,
  ...inTransaction(line),
})
const transactionOf = (line: Line): Transaction => ({
  id: integer(line, 'op'),
  process: text(line, 'process'),
  invokedAt: time(line),
  ...open,
})
const deletionOf = (line: Line): Deletion => ({
  ...who(line),
  offset: integer(line, 'offset'),
  invokedAt: time(line),
  ...open,
  lowWatermark: -1,
})
const commitOf = (line: Line): OffsetCommit => ({
  ...who(line),
  group: text(line, 'group'),
  offset: integer(line, 'offset'),
  generation: integer(line, 'generation'),
  invokedAt: time(line),
  ...open,
})

type Delivered = readonly [number, number, number, Delivery['records'][number]['outcome']]
const isDelivered = (value: unknown): value is Delivered =>
  Array.isArray(value) &&
  value.length === 4 &&
  value.slice(0, 3).every(isInteger) &&
  ['accept', 'release', 'reject'].includes(value[3])

const deliveryOf = (line: Line): Delivery => ({
  ...who(line),
  group: text(line, 'group'),
  records: field(
    line,
    'records',
    (value): value is readonly Delivered[] => Array.isArray(value) && value.every(isDelivered),
    'an array of [offset, value, delivery count, "accept", "release" or "reject"]',
  ).map(([offset, value, deliveryCount, outcome]) => ({ offset, value, deliveryCount, outcome })),
  requestedAt: time(line, 'invoked'),
  lockMs: time(line, 'lockMs'),
  invokedAt: time(line),
  ...open,
})
const faultOf = (line: Line): Fault => ({
  what: text(line, 'what'),
  node: integer(line, 'node'),
  at: time(line),
  harms: line['harms'] === true,
})

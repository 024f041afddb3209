/**
 * Parses a history (the recorded client operations of a test run) in JSON Lines format: one object
 * per line, in chronological order. As in Jepsen, the field `f` names the operation. Any program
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
/** Jepsen's completion types. `info` means that the outcome is unknown. */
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

function field<T>(
  line: Line,
  key: string,
  isValid: (value: unknown) => value is T,
  expected: string,
): T {
  const value = line[key]
  if (!isValid(value)) {
    throw new HistoryFormatError(`"${key}" must be ${expected}, not ${JSON.stringify(value)}`)
  }
  return value
}

const stringField = (line: Line, key: string): string =>
  field(line, key, value => typeof value === 'string', 'a string')
const integerField = (line: Line, key: string): number => field(line, key, isInteger, 'an integer')
const timeField = (line: Line, key = 'time'): number =>
  field(line, key, value => typeof value === 'number', 'a time in milliseconds')
const integerArrayField = (line: Line, key: string): readonly number[] =>
  field(
    line,
    key,
    (value): value is readonly number[] => Array.isArray(value) && value.every(isInteger),
    'an array of integers',
  )
const pairArrayField = (line: Line, key: string): readonly (readonly [number, number])[] =>
  field(
    line,
    key,
    (value): value is readonly (readonly [number, number])[] =>
      Array.isArray(value) &&
      value.every(pair => Array.isArray(pair) && pair.length === 2 && pair.every(isInteger)),
    'an array of [offset, value]',
  )
const stringArrayField = (line: Line, key: string): readonly string[] =>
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

  /** Adds one line to the history. Throws a `HistoryFormatError` if it is malformed. */
  parseLine(source: string): void {
    if (source.trim() === '') return
    const line = parse(source)
    const history = this.#history
    switch (line['f']) {
      case 'send':
        if (line['type'] === 'invoke') this.#begin(line, parseSend(line), history.sends)
        else this.#endSend(line)
        break
      case 'poll':
        history.polls.push({
          ...processAndPartition(line),
          stream:
            line['stream'] === undefined
              ? stringField(line, 'process')
              : stringField(line, 'stream'),
          ...timeRange(line),
          records: pairArrayField(line, 'records').map(([offset, value]) => ({ offset, value })),
          ...inTransaction(line),
          ...(line['group'] !== undefined && { group: stringField(line, 'group') }),
        })
        break
      case 'read-to-end':
        history.finallyRead.add(stringField(line, 'partition'))
        if (line['stream'] !== undefined) {
          history.finalStreams.set(stringField(line, 'partition'), stringField(line, 'stream'))
        }
        break
      case 'delete':
        history.deleted.add(stringField(line, 'partition'))
        break
      case 'compacted':
        history.compacted.set(stringField(line, 'partition'), {
          retentionMs:
            line['retentionMs'] === undefined ? Infinity : timeField(line, 'retentionMs'),
        })
        break
      case 'stable-end':
        history.stableEnds.push({
          partition: stringField(line, 'partition'),
          lastStableOffset: integerField(line, 'lastStableOffset'),
          highWatermark: integerField(line, 'highWatermark'),
        })
        break
      case 'fault':
        history.faults.push(parseFault(line))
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
          ...processAndPartition(line),
          leaderEpoch: integerField(line, 'leaderEpoch'),
          offset: integerField(line, 'offset'),
          ...timeRange(line),
        })
        break
      case 'log-start':
        history.logStarts.push({
          ...processAndPartition(line),
          leaderEpoch: integerField(line, 'leaderEpoch'),
          offset: integerField(line, 'offset'),
          ...timeRange(line),
        })
        break
      case 'delete-records':
        if (line['type'] === 'invoke') this.#begin(line, parseDeletion(line), history.deletions)
        else this.#endDeletion(line)
        break
      case 'assign':
        history.assignments.push({
          process: stringField(line, 'process'),
          group: stringField(line, 'group'),
          generation: integerField(line, 'generation'),
          memberId: stringField(line, 'member'),
          partitions: stringArrayField(line, 'partitions'),
          at: timeField(line),
        })
        break
      case 'commit':
        if (line['type'] === 'invoke') this.#begin(line, parseCommit(line), history.commits)
        else this.#end(line)
        break
      case 'txn':
        if (line['type'] === 'invoke')
          this.#begin(line, parseTransaction(line), history.transactions)
        else this.#end(line)
        break
      case 'offset-fetch':
        history.offsetFetches.push({
          ...processAndPartition(line),
          group: stringField(line, 'group'),
          offset: integerField(line, 'offset'),
          ...timeRange(line),
        })
        break
      case 'deliver':
        if (line['type'] === 'invoke') this.#begin(line, parseDelivery(line), history.deliveries)
        else this.#end(line)
        break
      case 'drained':
        history.drained.push({
          group: stringField(line, 'group'),
          partition: stringField(line, 'partition'),
          ...(line['deliveryLimit'] !== undefined && {
            deliveryLimit: integerField(line, 'deliveryLimit'),
          }),
        })
        break
      default:
        throw new HistoryFormatError(`"f" must name an operation, not ${JSON.stringify(line['f'])}`)
    }
  }

  #begin<T extends Operation>(line: Line, operation: T, all: T[]): void {
    const op = integerField(line, 'op')
    if (this.#open.has(op)) {
      throw new HistoryFormatError(`operation ${op} is invoked a second time`)
    }
    this.#open.set(op, operation)
    all.push(operation)
  }

  #end(line: Line): Operation {
    const op = integerField(line, 'op')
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
    ended.endedAt = timeField(line)
    return ended
  }

  #endSend(line: Line): void {
    const ended = this.#end(line)
    if (!('values' in ended))
      throw new HistoryFormatError(`operation ${integerField(line, 'op')} is not a send`)
    if (ended.status === 'acked' && line['offset'] !== undefined) {
      ended.baseOffset = integerField(line, 'offset')
    }
  }

  #endDeletion(line: Line): void {
    const ended = this.#end(line)
    if (!('lowWatermark' in ended))
      throw new HistoryFormatError(
        `operation ${integerField(line, 'op')} is not a delete-records operation`,
      )
    if (ended.status === 'acked') ended.lowWatermark = integerField(line, 'lowWatermark')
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

const processAndPartition = (line: Line): { process: string; partition: PartitionName } => ({
  process: stringField(line, 'process'),
  partition: stringField(line, 'partition'),
})
const timeRange = (line: Line): { invokedAt: number; endedAt: number } => ({
  invokedAt: line['invoked'] === undefined ? timeField(line) : timeField(line, 'invoked'),
  endedAt: timeField(line),
})
const openStatus = { endedAt: Number.POSITIVE_INFINITY, status: 'open' } as const

const inTransaction = (line: Line): { readonly transaction?: number } =>
  line['transaction'] === undefined ? {} : { transaction: integerField(line, 'transaction') }

/** Only sends to compacted partitions have these fields. */
function parseKeys(line: Line): Pick<Send, 'keys' | 'tombstones'> {
  if (line['keys'] === undefined) return {}
  const keys = stringArrayField(line, 'keys')
  if (keys.length !== integerArrayField(line, 'values').length) {
    throw new HistoryFormatError('"keys" must have one key for each of the "values"')
  }
  return {
    keys,
    ...(line['tombstones'] === undefined
      ? {}
      : { tombstones: integerArrayField(line, 'tombstones') }),
  }
}

const parseSend = (line: Line): Send => ({
  ...processAndPartition(line),
  values: integerArrayField(line, 'values'),
  ...parseKeys(line),
  acks: field(line, 'acks', value => value === -1 || value === 0 || value === 1, '-1, 0 or 1'),
  atMostOnce: line['idempotent'] === true,
  invokedAt: timeField(line),
  ...openStatus,
  baseOffset: -1,
  ...inTransaction(line),
})
const parseTransaction = (line: Line): Transaction => ({
  id: integerField(line, 'op'),
  process: stringField(line, 'process'),
  invokedAt: timeField(line),
  ...openStatus,
})
const parseDeletion = (line: Line): Deletion => ({
  ...processAndPartition(line),
  offset: integerField(line, 'offset'),
  invokedAt: timeField(line),
  ...openStatus,
  lowWatermark: -1,
})
const parseCommit = (line: Line): OffsetCommit => ({
  ...processAndPartition(line),
  group: stringField(line, 'group'),
  offset: integerField(line, 'offset'),
  generation: integerField(line, 'generation'),
  invokedAt: timeField(line),
  ...openStatus,
})

type Delivered = readonly [number, number, number, Delivery['records'][number]['outcome']]
const isDelivered = (value: unknown): value is Delivered =>
  Array.isArray(value) &&
  value.length === 4 &&
  value.slice(0, 3).every(isInteger) &&
  ['accept', 'release', 'reject'].includes(value[3])

const parseDelivery = (line: Line): Delivery => ({
  ...processAndPartition(line),
  group: stringField(line, 'group'),
  records: field(
    line,
    'records',
    (value): value is readonly Delivered[] => Array.isArray(value) && value.every(isDelivered),
    'an array of [offset, value, delivery count, "accept", "release" or "reject"]',
  ).map(([offset, value, deliveryCount, outcome]) => ({ offset, value, deliveryCount, outcome })),
  requestedAt: timeField(line, 'invoked'),
  lockMs: timeField(line, 'lockMs'),
  invokedAt: timeField(line),
  ...openStatus,
})
const parseFault = (line: Line): Fault => ({
  what: stringField(line, 'what'),
  node: integerField(line, 'node'),
  at: timeField(line),
  harms: line['harms'] === true,
})

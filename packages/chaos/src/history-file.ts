/**
 * Writes and reads a history: the client operations and faults of a chaos run, as JSON Lines. As in
 * Jepsen, `f` names the operation and `process` the client. See docs/reference/history-format.md.
 */
import { closeSync, createReadStream, openSync, writeSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { notUtf8Message } from '@trimaran/common/text-file'
import { CliError, UsageError } from '@trimaran/common/tool'
import {
  type Assignment,
  type Delivery,
  type Drained,
  History,
  HistoryFormatError,
  HistoryReader,
  type OffsetCommit,
  type OffsetFetch,
  type Poll,
  type Send,
  type StableEnd,
} from './history/index.ts'

/** Lines are buffered up to this size to avoid one system call per line. */
const bufferBytesMax = 64 * 1024

/** Writes a history incrementally during a run. At most one buffer of lines is unwritten. */
export class HistoryFile {
  readonly path: string
  readonly #file: number
  readonly #startedMs = performance.now()
  #bufferedLines: string[] = []
  #bufferedBytes = 0
  #nextOp = 1

  constructor(path: string) {
    this.path = path
    try {
      this.#file = openSync(path, 'w')
    } catch (error) {
      throw new UsageError(`Cannot write the history file: ${(error as Error).message}`)
    }
  }

  /** Milliseconds since the start of the history. */
  get now(): number {
    return this.toHistoryTime(performance.now())
  }

  /** Converts a `performance.now()` value to history time. */
  toHistoryTime(ms: number): number {
    return Math.round((ms - this.#startedMs) * 1000) / 1000
  }

  /** Returns the operation ID to pass to `recordAcknowledged` or `recordUnknown`. */
  beginSend(
    send: Pick<
      Send,
      | 'process'
      | 'partition'
      | 'values'
      | 'keys'
      | 'tombstones'
      | 'acks'
      | 'atMostOnce'
      | 'transaction'
    >,
  ): number {
    const op = this.#nextOp++
    const { process, partition, values, keys, tombstones, acks, atMostOnce: idempotent } = send
    const time = this.now
    this.#write({
      f: 'send',
      type: 'invoke',
      op,
      time,
      process,
      partition,
      values,
      // `JSON.stringify` omits these fields when they are undefined.
      keys,
      tombstones,
      transaction: send.transaction,
      acks,
      idempotent,
    })
    return op
  }

  recordAcknowledged(op: number, offset: number): void {
    const offsetField = offset < 0 ? {} : { offset }
    this.#write({ f: 'send', type: 'ok', op, time: this.now, ...offsetField })
  }

  recordUnknown(op: number, error: string): void {
    this.#write({ f: 'send', type: 'info', op, time: this.now, error })
  }

  /**
   * Returns the transaction's operation ID. `version` is the transaction protocol version, recorded
   * for debugging only.
   */
  beginTransaction(process: string, version: number): number {
    const op = this.#nextOp++
    this.#write({ f: 'txn', type: 'invoke', op, time: this.now, process, version })
    return op
  }

  beginCommit(commit: Omit<OffsetCommit, 'invokedAt' | 'endedAt' | 'status'>): number {
    const op = this.#nextOp++
    this.#write({ f: 'commit', type: 'invoke', op, time: this.now, ...commit })
    return op
  }

  /** Records that a share group member received these records and is about to acknowledge them. */
  beginDelivery(delivery: Omit<Delivery, 'invokedAt' | 'endedAt' | 'status'>): number {
    const op = this.#nextOp++
    const { requestedAt: invoked, ...rest } = delivery
    const records = delivery.records.map(record => [
      record.offset,
      record.value,
      record.deliveryCount,
      record.outcome,
    ])
    this.#write({ f: 'deliver', type: 'invoke', op, invoked, time: this.now, ...rest, records })
    return op
  }

  /**
   * Records the outcome of an operation. The types are Jepsen's: `info` means that the outcome is
   * unknown.
   */
  endOperation(f: 'txn' | 'commit' | 'deliver', op: number, type: 'ok' | 'fail' | 'info'): void {
    this.#write({ f, type, op, time: this.now })
  }

  recordAssignment({ memberId: member, ...rest }: Omit<Assignment, 'at'>): void {
    this.#write({ f: 'assign', time: this.now, member, ...rest })
  }

  recordOffsetFetch({ invokedAt: invoked, endedAt: time, ...rest }: OffsetFetch): void {
    this.#write({ f: 'offset-fetch', invoked, time, ...rest })
  }

  /** Records that a group has consumed a partition to its end. */
  recordDrained(result: Drained): void {
    this.#write({ f: 'drained', ...result })
  }

  recordLastStableOffset(end: StableEnd): void {
    this.#write({ f: 'stable-end', ...end })
  }

  recordPoll({ invokedAt: invoked, records, ...rest }: Omit<Poll, 'endedAt'>): void {
    const pairs = records.map(({ offset, value }) => [offset, value])
    this.#write({ f: 'poll', invoked, time: this.now, ...rest, records: pairs })
  }

  /** A null `retentionMs` means that the latest record of each key never expires. */
  recordCompactedPartition(partition: string, retentionMs: number | null): void {
    this.#write({ f: 'compacted', partition, ...(retentionMs === null ? {} : { retentionMs }) })
  }

  /**
   * Records that a consumer read the whole partition. `stream` identifies its sequence of polls.
   */
  recordFinalRead(partition: string, stream: string): void {
    this.#write({ f: 'read-to-end', partition, stream })
  }

  recordFault(action: string, node: number, isInjection: boolean): void {
    this.#write({ f: 'fault', time: this.now, what: action, node, harms: isInjection })
    // Flush so that the file shows the last fault even if the run hangs.
    this.flush()
  }

  writeMetadata(content: Readonly<Record<string, unknown>>): void {
    this.#write({ f: 'note', time: this.now, ...content })
  }

  #write(line: Readonly<Record<string, unknown>>): void {
    const text = `${JSON.stringify(line)}\n`
    this.#bufferedLines.push(text)
    this.#bufferedBytes += text.length
    if (this.#bufferedBytes >= bufferBytesMax) this.flush()
  }

  flush(): void {
    const bytes = Buffer.from(this.#bufferedLines.join(''))
    this.#bufferedLines = []
    this.#bufferedBytes = 0
    for (let position = 0; position < bytes.length;)
      position += writeSync(this.#file, bytes, position)
  }

  close(): void {
    this.flush()
    closeSync(this.#file)
  }
}

/**
 * Decodes a file in chunks, because a history can exceed the maximum string length. The decoder is
 * never flushed: a run that was killed may have left a partial character in its last line.
 */
async function* readTextChunks(path: string): AsyncGenerator<string> {
  const decoder = new TextDecoder('utf-8', { fatal: true })
  for await (const bytes of createReadStream(path) as AsyncIterable<Buffer>)
    yield decoder.decode(bytes, { stream: true })
}

/** Reads a history file. A truncated last line, for example after a kill, is ignored. */
export async function readHistory(path: string): Promise<History> {
  const history = new History()
  const reader = new HistoryReader(history)
  let lineNumber = 0
  let parseError: string | null = null
  try {
    for await (const line of createInterface({
      input: Readable.from(readTextChunks(path)),
      crlfDelay: Infinity,
    })) {
      if (parseError !== null) throw new UsageError(parseError)
      lineNumber++
      try {
        reader.parseLine(line)
      } catch (error) {
        if (!(error instanceof HistoryFormatError)) throw error
        // UTF-16 without a byte order mark is often valid UTF-8.
        if (lineNumber === 1 && line.includes('\0')) throw new UsageError(notUtf8Message(path))
        parseError = `${path}:${lineNumber}: ${error.message}. See docs/reference/history-format.md for the format.`
        if (line.endsWith('}')) throw new UsageError(parseError)
      }
    }
  } catch (error) {
    if (error instanceof CliError) throw error
    if ((error as NodeJS.ErrnoException).code === 'ERR_ENCODING_INVALID_ENCODED_DATA')
      throw new UsageError(notUtf8Message(path))
    throw new UsageError(`Cannot read the history file: ${(error as Error).message}`)
  }
  return history
}

export const formatElapsed = (ms: number): string => `${(ms / 1000).toFixed(3)} s`.padStart(11)

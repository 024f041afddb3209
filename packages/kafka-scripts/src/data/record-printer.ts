import { fstatSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ConsumedRecord } from '@trimaran/client'
import { writeStdout, formatErrorMessage } from '@trimaran/terminal/output'
import { logLine } from './log.ts'
import type { Formatter } from './message-formatter.ts'

/** The capacity of a pipe buffer. */
const pipeBytes = 64 * 1024
/** How long to wait for a reader such as `head` to exit. */
const readerExitMs = 20

/** Prints records, and counts them whether or not that succeeds. */
export class RecordPrinter {
  readonly #format: Formatter
  readonly #skipsErrors: boolean
  count = 0

  constructor(format: Formatter, skipsErrors: boolean) {
    this.#format = format
    this.#skipsErrors = skipsErrors
  }

  /**
   * Calls `markProcessed` for every record, even one that cannot be formatted, so that the group
   * does not get stuck on it.
   */
  async print(
    records: readonly ConsumedRecord[],
    markProcessed: (record: ConsumedRecord) => void,
  ): Promise<void> {
    const texts: Uint8Array[] = []
    try {
      for (const record of records) {
        this.count++
        markProcessed(record)
        try {
          texts.push(this.#format(record))
        } catch (error) {
          if (!this.#skipsErrors) throw error
          logLine(
            'ERROR',
            `Error processing message, skipping this message: ${formatErrorMessage(error)}`,
          )
        }
      }
    } finally {
      // If a record cannot be formatted, the records before it are still printed.
      await writeAll(texts)
    }
  }
}

/**
 * A closed pipe is detected only by writing to it, and the next record may not arrive soon. The
 * last record is therefore written after a short delay, so that `| head -1` stops the consumer.
 */
async function writeAll(texts: readonly Uint8Array[]): Promise<void> {
  const last = texts.at(-1)
  if (last === undefined) return
  const others = Buffer.concat(texts.slice(0, -1))
  const mayReaderExit = others.length > 0 && others.length < pipeBytes && fstatSync(1).isFIFO()
  if (!mayReaderExit) {
    await writeStdout(Buffer.concat([others, last]))
    return
  }
  await writeStdout(others)
  await sleep(readerExitMs)
  await writeStdout(last)
}

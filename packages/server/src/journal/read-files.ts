/**
 * Reads the event journal of a running or stopped node. Each stream (category of events) is a
 * sequence of numbered JSON Lines files.
 */
import { open, readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { ClusterEvent } from '@trimaran/common'
import {
  fileNameOf,
  lastTimeOf,
  latestEventVersions,
  parseFileName,
  parseLines,
  type JournalStream,
  journalStreams,
} from '@trimaran/journal/file-format'

/**
 * The journal's directory within a data directory. No release mistakes this name for a partition
 * directory.
 */
export const journalDirectoryName = 'events'
/** A reserved file for events that can no longer be appended, as on a full disk. */
export const reserveFileName = 'reserve.jsonl'

/**
 * A position between two lines: the number of a file and a byte offset in it. `end` is Infinity for
 * the end of the file.
 */
export interface FilePosition {
  readonly number: number
  readonly end: number
}

/** Files are read backwards in blocks of this size. Parsing one takes about a millisecond. */
const blockBytes = 64 * 1024
/** The maximum line length: enough for an event about 100,000 topics with long names. */
const lineBytesMax = 32 * 1024 * 1024

export const isMissing = (error: unknown): boolean =>
  ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')

const orIfMissing =
  <T>(value: T) =>
  (error: unknown): T => {
    if (isMissing(error)) return value
    throw error
  }

/** Returns the numbers of a stream's files, ascending. */
export async function fileNumbers(
  journalDirectory: string,
  stream: JournalStream,
): Promise<number[]> {
  const names = await readdir(journalDirectory).catch(orIfMissing([]))
  return names
    .map(parseFileName)
    .flatMap(file => (file?.stream === stream ? [file.number] : []))
    .sort((a, b) => a - b)
}

export const readReserve = async (journalDirectory: string): Promise<ClusterEvent[]> =>
  parseLines(await readFile(join(journalDirectory, reserveFileName), 'utf8').catch(orIfMissing('')))

export interface Block {
  /** In file order. */
  readonly events: readonly ClusterEvent[]
  readonly sizeBytes: number
  /** Where the block starts. */
  readonly position: FilePosition
}

/**
 * Yields the blocks of a stream before a position, newest first. Files that are deleted meanwhile
 * are skipped.
 */
export async function* blocksBefore(
  journalDirectory: string,
  stream: JournalStream,
  before: FilePosition = { number: Infinity, end: Infinity },
): AsyncGenerator<Block> {
  for (const number of (await fileNumbers(journalDirectory, stream)).toReversed()) {
    if (number > before.number) continue
    const file = await open(join(journalDirectory, fileNameOf(stream, number))).catch(
      orIfMissing(null),
    )
    if (file === null) continue
    try {
      let end = Math.min((await file.stat()).size, number === before.number ? before.end : Infinity)
      for (let readSizeBytes = blockBytes; end > 0;) {
        const start = Math.max(0, end - readSizeBytes)
        const { buffer, bytesRead } = await file.read(Buffer.alloc(end - start), {
          position: start,
        })
        const bytes = buffer.subarray(0, bytesRead)
        const first = start === 0 ? 0 : bytes.subarray(0, -1).indexOf('\n') + 1
        if (start > 0 && first === 0 && readSizeBytes < lineBytesMax) {
          readSizeBytes *= 2
          continue
        }
        const events = parseLines(bytes.toString('utf8', first))
        yield { events, sizeBytes: end - start - first, position: { number, end: start + first } }
        end = start + first
        readSizeBytes = blockBytes
      }
    } finally {
      await file.close()
    }
  }
}

/**
 * Returns the events in a node's data directory in time order, or none if it has no journal. It
 * only reads, so the node may be running. The path may also be the journal directory itself.
 */
export async function readJournal(
  dataDirectory: string,
  { sinceMs = -Infinity }: { readonly sinceMs?: number } = {},
): Promise<ClusterEvent[]> {
  const names = await readdir(dataDirectory).catch(orIfMissing([]))
  const isJournalDirectory = names.some(
    name => name === reserveFileName || parseFileName(name) !== null,
  )
  const journalDirectory = isJournalDirectory
    ? dataDirectory
    : join(dataDirectory, journalDirectoryName)
  const isInRange = (event: ClusterEvent): boolean => lastTimeOf(event) >= sinceMs
  const blocks: ClusterEvent[][] = []
  for (const stream of journalStreams) {
    for await (const { events } of blocksBefore(journalDirectory, stream))
      blocks.push(events.filter(isInRange))
  }
  const reserved = (await readReserve(journalDirectory)).filter(isInRange)
  return latestEventVersions([...blocks.reverse().flat(), ...reserved]).sort(
    (a, b) => a.time - b.time,
  )
}

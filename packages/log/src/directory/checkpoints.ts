import { concatBytes, type Offset } from '@trimaran/common'
import { crc32c } from '@trimaran/protocol'
import type { EpochStart } from '../leader-epochs.ts'

/**
 * An entry in Kafka's text checkpoint format: a version line "0", a count, then one entry per line.
 * Checkpoints are replaced atomically with `replaceFile`, and a corrupt one is ignored entirely.
 */
export interface CheckpointEntry {
  readonly topicName: string
  readonly partition: number
  readonly offset: Offset
}

const decoder = new TextDecoder('utf-8', { fatal: false })
const encoder = new TextEncoder()

export const decodeText = (bytes: Uint8Array): string => decoder.decode(bytes)
export const encodeText = (text: string): Uint8Array => encoder.encode(text)

const formatHeader = (count: number): string => `0\n${count}\n`

function format(lines: readonly string[]): Uint8Array {
  return encodeText(formatHeader(lines.length) + lines.map(line => `${line}\n`).join(''))
}

/** Returns null unless this is a complete version 0 checkpoint. */
function parseEntryLines(bytes: Uint8Array): string[] | null {
  const lines = decodeText(bytes).split('\n')
  const [version, count, ...entries] = lines
  if (version !== '0' || entries.pop() !== '') return null
  return String(entries.length) === count ? entries : null
}

function parseCount(text: string | undefined): number | null {
  if (text === undefined || !/^\d{1,16}$/.test(text)) return null
  const value = Number(text)
  return Number.isSafeInteger(value) ? value : null
}

export const formatOffsetLines = (entries: readonly CheckpointEntry[]): string =>
  entries
    .map(({ topicName, partition, offset }) => `${topicName} ${partition} ${offset}\n`)
    .join('')

export function formatOffsets(entries: Iterable<CheckpointEntry>): Uint8Array {
  const all = [...entries]
  return formatOffsetFile(all.length, encodeText(formatOffsetLines(all)))
}

/** The file ends with a checksum, because one corrupt digit could delete or commit records. */
export const formatOffsetFile = (count: number, entryLines: Uint8Array): Uint8Array =>
  concatBytes([
    encodeText(formatHeader(count + 1)),
    entryLines,
    encodeText(formatChecksumLine(entryLines)),
  ])

/** No topic can have this name. */
const checksumTopic = '@trimaran_checksum'
/** More digits than a CRC has, so that the value always starts with a zero. */
const checksumDigits = 11
/** Kafka parses a partition number as an int32. */
const checksumMask = 0x7fff_ffff
const currentChecksum = new RegExp(`^${checksumTopic} 0\\d`)

/**
 * Returns the last line of a file. It has the form of an entry, so that a node can be rolled back
 * to 0.7.0. Its offset is 0, or that release would report a missing log. 0.7.0 keeps the entry
 * while it changes the others, but drops the leading zeros, which shows that the checksum is
 * outdated.
 */
const formatChecksumLine = (entryLines: Uint8Array): string =>
  `${checksumTopic} ${String(crc32c(entryLines) & checksumMask).padStart(checksumDigits, '0')} 0\n`

function hasWrongChecksum(lines: readonly string[]): boolean {
  const last = `${lines.at(-1)}\n`
  if (!currentChecksum.test(last)) return false
  const entryLines = lines.slice(0, -1).map(line => `${line}\n`)
  return last !== formatChecksumLine(encodeText(entryLines.join('')))
}

/** Returns null if the file is corrupt. Ignoring a checkpoint is always safe. */
export function parseOffsets(bytes: Uint8Array): CheckpointEntry[] | null {
  const lines = parseEntryLines(bytes)
  if (lines === null || hasWrongChecksum(lines)) return null
  const entries: CheckpointEntry[] = []
  for (const line of lines) {
    const [topicName, partitionText, offsetText, ...rest] = line.split(' ')
    const partition = parseCount(partitionText)
    const offset = parseCount(offsetText)
    if (!topicName || partition === null || offset === null || rest.length > 0) return null
    if (topicName !== checksumTopic) entries.push({ topicName, partition, offset })
  }
  return entries
}

export function formatEpochs(starts: readonly EpochStart[]): Uint8Array {
  return format(starts.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`))
}

/** Returns null if the file is corrupt or its entries are not in ascending order. */
export function parseEpochs(bytes: Uint8Array): EpochStart[] | null {
  const lines = parseEntryLines(bytes)
  if (lines === null) return null
  const starts: EpochStart[] = []
  for (const line of lines) {
    const [epochText, offsetText, ...rest] = line.split(' ')
    const epoch = parseCount(epochText)
    const startOffset = parseCount(offsetText)
    if (epoch === null || startOffset === null || rest.length > 0) return null
    const previous = starts.at(-1)
    if (previous && (epoch <= previous.epoch || startOffset <= previous.startOffset)) return null
    starts.push({ epoch, startOffset })
  }
  return starts
}

/**
 * What a marker file records about the previous process. The clean shutdown marker is written at
 * shutdown, and the incarnation marker when the broker registers.
 */
export interface ProcessMarker {
  readonly brokerEpoch: number
  /**
   * False for Kafka and for older Trimaran releases, which do not write the log inventory (the file
   * that lists each log of a data directory with its end offset).
   */
  readonly hasInventory: boolean
}

export function formatCleanShutdown(brokerEpoch: number): Uint8Array {
  return encodeText(JSON.stringify({ version: 0, brokerEpoch, hasInventory: true }))
}

/**
 * Returns null for an invalid marker. The epoch is −1 if the marker has none, as in the empty file
 * that old brokers write.
 */
export function parseCleanShutdown(bytes: Uint8Array): ProcessMarker | null {
  if (bytes.length === 0) return { brokerEpoch: -1, hasInventory: false }
  try {
    const marker: unknown = JSON.parse(decodeText(bytes))
    if (typeof marker !== 'object' || marker === null) return null
    const { version, brokerEpoch, hasInventory } = marker as Record<string, unknown>
    if (version !== 0) return null
    const isEpoch = typeof brokerEpoch === 'number' && Number.isSafeInteger(brokerEpoch)
    return { brokerEpoch: isEpoch ? brokerEpoch : -1, hasInventory: hasInventory === true }
  } catch {
    return null
  }
}

/** The leader epoch checkpoint has no checksum of its own, so producer snapshots store this one. */
export const epochsChecksum = (starts: readonly EpochStart[]): number =>
  crc32c(formatEpochs(starts))

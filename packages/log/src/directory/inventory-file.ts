import type { BrokerEpoch, Offset, TopicId } from '@trimaran/common'
import { crc32c } from '@trimaran/protocol'
import { encodeText, decodeText } from './checkpoints.ts'

/**
 * The format of the log inventory (the file that lists each log of a data directory with its end
 * offset): blocks of lines, each closed by `= CHECKSUM`. A later line replaces an earlier one.
 *
 *     open BROKER_EPOCH | closed BROKER_EPOCH
 *     log TOPIC_ID PARTITION TOPIC START_OFFSET END_OFFSET [unsynced|lost FROM_OFFSET]
 *     gone TOPIC_ID PARTITION TOPIC
 *     tracks-first-writes
 *     updates-header-journals
 */

/** Identifies a log in the inventory, the list of logs in a data directory (inventory.ts). */
export interface InventoryLogId {
  /** Null if the log is known only from a checkpoint. */
  readonly topicId: TopicId | null
  readonly topicName: string
  readonly partition: number
}

/**
 * Data loss at the end of a log, as classified at startup. It is stored because only that startup
 * knows how the previous process terminated.
 */
export interface RecordedDataLoss {
  readonly fromOffset: Offset
  readonly isUnsyncedTailLoss: boolean
}

export interface InventoryEntry extends InventoryLogId {
  readonly startOffset: Offset
  readonly endOffset: Offset
  readonly loss?: RecordedDataLoss | undefined
}

/**
 * The inventory header: which broker incarnation wrote the file, and whether it shut down cleanly.
 */
export interface InventoryHeader {
  readonly brokerEpoch: BrokerEpoch
  readonly isClosed: boolean
}

export interface InventoryContent {
  /** Null if the file is missing or has a corrupt block. */
  readonly header: InventoryHeader | null
  readonly logs: Map<string, InventoryEntry>
  /** Every log was listed durably before its first write, so an unlisted log is empty. */
  readonly tracksFirstWrites: boolean
  readonly updatesJournals: boolean
}

/**
 * The line that sets `tracksFirstWrites`. An older release, which does not track first writes,
 * drops it when it rewrites the file.
 */
export const trackingLine = 'tracks-first-writes'

/** An older release drops this line too, which invalidates the journals (header-journal.ts). */
export const journalsLine = 'updates-header-journals'

export const toInventoryKey = ({ topicId, topicName, partition }: InventoryLogId): string =>
  `${topicId ?? '?'} ${partition} ${topicName}`

export const headerLine = ({ brokerEpoch, isClosed }: InventoryHeader): string =>
  `${isClosed ? 'closed' : 'open'} ${brokerEpoch}`
const lossText = (loss: RecordedDataLoss | undefined): string =>
  loss === undefined ? '' : ` ${loss.isUnsyncedTailLoss ? 'unsynced' : 'lost'} ${loss.fromOffset}`
export const logLine = (log: InventoryEntry): string =>
  `log ${toInventoryKey(log)} ${log.startOffset} ${log.endOffset}${lossText(log.loss)}`
export const removalLine = (log: InventoryLogId): string => `gone ${toInventoryKey(log)}`

const checksumLine = (body: string): string => `= ${crc32c(encodeText(body))}`

export function formatBlock(lines: readonly string[]): Uint8Array {
  const body = lines.join('\n')
  return encodeText(`${body}\n${checksumLine(body)}\n`)
}

/** Parses the blocks up to the first corrupt one. */
export function parseInventory(bytes: Uint8Array): InventoryContent {
  const logs = new Map<string, InventoryEntry>()
  let header: InventoryHeader | null = null
  let tracksFirstWrites = false
  let updatesJournals = false
  let block: string[] = []
  for (const line of decodeText(bytes).trimEnd().split('\n')) {
    if (!line.startsWith('= ')) {
      block.push(line)
      continue
    }
    if (line !== checksumLine(block.join('\n')))
      return { header: null, logs, tracksFirstWrites, updatesJournals }
    for (const each of block) header = applyLine(each, logs) ?? header
    tracksFirstWrites ||= block.includes(trackingLine)
    updatesJournals ||= block.includes(journalsLine)
    block = []
  }
  return { header: block.length === 0 ? header : null, logs, tracksFirstWrites, updatesJournals }
}

/**
 * Applies one line to `logs`. Returns the header if it is a header line. Unknown line types are
 * skipped.
 */
function applyLine(line: string, logs: Map<string, InventoryEntry>): InventoryHeader | null {
  const [kind, first = '', partition, topicName = '', start, end, lossKind, from] = line.split(' ')
  if (kind === 'open' || kind === 'closed')
    return { brokerEpoch: Number(first), isClosed: kind === 'closed' }
  const name = { topicId: first === '?' ? null : first, topicName, partition: Number(partition) }
  if (kind === 'gone') logs.delete(toInventoryKey(name))
  if (kind !== 'log') return null
  const log = { ...name, startOffset: Number(start), endOffset: Number(end) }
  const loss = { fromOffset: Number(from), isUnsyncedTailLoss: lossKind === 'unsynced' }
  logs.set(toInventoryKey(name), lossKind === undefined ? log : { ...log, loss })
  return null
}

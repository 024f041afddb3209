/** Formats the items of a dump as human-readable lines. */
import { formatCount } from '@trimaran/common/tool'
import { printable, printableJson } from '@trimaran/common/printable'
import { dim, red } from '@trimaran/terminal/output'
import type {
  BatchItem,
  DumpItem,
  MetadataItem,
  PartitionItem,
  ProducerItem,
  RecordItem,
} from './dump-items.ts'

/** Columns have fixed widths, because lines are streamed while the file is read. */
const widths = { position: 11, offsets: 22, records: 8, size: 10 }

const columnHeader = dim(
  `${'byte'.padStart(widths.position)}  ${'offsets'.padEnd(widths.offsets)}${'records'.padStart(widths.records)}${'bytes'.padStart(widths.size)}  newest record`,
)

export function itemLine(item: DumpItem): string {
  switch (item.kind) {
    case 'file':
      return `${item.path}  ${item.sizeBytes.toLocaleString('en-US')} bytes${/\.log\b/.test(item.path) ? `\n${columnHeader}` : ''}`
    case 'batch':
      return batchLine(item)
    case 'record':
      return recordLine(item)
    case 'indexEntry':
      return `  offset ${item.offset} at byte ${item.position}`
    case 'timeEntry':
      return `  ${timeText(item.timestampMs)}  up to offset ${item.offset}`
    case 'abortedTransaction':
      return `  producer ${item.producerId} aborted offsets ${item.firstOffset} to ${item.lastOffset}; last stable offset ${item.lastStableOffset}`
    case 'producer':
      return producerLine(item)
    case 'checkpoint':
      return `  ${item.topic}-${item.partition}  offset ${item.offset}`
    case 'leaderEpoch':
      return `  epoch ${item.epoch} from offset ${item.startOffset}`
    case 'topicId':
      return `  topic id ${item.topicId}`
    case 'partition':
      return partitionLine(item)
    case 'metadata':
      return metadataLine(item)
    case 'problem': {
      const location = item.position === null ? item.path : `${item.path} at byte ${item.position}`
      return `${red('corrupt:')} ${location}: ${item.problem}`
    }
  }
}

function batchLine(batch: BatchItem): string {
  const { baseOffset, lastOffset, producerId, producerEpoch, baseSequence } = batch
  const offsets = baseOffset === lastOffset ? `${baseOffset}` : `${baseOffset} to ${lastOffset}`
  const notes = [
    `epoch ${batch.leaderEpoch}`,
    ...(batch.compression === 'none' ? [] : [batch.compression]),
    ...(producerId < 0 ? [] : [`producer ${producerId}/${producerEpoch}`]),
    ...(baseSequence < 0 ? [] : [`sequence ${baseSequence}`]),
    ...(batch.isTransactional ? ['transactional'] : []),
    ...(batch.isControl ? ['control'] : []),
    ...(batch.deleteHorizonMs === null
      ? []
      : [`tombstones until ${timeText(batch.deleteHorizonMs)}`]),
  ]
  return (
    `${String(batch.position).padStart(widths.position)}  ${offsets.padEnd(widths.offsets)}` +
    `${String(batch.recordCount).padStart(widths.records)}${String(batch.sizeBytes).padStart(widths.size)}` +
    `  ${timeText(batch.maxTimestampMs)}  ${notes.join(', ')}`
  )
}

function recordLine(record: RecordItem): string {
  const parts: string[] = []
  if (record.offset !== undefined) parts.push(String(record.offset), timeText(record.timestampMs!))
  if (record.control !== undefined) parts.push(printable(record.control))
  else if (record.value === undefined) {
    parts.push(`key ${bytesText(record.keyBytes!)}`, `value ${bytesText(record.valueBytes!)}`)
  } else parts.push(`${visible(record.key!)} = ${visible(record.value)}`)
  if (record.headers !== undefined && record.headers.length > 0) {
    const headers = record.headers.map(({ key, value }) => `${visible(key)}: ${visible(value)}`)
    parts.push(`{${headers.join(', ')}}`)
  }
  return `${' '.repeat(widths.position)}  ${parts.join('  ')}`
}

const bytesText = (count: number): string => (count < 0 ? 'null' : `${count} bytes`)

const visible = (text: string | null): string => (text === null ? dim('null') : printable(text))

/** Adjacent records often have the same timestamp, and formatting it is most of a line's cost. */
let lastTime = { timestampMs: NaN, text: '' }

function timeText(timestampMs: number): string {
  if (timestampMs !== lastTime.timestampMs)
    lastTime = { timestampMs, text: formatTime(timestampMs) }
  return lastTime.text
}

/** Some clients write timestamps outside the range of `Date`. */
function formatTime(timestampMs: number): string {
  if (timestampMs < 0) return 'no timestamp'
  const date = new Date(timestampMs)
  return Number.isNaN(date.getTime()) ? String(timestampMs) : date.toISOString()
}

function producerLine(producer: ProducerItem): string {
  const { producerId, producerEpoch, lastSequence, lastOffset, transactionFirstOffset } = producer
  const open =
    transactionFirstOffset === null
      ? ''
      : `, with a transaction open since offset ${transactionFirstOffset}`
  return `  producer ${producerId}/${producerEpoch}: sequence ${lastSequence} at offset ${lastOffset}, ${timeText(producer.lastTimestampMs)}${open}`
}

function partitionLine(partition: PartitionItem): string {
  const { firstOffset, endOffset, segmentCount, batchCount, recordCount, sizeBytes } = partition
  const offsets = firstOffset === null ? 'empty' : `offsets ${firstOffset} to ${endOffset! - 1}`
  const { problemCount } = partition
  const status = problemCount === 0 ? 'good' : red(formatCount(problemCount, 'corrupt location'))
  return `${partition.directory}  ${offsets}, ${formatCount(recordCount, 'record')} in ${formatCount(batchCount, 'batch', 'batches')}, ${formatCount(segmentCount, 'segment')}, ${formatCount(sizeBytes, 'byte')}: ${status}`
}

function metadataLine({ offset, epoch, record }: MetadataItem): string {
  const { kind, ...rest } = record
  const location = offset === null ? 'snapshot' : String(offset)
  const content = Object.keys(rest).length === 0 ? '' : ` ${printableJson(JSON.stringify(rest))}`
  return `${location.padStart(widths.position)}  epoch ${epoch}  ${kind}${content}`
}

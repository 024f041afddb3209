/** Prints `.txnindex` and `.snapshot` files in the format of `kafka-dump-log.sh`. */
import { abortedEntryBytes } from '@trimaran/log/formats'
import { crc32c } from '@trimaran/protocol'
import { ReadOnlyFile } from './read-only-file.ts'
import { formatOptionalLong } from './script-log.ts'
import type { TextOutput } from './text-output.ts'

export async function dumpAbortedAsKafka(path: string, output: TextOutput): Promise<void> {
  const file = new ReadOnlyFile(path)
  try {
    for (
      let position = 0;
      position + abortedEntryBytes <= file.sizeBytes;
      position += abortedEntryBytes
    ) {
      const entry = file.view(position, abortedEntryBytes)
      output.line(
        `version: 0 producerId: ${entry.readBigInt64BE(2)} firstOffset: ${entry.readBigInt64BE(10)}` +
          ` lastOffset: ${entry.readBigInt64BE(18)} lastStableOffset: ${entry.readBigInt64BE(26)}`,
      )
      if (output.isFull) await output.flush()
    }
  } finally {
    file.close()
  }
}

const producerEntriesAt = 10
const producerEntryBytes = 46
/** The start of the bytes that the CRC covers. The entry count is the first of them. */
const crcStart = 6

/**
 * Prints the producers in a `.snapshot` file. Corruption is reported to `errors` without failing
 * the tool.
 */
export async function dumpProducersAsKafka(
  path: string,
  output: TextOutput,
  errors: TextOutput,
): Promise<void> {
  const file = new ReadOnlyFile(path)
  try {
    const bytes = file.view(0, file.sizeBytes)
    const problem = snapshotProblem(bytes)
    if (problem !== null) return errors.line(problem)
    for (let left = bytes.readInt32BE(crcStart), position = producerEntriesAt; left > 0; left--) {
      output.line(producerLine(bytes.subarray(position, position + producerEntryBytes)))
      if (output.isFull) await output.flush()
      position += producerEntryBytes
    }
  } finally {
    file.close()
  }
}

function snapshotProblem(bytes: Buffer): string | null {
  const invalid = 'Snapshot failed schema validation:'
  if (bytes.length < producerEntriesAt) return `${invalid} the file has ${bytes.length} bytes`
  const version = bytes.readInt16BE(0)
  if (version !== 1) return `${invalid} Snapshot contained an unknown file version ${version}`
  const stored = bytes.readUInt32BE(2)
  const computed = crc32c(bytes, crcStart, bytes.length)
  if (stored !== computed) {
    return `Snapshot is corrupt (CRC is no longer valid). Stored crc: ${stored}. Computed crc: ${computed}`
  }
  const endAt = producerEntriesAt + bytes.readInt32BE(crcStart) * producerEntryBytes
  return endAt > bytes.length ? `${invalid} the file ends within its entries` : null
}

function producerLine(entry: Buffer): string {
  const lastSequence = entry.readInt32BE(10)
  const lastOffset = entry.readBigInt64BE(14)
  const offsetDelta = entry.readInt32BE(22)
  const lastTimestamp = entry.readBigInt64BE(26)
  const transactionStart = entry.readBigInt64BE(38)
  const producer =
    `producerId: ${entry.readBigInt64BE(0)} producerEpoch: ${entry.readInt16BE(8)}` +
    ` coordinatorEpoch: ${entry.readInt32BE(34)}` +
    ` currentTxnFirstOffset: ${formatOptionalLong(transactionStart < 0n ? null : transactionStart)}` +
    ` lastTimestamp: ${lastTimestamp}`
  if (lastOffset < 0n) return producer
  const difference = lastSequence - offsetDelta
  const firstSequence = difference < 0 ? difference + 2 ** 31 : difference
  return (
    `${producer} firstSequence: ${firstSequence} lastSequence: ${lastSequence}` +
    ` lastOffset: ${lastOffset} offsetDelta: ${offsetDelta} timestamp: ${lastTimestamp}`
  )
}

// Writes the directory of a stopped Kafka node. Its arguments are the path and the number of
// records. This is JavaScript because the helpers that it uses are not type-checked.
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { encodeBatch } from '@trimaran/protocol'
import * as kafka from '@trimaran/test-support/kafka-import/kafka-node'
import { lineFormats } from './orders.ts'

/** This many records fill a batch of the Java producer's default size. */
const recordsPerBatch = 150

const [directory, countText] = process.argv.slice(2)
const count = Number(countText)

kafka.formatDirectory(directory)
const values = [kafka.broker(1), ...kafka.topic('orders')]
kafka.writeMetadataLog(directory, [{ epoch: 1, values }])
kafka.writePartition(directory, 'orders', [])
for (let baseOffset = 0; baseOffset < count; baseOffset += recordsPerBatch) {
  const length = Math.min(recordsPerBatch, count - baseOffset)
  const records = Array.from({ length }, (_, at) => ({
    value: Buffer.from(lineFormats.values(baseOffset + at)),
    timestampMs: Date.now(),
  }))
  const batch = encodeBatch({ baseOffset, partitionLeaderEpoch: 0, records })
  appendFileSync(join(directory, 'orders-0', kafka.firstSegment), batch)
}

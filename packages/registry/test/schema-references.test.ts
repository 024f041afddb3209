/** The broker finds schema IDs with its own scanner, which these tests compare with the decoder. */
import { encodeBatch } from '@trimaran/protocol'
import {
  checkAndScanBatches,
  referencesPerBatchMax,
  referencesPerRequestMax,
} from '@trimaran/protocol/schema-references'
import { parseFrame, writeFrame } from '@trimaran/schema/wire-format'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'

const rules = {
  apiVersion: 13,
  maxMessageBytes: 1 << 20,
  compactedTopic: false,
  timestampType: 'logAppendTime',
  inspectCompressed: false,
  codec: null,
  subjectStrategies: { key: 'TopicNameStrategy', value: 'TopicNameStrategy' },
}

function scan(records, compression = 'none', referencesLeft = referencesPerRequestMax) {
  const timed = records.map(each => ({ key: null, ...each, timestampMs: 1 }))
  const bytes = [encodeBatch({ records: timed, compression })]
  return checkAndScanBatches.run({ data: { rules: [rules], referencesLeft }, bytes }).data
}

// Few distinct bytes make valid, repeated and truncated IDs likely.
const field = fc.option(
  fc
    .array(fc.constantFrom(0, 0, 0, 1, 1, 255), { maxLength: 20, size: 'max' })
    .map(bytes => Buffer.from(bytes)),
)
const headerName = fc.constantFrom('__key_schema_id', '__value_schema_id', '__value_schema_ix')
const headers = fc.array(fc.record({ key: headerName, value: field }), { maxLength: 3 })
const records = fc.array(fc.record({ key: field, value: field, headers }), { minLength: 1 })

function expectedId(record, part) {
  const frame = parseFrame(record, part)
  const header = record.headers.findLast(({ key }) => key === `__${part}_schema_id`)?.value
  // The decoder falls back to the prefix if the header is malformed, but validation does not.
  return frame === null || (header && frame.indexes === null) ? null : frame.name.name
}

test('the scanner finds the ID that the decoder would use, and skips tombstones', async () => {
  const property = fc.property(records, fc.constantFrom('none', 'gzip'), (batch, compression) => {
    const expected = batch.flatMap((record, index) =>
      ['key', 'value']
        .filter(part => record[part] !== null && record.value !== null)
        .map(part => `${index} ${part} ${expectedId(record, part)}`),
    )
    const { references } = scan(batch, compression).scans[0]
    const found = references.flatMap(({ part, id, batchIndexes }) =>
      batchIndexes.map(index => `${index} ${part} ${id}`),
    )
    expect(found.toSorted()).toEqual(expected.toSorted())
    expect(new Set(references.map(({ part, id }) => part + id)).size).toBe(references.length)
  })
  await fc.assert(property, { seed: 113, numRuns: 500 })
})

test.each([[[]], [[0, 0, 0]], [[0, 0, 0, 0, 0]], [[1, 2, 3]], [[2, 0, 0, 0, 7]]])(
  'the malformed header %j hides a valid prefix from the scanner, but not from the decoder',
  bytes => {
    const header = { key: '__value_schema_id', value: Buffer.from(bytes) }
    const record = { key: null, value: writeFrame(7, Buffer.of()), headers: [header] }
    expect(parseFrame(record, 'value').name).toEqual({ by: 'id', name: '7' })
    expect(scan([record]).scans[0].references).toMatchObject([{ id: null }])
  },
)

test.each([
  [referencesPerBatchMax, referencesPerRequestMax, null, referencesPerBatchMax],
  [50_000, referencesPerRequestMax, 'batch', referencesPerBatchMax],
  [11, 10, 'request', 10],
])('a scan of %i distinct IDs with a budget of %i exceeds %s', (length, budget, limit, kept) => {
  const batch = Array.from({ length }, (_, at) => ({ value: writeFrame(at + 1, Buffer.of()) }))
  const [{ exceededLimit, references }] = scan(batch, 'none', budget).scans
  expect([exceededLimit, references.length]).toEqual([limit, kept])
})

test('a batch that decompresses beyond the limit is rejected before it is scanned', () => {
  const { results, scans } = scan([{ value: Buffer.alloc(33 << 20) }], 'zstd')
  expect([results[0].errorCode, scans[0].references]).toEqual([10, []])
})

import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { walkBatches } from '../src/batch-walk.ts'
import { ReadOnlyFile } from '../src/read-only-file.ts'
import { testdata } from './support/apache-dumps.ts'

const segment = readFileSync(join(testdata, 'dump/orders-0', `${'0'.repeat(20)}.log`))
const firstBatchBytes = 193
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-batch-walk-'))
afterAll(() => rmSync(scratch, { recursive: true }))

function walkPartialSegment(sizeBytes, isAppendedTo) {
  const path = join(scratch, 'active.log')
  writeFileSync(path, segment.subarray(0, sizeBytes))
  const file = new ReadOnlyFile(path)
  if (isAppendedTo) appendFileSync(path, segment.subarray(sizeBytes))
  const kinds = [...walkBatches(file, 0)].map(({ kind }) => kind)
  file.close()
  return kinds
}

test.each([
  ['header', firstBatchBytes + 10],
  ['body', firstBatchBytes + 100],
])('a partial batch %s is corruption only if the file is not growing', (_part, sizeBytes) => {
  expect(walkPartialSegment(sizeBytes, true)).toEqual(['batch'])
  expect(walkPartialSegment(sizeBytes, false)).toEqual(['batch', 'corrupt'])
})

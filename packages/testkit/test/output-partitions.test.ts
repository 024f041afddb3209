import { expect, test } from 'vitest'
import { encodeRecord, toStored } from '../src/cluster/records/record.ts'
import { checkJavaPartitioning } from '../src/checker/spec/output-partitions.ts'

const check = (key: string | null, partition: number) => () => {
  const record = toStored({ partition, offset: 0, timestamp: 0, bytes: encodeRecord({ key }) })
  checkJavaPartitioning('out', [record], 10)
}

test('partitioner: java accepts only the murmur2 partition', () => {
  // The murmur2 hash of abc is 479470107.
  expect(check('abc', 7)).not.toThrow()
  expect(check('abc', 8)).toThrow("'abc' is in out-8, but the Java client writes it to out-7")
  expect(check(null, 0)).toThrow('no record in out has a key')
})

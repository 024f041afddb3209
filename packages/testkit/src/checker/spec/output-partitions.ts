import { partitionForKey } from '@trimaran/client'
import { assertionError } from '../fault-report.ts'
import type { StoredRecord } from '../../cluster/records/record.ts'
import { formatValue } from '../../support/warnings.ts'

/** Producers with different partitioners split a key's records, which breaks order and joins. */
export function checkJavaPartitioning(
  topic: string,
  records: readonly StoredRecord[],
  count: number,
): void {
  for (const { bytes, key, partition } of records) {
    const expected = bytes.key === null ? partition : partitionForKey(bytes.key, count)
    if (partition !== expected)
      throw assertionError(
        `The key ${formatValue(key)} is in ${topic}-${partition}, but the Java client writes it to ${topic}-${expected}. Use a murmur2 partitioner, such as partitioner=murmur2_random in librdkafka or Murmur2Balancer in kafka-go.`,
      )
  }
  if (records.every(({ key }) => key === null))
    throw assertionError(`The spec sets partitioner, but no record in ${topic} has a key.`)
}

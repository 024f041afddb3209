import { randomUUID } from 'node:crypto'
import { type ClusterClient, partitionForKey, TransactionalProducer } from '@trimaran/client'
import type { EncodedRecord } from '../records/record.ts'

/** Writes the records in a transaction and aborts it. Resolves with their positions. */
export async function writeAborted(
  client: ClusterClient,
  { topic, partitionCount }: { readonly topic: string; readonly partitionCount: number },
  records: readonly EncodedRecord[],
): Promise<Map<unknown, { readonly partition: number; readonly offset: number }>> {
  // Concurrent calls must not fence each other.
  const transactionalId = `trimaran-testkit-${randomUUID()}`
  const producer = await TransactionalProducer.open(client, { transactionalId })
  const positions = new Map<unknown, { partition: number; offset: number }>()
  try {
    for (const record of records) {
      const partition =
        record.partition ?? (record.key === null ? 0 : partitionForKey(record.key, partitionCount))
      positions.set(record, { partition, offset: await producer.send(topic, partition, [record]) })
    }
  } catch (error) {
    // A producer cannot abort after a failed send, but its successor does.
    await TransactionalProducer.open(client, { transactionalId })
    throw error
  }
  await producer.abort()
  return positions
}

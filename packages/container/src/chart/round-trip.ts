/** `helm test`: produces a record to every broker with acks=all and consumes it again. */
import { randomUUID } from 'node:crypto'
import { requireSuccess } from '@trimaran/admin/client'
import { createTopics } from '@trimaran/admin/topics'
import { PartitionReader, Producer, type ClusterClient } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { CliError, formatCount } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'

const timeoutMs = 30_000

export async function roundTrip(client: ClusterClient, replicas: number): Promise<void> {
  const serving = new Set((await client.metadata([])).brokers.map(({ nodeId }) => nodeId))
  const ids = Array.from({ length: replicas }, (_, id) => id)
  const missing = ids.filter(id => !serving.has(id))
  if (missing.length > 0)
    throw new CliError(`These brokers are not available: ${missing.join(', ')}. See: trimaran why`)
  const topic = `helm-test-${randomUUID()}`
  // Broker N leads partition N.
  const assignments = ids.map(id => ({
    partitionIndex: id,
    brokerIds: ids.slice(0, 3).map(step => (id + step) % replicas),
  }))
  for (const each of await createTopics(client, [{ name: topic, assignments }]))
    requireSuccess(each)
  try {
    await write(client, topic, ids)
    await read(client, topic, ids)
  } finally {
    await deleteTopics(client, [topic])
  }
  printLine(`${formatCount(replicas, 'broker')} stored and served a record.`)
}

async function write(client: ClusterClient, topic: string, partitions: readonly number[]) {
  const failures: string[] = []
  const producer = new Producer(client, {
    topic,
    acks: -1,
    deliveryTimeoutMs: timeoutMs,
    onDelivery({ partition, error }) {
      if (error !== null) failures.push(`Producing to broker ${partition} failed: ${error}`)
    },
  })
  await producer.open()
  for (const partition of partitions)
    await producer.send({ key: null, value: Buffer.from(topic) }, partition)
  await producer.flush()
  if (failures.length > 0) throw new CliError(failures.join('\n'))
}

async function read(client: ClusterClient, topic: string, partitions: readonly number[]) {
  const reader = new PartitionReader(client, { readCommitted: false })
  reader.assign(
    partitions.map(partition => ({ topic, partition, nextOffset: 0, highWatermark: -1 })),
  )
  const unread = new Set(partitions)
  for (const deadlineMs = performance.now() + timeoutMs; unread.size > 0;) {
    if (performance.now() > deadlineMs)
      throw new CliError(
        `Timed out consuming the test record from these brokers: ${[...unread].join(', ')}.`,
      )
    for (const { partition, value } of await reader.poll())
      if (Buffer.from(value ?? []).toString() === topic) unread.delete(partition)
  }
}

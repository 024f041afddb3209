/** Stores the input as in a log that retention and transactions have shaped. */
import { type ClusterClient, TransactionalProducer } from '@trimaran/client'
import type { Facts } from '../plan/fault.ts'
import { testkitClientId } from '../../cluster/client-id.ts'
import { type EncodedRecord, encodeRecord } from '../../cluster/records/record.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { advanceLogStart, type Target, withClient } from './input-admin.ts'
import {
  canRepartition,
  inFirstPartition,
  type InputPlan,
  type InputScenario,
  isCompacted,
  sizeOf,
} from './input-scenario.ts'
import { partitionCountOf, type PlacedRecord } from '../spec/partitioning.ts'
import type { Spec } from '../spec/spec-types.ts'
import { findStream, split, stepped } from './stream.ts'

const transactionCount = 3
/** The default `batch.size` of the Java client. */
const batchBytes = 16_384
/** Exceeds the default commit interval and the fetch wait of kafkajs, both 5 s. */
const openMs = 6000
/** The highest that brokers allow by default, because the application's startup counts too. */
const transactionTimeoutMs = 900_000

function* toBatches(records: readonly PlacedRecord[], nowMs: number): Generator<EncodedRecord[]> {
  const batch: EncodedRecord[] = []
  let bytes = 0
  for (const record of records) {
    const size = sizeOf(record)
    if (batch.length > 0 && bytes + size > batchBytes) {
      yield batch.splice(0)
      bytes = 0
    }
    batch.push(encodeRecord({ timestamp: nowMs, ...record }))
    bytes += size
  }
  if (batch.length > 0) yield batch
}

async function writeInTransactions(
  client: ClusterClient,
  { cluster, topic }: Target,
  records: readonly PlacedRecord[],
): Promise<void> {
  const producer = await TransactionalProducer.open(client, { transactionalId: testkitClientId })
  const partitions = Map.groupBy(records, ({ partition }) => partition)
  for (let at = 0; at < transactionCount; at++) {
    for (const [partition, all] of partitions) {
      const size = Math.ceil(all.length / transactionCount)
      for (const batch of toBatches(all.slice(at * size, (at + 1) * size), cluster.clock.nowMs()))
        await producer.send(topic, partition, batch)
    }
    await producer.commit()
  }
  // A commit returns before its markers are written, but the next producer waits for them.
  await TransactionalProducer.open(client, { transactionalId: testkitClientId })
}

async function writeWithGaps(
  spec: Spec,
  cluster: TestCluster,
  topic: string,
  records: readonly PlacedRecord[],
): Promise<void> {
  // If partition 1 gets no input, all its records have expired. Others have never had any.
  const used = new Set([1 % partitionCountOf(spec, topic), ...records.map(each => each.partition)])
  // An earlier input of the spec may have written to the same topic.
  if (!isCompacted(spec, topic) && (await cluster.records(topic)).length === 0)
    await advanceLogStart({ cluster, topic }, [...used])
  await withClient(cluster, client => writeInTransactions(client, { cluster, topic }, records))
}

/** Only with read_committed does a consumer have to wait below the high watermark. */
function planOpenTransaction(spec: Spec, facts: Facts): InputScenario[] {
  const stream = findStream(spec, facts)
  if (typeof stream === 'string' || !facts.readsCommitted) return []
  const [first, rest] = split(stream)
  const partitions = Map.groupBy(
    rest.map(({ record }) => record),
    ({ partition }) => partition,
  )
  const scenario = stepped('an upstream transaction stays open, then commits', stream, run =>
    withClient(run.cluster, async client => {
      await run.write(first)
      const producer = await TransactionalProducer.open(client, {
        transactionalId: testkitClientId,
        transactionTimeoutMs,
      })
      for (const [partition, records] of partitions)
        for (const batch of toBatches(records, run.cluster.clock.nowMs()))
          await producer.send(run.topic, partition, batch)
      await run.start()
      await run.note('the rest of the input is in an open transaction')
      await run.sleep(openMs)
      await run.note('the transaction commits')
      await producer.commit()
    }),
  )
  return [scenario]
}

export function planOffsetGaps(spec: Spec, facts: Facts): InputPlan {
  const hasPartitions = spec.inputs.some(
    each => 'topic' in each && partitionCountOf(spec, each.topic) > 1,
  )
  const plan: InputScenario[] = [
    {
      label: 'gaps before, within and after the input',
      write: (cluster, topic, records) => writeWithGaps(spec, cluster, topic, records),
    },
    {
      label: 'all partitions but one are empty',
      write: (cluster, topic, records) =>
        writeWithGaps(spec, cluster, topic, inFirstPartition(records)),
    },
  ]
  return [
    ...plan.slice(0, hasPartitions && canRepartition(spec) ? 2 : 1),
    ...planOpenTransaction(spec, facts),
  ]
}

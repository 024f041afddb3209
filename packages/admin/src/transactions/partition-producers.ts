/**
 * Transactions as seen by partitions. One that is open on a partition but unknown to every
 * coordinator is hanging (KIP-664).
 */
import { ConnectionError, RetriableError } from '@trimaran/client'
import type { AssignedPartition, ClusterClient } from '@trimaran/client'
import type { ProducerIdAndEpoch } from '@trimaran/client/coordinator-link'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError } from '@trimaran/common/tool'
import { apis, type IncomingResponseOf } from '@trimaran/protocol'
import { retryUnlessSuccess } from '../client.ts'
import { comparePartitions, groupByTopic, partitionsOfTopics } from '../partitions.ts'
import { findTransaction, listTransactions, requireVersion } from './transactions.ts'

/**
 * The partition and producer to write an abort marker for. The leader accepts the marker only with
 * these epochs.
 */
export interface MarkerTarget extends AssignedPartition, ProducerIdAndEpoch {
  /** The epoch in the producer's last marker, or −1 if it has none. */
  readonly coordinatorEpoch: number
}

export interface PartitionProducer extends MarkerTarget {
  readonly lastSequence: number
  readonly lastTimestampMs: number
  /** The first offset of the producer's open transaction, or null if it has none. */
  readonly startOffset: number | null
}

export interface OpenTransaction extends PartitionProducer {
  /** The transactional id whose coordinator will end the transaction. Null if it is hanging. */
  readonly transactionalId: string | null
}

/** Filters for the partitions whose producers are described. */
export interface PartitionFilter {
  readonly topic?: string | undefined
  readonly partition?: number | undefined
  /** Queries the replicas on this broker instead of the leaders. */
  readonly brokerId?: number | undefined
}

/** Groups the partitions in scope by the broker to query. */
async function partitionsByBroker(
  client: ClusterClient,
  { topic, partition, brokerId }: PartitionFilter,
): Promise<Map<number, AssignedPartition[]>> {
  const topics =
    topic === undefined ? (await client.metadata(null)).topics : [await client.topic(topic)]
  const { length } = partitionsOfTopics(topics)
  if (partition !== undefined && (partition < 0 || partition >= length))
    throw new CliError(`${topic} has partitions 0 to ${length - 1}, not ${partition}.`)
  const selected = topics
    .flatMap(({ name, partitions }) =>
      partitions.map(each => ({ ...each, topic: name ?? '', partition: each.partitionIndex })),
    )
    .filter(each => partition === undefined || each.partition === partition)
    .filter(each => brokerId === undefined || each.replicaNodes.includes(brokerId))
  if (partition !== undefined && selected.length === 0)
    throw new CliError(`Broker ${brokerId} has no replica of ${topic}-${partition}.`)
  const groups = Map.groupBy(selected, ({ leaderId }) => brokerId ?? leaderId)
  const leaderless = groups.get(-1)?.[0]
  if (leaderless !== undefined)
    throw new ConnectionError(`${toPartitionName(leaderless)} has no leader.`)
  return groups
}

export function describeProducers(
  client: ClusterClient,
  filter: PartitionFilter,
): Promise<PartitionProducer[]> {
  return client.retry(async () => {
    const found: PartitionProducer[] = []
    for (const [brokerId, selected] of await partitionsByBroker(client, filter)) {
      const broker = await client.broker(brokerId)
      requireVersion(broker, apis.describeProducers)
      const response = await broker.request(apis.describeProducers, {
        topics: toRequestTopics(selected),
      })
      const outcomes = response.topics.flatMap(({ name, partitions }) =>
        partitions.map(each => ({ ...each, topic: name })),
      )
      for (const { topic, partitionIndex: partition, activeProducers, ...status } of outcomes) {
        retryUnlessSuccess({ ...status, topic })
        for (const each of activeProducers) found.push(toPartitionProducer(topic, partition, each))
      }
    }
    return found.sort((a, b) => comparePartitions(a, b) || a.producerId - b.producerId)
  })
}

type ActiveProducer = IncomingResponseOf<
  typeof apis.describeProducers
>['topics'][number]['partitions'][number]['activeProducers'][number]

export function toPartitionProducer(
  topic: string,
  partition: number,
  reported: ActiveProducer,
): PartitionProducer {
  const { lastTimestamp, currentTxnStartOffset: start, ...producer } = reported
  const startOffset = start < 0 ? null : start
  return { topic, partition, ...producer, lastTimestampMs: lastTimestamp, startOffset }
}

const toRequestTopics = (selected: readonly AssignedPartition[]) =>
  groupByTopic(selected, ({ partition }) => partition).map(({ name, partitions }) => ({
    name,
    partitionIndexes: partitions,
  }))

/**
 * Finds the open transactions on partitions, with their transactional ids. Partitions are queried
 * both before and after the coordinators, so that a transaction that starts or ends in between is
 * not mistaken for a hanging one.
 */
export async function openTransactions(
  client: ClusterClient,
  filter: PartitionFilter,
): Promise<OpenTransaction[]> {
  const open = (await describeProducers(client, filter)).filter(each => each.startOffset !== null)
  if (open.length === 0) return []
  const ids = await fetchTransactionalIds(client, [...new Set(open.map(each => each.producerId))])
  const starts = new Map(
    (await describeProducers(client, filter)).map(each => [
      producerPartitionKey(each),
      each.startOffset,
    ]),
  )
  return open
    .filter(each => starts.get(producerPartitionKey(each)) === each.startOffset)
    .map(each => ({ ...each, transactionalId: ids.get(producerPartitionKey(each)) ?? null }))
}

export const isHanging = ({ transactionalId }: OpenTransaction): boolean => transactionalId === null

export const producerPartitionKey = (
  entry: AssignedPartition & { readonly producerId: number },
): string => `${entry.producerId} ${toPartitionName(entry)}`

/** Returns the transactional id of each producer and partition with a pending marker. */
async function fetchTransactionalIds(
  client: ClusterClient,
  producerIdFilters: readonly number[],
): Promise<ReadonlyMap<string, string>> {
  const listed = await client.retry(async () => {
    const { transactions, isComplete } = await listTransactions(client, { producerIdFilters })
    if (isComplete) return transactions
    const message =
      'A transaction coordinator is unavailable, so live transactions cannot be distinguished from hanging ones. Start its broker first.'
    throw new RetriableError(message, true)
  })
  const ids = new Map<string, string>()
  for (const { transactionalId, producerId } of listed) {
    const described = await findTransaction(client, transactionalId)
    for (const partition of described?.partitions ?? [])
      ids.set(producerPartitionKey({ ...partition, producerId }), transactionalId)
  }
  return ids
}

/**
 * Writes an abort marker through the leader, bypassing the coordinator. On a live transaction, this
 * breaks atomicity.
 */
export function writeAbortMarker(client: ClusterClient, target: MarkerTarget): Promise<void> {
  const marker = {
    producerId: target.producerId,
    producerEpoch: target.producerEpoch,
    coordinatorEpoch: Math.max(0, target.coordinatorEpoch),
    transactionResult: false,
    topics: toRequestTopics([target]),
  }
  return client.retry(async () => {
    const [leaderId = -1] = (await partitionsByBroker(client, target)).keys()
    const leader = await client.broker(leaderId)
    requireVersion(leader, apis.writeTxnMarkers, 1)
    const { markers } = await leader.request(apis.writeTxnMarkers, { markers: [marker] })
    const outcome = markers[0]?.topics[0]?.partitions[0]
    if (outcome === undefined)
      throw new CliError(`The leader's response has no result for ${toPartitionName(target)}.`)
    retryUnlessSuccess(outcome)
  })
}

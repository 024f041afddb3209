/**
 * Lists transactions without waiting for unresponsive nodes, and without FindCoordinator, which can
 * create a topic. A `RequestRound` sends the requests of one snapshot, and skips nodes that do not
 * respond.
 */
import type { Metadata } from '@trimaran/client'
import { toPartitionName, partitionName } from '@trimaran/client/partition-name'
import { apis, errorCodes } from '@trimaran/protocol'
import { splitIntoChunks, type RequestRound } from '../request-round.ts'
import {
  producerPartitionKey,
  toPartitionProducer,
  type PartitionProducer,
} from './partition-producers.ts'
import {
  queryLeaders,
  partitionsWithLeaders,
  fetchOffsetBounds,
  type PartitionWithLeader,
} from '../leader-queries.ts'
import { comparePartitions, groupByTopic } from '../partitions.ts'
import {
  toDescribedTransaction,
  hasAllCoordinators,
  openTransactionStates,
  requestTransactions,
  transactionStateTopic,
  type DescribedTransaction,
  type ListedTransaction,
} from './transactions.ts'

export interface TransactionsSnapshot {
  readonly listed: readonly ListedTransaction[]
  readonly open: readonly DescribedTransaction[]
  /** False if a coordinator did not respond, so that its transactional ids are missing. */
  readonly isComplete: boolean
}

const idsPerRequest = 500

export async function describeAllTransactions(round: RequestRound): Promise<TransactionsSnapshot> {
  const metadata = await round.metadata([transactionStateTopic])
  const snapshots = await Promise.all(
    metadata.brokers.map(({ nodeId }) => coordinatorTransactions(round, nodeId)),
  )
  return {
    listed: snapshots.flatMap(each => each.listed),
    open: snapshots.flatMap(each => each.open),
    isComplete: hasAllCoordinators(metadata) && snapshots.every(each => each.isComplete),
  }
}

async function coordinatorTransactions(
  round: RequestRound,
  coordinator: number,
): Promise<TransactionsSnapshot> {
  const response = await round.request(coordinator, async node =>
    node.versionOf(apis.listTransactions) === null ? null : requestTransactions(node, coordinator),
  )
  if (response?.errorCode !== errorCodes.NONE) return { listed: [], open: [], isComplete: false }
  const listed = response.transactions
  const openIds = listed.flatMap(each =>
    openTransactionStates.includes(each.state) ? each.transactionalId : [],
  )
  const open: DescribedTransaction[] = []
  let describedCount = 0
  for (const transactionalIds of splitIntoChunks(openIds, idsPerRequest)) {
    const described = await round.request(coordinator, node =>
      node.request(apis.describeTransactions, { transactionalIds }),
    )
    const found = described?.transactionStates.filter(each => each.errorCode === errorCodes.NONE)
    describedCount += found?.length ?? 0
    for (const each of found ?? [])
      if (openTransactionStates.includes(each.transactionState))
        open.push(toDescribedTransaction(each, coordinator))
  }
  return { listed, open, isComplete: describedCount === openIds.length }
}

/** Returns the producers known to the leaders, and the topics that were denied for lack of READ. */
export async function describeLeaderProducers(
  round: RequestRound,
  partitions: readonly PartitionWithLeader[],
) {
  const producers: PartitionProducer[] = []
  const deniedTopics = new Set<string>()
  await queryLeaders(partitions, async (leaderId, leaderPartitions) => {
    const topics = groupByTopic(leaderPartitions, each => each.partition).map(
      ({ name, partitions: indexes }) => ({
        name,
        partitionIndexes: indexes,
      }),
    )
    const response = await round.request(leaderId, async node =>
      node.versionOf(apis.describeProducers) === null
        ? null
        : node.request(apis.describeProducers, { topics }),
    )
    for (const { name, partitions: results } of response?.topics ?? []) {
      for (const { partitionIndex: partition, errorCode, activeProducers } of results) {
        if (errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) deniedTopics.add(name)
        for (const each of activeProducers)
          producers.push(toPartitionProducer(name, partition, each))
      }
    }
  })
  producers.sort((a, b) => comparePartitions(a, b) || a.producerId - b.producerId)
  return { producers, deniedTopics }
}

/**
 * True if the user may describe every transactional id. ListTransactions silently omits
 * unauthorized ids, so this describes an id that nobody uses, which only a wildcard ACL permits.
 */
export async function mayDescribeAnyId({ client }: RequestRound): Promise<boolean> {
  const request = { transactionalIds: ['__any_transactional_id'] }
  const { transactionStates } = await client.request(apis.describeTransactions, request)
  return transactionStates[0]?.errorCode !== errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
}

/** An open transaction that blocks the read_committed consumers of a partition. */
export interface BlockingTransaction {
  readonly topic: string
  readonly partition: number
  readonly startOffset: number
  /** How many offsets it blocks: those from its start to the high watermark. */
  readonly heldOffsets: number
  /** The producer is null if the user may not read the topic. */
  readonly producer: PartitionProducer | null
  readonly transactionalId: string | null
  /**
   * True for a hanging transaction, which no coordinator will end (KIP-664). Always false if its id
   * may be hidden from the user.
   */
  readonly hangs: boolean
}

/**
 * Finds the open transactions on these topics. Partitions are queried
 * both before and after the coordinators, so that a transaction that starts or ends in between is
 * not mistaken for a hanging one.
 */
export async function findBlockingTransactions(
  round: RequestRound,
  topics: Metadata['topics'],
): Promise<
  TransactionsSnapshot & { readonly blockingTransactions: readonly BlockingTransaction[] }
> {
  const partitions = [...partitionsWithLeaders(topics).values()]
  // Fetch the high watermarks before the last stable offsets. In the other order, a record written
  // in between would make a partition without transactions look blocked.
  const ends = await fetchOffsetBounds(round, partitions, 'end')
  const stableOffsets = await fetchOffsetBounds(round, partitions, 'stable')
  const blocked = partitions.filter(
    each =>
      (stableOffsets.get(toPartitionName(each)) ?? Infinity) <
      (ends.get(toPartitionName(each)) ?? 0),
  )
  const before = await describeLeaderProducers(round, blocked)
  const snapshot = await describeAllTransactions(round)
  const after = await describeLeaderProducers(round, blocked)
  const stillOpen = new Set(
    after.producers.map(each => `${producerPartitionKey(each)} ${each.startOffset}`),
  )
  const ids = new Map(
    snapshot.open.flatMap(({ producerId, transactionalId, partitions: transactionPartitions }) =>
      transactionPartitions.map(each => [
        producerPartitionKey({ ...each, producerId }),
        transactionalId,
      ]),
    ),
  )
  const hasUnmatchedProducer = before.producers.some(
    each => each.startOffset !== null && !ids.has(producerPartitionKey(each)),
  )
  const hasAllIds = hasUnmatchedProducer && snapshot.isComplete && (await mayDescribeAnyId(round))
  const blockedRange = (topic: string, partition: number, startOffset: number) => {
    const heldOffsets = Math.max(0, (ends.get(partitionName(topic, partition)) ?? 0) - startOffset)
    return { topic, partition, startOffset, heldOffsets }
  }
  const withProducer = before.producers.flatMap((producer): BlockingTransaction[] => {
    const { topic, partition, startOffset } = producer
    if (startOffset === null || !stillOpen.has(`${producerPartitionKey(producer)} ${startOffset}`))
      return []
    const transactionalId = ids.get(producerPartitionKey(producer)) ?? null
    const hangs = transactionalId === null && hasAllIds
    return [{ ...blockedRange(topic, partition, startOffset), producer, transactionalId, hangs }]
  })
  const withoutProducer = blocked
    .filter(({ topic }) => before.deniedTopics.has(topic))
    .map(each =>
      blockedRange(each.topic, each.partition, stableOffsets.get(toPartitionName(each)) ?? 0),
    )
    .map(each => ({ ...each, producer: null, transactionalId: null, hangs: false }))
  return { ...snapshot, blockingTransactions: [...withProducer, ...withoutProducer] }
}

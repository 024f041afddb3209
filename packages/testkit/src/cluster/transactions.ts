/** Inspects and ends the open transactions of an in-process test cluster. */
import { transactionStateTopic } from '@trimaran/broker'
import type { NodeId, Offset } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { PartitionStatus } from '@trimaran/server/node/node-status'
import type { NodeHandles } from './node-handles.ts'
import type { Waits } from './waits.ts'

/** An open transaction in `explain()`, as reported by its coordinator. */
export interface TransactionReport {
  readonly transactionalId: string
  /** `Ongoing`, or `PrepareCommit` or `PrepareAbort` while the markers are being written. */
  readonly state: string
  readonly coordinator: NodeId
  readonly producerId: number
  readonly producerEpoch: number
  /** The start time, by the cluster's clock. */
  readonly startedMs: number
  readonly timeoutMs: number
  /** The partitions of the transaction that do not have its marker yet. */
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
}

/** A transaction that has records and no marker in a partition, in `explain()`. */
export interface OpenTransactionReport {
  /**
   * Null if no running coordinator has the transaction: its coordinator is down, or it is a hanging
   * transaction.
   */
  readonly transactionalId: string | null
  readonly producerId: number
  readonly producerEpoch: number
  readonly firstOffset: Offset
}

export function collectTransactions({ all, image }: NodeHandles): TransactionReport[] {
  const partitions = image?.topicsByName.get(transactionStateTopic)?.partitions ?? []
  const reports = all.flatMap(({ nodeId, node }) => {
    const coordinator = node?.broker?.transactions.coordinator
    if (coordinator === undefined) return []
    // A deposed coordinator that has not yet seen its successor may still list completed
    // transactions.
    const isCoordinatedHere = (id: string): boolean =>
      partitions[coordinator.partitionFor(id)]?.leader === nodeId
    return coordinator
      .describeOpen()
      .filter(({ transactionalId }) => isCoordinatedHere(transactionalId))
      .map(each => ({
        transactionalId: each.transactionalId,
        state: each.transactionState,
        coordinator: nodeId,
        producerId: each.producerId,
        producerEpoch: each.producerEpoch,
        startedMs: each.transactionStartTimeMs,
        timeoutMs: each.transactionTimeoutMs,
        partitions: each.topics.flatMap(({ topic, partitions: numbers }) =>
          numbers.map(partition => ({ topic, partition })),
        ),
      }))
  })
  return reports.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
}

/** Returns null while the coordinator is down, and before the first transactional producer. */
export const transactionCoordinatorOf = (nodes: NodeHandles, id: string): NodeId | null =>
  nodes.coordinatorOf(transactionStateTopic, id)

export function isTransactionalId(nodes: NodeHandles, name: string): boolean {
  const node = nodes.liveNode(transactionCoordinatorOf(nodes, name) ?? -1)
  return node?.broker?.transactions.coordinator.describe(name).errorCode === errorCodes.NONE
}

/**
 * Returns the transactions that are open in the log of a partition's leader, the earliest first.
 */
export function openTransactionsIn(
  nodes: NodeHandles,
  { topic, topicId, partition, leader }: PartitionStatus,
  transactions: readonly TransactionReport[],
): OpenTransactionReport[] {
  const hosted = nodes.liveNode(leader)?.broker?.replicas.partition(topicId, partition)
  const partitionTransactions = transactions.filter(({ partitions }) =>
    partitions.some(each => each.topic === topic && each.partition === partition),
  )
  return [...(hosted?.openTransactions() ?? [])].map(
    ({ producerId, producerEpoch, currentTransactionFirstOffset: firstOffset }) => ({
      transactionalId:
        partitionTransactions.find(each => each.producerId === producerId)?.transactionalId ?? null,
      producerId,
      producerEpoch,
      firstOffset,
    }),
  )
}

/**
 * Fences the producers of all open transactions, and resolves when the transactions have completed.
 */
export async function endTransactions(nodes: NodeHandles, waits: Waits): Promise<void> {
  if (nodes.image?.topicsByName.has(transactionStateTopic) !== true) return
  const noFilters = {
    stateFilters: [],
    producerIdFilters: [],
    durationFilter: -1,
    transactionalIdPattern: null,
  }
  await waits.retryUntil(async () => {
    const coordinators = nodes.live.flatMap(({ broker }) => broker?.transactions.coordinator ?? [])
    // A coordinator that is still loading returns an error here.
    const lists = await Promise.all(coordinators.map(each => each.list(noFilters)))
    const open = collectTransactions(nodes)
    for (const { coordinator, transactionalId, timeoutMs: transactionTimeoutMs } of open) {
      const request = { transactionalId, transactionTimeoutMs, producerId: -1, producerEpoch: -1 }
      await nodes.liveNode(coordinator)?.broker?.transactions.coordinator.initProducerId(request)
    }
    return (open.length === 0 && lists.every(each => each.errorCode === errorCodes.NONE)) || null
  }, 'the open transactions did not end')
}

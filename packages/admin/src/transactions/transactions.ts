/** Lists and describes transactions at their coordinators, and fences their producers. */
import type { AssignedPartition, ClusterClient, KafkaConnection, Metadata } from '@trimaran/client'
import {
  TransactionCoordinatorClient,
  type ProducerIdAndEpoch,
} from '@trimaran/client/coordinator-link'
import { CliError } from '@trimaran/common/tool'
import {
  apis,
  errorCodes,
  type Api,
  type IncomingResponseOf,
  type OutgoingRequestOf,
} from '@trimaran/protocol'
import { retryUnlessSuccess, type ResponseStatus } from '../client.ts'
import { comparePartitions } from '../partitions.ts'

export const transactionStateTopic = '__transaction_state'

/** The states in which a transaction has started and some of its markers are not written yet. */
export const openTransactionStates = [
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'PrepareEpochFence',
]

export interface ListedTransaction {
  readonly transactionalId: string
  readonly state: string
  readonly producerId: number
  readonly coordinator: number
}

export interface DescribedTransaction extends ListedTransaction, ProducerIdAndEpoch {
  readonly timeoutMs: number
  /** When this id's latest transaction started, or null if it has had none. */
  readonly startedMs: number | null
  /** The partitions whose markers are not written yet. */
  readonly partitions: readonly AssignedPartition[]
}

interface Listing {
  readonly transactions: readonly ListedTransaction[]
  /** False if a coordinator was unavailable or failing over, so that its ids may be missing. */
  readonly isComplete: boolean
}

/**
 * Fails immediately if the broker is too old. The client would otherwise retry, or drop unsupported
 * fields.
 */
export function requireVersion(broker: KafkaConnection, api: Api, version = 0): void {
  if ((broker.versionOf(api) ?? -1) >= version) return
  throw new CliError(
    `${broker.host}:${broker.port} is too old: it does not support version ${version} of ${api.name}.`,
  )
}

type TransactionFilters = Partial<OutgoingRequestOf<typeof apis.listTransactions>>

/** Sends one ListTransactions request to one coordinator. */
export async function requestTransactions(
  broker: KafkaConnection,
  coordinator: number,
  filters: TransactionFilters = {},
): Promise<ResponseStatus & { readonly transactions: readonly ListedTransaction[] }> {
  const { errorCode, transactionStates } = await broker.request(apis.listTransactions, {
    stateFilters: [],
    producerIdFilters: [],
    transactionalIdPattern: null,
    ...filters,
  })
  const transactions = transactionStates.map(each => ({
    transactionalId: each.transactionalId,
    state: each.transactionState,
    producerId: each.producerId,
    coordinator,
  }))
  return { errorCode, transactions }
}

/** Given the metadata of the state topic, checks that each partition has a live leader. */
export const hasAllCoordinators = ({ brokers, topics }: Metadata): boolean =>
  (topics[0]?.partitions ?? []).every(({ leaderId }) =>
    brokers.some(({ nodeId }) => nodeId === leaderId),
  )

/** Queries every broker for the transactional ids that it coordinates. */
export function listTransactions(
  client: ClusterClient,
  filters: TransactionFilters = {},
): Promise<Listing> {
  const { transactionalIdPattern = null, durationFilter = -1 } = filters
  const version = transactionalIdPattern === null ? Number(durationFilter >= 0) : 2
  return client.retry(async () => {
    const metadata = await client.metadata([transactionStateTopic])
    let isComplete = hasAllCoordinators(metadata)
    const transactions: ListedTransaction[] = []
    for (const { nodeId: coordinator } of metadata.brokers) {
      const broker = await client.broker(coordinator)
      requireVersion(broker, apis.listTransactions, version)
      isComplete &&= await hasSameCoordinators(broker, metadata)
      const response = await requestTransactions(broker, coordinator, filters)
      retryUnlessSuccess(response)
      isComplete &&= await hasSameCoordinators(broker, metadata)
      for (const each of response.transactions) transactions.push(each)
    }
    transactions.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
    return { transactions, isComplete }
  })
}

/** Returns true if the broker's view of the coordinators matches `metadata`. */
async function hasSameCoordinators(broker: KafkaConnection, metadata: Metadata): Promise<boolean> {
  const leadersIn = ({ topics }: Metadata): string | undefined =>
    topics[0]?.partitions
      .map(each => `${each.partitionIndex} ${each.leaderId} ${each.leaderEpoch}`)
      .toSorted()
      .join()
  const request = { topics: [{ name: transactionStateTopic }], allowAutoTopicCreation: false }
  return leadersIn(await broker.request(apis.metadata, request)) === leadersIn(metadata)
}

/** Resolves with null if the coordinator does not know the id. */
export async function findTransaction(
  client: ClusterClient,
  transactionalId: string,
): Promise<DescribedTransaction | null> {
  const link = new TransactionCoordinatorClient(client, transactionalId)
  const { found, coordinator } = await link.request(async (broker, nodeId) => {
    requireVersion(broker, apis.describeTransactions)
    const request = { transactionalIds: [transactionalId] }
    const { transactionStates } = await broker.request(apis.describeTransactions, request)
    const existing = transactionStates.find(
      each => each.errorCode !== errorCodes.TRANSACTIONAL_ID_NOT_FOUND,
    )
    return {
      errorCode: existing?.errorCode ?? errorCodes.NONE,
      found: existing,
      coordinator: nodeId,
    }
  })
  return found === undefined ? null : toDescribedTransaction(found, coordinator)
}

export function toDescribedTransaction(
  found: IncomingResponseOf<typeof apis.describeTransactions>['transactionStates'][number],
  coordinator: number,
): DescribedTransaction {
  return {
    transactionalId: found.transactionalId,
    state: found.transactionState,
    producerId: found.producerId,
    producerEpoch: found.producerEpoch,
    coordinator,
    timeoutMs: found.transactionTimeoutMs,
    startedMs: found.transactionStartTimeMs < 0 ? null : found.transactionStartTimeMs,
    partitions: found.topics
      .flatMap(({ topic, partitions }) => partitions.map(partition => ({ topic, partition })))
      .toSorted(comparePartitions),
  }
}

export async function describeTransaction(
  client: ClusterClient,
  transactionalId: string,
): Promise<DescribedTransaction> {
  const found = await findTransaction(client, transactionalId)
  if (found !== null) return found
  throw new CliError(
    `There is no transactional id "${transactionalId}". Use the list command to see the existing ids.`,
  )
}

/**
 * Fences the producer of a transactional id. Resolves once its open transaction is aborted on all
 * partitions.
 */
export async function fenceProducer(
  client: ClusterClient,
  { transactionalId, timeoutMs }: Pick<DescribedTransaction, 'transactionalId' | 'timeoutMs'>,
): Promise<void> {
  await new TransactionCoordinatorClient(client, transactionalId).bumpEpoch(timeoutMs)
}

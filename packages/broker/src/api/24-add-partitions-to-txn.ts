/**
 * AddPartitionsToTxn v0–5: adds partitions to a transaction before the producer writes to them
 * (KIP-98).
 *
 * - v0–3 come from clients and carry one transaction. v2 supports PRODUCER_FENCED.
 * - v4–5 are batched, may be verify-only, and may include `__consumer_offsets` (KIP-890). Kafka
 *   brokers use them between themselves, whereas Trimaran brokers use an inter-node RPC.
 * - If one partition cannot be added, none is, and the others get OPERATION_NOT_ATTEMPTED.
 */
import { must, runToCompletion, scanInSteps, type Steps } from '@trimaran/common'
import type { TransactionPartition } from '@trimaran/coordinator'
import { consumerOffsetsTopic, internalTopics, readOnlyReason } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { respondWith, type Verdict } from '../access/rules.ts'
import { partitionOf } from '../metadata/topics.ts'
import type { AdminContext, HandlerContext } from '../dispatch/context.ts'
import { handler, type Sliced } from '../dispatch/handler.ts'
import { startEach } from '../dispatch/concurrent-items.ts'

const firstInterBrokerVersion = 4

type Request = RequestOf<typeof apis.addPartitionsToTxn>
type Response = ResponseOf<typeof apis.addPartitionsToTxn>
type Transaction = Request['transactions'][number]
type TopicResult = NonNullable<Response['resultsByTopicV3AndBelow']>[number]

/** Maps a topic name and a partition index to a value. */
type ByPartition = Map<string, Map<number, number>>

interface CheckedTransaction {
  readonly transaction: Transaction
  /** Without duplicates, so that the size of a request cannot prolong the coordinator's step. */
  readonly partitions: readonly TransactionPartition[]
  /** The index of each partition in `partitions`. */
  readonly indexes: ByPartition
  /** The error codes of the partitions that cannot be added. */
  readonly problems: ByPartition
}

export const addPartitionsToTxn = handler({
  api: apis.addPartitionsToTxn,
  versions: { min: 0, max: 5 },
  access: (request, context) =>
    context.header.apiVersion >= firstInterBrokerVersion
      ? context.caller.check('clusterAction', 'cluster')
      : context.caller.check('write', 'transactionalId', request.v3AndBelowTransactionalId) ||
        authorizeTopics(request.v3AndBelowTopics, context),
  *handle(request, context) {
    const transactions = transactionsOf(request, context)
    const unknown = yield* unknownPartitions(transactions, context)
    if (unknown.length === 0) return yield* add(transactions, context)
    // The client may have discovered a new topic through a broker with newer metadata.
    const areAllKnown = (): boolean => {
      while (unknown.length > 0 && !isUnknown(unknown.at(-1) as TransactionPartition, context))
        unknown.pop()
      return unknown.length === 0
    }
    return context.imageWaiters.waitUntil(areAllKnown).then(() => add(transactions, context))
  },
  errorResponse: (request, errorCode) => ({
    errorCode,
    resultsByTopicV3AndBelow: runToCompletion(
      topicResults(request.v3AndBelowTopics, () => errorCode),
    ),
  }),
})

function* authorizeTopics(
  topics: Transaction['topics'],
  context: AdminContext,
): Steps<Verdict<Request, Response>> {
  const denials = new Map<string, number>()
  for (const { name } of topics) {
    const denial = context.caller.check('write', 'topic', name)
    if (denial !== errorCodes.NONE) denials.set(name, denial)
    yield
  }
  if (denials.size === 0) return errorCodes.NONE
  const results = yield* topicResults(
    topics,
    (topic, partition) =>
      denials.get(topic) ??
      partitionError({ topic, partition }, context) ??
      errorCodes.OPERATION_NOT_ATTEMPTED,
  )
  return respondWith({ resultsByTopicV3AndBelow: results })
}

function transactionsOf(request: Request, { header }: HandlerContext): readonly Transaction[] {
  if (header.apiVersion >= firstInterBrokerVersion) return request.transactions
  const transaction = {
    transactionalId: request.v3AndBelowTransactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    verifyOnly: false,
    topics: request.v3AndBelowTopics,
  }
  return [transaction]
}

/** Returns the highest unknown partition of each topic, since the lower ones appear with it. */
function* unknownPartitions(
  transactions: readonly Transaction[],
  context: HandlerContext,
): Steps<TransactionPartition[]> {
  const unknown: TransactionPartition[] = []
  for (const { topics } of transactions) {
    for (const { name: topic, partitions } of topics) {
      let partition = -1
      yield* scanInSteps(partitions, each => (partition = Math.max(partition, each)))
      if (partition >= 0 && isUnknown({ topic, partition }, context))
        unknown.push({ topic, partition })
      yield
    }
    yield
  }
  return unknown
}

const isUnknown = (partition: TransactionPartition, context: HandlerContext): boolean =>
  partitionError(partition, context) === errorCodes.UNKNOWN_TOPIC_OR_PARTITION

function* add(transactions: readonly Transaction[], context: HandlerContext): Sliced<Response> {
  const { header, connection } = context
  const isBatched = header.apiVersion >= firstInterBrokerVersion
  const checked: CheckedTransaction[] = []
  for (const transaction of transactions) {
    checked.push(yield* check(transaction, context))
    yield
  }
  const pending = yield* startEach(checked, async ({ transaction, partitions, problems }) => {
    if (problems.size > 0) return null
    const { topics: _topics, ...producer } = transaction
    return context.transactions.coordinator.addPartitions({
      ...producer,
      partitions,
      transactionVersion: isBatched ? 2 : 0,
      connection,
    })
  })
  return pending.then(codes => buildResponse(checked, codes, isBatched))
}

function* check(transaction: Transaction, context: HandlerContext): Steps<CheckedTransaction> {
  const partitions: TransactionPartition[] = []
  const indexes: ByPartition = new Map()
  const problems: ByPartition = new Map()
  for (const { name: topic, partitions: requested } of transaction.topics) {
    yield* scanInSteps(requested, partition => {
      const problem = partitionError({ topic, partition }, context)
      if (problem !== undefined) entriesOf(problems, topic).set(partition, problem)
      else if (indexes.get(topic)?.has(partition) !== true)
        entriesOf(indexes, topic).set(partition, partitions.push({ topic, partition }) - 1)
    })
    yield
  }
  return { transaction, partitions, indexes, problems }
}

function entriesOf(all: ByPartition, topic: string): Map<number, number> {
  let entries = all.get(topic)
  if (entries === undefined) all.set(topic, (entries = new Map()))
  return entries
}

/** `allCodes` has the coordinator's response for each transaction that it was asked about. */
function* buildResponse(
  checked: readonly CheckedTransaction[],
  allCodes: readonly (readonly number[] | null)[],
  isBatched: boolean,
): Sliced<Response> {
  const resultsByTransaction = []
  for (const [index, { transaction, indexes, problems }] of checked.entries()) {
    const codes = allCodes[index]
    const results = yield* topicResults(transaction.topics, (topic, partition) =>
      codes
        ? must(codes[indexes.get(topic)?.get(partition) ?? -1], 'missing result for a partition')
        : (problems.get(topic)?.get(partition) ?? errorCodes.OPERATION_NOT_ATTEMPTED),
    )
    if (!isBatched) return { resultsByTopicV3AndBelow: results }
    const { transactionalId } = transaction
    resultsByTransaction.push({ transactionalId, topicResults: results })
    yield
  }
  return { errorCode: errorCodes.NONE, resultsByTransaction }
}

function partitionError(
  { topic, partition }: TransactionPartition,
  context: AdminContext,
): number | undefined {
  const isForOffsets =
    topic === consumerOffsetsTopic && context.header.apiVersion >= firstInterBrokerVersion
  if (internalTopics.has(topic) && !isForOffsets) return errorCodes.TOPIC_AUTHORIZATION_FAILED
  const topicImage = context.image().topicsByName.get(topic)
  if (readOnlyReason(topicImage) !== null) return errorCodes.POLICY_VIOLATION
  const exists = partitionOf(topicImage, partition) !== undefined
  return exists ? undefined : errorCodes.UNKNOWN_TOPIC_OR_PARTITION
}

function* topicResults(
  topics: Transaction['topics'],
  codeOf: (topic: string, partition: number) => number,
): Steps<TopicResult[]> {
  const results: TopicResult[] = []
  for (const { name, partitions } of topics) {
    const resultsByPartition: TopicResult['resultsByPartition'][number][] = []
    yield* scanInSteps(partitions, partitionIndex =>
      resultsByPartition.push({ partitionIndex, partitionErrorCode: codeOf(name, partitionIndex) }),
    )
    results.push({ name, resultsByPartition })
    yield
  }
  return results
}

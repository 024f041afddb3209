/** The console's routes that list producers and transactions, and abort transactions. */
import { RequestRound } from '@trimaran/admin/request-round'
import { isHanging, openTransactions, writeAbortMarker } from '@trimaran/admin/partition-producers'
import { partitionsWithLeaders } from '@trimaran/admin/leader-queries'
import { comparePartitions } from '@trimaran/admin/partitions'
import {
  findBlockingTransactions,
  describeLeaderProducers,
  describeAllTransactions,
} from '@trimaran/admin/transaction-snapshot'
import { fenceProducer } from '@trimaran/admin/transactions'
import type { TopicMetadata } from '@trimaran/client'
import { toPartitionName, partitionName } from '@trimaran/client/partition-name'
import { printable } from '@trimaran/common/printable'
import { tableFilter, transactionStateLabel } from '@trimaran/common/table-filter'
import { formatDuration, pluralize, abbreviatedList } from '@trimaran/diagnostics/format'
import { equivalentCommand } from '../equivalent-command.ts'
import { hiddenTopicSentences, mayHideResources } from '../hidden-topics.ts'
import { integer, long, optional, paginate, paging, rowsMax, text } from '../input.ts'
import { permissionDenied, HttpError } from '../http-error.ts'
import { action, get } from '../route.ts'

const partitionsShownMax = 5

const offlinePartitionNames = (topics: readonly TopicMetadata[]): string[] =>
  topics
    .flatMap(({ name, partitions }) =>
      partitions
        .filter(each => each.leaderId < 0)
        .map(each => ({ topic: name ?? '', partition: each.partitionIndex })),
    )
    .toSorted(comparePartitions)
    .map(toPartitionName)

/** Only a leader knows the producers of a partition. Returns an empty text if each has one. */
const offlinePartitionsText = (topics: readonly TopicMetadata[]): string =>
  abbreviatedList(offlinePartitionNames(topics))

const transactions = get({
  input: { search: optional(text({ mayBeEmpty: true }), ''), ...paging },
  async handle({ client }, { search, ...page }) {
    const round = new RequestRound(client)
    const { topics } = await round.metadata(null)
    const blocking = await findBlockingTransactions(round, topics)
    const open = new Map(blocking.open.map(each => [each.transactionalId, each]))
    const matches = tableFilter(search)
    const rows = blocking.listed
      .map(each => {
        const openTransaction = open.get(each.transactionalId)
        return {
          ...each,
          state: openTransaction?.state ?? each.state,
          startedMs: openTransaction?.startedMs ?? null,
          timeoutMs: openTransaction?.timeoutMs ?? null,
          partitions:
            openTransaction?.partitions.slice(0, partitionsShownMax).map(toPartitionName) ?? [],
          partitionCount: openTransaction?.partitions.length ?? 0,
        }
      })
      .filter(({ transactionalId, producerId, state }) =>
        matches(
          [transactionalId, ...(open.get(transactionalId)?.partitions.map(toPartitionName) ?? [])],
          [transactionStateLabel(state), String(producerId)],
        ),
      )
      .toSorted(
        (a, b) =>
          (a.startedMs ?? Number.MAX_VALUE) - (b.startedMs ?? Number.MAX_VALUE) ||
          (a.transactionalId < b.transactionalId ? -1 : 1),
      )
    const holds = blocking.blockingTransactions
      .toSorted((a, b) => Number(b.hangs) - Number(a.hangs) || comparePartitions(a, b))
      .map(({ producer, ...hold }) => ({
        ...hold,
        producerId: producer?.producerId ?? null,
        lastWriteMs: producer?.lastTimestampMs ?? null,
      }))
    return {
      ...paginate(rows, page),
      /** The open transactions that block the last stable offset of a partition. */
      holds: holds.slice(0, rowsMax),
      holdCount: holds.length,
      /** A transaction can block several partitions. Null if some producers are not visible. */
      blockingCount: holds.some(each => each.producerId === null)
        ? null
        : new Set(holds.map(each => `${each.producerId} ${each.hangs}`)).size,
      blockedPartitionCount: new Set(holds.map(toPartitionName)).size,
      isComplete: blocking.isComplete,
      offline: offlinePartitionsText(topics),
      /** The unresponsive nodes. */
      silent: round.unresponsive,
      atMs: Date.now(),
    }
  },
})

const producers = get({
  input: { topic: text(), ...paging },
  permissions: ({ topic }) => [['read', 'topic', topic]],
  async handle({ client }, { topic, ...page }) {
    const round = new RequestRound(client)
    const topics = [await client.topic(topic)]
    const found = await describeLeaderProducers(round, [...partitionsWithLeaders(topics).values()])
    if (found.deniedTopics.size > 0) throw permissionDenied(['read', 'topic', topic])
    const blocking = await findBlockingTransactions(round, topics)
    const ids = new Map(blocking.listed.map(each => [each.producerId, each.transactionalId]))
    // This needs DESCRIBE on all transactional IDs, or a live transaction would look the same.
    const hanging = new Set(
      blocking.blockingTransactions
        .filter(each => each.hangs)
        .map(each => `${each.partition} ${each.startOffset}`),
    )
    const rows = found.producers
      .map(({ coordinatorEpoch: _, ...each }) => ({
        ...each,
        transactionalId: ids.get(each.producerId) ?? null,
        hangs: hanging.has(`${each.partition} ${each.startOffset}`),
      }))
      .toSorted(
        (a, b) => Number(b.hangs) - Number(a.hangs) || b.lastTimestampMs - a.lastTimestampMs,
      )
    return {
      ...paginate(rows, page),
      offline: offlinePartitionsText(topics),
      silent: round.unresponsive,
      atMs: Date.now(),
    }
  },
})

const abortTransaction = action({
  input: { id: text() },
  permissions: ({ id }) => [['write', 'transactionalId', id]],
  async preview(context, { id }) {
    const round = new RequestRound(context.client)
    const { open, isComplete } = await describeAllTransactions(round)
    const found = open.find(each => each.transactionalId === id)
    if (found === undefined && !isComplete)
      throw new HttpError(
        503,
        `The coordinator of ${id} is not responding. Try again when it is back.`,
      )
    if (found === undefined)
      throw new HttpError(
        404,
        `${id} has no open transaction, or you are not authorized to describe it.`,
      )
    if (found.state !== 'Ongoing')
      throw new HttpError(
        409,
        `The transaction of ${id} is already completing; only its markers remain to be written.`,
      )
    const names = found.partitions.map(toPartitionName)
    const partitionsText = abbreviatedList(names)
    const { topics } = await round.metadata([...new Set(found.partitions.map(each => each.topic))])
    const offline = [...new Set(offlinePartitionNames(topics)).intersection(new Set(names))]
    return {
      sentences: [
        `Aborts the open transaction of ${id}${partitionsText && ` in ${partitionsText}`}.`,
        ...(await hiddenTopicSentences(context.client)),
        ...(found.startedMs === null
          ? []
          : [`It has been open for ${formatDuration(Math.max(0, Date.now() - found.startedMs))}.`]),
      ],
      warnings: [
        'Consumers with read_committed will never receive its records. Its producer will be fenced and must restart.',
        ...(offline.length === 0
          ? []
          : [
              `There is no leader for ${abbreviatedList(offline)}. The abort starts now, but completes only when there is one, so this request may time out.`,
            ]),
      ],
      command: equivalentCommand(context, 'transactions abort', [id]),
      ...(printable(id) === id && { confirm: id }),
      basis: {
        subject: `The open transaction of ${id}`,
        // Only transaction version 2 gives each transaction its own epoch.
        state: [found.producerId, found.producerEpoch, found.startedMs],
      },
      timeoutMs: found.timeoutMs,
    }
  },
  async run({ client }, { id }, { timeoutMs }) {
    await fenceProducer(client, { transactionalId: id, timeoutMs })
    return { sentence: `Aborted the transaction of ${id} and fenced its producer.` }
  },
})

/**
 * Aborts a hanging transaction (KIP-664): one that is open in a partition, but that no coordinator
 * will complete.
 */
const abortHanging = action({
  input: { topic: text(), partition: integer(), startOffset: long() },
  permissions: ({ topic }) => [
    ['alter', 'cluster'],
    ['read', 'topic', topic],
  ],
  async preview(context, { topic, partition, startOffset }) {
    const name = partitionName(topic, partition)
    const open = await openTransactions(context.client, { topic, partition })
    const found = open.find(each => each.startOffset === startOffset)
    if (found === undefined)
      throw new HttpError(
        404,
        `${name} has no open transaction that starts at offset ${startOffset}.`,
      )
    if (!isHanging(found)) {
      const reason = 'Aborting it in a single partition would break atomicity'
      throw new HttpError(
        409,
        `This transaction is not hanging. ${reason}; abort ${found.transactionalId} instead.`,
      )
    }
    const others = open.length - 1
    return {
      sentences: [
        `Aborts the transaction of producer ${found.producerId} that starts at offset ${startOffset} of ${name}.`,
        others === 0
          ? 'This unblocks consumers with read_committed.'
          : `The partition will still have ${pluralize(others, 'open transaction')}.`,
      ],
      warnings: [
        'Consumers with read_committed will never receive its records.',
        ...((await mayHideResources(context.client))
          ? [
              'An active transaction also appears to be hanging if you lack DESCRIBE on its transactional ID.',
            ]
          : []),
      ],
      command: equivalentCommand(context, 'transactions abort', [], {
        topic,
        partition,
        'start-offset': startOffset,
      }),
      confirm: topic,
      basis: {
        subject: 'The hanging transaction',
        state: [found.producerId, found.producerEpoch],
      },
      transaction: found,
    }
  },
  async run({ client }, _input, { transaction }) {
    await writeAbortMarker(client, transaction)
    return { sentence: `Aborted the hanging transaction in ${toPartitionName(transaction)}.` }
  },
})

export const transactionRoutes = {
  transactions,
  producers,
  'actions/abort-transaction': abortTransaction,
  'actions/abort-hanging': abortHanging,
}

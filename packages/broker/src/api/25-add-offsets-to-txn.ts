/**
 * AddOffsetsToTxn v0–4: makes a group's partition of `__consumer_offsets` part of a transaction (KIP-98). v2 knows
 * PRODUCER_FENCED.
 *
 * Producers send this before they look for the group's coordinator, so the topic may have to be created first. Until
 * this broker's metadata has it, the answer is COORDINATOR_NOT_AVAILABLE: an unknown partition would get no marker.
 */
import { must } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { consumerOffsetsTopic } from '../topics.ts'
import { fencedCodeFor } from './fenced-code.ts'
import { askerOf } from './forward-change.ts'
import { handler } from './handler.ts'

const firstVersionWithFenced = 2

export const addOffsetsToTxn = handler({
  api: apis.addOffsetsToTxn,
  versions: { min: 0, max: 4 },
  access: ({ transactionalId, groupId }, { caller }) =>
    caller.check('write', 'transactionalId', transactionalId) ||
    caller.check('read', 'group', groupId),
  handle: async ({ groupId, ...transaction }, context) => {
    const isThere = () => context.image().topicsByName.has(consumerOffsetsTopic)
    if (!isThere()) await context.topicCreator.create(consumerOffsetsTopic, askerOf(context, true))
    if (!isThere()) return { errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }
    const codes = await context.transactions.coordinator.addPartitions({
      ...transaction,
      partitions: [
        { topic: consumerOffsetsTopic, partition: context.groups.partitionFor(groupId) },
      ],
      verifyOnly: false,
      transactionVersion: 0,
      connection: context.connection,
    })
    const errorCode = must(codes[0], 'the partition has an answer')
    return {
      errorCode: fencedCodeFor(context.header, firstVersionWithFenced, errorCode),
    }
  },
  errorResponse: (_request, errorCode) => ({ errorCode }),
})

/**
 * AddOffsetsToTxn v0–4: adds a group's `__consumer_offsets` partition to a transaction (KIP-98). v2
 * supports PRODUCER_FENCED.
 *
 * Producers send this before they look up the group coordinator, so the topic may need to be
 * created first. Until it is in this broker's metadata, the response is COORDINATOR_NOT_AVAILABLE,
 * because an unknown partition would get no marker.
 */
import { must } from '@trimaran/common'
import { consumerOffsetsTopic } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { buildChangeOrigin } from '../admin/forward-change.ts'
import { handler } from '../dispatch/handler.ts'

export const addOffsetsToTxn = handler({
  api: apis.addOffsetsToTxn,
  versions: { min: 0, max: 4 },
  access: ({ transactionalId, groupId }, { caller }) =>
    caller.check('write', 'transactionalId', transactionalId) ||
    caller.check('read', 'group', groupId),
  handle: async ({ groupId, ...transaction }, context) => {
    const offsetsTopicExists = () => context.image().topicsByName.has(consumerOffsetsTopic)
    if (!offsetsTopicExists())
      await context.topicCreator.create(consumerOffsetsTopic, buildChangeOrigin(context, true))
    if (!offsetsTopicExists()) return { errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }
    const codes = await context.transactions.coordinator.addPartitions({
      ...transaction,
      partitions: [
        { topic: consumerOffsetsTopic, partition: context.groups.partitionFor(groupId) },
      ],
      verifyOnly: false,
      transactionVersion: 0,
      connection: context.connection,
    })
    return { errorCode: must(codes[0], 'missing result for the partition') }
  },
  errorResponse: (_request, errorCode) => ({ errorCode }),
})

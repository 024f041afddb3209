/**
 * WriteTxnMarkers v1–2: ends a transaction in partitions that this broker leads, bypassing the
 * coordinator.
 *
 * - Coordinators send markers over the inter-node links, so only tools use this API:
 *   `kafka-transactions abort` sends it for a hanging transaction. It would break the atomicity of
 *   a live transaction, so every marker written is logged as a warning.
 * - v2 carries the marker's transaction version (KIP-1228).
 * - A partition succeeds once its marker is below the high watermark, or fails with
 *   REQUEST_TIMED_OUT after `request.timeout.ms`.
 * - A negative producer id is INVALID_REQUEST. Markers for `__transaction_state` are
 *   INVALID_TOPIC_EXCEPTION.
 */
import { transactionStateTopic } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import type { RequestOf, ResponseOf, TransactionMarker } from '@trimaran/protocol'
import { partitionOf } from '../metadata/topics.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type Request = RequestOf<typeof apis.writeTxnMarkers>
type Response = ResponseOf<typeof apis.writeTxnMarkers>

/**
 * All of a request's markers are appended in one event loop iteration. Larger requests are
 * INVALID_REQUEST.
 */
const markersPerRequestMax = 1000

export const writeTxnMarkers = handler({
  api: apis.writeTxnMarkers,
  versions: { min: 1, max: 2 },
  access: (_request, { caller }) =>
    caller.isAllowed('clusterAction', 'cluster')
      ? errorCodes.NONE
      : caller.check('alter', 'cluster'),
  handle: async (request, context) => {
    if (countMarkers(request) > markersPerRequestMax) {
      return buildResponse(request, () => errorCodes.INVALID_REQUEST)
    }
    const { clock, config } = context
    const timeout = Promise.withResolvers<number>()
    const cancel = clock.wakeAt(clock.monotonicMs() + config.requestTimeoutMs, () =>
      timeout.resolve(errorCodes.REQUEST_TIMED_OUT),
    )
    const writes = request.markers.flatMap(({ topics, transactionResult, ...fields }) => {
      const marker = { ...fields, isCommit: transactionResult }
      return topics.flatMap(({ name, partitionIndexes }) =>
        partitionIndexes.map(partition => write(marker, name, partition, context)),
      )
    })
    const codes = await Promise.all(writes.map(code => Promise.race([code, timeout.promise])))
    cancel()
    return buildResponse(request, index => codes[index] as number)
  },
  errorResponse: (request, errorCode) => buildResponse(request, () => errorCode),
})

const countMarkers = ({ markers }: Request): number =>
  markers
    .flatMap(({ topics }) => topics)
    .reduce((sum, topic) => sum + topic.partitionIndexes.length, 0)

async function write(
  marker: TransactionMarker,
  name: string,
  partition: number,
  context: HandlerContext,
): Promise<number> {
  const topic = context.image().topicsByName.get(name)
  const state = partitionOf(topic, partition)
  if (topic === undefined || !state?.replicas.includes(context.nodeId)) {
    return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  }
  if (name === transactionStateTopic) return errorCodes.INVALID_TOPIC_EXCEPTION
  if (marker.producerId < 0) return errorCodes.INVALID_REQUEST
  if (marker.producerEpoch < 0) return errorCodes.INVALID_PRODUCER_EPOCH
  const target = { topicId: topic.id, partition, leaderEpoch: state.leaderEpoch }
  const { errorCode } = await context.transactions.appendMarker({ ...target, marker })
  if (errorCode !== errorCodes.NONE) return errorCode
  context.logEvent('warn', 'transaction marker written by a client', {
    topic: name,
    partition,
    ...marker,
    clientId: context.header.clientId,
    client: context.connection.remoteAddress,
  })
  return errorCode
}

/** `codeAt` receives the partition's index in the flattened list of the request's partitions. */
function buildResponse({ markers }: Request, codeAt: (index: number) => number): Response {
  let index = 0
  return {
    markers: markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map(partitionIndex => ({
          partitionIndex,
          errorCode: codeAt(index++),
        })),
      })),
    })),
  }
}

/**
 * FindCoordinator v0–6: which broker coordinates a group: the leader of the group's partition of `__consumer_offsets`.
 *
 * - v1 key type · v4 several keys at once, errors per key (KIP-699) · v5 and v6 new error codes and share groups.
 * - The first request ever has the topic created, and is answered when it is there: a client that was refused would ask
 *   again only after its back-off, a third of a second with kafkajs. If the topic does not come in a moment, perhaps
 *   because there are too few brokers for `offsets.topic.replication.factor`, the answer is COORDINATOR_NOT_AVAILABLE,
 *   as with Kafka.
 * - The endpoint is that of the listener the client came in on.
 *
 * Not done: coordinators of transactions (as InitProducerId: UNSUPPORTED_VERSION) and of share groups
 * (INVALID_REQUEST).
 */
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { consumerOffsetsTopic, endpointOf, isAlive } from '../topics.ts'
import { handler, type HandlerContext } from './handler.ts'

const keyTypes = { group: 0, transaction: 1 } as const
const firstVersionWithKeys = 4

interface Coordinator {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

export const findCoordinator = handler({
  api: apis.findCoordinator,
  versions: { min: 0, max: 6 },
  handle: (request, context) => {
    const isThere = context.image().topicsByName.has(consumerOffsetsTopic)
    if (isThere || request.keyType !== keyTypes.group) return answer(request, context)
    return untilCreated(context).then(() => answer(request, context))
  },
  errorResponse: ({ coordinatorKeys }, errorCode) => ({
    ...none(errorCode, null),
    coordinators: coordinatorKeys.map(key => ({ key, ...none(errorCode, null) })),
  }),
})

/** Waits for the topic for a moment only, and not at all if the controller refuses to create it. */
async function untilCreated(context: HandlerContext): Promise<void> {
  const isThere = context.imageWaiters.until(image => image.topicsByName.has(consumerOffsetsTopic))
  const created = context.topicCreator.create(context.config.consumerOffsetsTopic)
  await Promise.race([isThere, created.then(comes => (comes ? isThere : undefined))])
}

function answer(
  request: RequestOf<typeof apis.findCoordinator>,
  context: HandlerContext,
): ResponseOf<typeof apis.findCoordinator> {
  if (context.header.apiVersion < firstVersionWithKeys) {
    return { throttleTimeMs: 0, ...find(request.key, request.keyType, context) }
  }
  return {
    throttleTimeMs: 0,
    coordinators: request.coordinatorKeys.map(key => ({
      key,
      ...find(key, request.keyType, context),
    })),
  }
}

function find(key: string, keyType: number, context: HandlerContext): Coordinator {
  if (keyType === keyTypes.transaction) {
    return none(errorCodes.UNSUPPORTED_VERSION, 'This cluster has no transactions.')
  }
  if (keyType !== keyTypes.group) {
    return none(errorCodes.INVALID_REQUEST, `There are no coordinators of type ${keyType}.`)
  }
  const image = context.image()
  const partitions = image.topicsByName.get(consumerOffsetsTopic)?.partitions
  const leader = partitions?.[context.groups.partitionFor(key)]?.leader ?? -1
  const endpoint = endpointOf(image.brokers.get(leader), context.connection.listenerName)
  if (endpoint === undefined || !isAlive(image, leader)) {
    return none(errorCodes.COORDINATOR_NOT_AVAILABLE, null)
  }
  const { host, port } = endpoint
  return { errorCode: errorCodes.NONE, errorMessage: null, nodeId: leader, host, port }
}

const none = (errorCode: number, errorMessage: string | null): Coordinator => ({
  errorCode,
  errorMessage,
  nodeId: -1,
  host: '',
  port: -1,
})

/**
 * FindCoordinator v0–6: returns the coordinator of a group or transactional id, which is the leader
 * of the key's partition of `__consumer_offsets` or `__transaction_state`.
 *
 * - v1 adds the key type, v4 batched keys with per-key errors (KIP-699), and v5 and v6 new error
 *   codes and share groups.
 * - The first request of each type creates the internal topic and waits for it, because an error
 *   would cost the client a retry backoff (a third of a second with kafkajs). If the topic does not
 *   appear soon, for example because there are too few brokers for its replication factor, the
 *   response is COORDINATOR_NOT_AVAILABLE, as in Kafka.
 * - The endpoint belongs to the connection's listener.
 *
 * The share coordinator key type is INVALID_REQUEST: only brokers call share coordinators, over the
 * inter-node links.
 */
import { mapInSteps, type Steps } from '@trimaran/common'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { respondWith, authorizeEach } from '../access/rules.ts'
import type { TopicToCreate } from '../config/config.ts'
import { isAlive, brokerEndpoint } from '../metadata/topics.ts'
import { buildChangeOrigin } from '../admin/forward-change.ts'
import { type HandlerContext, withFixedImage } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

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
  access: (request, { caller, header }) => {
    const check = (key: string): number => {
      if (request.keyType === keyTypes.group) return caller.check('describe', 'group', key)
      if (request.keyType === keyTypes.transaction)
        return caller.check('describe', 'transactionalId', key)
      return caller.check('clusterAction', 'cluster')
    }
    if (header.apiVersion < firstVersionWithKeys) return check(request.key)
    // A request without keys has passed no authorization check, so it must not create the topic.
    if (request.coordinatorKeys.length === 0) return respondWith({ coordinators: [] })
    return authorizeEach(request, 'coordinatorKeys', 'coordinators', check)
  },
  handle: (request, context) => {
    const topic = coordinatorTopicFor(request.keyType, context)?.topic
    if (!topic || context.image().topicsByName.has(topic.name))
      return buildResponse(request, withFixedImage(context))
    return context.topicCreator
      .create(topic.name, buildChangeOrigin(context, true))
      .then(() => buildResponse(request, withFixedImage(context)))
  },
  errorResponse: ({ coordinatorKeys }, errorCode) => ({
    ...noCoordinator(errorCode, null),
    coordinators: coordinatorKeys.map(key => ({ key, ...noCoordinator(errorCode, null) })),
  }),
})

interface CoordinatorTopic {
  readonly topic: TopicToCreate
  readonly keys: { partitionFor(key: string): number }
}

function coordinatorTopicFor(
  keyType: number,
  { config, groups, transactions }: HandlerContext,
): CoordinatorTopic | null {
  if (keyType === keyTypes.group) return { topic: config.consumerOffsetsTopic, keys: groups }
  if (keyType !== keyTypes.transaction) return null
  return { topic: config.transactionStateTopic, keys: transactions.coordinator }
}

function* buildResponse(
  request: RequestOf<typeof apis.findCoordinator>,
  context: HandlerContext,
): Steps<ResponseOf<typeof apis.findCoordinator>> {
  if (context.header.apiVersion < firstVersionWithKeys) {
    return { ...find(request.key, request.keyType, context) }
  }
  return {
    coordinators: yield* mapInSteps(request.coordinatorKeys, key => ({
      key,
      ...find(key, request.keyType, context),
    })),
  }
}

function find(key: string, keyType: number, context: HandlerContext): Coordinator {
  const coordinatorTopic = coordinatorTopicFor(keyType, context)
  if (coordinatorTopic === null) {
    return noCoordinator(
      errorCodes.INVALID_REQUEST,
      `There are no coordinators of type ${keyType}.`,
    )
  }
  const image = context.image()
  const partitions = image.topicsByName.get(coordinatorTopic.topic.name)?.partitions
  const leader = partitions?.[coordinatorTopic.keys.partitionFor(key)]?.leader ?? -1
  const endpoint = brokerEndpoint(image, leader, context.connection.listenerName)
  if (endpoint === undefined || !isAlive(image, leader)) {
    return noCoordinator(errorCodes.COORDINATOR_NOT_AVAILABLE, null)
  }
  const { host, port } = endpoint
  return { errorCode: errorCodes.NONE, errorMessage: null, nodeId: leader, host, port }
}

const noCoordinator = (errorCode: number, errorMessage: string | null): Coordinator => ({
  errorCode,
  errorMessage,
  nodeId: -1,
  host: '',
  port: -1,
})

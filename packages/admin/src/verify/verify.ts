/** Verifies the replicas of a cluster through the private VerifyReplica API. */
import { type ClusterClient, ConnectionError, type KafkaConnection } from '@trimaran/client'
import { type NodeId, zeroUuid } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { errorCodes, privateApis } from '@trimaran/protocol'
import { requireSuccess } from '../client.ts'
import { describeNode } from '../nodes.ts'
import { queryAllNodes, registeredBrokers } from '../query-all-nodes.ts'
import { verifyBucket } from './bucket-verifier.ts'
import { PartitionVerifier, type SendVerify } from './partition-verifier.ts'
import { type PartitionReport, statusOf, type VerifyReport } from './report.ts'

export type * from './report.ts'

/** With three replicas each, this keeps about two checks running per node. */
const concurrentPartitionsPerNode = 2 / 3
const connectTimeoutMs = 5_000
const requestTimeoutMs = 30_000
/** A node that has failed is left alone for this long, so that not every partition waits for it. */
const retryIntervalMs = 120_000

export interface VerifyProgress {
  readonly partitionCount: number
  finishedCount: number
  checkedBytes: number
}

export interface VerifyOptions {
  /** The default is all topics, including internal ones. */
  readonly topics?: readonly string[]
  readonly onProgress?: (progress: Readonly<VerifyProgress>) => void
}

/** @throws if a topic is unknown, the caller is not authorized, or no node supports the API */
export async function verifyTopics(
  client: ClusterClient,
  { topics = [], onProgress }: VerifyOptions = {},
): Promise<VerifyReport> {
  const startedMs = performance.now()
  const nodes = await connect(client)
  const pending = await listPartitions(client, topics)
  const progress = { partitionCount: pending.length, finishedCount: 0, checkedBytes: 0 }
  const send: SendVerify = async (nodeId, request) => {
    const response = await nodes.send(nodeId, request)
    if (typeof response !== 'string') progress.checkedBytes += response.checkedBytes
    onProgress?.(progress)
    return response
  }
  const partitions: PartitionReport[] = []
  const queue = pending.entries()
  const work = async (): Promise<void> => {
    for (const [at, { topic, topicId, partition, nodeIds, leaderId }] of queue) {
      const verifier = new PartitionVerifier(send, topicId, partition, nodeIds)
      const comparison = await verifier.run()
      const { replicas } = verifier
      const bucket = nodes.hasTier
        ? await verifyBucket(send, leaderId, { topicId, partition })
        : null
      partitions[at] = {
        topic,
        partition,
        status: statusOf(bucket ? [...replicas, bucket] : replicas, comparison),
        replicas,
        comparison,
        ...(bucket && { bucket }),
      }
      progress.finishedCount++
    }
  }
  const length = Math.max(2, Math.ceil(nodes.ids.length * concurrentPartitionsPerNode))
  await Promise.all(Array.from({ length }, work))
  const hasHiddenTopics = topics.length === 0 && nodes.hasHiddenTopics
  if (topics.length === 0 && !hasHiddenTopics) await recordPass(send, nodes.ids, partitions)
  const statuses = new Set(partitions.map(({ status }) => status))
  const metadataBackup =
    topics.length === 0 && nodes.hasTier ? await verifyMetadataBackup(send, nodes.ids) : null
  if (metadataBackup) statuses.add(statusOf([metadataBackup], { result: 'skipped' }))
  const isIncomplete = hasHiddenTopics || statuses.has('incomplete')
  return {
    status: statuses.has('corrupt') ? 'corrupt' : isIncomplete ? 'incomplete' : 'ok',
    checkedBytes: progress.checkedBytes,
    elapsedMs: Math.round(performance.now() - startedMs),
    hasHiddenTopics,
    partitions,
    ...(metadataBackup && { metadataBackup }),
  }
}

/** Only the broker that wrote the backup checks it. */
async function verifyMetadataBackup(send: SendVerify, nodeIds: readonly NodeId[]) {
  const name = { topicId: zeroUuid, partition: -1 }
  const reports = await Promise.all(nodeIds.map(id => verifyBucket(send, id, name)))
  return reports.find(each => each?.unchecked === null) ?? reports.find(each => each !== null)
}

const isSupported = (connection: KafkaConnection): boolean =>
  connection.versionOf(privateApis.verifyReplica) !== null

async function connect(client: ClusterClient) {
  const brokers = await registeredBrokers(client)
  const { responses, unresponsive } = await queryAllNodes(
    client,
    async connection => (isSupported(connection) ? describeNode(connection) : null),
    { nodes: brokers, timeoutMs: connectTimeoutMs },
  )
  const descriptions = [...responses.values()].filter(each => each !== null)
  if (descriptions.length === 0)
    throw new CliError(
      responses.size === 0
        ? 'Nothing was verified, because no broker responded. See: trimaran why'
        : 'Nothing was verified, because the brokers run Kafka or an older Trimaran release.',
    )
  const failedMs = new Map(unresponsive.map(nodeId => [nodeId, performance.now()]))
  const send: SendVerify = async (nodeId, request) => {
    const broker = brokers.find(each => each.nodeId === nodeId)
    const hasFailed = performance.now() - (failedMs.get(nodeId) ?? -Infinity) < retryIntervalMs
    if (broker === undefined || hasFailed) return 'unreachable'
    try {
      const connection = await client.nodeAt(broker)
      if (!isSupported(connection)) return 'unsupported'
      const response = await connection.request(
        privateApis.verifyReplica,
        request,
        requestTimeoutMs,
      )
      if (response.errorCode === errorCodes.UNKNOWN_TOPIC_ID) return 'offline'
      if (response.errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED)
        throw new CliError('Verification needs the ALTER permission on the cluster.')
      if (response.errorCode === errorCodes.INVALID_REQUEST && request.operation === 'checkBucket')
        return 'unsupported'
      requireSuccess(response)
      return response
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      failedMs.set(nodeId, performance.now())
      return 'unreachable'
    }
  }
  const hasHiddenTopics = descriptions.some(({ node }) => node?.hasHiddenTopics !== false)
  const hasTier = descriptions.some(({ node }) => node?.tier != null)
  return { send, hasTier, ids: brokers.map(({ nodeId }) => nodeId), hasHiddenTopics }
}

async function listPartitions(client: ClusterClient, names: readonly string[]) {
  const { topics } = await client.metadata(names.length === 0 ? null : [...new Set(names)])
  return topics
    .toSorted((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1))
    .flatMap(({ name, topicId, errorCode, partitions }) => {
      if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
        throw new CliError(`Topic "${name}" does not exist.`)
      requireSuccess({ errorCode })
      return partitions
        .map(each => ({
          topic: name ?? '',
          topicId,
          partition: each.partitionIndex,
          nodeIds: each.replicaNodes,
          leaderId: each.leaderId,
        }))
        .sort((a, b) => a.partition - b.partition)
    })
}

/** Resets the age of the last full pass on the nodes whose replicas were all checked. */
async function recordPass(
  send: SendVerify,
  nodeIds: readonly NodeId[],
  partitions: readonly PartitionReport[],
): Promise<void> {
  const unchecked = partitions.flatMap(({ replicas }) => replicas.filter(each => each.unchecked))
  const incomplete = new Set(unchecked.map(({ nodeId }) => nodeId))
  const noReplica = { topicId: zeroUuid, partition: -1, fromOffset: 0, toOffset: 0, boundaries: [] }
  await Promise.all(
    nodeIds
      .filter(id => !incomplete.has(id))
      .map(id => send(id, { ...noReplica, operation: 'recordPass' })),
  )
}

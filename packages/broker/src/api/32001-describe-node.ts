/**
 * DescribeNode v0, a private API: returns the node's role, inter-node connections, disk usage,
 * traffic, clients, replicas and tiered storage status.
 *
 * It is never denied, but omits what the caller may not see. Node details, clients and sizes
 * require DESCRIBE on the cluster. A topic requires DESCRIBE on it, and its min.insync.replicas
 * requires DESCRIBE_CONFIGS.
 */
import { redactOverrideWarnings, redactWarningPartitions } from '@trimaran/common'
import type { TopicImage } from '@trimaran/metadata'
import { errorCodes, privateApis, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import type { HostedPartition } from '@trimaran/replication'
import { checkedByHandler } from '../access/rules.ts'
import { isStallVisible } from '../access/visible-events.ts'
import { visibleTierStatus } from '../tiering.lazy.ts'
import type { AdminContext } from './context.ts'
import { handler } from './handler.ts'

type Request = RequestOf<typeof privateApis.describeNode>
type Response = ResponseOf<typeof privateApis.describeNode>
type Topic = Response['topics'][number]

/** Partitions per page if the request includes per-replica details (about 200 kB). */
const replicasPerPage = 2000
/** Partitions per page if the request asks only for per-topic totals. */
const partitionsPerTotalsPage = 10_000
/**
 * Each topic also counts as this many partitions toward the page size, which limits a page to 2,000
 * topics.
 */
const topicWeight = 4
/** The number of most recent leader epochs reported per replica. */
const epochsMax = 16
/** With client ids truncated to 256 characters, the client list is at most 1 MB. */
const clientsMax = 2000
const clientIdLengthMax = 256
/** Maximum pending topic deletions in a response. */
const deletionsMax = 2000

export const describeNode = handler({
  api: privateApis.describeNode,
  versions: { min: 0, max: 0 },
  access: checkedByHandler,
  handle: (request, context: AdminContext) => {
    const isFirstPage = request.cursor === null
    const includesNodeDetails = isFirstPage && context.caller.isAllowed('describe', 'cluster')
    return {
      ...failed(request, errorCodes.NONE),
      nodeId: context.nodeId,
      ...(includesNodeDetails && {
        node: visibleNodeDetails(request, context),
        traffic: context.metrics.trafficOf(null, request.includeRates),
      }),
      ...(includesNodeDetails && request.includeClients && describeClients(context)),
      ...(isFirstPage && { deletions: pendingDeletions(context) }),
      ...describeTopicPage(request, context),
    }
  },
  errorResponse: failed,
})

function visibleNodeDetails(request: Request, context: AdminContext): Response['node'] {
  const { replicaProblems = [], ...details } = context.inspection.nodeDetails()
  const isVisible = (topic: string): boolean => context.caller.isAllowed('describe', 'topic', topic)
  const visible = replicaProblems
    .filter(({ topic }) => isVisible(topic))
    .map(each =>
      each.group && !context.caller.isAllowed('describe', 'group', each.group)
        ? { ...each, group: '' }
        : each,
    )
  const hasHiddenTopics =
    visible.length < replicaProblems.length ||
    ![...context.image().topicsByName.keys()].every(isVisible)
  // Stalls are consumer groups that make no progress, and hanging transactions.
  const stalls = [...(context.stalls?.active() ?? [])]
  const hasHiddenStalls = !stalls.every(each => isStallVisible(each, context.caller))
  const canDescribeConfigs = context.caller.isAllowed('describeConfigs', 'cluster')
  const namesPartitions = request.includeWarningPartitions === true && !hasHiddenTopics
  const named = namesPartitions ? details.warnings : redactWarningPartitions(details.warnings)
  const warnings = canDescribeConfigs ? named : redactOverrideWarnings(named)
  const status = context.inspection.tier()?.status()
  const tier = status
    ? visibleTierStatus(status, { isVisible, hasHiddenTopics, canDescribeConfigs })
    : null
  return { ...details, warnings, tier, replicaProblems: visible, hasHiddenTopics, hasHiddenStalls }
}

function failed(_request: Request, errorCode: number): Response {
  return {
    errorCode,
    nodeId: -1,
    node: null,
    traffic: null,
    clients: [],
    omittedClientCount: 0,
    deletions: [],
    topics: [],
    nextCursor: null,
  }
}

function describeTopicPage(
  request: Request,
  context: AdminContext,
): Pick<Response, 'topics' | 'nextCursor'> {
  const { topicsByName } = context.image()
  const { topicName: firstName, partition: firstPartition } = request.cursor ?? {
    topicName: '',
    partition: 0,
  }
  const names = [...new Set(request.topics ?? topicsByName.keys())].filter(
    name => name >= firstName && topicsByName.has(name),
  )
  const { first, count } = request.range ?? { first: 0, count: Infinity }
  const topics: Topic[] = []
  let remaining = request.includeReplicas ? replicasPerPage : partitionsPerTotalsPage
  for (const name of names.sort()) {
    if (!context.caller.isAllowed('describe', 'topic', name)) continue
    const topic = topicsByName.get(name) as TopicImage
    const from = Math.max(0, first, name === firstName ? firstPartition : 0)
    const end = Math.min(topic.partitions.length, first + count)
    if (remaining <= 0) return { topics, nextCursor: { topicName: name, partition: from } }
    const to = Math.min(end, from + remaining)
    topics.push(describeTopic(topic, from, to, request, context))
    if (to < end) return { topics, nextCursor: { topicName: name, partition: to } }
    remaining -= Math.max(0, to - from) + topicWeight
  }
  return { topics, nextCursor: null }
}

function describeTopic(
  { id, name, partitions, mirror }: TopicImage,
  from: number,
  to: number,
  request: Request,
  { caller, inspection, metrics }: AdminContext,
): Topic {
  const hosted: HostedPartition[] = []
  const electionBlockers = []
  for (let partition = from; partition < to; partition++) {
    const replica = inspection.replica(id, partition)
    if (replica !== undefined) hosted.push(replica)
    const blocker = inspection.electionBlocker(id, partition)
    if (blocker !== undefined) electionBlockers.push({ partition, ...blocker })
  }
  const leaders = hosted.filter(({ role }) => role === 'leader')
  const canSeeSizes = caller.isAllowed('describe', 'cluster')
  const totalBytes = (replicas: readonly HostedPartition[]): number =>
    canSeeSizes ? replicas.reduce((sum, each) => sum + each.sizeBytes, 0) : -1
  const tier = canSeeSizes ? inspection.tier() : undefined
  const canDescribeTopicConfigs = caller.isAllowed('describeConfigs', 'topic', name)
  return {
    name,
    topicId: id,
    minInSyncReplicas: canDescribeTopicConfigs ? (hosted[0]?.effectiveMinIsr ?? -1) : -1,
    underMinIsr: leaders
      .filter(each => each.isr.length < each.effectiveMinIsr)
      .map(each => each.partition),
    sizeBytes: totalBytes(hosted),
    leaderBytes: totalBytes(leaders),
    leaderRecords: leaders.reduce((sum, each) => sum + each.highWatermark - each.logStartOffset, 0),
    remoteBytes: tier?.remoteBytes({ id, name }, from, to) ?? -1,
    traffic: metrics.trafficOf(name, request.includeRates),
    electionBlockers,
    mirror: mirror === undefined || mirror.state === 'none' ? null : mirror,
    addingReplicas: leaders.flatMap(({ partition }) => {
      const nodes = partitions[partition]?.addingReplicas ?? []
      return nodes.length > 0 ? { partition, nodes } : []
    }),
    replicas: request.includeReplicas
      ? hosted.map(each => ({
          ...describeReplica(each, totalBytes([each])),
          tier: tier?.replicaStatus(each) ?? null,
        }))
      : [],
  }
}

const describeReplica = (
  hosted: HostedPartition,
  sizeBytes: number,
): Topic['replicas'][number] => ({
  partition: hosted.partition,
  role: hosted.role,
  leaderId: hosted.leader,
  leaderEpoch: hosted.leaderEpoch,
  isr: hosted.isr,
  logStartOffset: hosted.logStartOffset,
  lastStableOffset: hosted.lastStableOffset,
  highWatermark: hosted.highWatermark,
  logEndOffset: hosted.logEndOffset,
  sizeBytes,
  epochs: hosted.lastEpochs(epochsMax),
  followers: hosted.followers
    .filter(each => each.logEndOffset >= 0)
    .map(({ brokerId, logEndOffset }) => ({ nodeId: brokerId, logEndOffset })),
})

function pendingDeletions(context: AdminContext): Response['deletions'] {
  const { deletions } = context.image()
  return [...deletions.values()]
    .filter(
      each =>
        each.state !== 'successful' &&
        context.caller.isAllowed('describe', 'topic', each.topicName),
    )
    .slice(0, deletionsMax)
    .map(({ topicName, brokerId, partitions }) => ({
      topicName,
      nodeId: brokerId,
      partitionCount: partitions.length,
    }))
}

type Client = { -readonly [K in keyof Response['clients'][number]]: Response['clients'][number][K] }

function describeClients({
  inspection,
  clock,
}: AdminContext): Pick<Response, 'clients' | 'omittedClientCount'> {
  const nowMs = clock.monotonicMs()
  const clients = new Map<string, Client>()
  for (const { context, openedMs, bytesIn, bytesOut } of inspection.connections()) {
    if (context.principal === null) continue
    const { clientSoftware } = context
    const names = {
      principal: context.principal,
      address: context.remoteAddress,
      clientId: context.clientId?.slice(0, clientIdLengthMax) ?? '',
      software:
        clientSoftware === undefined ? '' : `${clientSoftware.name} ${clientSoftware.version}`,
      listener: context.listenerName,
    }
    const key = JSON.stringify(names)
    const client = clients.get(key) ?? {
      ...names,
      connectionCount: 0,
      bytesIn: 0,
      bytesOut: 0,
      idleMs: Infinity,
      connectedMs: 0,
    }
    clients.set(key, client)
    client.connectionCount++
    client.bytesIn += bytesIn
    client.bytesOut += bytesOut
    const activeMs = Math.max(openedMs, context.requestSinceMs ?? 0)
    client.idleMs = Math.min(client.idleMs, Math.max(0, Math.round(nowMs - activeMs)))
    client.connectedMs = Math.max(client.connectedMs, Math.round(nowMs - openedMs))
  }
  const busiest = [...clients.values()].sort(
    (a, b) => b.bytesIn + b.bytesOut - a.bytesIn - a.bytesOut,
  )
  return {
    clients: busiest.slice(0, clientsMax),
    omittedClientCount: Math.max(0, clients.size - clientsMax),
  }
}

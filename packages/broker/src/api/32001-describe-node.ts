/**
 * DescribeNode v0, a private API: returns the node's role, inter-node connections, disk usage,
 * traffic, clients, replicas and tiered storage status.
 *
 * It is never denied, but omits what the caller may not see. Node details, clients and sizes
 * require DESCRIBE on the cluster. A topic requires DESCRIBE on it, and its min.insync.replicas
 * requires DESCRIBE_CONFIGS.
 */
import { scanInSteps, sortInSteps, type Steps } from '@trimaran/common'
import { redactOverrideWarnings } from '@trimaran/protocol/health-warnings/override-warning'
import { redactWarningPartitions } from '@trimaran/protocol/health-warnings/partition-warning'
import type { TopicImage, Image } from '@trimaran/metadata'
import { errorCodes, privateApis, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import type { HostedPartition } from '@trimaran/replication'
import { checkedByHandler } from '../access/rules.ts'
import { isStallVisible } from '../access/visible-events.ts'
import { describeProgress } from '../mirror.lazy.ts'
import { clientIdLengthMax } from '../client-rates/client-rates.ts'
import { visibleTierStatus } from '../tiering.lazy.ts'
import { type AdminContext, withFixedImage } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { compareTopics, sortedTopics } from '../metadata/sorted-topics.ts'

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
const partitionsPerStep = 64
/** The number of most recent leader epochs reported per replica. */
const epochsMax = 16
/** With client ids truncated to 256 characters, the client list is at most 1 MB. */
const clientsMax = 2000
/** Maximum pending topic deletions in a response. */
const deletionsMax = 2000

export const describeNode = handler({
  api: privateApis.describeNode,
  versions: { min: 0, max: 0 },
  access: checkedByHandler,
  *handle(request, context: AdminContext) {
    const isFirstPage = request.cursor === null
    const includesNodeDetails = isFirstPage && context.caller.isAllowed('describe', 'cluster')
    // The node's details are current, so only their permission checks use the current image.
    const fixed = withFixedImage(context)
    return {
      ...failed(request, errorCodes.NONE),
      nodeId: context.nodeId,
      isIsolated: context.inspection.isIsolated?.() ?? false,
      ...(includesNodeDetails && {
        node: yield* visibleNodeDetails(request, context),
        traffic: context.metrics.trafficOf(null, request.includeRates),
      }),
      ...(includesNodeDetails && request.includeClients && (yield* describeClients(context))),
      ...(isFirstPage && { deletions: yield* pendingDeletions(fixed) }),
      ...(yield* describeTopicPage(request, fixed)),
    }
  },
  errorResponse: failed,
})

function* visibleNodeDetails(request: Request, context: AdminContext): Steps<Response['node']> {
  const { inspection } = context
  const { replicaProblems = [], ...details } = yield* inspection.nodeDetailsInSteps()
  const isVisible = (topic: string): boolean => context.caller.isAllowed('describe', 'topic', topic)
  const visible = replicaProblems
    .filter(({ topic }) => isVisible(topic))
    .map(each =>
      each.group && !context.caller.isAllowed('describe', 'group', each.group)
        ? { ...each, group: '' }
        : each,
    )
  let hasHiddenTopics = visible.length < replicaProblems.length
  yield* scanInSteps(context.image().topicsByName.keys(), name => {
    hasHiddenTopics ||= !isVisible(name)
  })
  // Stalls are consumer groups that make no progress, and hanging transactions.
  let hasHiddenStalls = false
  yield* scanInSteps(context.stalls?.active() ?? [], each => {
    hasHiddenStalls ||= !isStallVisible(each, context.caller)
  })
  const canDescribeConfigs = context.caller.isAllowed('describeConfigs', 'cluster')
  const namesPartitions = request.includeWarningPartitions === true && !hasHiddenTopics
  const named = namesPartitions ? details.warnings : redactWarningPartitions(details.warnings)
  const warnings = canDescribeConfigs ? named : redactOverrideWarnings(named)
  const tier = details.tier
    ? visibleTierStatus(details.tier, { isVisible, hasHiddenTopics, canDescribeConfigs })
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

function* requestedTopics({ topics }: Request, image: Image): Steps<readonly TopicImage[]> {
  if (topics == null) return yield* sortedTopics(image)
  const existing = new Set<TopicImage>()
  yield* scanInSteps(topics, name => {
    const topic = image.topicsByName.get(name)
    if (topic !== undefined) existing.add(topic)
  })
  return yield* sortInSteps([...existing], compareTopics)
}

function* describeTopicPage(
  request: Request,
  context: AdminContext,
): Steps<Pick<Response, 'topics' | 'nextCursor'>> {
  const { topicName: firstName, partition: firstPartition } = request.cursor ?? {
    topicName: '',
    partition: 0,
  }
  const { first, count } = request.range ?? { first: 0, count: Infinity }
  const topics: Topic[] = []
  let remaining = request.includeReplicas ? replicasPerPage : partitionsPerTotalsPage
  for (const topic of yield* requestedTopics(request, context.image())) {
    const { name } = topic
    if (name < firstName) continue
    yield
    if (!context.caller.isAllowed('describe', 'topic', name)) continue
    const from = Math.max(0, first, name === firstName ? firstPartition : 0)
    const end = Math.min(topic.partitions.length, first + count)
    if (remaining <= 0) return { topics, nextCursor: { topicName: name, partition: from } }
    const to = Math.min(end, from + remaining)
    topics.push(yield* describeTopic(topic, from, to, request, context))
    if (to < end) return { topics, nextCursor: { topicName: name, partition: to } }
    remaining -= Math.max(0, to - from) + topicWeight
  }
  return { topics, nextCursor: null }
}

function* describeTopic(
  { id, name, partitions, mirror }: TopicImage,
  from: number,
  to: number,
  request: Request,
  context: AdminContext,
): Steps<Topic> {
  const { caller, inspection, metrics } = context
  const canSeeSizes = caller.isAllowed('describe', 'cluster')
  const tier = canSeeSizes ? inspection.tier() : undefined
  const visibleSize = (bytes: number): number => (canSeeSizes ? bytes : -1)
  const electionBlockers = []
  const underMinIsr = []
  const addingReplicas = []
  const replicas = []
  const totals = { sizeBytes: 0, leaderBytes: 0, leaderRecords: 0 }
  let minIsr: number | undefined
  for (let partition = from; partition < to; partition++) {
    if ((partition + 1) % partitionsPerStep === 0) yield
    const blocker = inspection.electionBlocker(id, partition)
    if (blocker !== undefined) electionBlockers.push({ partition, ...blocker })
    const hosted = inspection.replica(id, partition)
    if (hosted === undefined) continue
    minIsr ??= hosted.effectiveMinIsr
    totals.sizeBytes += hosted.sizeBytes
    if (request.includeReplicas) {
      const replica = describeReplica(hosted, visibleSize(hosted.sizeBytes))
      replicas.push({ ...replica, tier: tier?.replicaStatus(hosted) ?? null })
    }
    if (hosted.role !== 'leader') continue
    totals.leaderBytes += hosted.sizeBytes
    totals.leaderRecords += hosted.highWatermark - hosted.logStartOffset
    if (hosted.isr.length < hosted.effectiveMinIsr) underMinIsr.push(partition)
    const nodes = partitions[partition]?.addingReplicas ?? []
    if (nodes.length > 0) addingReplicas.push({ partition, nodes })
  }
  return {
    name,
    topicId: id,
    minInSyncReplicas: caller.isAllowed('describeConfigs', 'topic', name) ? (minIsr ?? -1) : -1,
    underMinIsr,
    sizeBytes: visibleSize(totals.sizeBytes),
    leaderBytes: visibleSize(totals.leaderBytes),
    leaderRecords: totals.leaderRecords,
    remoteBytes: tier?.remoteBytes({ id, name }, from, to) ?? -1,
    traffic: metrics.trafficOf(name, request.includeRates),
    electionBlockers,
    mirror:
      mirror === undefined || mirror.state === 'none'
        ? null
        : { ...mirror, ...describeProgress(context, { id, name, mirror }) },
    addingReplicas,
    replicas,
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

function* pendingDeletions(context: AdminContext): Steps<Response['deletions']> {
  const pending: Response['deletions'][number][] = []
  yield* scanInSteps(context.image().deletions.values(), deletion => {
    const { state, topicName, brokerId, partitions } = deletion
    if (state === 'successful' || pending.length === deletionsMax) return
    if (context.caller.isAllowed('describe', 'topic', topicName))
      pending.push({ topicName, nodeId: brokerId, partitionCount: partitions.length })
  })
  return pending
}

type Client = { -readonly [K in keyof Response['clients'][number]]: Response['clients'][number][K] }

function* describeClients({
  inspection,
  clock,
}: AdminContext): Steps<Pick<Response, 'clients' | 'omittedClientCount'>> {
  const nowMs = clock.monotonicMs()
  const clients = new Map<string, Client>()
  for (const { context, openedMs, bytesIn, bytesOut } of Array.from(inspection.connections())) {
    yield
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
  const busiest = yield* sortInSteps(
    [...clients.values()],
    (a, b) => b.bytesIn + b.bytesOut - a.bytesIn - a.bytesOut,
  )
  return {
    clients: busiest.slice(0, clientsMax),
    omittedClientCount: Math.max(0, clients.size - clientsMax),
  }
}

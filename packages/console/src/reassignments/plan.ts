/** Previews and starts a partition reassignment, whether generated or manual. */
import { requireSuccess } from '@trimaran/admin/client'
import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import { RequestRound } from '@trimaran/admin/request-round'
import { targetAssignments, type PartitionAssignment } from '@trimaran/admin/reassign-plan'
import { startReassignments } from '@trimaran/admin/reassignment-control'
import { listReassignments, originalReplicas, targetReplicas } from '@trimaran/admin/reassignments'
import { releaseThrottle, distinctTopics } from '@trimaran/admin/replication-throttles'
import type { ClusterClient, Metadata } from '@trimaran/client'
import { formatKafkaError } from '@trimaran/client/outcome'
import { toPartitionName } from '@trimaran/client/partition-name'
import {
  pluralize,
  formatNodeList as nodesText,
  formatSize,
  abbreviatedList,
} from '@trimaran/diagnostics/format'
import { isInOneRack } from '@trimaran/diagnostics/findings/finding'
import { errorCodes } from '@trimaran/protocol'
import { rowsMax } from '../input.ts'
import { HttpError } from '../http-error.ts'
import { largestReplicaBytes, fetchReplicaSizes, type Sizes } from './sizes.ts'
import { nodeIdsOf, listPartitionPlacements } from './status.ts'

interface Change {
  readonly topic: string
  readonly partition: number
  readonly from: readonly number[]
  readonly to: readonly number[]
  /** The replication factor before this change. During a reassignment, that of its target. */
  readonly factor: number
  readonly hasLeader: boolean
  readonly adding: readonly number[]
  /** The size of one replica; null if no node reports it. */
  readonly bytes: number | null
}

/** Throws if a topic does not exist or the user is not authorized to describe it. */
export async function requireTopics(client: ClusterClient, names: readonly string[]) {
  const metadata = await client.metadata([...new Set(names)])
  for (const topic of metadata.topics) {
    if (topic.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
      throw new HttpError(404, `There is no topic ${topic.name}.`)
    requireSuccess(topic)
  }
  // Keep the requested topic order, which determines how a generated plan distributes replicas.
  const topicOrder = new Map<string | null, number>(names.map((name, at) => [name, at]))
  const topicPosition = ({ name }: Metadata['topics'][number]): number => topicOrder.get(name) ?? 0
  return {
    ...metadata,
    topics: metadata.topics.toSorted((a, b) => topicPosition(a) - topicPosition(b)),
  }
}

/** Reads the state that a plan is based on, for the named topics or, if null, for all. */
export async function readAssignments(client: ClusterClient, names: readonly string[] | null) {
  const inProgress = await listReassignments(client, null)
  const metadata = await (names === null ? client.metadata(null) : requireTopics(client, names))
  return { inProgress, metadata, targets: targetAssignments(metadata.topics, inProgress) }
}

type Assignments = Awaited<ReturnType<typeof readAssignments>>

function toReplicaChanges(
  moves: readonly PartitionAssignment[],
  { metadata, inProgress }: Assignments,
): Omit<Change, 'bytes'>[] {
  const known = new Map(
    listPartitionPlacements(metadata.topics).map(each => [toPartitionName(each), each]),
  )
  const live = nodeIdsOf(metadata)
  const seen = new Set<string>()
  return moves.flatMap(({ topic, partition, replicas: to }) => {
    const name = toPartitionName({ topic, partition })
    const current = known.get(name)
    if (current === undefined) throw new HttpError(404, `There is no partition ${name}.`)
    if (seen.has(name)) throw new HttpError(400, `${name} is listed twice.`)
    seen.add(name)
    if (new Set(to).size < to.length)
      throw new HttpError(400, `The replica list of ${name} contains a duplicate node.`)
    const move = inProgress.get(name)
    const from = move === undefined ? current.replicas : originalReplicas(move)
    const factor = (move === undefined ? from : targetReplicas(move)).length
    const adding = to.filter(id => !from.includes(id))
    const unavailable = to.filter(id => !current.replicas.includes(id) && !live.includes(id))
    if (unavailable.length > 0)
      throw new HttpError(
        400,
        `Partition ${name} cannot be assigned to ${nodesText(unavailable)}. ` +
          `New replicas must be on running brokers: ${nodesText(live)}.`,
      )
    if (move === undefined && to.join() === from.join()) return []
    return [{ topic, partition, from, to, factor, adding, hasLeader: current.leader >= 0 }]
  })
}

function incomingBytesByNode(changes: readonly Change[]): Map<number, number> {
  const bytesByNode = new Map<number, number>()
  for (const { adding, bytes } of changes)
    for (const id of adding) bytesByNode.set(id, (bytesByNode.get(id) ?? 0) + (bytes ?? 0))
  return bytesByNode
}

function freeSpaceWarnings(changes: readonly Change[], sizes: Sizes): string[] {
  return [...incomingBytesByNode(changes)].flatMap(([id, bytes]) => {
    const free = sizes.get(id)?.freeBytes ?? Infinity
    return bytes > free
      ? `Node ${id} would receive ${formatSize(bytes)}, but has only ${formatSize(free)} free.`
      : []
  })
}

function rackWarnings(changes: readonly Change[], { brokers }: Metadata): string[] {
  const racks = new Map(brokers.flatMap(({ nodeId, rack }) => (rack ? [[nodeId, rack]] : [])))
  const exposed = changes.filter(({ to }) => isInOneRack(to, racks)).map(toPartitionName)
  return exposed.length === 0
    ? []
    : [
        `All replicas of ${abbreviatedList(exposed)} will be in one rack, whose failure would take them offline. Include a node of another rack.`,
      ]
}

async function replicationFactorWarnings(
  client: ClusterClient,
  changes: readonly Change[],
): Promise<string[]> {
  // During a move to fewer replicas, the original ones still hold the records.
  const reduced = changes.filter(
    ({ factor, from, to }) => to.length < Math.max(factor, from.length),
  )
  if (reduced.length === 0) return []
  const resources = distinctTopics(reduced).map(topicResource)
  const results = await describeConfigs(client, resources, { keys: ['min.insync.replicas'] })
  const minIsrs = new Map(results.map(each => [each.resourceName, Number(each.configs[0]?.value)]))
  const below = reduced.filter(({ topic, to }) => to.length < (minIsrs.get(topic) ?? 0))
  const single = reduced.filter(({ to }) => to.length === 1)
  return [
    `This reduces the replication factor of ${abbreviatedList(reduced.map(toPartitionName))}.`,
    ...(single.length > 0 ? ['With one replica, a single disk failure loses the records.'] : []),
    ...(below.length > 0
      ? [
          `The new replication factor is below min.insync.replicas of ${abbreviatedList(distinctTopics(below))}.`,
        ]
      : []),
  ]
}

export async function previewReassignment(
  client: ClusterClient,
  moves: readonly PartitionAssignment[],
  assignments: Assignments,
  throttle: number | undefined,
) {
  const { metadata, inProgress, targets } = assignments
  const planned = toReplicaChanges(moves, assignments)
  const names = new Set(moves.map(toPartitionName))
  const replaced = moves.map(toPartitionName).filter(name => inProgress.has(name))
  if (planned.length === 0) throw new HttpError(409, 'All partitions already have this assignment.')
  const sizes = await fetchReplicaSizes(new RequestRound(client), nodeIdsOf(metadata), planned)
  const changes = planned.map(each => ({
    ...each,
    bytes: largestReplicaBytes(sizes, each, each.from),
  }))
  const newReplicaCount = changes.reduce((sum, each) => sum + each.adding.length, 0)
  const incoming = [...incomingBytesByNode(changes).values()]
  const bytes = incoming.reduce((sum, each) => sum + each, 0)
  const isExact = changes.every(each => each.bytes !== null || each.adding.length === 0)
  const leaderless = changes
    .filter(each => !each.hasLeader && each.adding.length > 0)
    .map(toPartitionName)
  const minutes = Math.ceil(Math.max(0, ...incoming) / (throttle ?? Infinity) / 60)
  return {
    sentences: [
      `Reassigns ${pluralize(changes.length, 'partition')} of ${abbreviatedList(distinctTopics(moves))}.`,
      newReplicaCount === 0
        ? 'No data has to be copied.'
        : `${pluralize(newReplicaCount, 'new replica')}: ${isExact ? '' : 'at least '}${formatSize(bytes)} to copy.`,
      ...(minutes > 1
        ? [`With this throttle, it will take at least ${pluralize(minutes, 'minute')}.`]
        : []),
    ],
    warnings: [
      ...freeSpaceWarnings(changes, sizes),
      ...rackWarnings(changes, metadata),
      ...(await replicationFactorWarnings(client, changes)),
      ...(replaced.length > 0
        ? [`This replaces the ongoing reassignment of ${abbreviatedList(replaced)}.`]
        : []),
      ...(leaderless.length > 0
        ? [
            `There is no leader for ${abbreviatedList(leaderless)}, so the new replicas cannot catch up until one is elected.`,
          ]
        : []),
      ...(throttle === undefined
        ? []
        : ['The throttle remains after the reassignment until you remove it.']),
    ],
    basis: {
      subject: 'The assignment',
      state: { moves, before: targets.filter(each => names.has(toPartitionName(each))) },
    },
    changes: changes.slice(0, rowsMax),
    changeCount: changes.length,
    bytes,
  }
}

/** The equivalent of `trimaran reassign --no-wait`. */
export async function startReassignment(
  client: ClusterClient,
  moves: readonly PartitionAssignment[],
  throttle: number | undefined,
): Promise<void> {
  const rejected = await startReassignments(client, moves, { throttle })
  if (throttle !== undefined) await releaseThrottle(client, distinctTopics(moves))
  const [first] = rejected
  if (first === undefined) return
  const reason = formatKafkaError(first.errorCode, first.errorMessage)
  const others = rejected.length < moves.length ? ' The other partitions are being reassigned.' : ''
  throw new HttpError(
    400,
    `${abbreviatedList(rejected.map(toPartitionName))} cannot be reassigned: ${reason}${others}`,
  )
}

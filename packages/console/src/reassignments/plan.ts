/** Previews and starts a partition reassignment, whether generated or manual. */
import { requireSuccess } from '@trimaran/admin/client'
import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import { NodeRound } from '@trimaran/admin/node-round'
import type { Move } from '@trimaran/admin/reassign-plan'
import { startReassignments } from '@trimaran/admin/reassignment-control'
import { listReassignments } from '@trimaran/admin/reassignments'
import { endThrottle, topicsOf } from '@trimaran/admin/replication-throttles'
import type { ClusterClient, Metadata } from '@trimaran/client'
import { outcomeText } from '@trimaran/client/outcome'
import { nameOf } from '@trimaran/client/partition-name'
import { counted, nodes as nodesText, sizeText, someOf } from '@trimaran/diagnostics/words'
import { errorCodes } from '@trimaran/protocol'
import { rowsMax } from '../input.ts'
import { HttpError } from '../http-error.ts'
import { bytesOf, sizesOf, type Sizes } from './sizes.ts'
import { nodeIdsOf, placedPartitionsOf } from './status.ts'

interface Change {
  readonly topic: string
  readonly partition: number
  readonly from: readonly number[]
  readonly to: readonly number[]
  readonly hasLeader: boolean
  readonly adding: readonly number[]
  /** The size of one replica; null if no node reports it. */
  readonly bytes: number | null
}

/** Throws if a topic does not exist or the user is not authorized to describe it. */
export async function metadataOf(client: ClusterClient, names: readonly string[]) {
  const metadata = await client.metadata([...new Set(names)])
  for (const topic of metadata.topics) {
    if (topic.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
      throw new HttpError(404, `There is no topic ${topic.name}.`)
    requireSuccess(topic)
  }
  // Keep the requested topic order, which determines the striping of a generated plan.
  const places = new Map<string | null, number>(names.map((name, at) => [name, at]))
  const placeOf = ({ name }: Metadata['topics'][number]): number => places.get(name) ?? 0
  return { ...metadata, topics: metadata.topics.toSorted((a, b) => placeOf(a) - placeOf(b)) }
}

function changesOf(moves: readonly Move[], metadata: Metadata): Omit<Change, 'bytes'>[] {
  const known = new Map(placedPartitionsOf(metadata.topics).map(each => [nameOf(each), each]))
  const live = nodeIdsOf(metadata)
  const seen = new Set<string>()
  return moves.flatMap(({ topic, partition, replicas: to }) => {
    const name = nameOf({ topic, partition })
    const now = known.get(name)
    if (now === undefined) throw new HttpError(404, `There is no partition ${name}.`)
    if (seen.has(name)) throw new HttpError(400, `${name} is listed twice.`)
    seen.add(name)
    if (new Set(to).size < to.length)
      throw new HttpError(400, `The replica list of ${name} contains a duplicate node.`)
    const adding = to.filter(id => !now.replicas.includes(id))
    const absent = adding.filter(id => !live.includes(id))
    if (absent.length > 0)
      throw new HttpError(
        400,
        `${name} cannot be assigned to ${nodesText(absent)}. Running: ${nodesText(live)}.`,
      )
    if (to.join() === now.replicas.join()) return []
    return [{ topic, partition, from: now.replicas, to, adding, hasLeader: now.leader >= 0 }]
  })
}

function arrivingBytes(changes: readonly Change[]): Map<number, number> {
  const bytesByNode = new Map<number, number>()
  for (const { adding, bytes } of changes)
    for (const id of adding) bytesByNode.set(id, (bytesByNode.get(id) ?? 0) + (bytes ?? 0))
  return bytesByNode
}

function freeSpaceWarnings(changes: readonly Change[], sizes: Sizes): string[] {
  return [...arrivingBytes(changes)].flatMap(([id, bytes]) => {
    const free = sizes.get(id)?.freeBytes ?? Infinity
    return bytes > free
      ? `Node ${id} would receive ${sizeText(bytes)}, but has only ${sizeText(free)} free.`
      : []
  })
}

async function replicationFactorWarnings(
  client: ClusterClient,
  changes: readonly Change[],
): Promise<string[]> {
  const fewer = changes.filter(({ from, to }) => to.length < from.length)
  if (fewer.length === 0) return []
  const resources = topicsOf(fewer).map(topicResource)
  const results = await describeConfigs(client, resources, { keys: ['min.insync.replicas'] })
  const minima = new Map(results.map(each => [each.resourceName, Number(each.configs[0]?.value)]))
  const below = fewer.filter(({ topic, to }) => to.length < (minima.get(topic) ?? 0))
  const single = fewer.filter(({ to }) => to.length === 1)
  return [
    `This reduces the replication factor of ${someOf(fewer.map(nameOf))}.`,
    ...(single.length > 0 ? ['With one replica, a single disk failure loses the records.'] : []),
    ...(below.length > 0
      ? [`The new replication factor is below min.insync.replicas of ${someOf(topicsOf(below))}.`]
      : []),
  ]
}

export async function previewOfMoves(
  client: ClusterClient,
  moves: readonly Move[],
  metadata: Metadata,
  throttle: number | undefined,
) {
  const planned = changesOf(moves, metadata)
  const inProgress = await listReassignments(client, null)
  const replaced = moves.map(nameOf).filter(name => inProgress.has(name))
  if (planned.length === 0 && replaced.length === 0)
    throw new HttpError(409, 'All partitions already have this assignment.')
  const sizes = await sizesOf(new NodeRound(client), nodeIdsOf(metadata), planned)
  const changes = planned.map(each => ({ ...each, bytes: bytesOf(sizes, each, each.from) }))
  const copies = changes.reduce((sum, each) => sum + each.adding.length, 0)
  const arriving = [...arrivingBytes(changes).values()]
  const bytes = arriving.reduce((sum, each) => sum + each, 0)
  const isExact = changes.every(each => each.bytes !== null || each.adding.length === 0)
  const leaderless = changes.filter(each => !each.hasLeader && each.adding.length > 0).map(nameOf)
  const minutes = Math.ceil(Math.max(0, ...arriving) / (throttle ?? Infinity) / 60)
  return {
    sentences: [
      `Reassigns ${counted(changes.length, 'partition')} of ${someOf(topicsOf(moves))}.`,
      copies === 0
        ? 'No data has to be copied.'
        : `${counted(copies, 'new replica')}: ${isExact ? '' : 'at least '}${sizeText(bytes)} to copy.`,
      ...(minutes > 1
        ? [`With this throttle, it will take at least ${counted(minutes, 'minute')}.`]
        : []),
    ],
    warnings: [
      ...freeSpaceWarnings(changes, sizes),
      ...(await replicationFactorWarnings(client, changes)),
      ...(replaced.length > 0
        ? [`This replaces the ongoing reassignment of ${someOf(replaced)}.`]
        : []),
      ...(leaderless.length > 0
        ? [`${someOf(leaderless)} cannot be replicated without a leader.`]
        : []),
      ...(throttle === undefined
        ? []
        : ['The throttle remains after the reassignment until you remove it.']),
    ],
    changes: changes.slice(0, rowsMax),
    changeCount: changes.length,
    bytes,
  }
}

/** The equivalent of `trimaran reassign --no-wait`. */
export async function startMoves(
  client: ClusterClient,
  moves: readonly Move[],
  throttle: number | undefined,
): Promise<void> {
  const refused = await startReassignments(client, moves, { throttle })
  if (throttle !== undefined) await endThrottle(client, topicsOf(moves))
  const [first] = refused
  if (first === undefined) return
  const why = outcomeText(first.errorCode, first.errorMessage)
  const others = refused.length < moves.length ? ' The other partitions are being reassigned.' : ''
  throw new HttpError(400, `${someOf(refused.map(nameOf))} cannot be reassigned: ${why}${others}`)
}

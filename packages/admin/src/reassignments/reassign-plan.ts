/** Parses, generates and formats reassignment plans, as kafka-reassign-partitions does. */
import type { Metadata, TopicMetadata } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError, UsageError } from '@trimaran/common/tool'
import { targetReplicas, type ActiveReassignment } from './reassignments.ts'

/** The target assignment of one partition. The first replica is the preferred leader. */
export interface PartitionAssignment {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
  /** The log directory of each replica, or `any`. */
  readonly logDirs?: readonly string[]
}

/** Leaves an existing replica where it is, and lets the broker place a new one. */
export const anyLogDir = 'any'

/** The file format of kafka-reassign-partitions. */
export const planJson = (moves: readonly PartitionAssignment[]): string =>
  JSON.stringify({
    version: 1,
    partitions: moves.map(({ topic, partition, replicas, logDirs }) => ({
      topic,
      partition,
      replicas,
      log_dirs: logDirs,
    })),
  })

/** Parses a list of broker ids such as `1,2,3`. */
export function parseBrokers(option: string, text: string): readonly number[] {
  const brokers = text.split(',').map(part => (part.trim() === '' ? Number.NaN : Number(part)))
  if (brokers.some(id => !Number.isInteger(id) || id < 0)) {
    throw new UsageError(
      `${option} expects comma-separated broker ids such as 1,2,3, not "${text}".`,
    )
  }
  const duplicate = brokers.find((id, index) => brokers.indexOf(id) !== index)
  if (duplicate !== undefined) throw new UsageError(`${option} lists broker ${duplicate} twice.`)
  return brokers
}

/** `file` is only used in error messages. */
export function parsePlan(text: string, file: string): readonly PartitionAssignment[] {
  const invalidFile = (reason: string): CliError =>
    new UsageError(
      `${file} is not a reassignment file: ${reason}. Expected format: ` +
        '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2,3]}]}.',
    )
  const moves = parseJsonList(text, 'partitions', invalidFile).map((item, index) => {
    const { topic, partition, replicas } = (item ?? {}) as Partial<
      Record<keyof PartitionAssignment, unknown>
    >
    const where = `partitions[${index}]`
    if (typeof topic !== 'string' || topic === '') throw invalidFile(`${where} has no topic`)
    if (partition === undefined) throw invalidFile(`${where} has no partition number`)
    if (!isId(partition))
      throw invalidFile(
        `the partition of ${where} must be an integer without quotes, not ${JSON.stringify(partition)}`,
      )
    if (!Array.isArray(replicas) || !replicas.every(isId)) {
      throw invalidFile(`the replicas of ${where} are not a list of broker ids`)
    }
    const move = { topic, partition, replicas: replicas as number[] }
    return withLogDirs(move, (item as { log_dirs?: unknown }).log_dirs ?? [], problem =>
      invalidFile(`the log_dirs of ${where} ${problem}`),
    )
  })
  const names = moves.map(toPartitionName)
  const duplicate = names.find((name, index) => names.indexOf(name) !== index)
  if (duplicate !== undefined) throw invalidFile(`${duplicate} is listed twice`)
  return moves
}

/** Adds the directories of a partition's replicas, unless all are `any`. */
export function withLogDirs(
  move: PartitionAssignment,
  value: unknown,
  toError: (problem: string) => Error,
): PartitionAssignment {
  if ([value].flat().every(each => each === anyLogDir)) return move
  if (!Array.isArray(value) || value.some(each => typeof each !== 'string' || each === ''))
    throw toError('must be a list in which each entry is an absolute path or "any"')
  if (value.length !== move.replicas.length)
    throw toError(`must have one entry per replica: ${move.replicas.length}, not ${value.length}`)
  return { ...move, logDirs: (value as string[]).map(path => path.replace(/(?<=.)\/$/, '')) }
}

/** Parses a topics-to-move file. `file` is only used in error messages. */
export function parseTopicsToMove(text: string, file: string): string[] {
  const invalidFile = (reason: string): CliError =>
    new UsageError(
      `${file} is not a list of topics to move: ${reason}. Expected format: {"version":1,"topics":[{"topic":"orders"}]}.`,
    )
  const names = parseJsonList(text, 'topics', invalidFile).map((item, index) => {
    const topic = (item as { topic?: unknown } | null)?.topic
    if (typeof topic !== 'string' || topic === '')
      throw invalidFile(`topics[${index}] has no topic`)
    return topic
  })
  const duplicate = names.find((name, index) => names.indexOf(name) !== index)
  if (duplicate !== undefined) throw invalidFile(`${duplicate} is listed twice`)
  return names
}

/** Returns the list under `key` of one of the JSON files of Kafka's tools. */
export function parseJsonList(
  text: string,
  key: string,
  invalidFile: (reason: string) => Error,
): unknown[] {
  let document: Readonly<Record<string, unknown>> | null
  try {
    document = JSON.parse(text)
  } catch (error) {
    throw invalidFile((error as Error).message)
  }
  const list = document?.[key]
  if (!Array.isArray(list)) throw invalidFile(`it has no "${key}" array`)
  return list
}

const isId = (value: unknown): value is number => Number.isInteger(value) && Number(value) >= 0

export const currentAssignments = (topics: readonly TopicMetadata[]): PartitionAssignment[] =>
  topics.flatMap(({ name, partitions }) =>
    partitions
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map(({ partitionIndex, replicaNodes }) => ({
        topic: name ?? '',
        partition: partitionIndex,
        replicas: replicaNodes,
      })),
  )

/**
 * Returns the assignments that will hold once the reassignments in progress complete. Plans must
 * start from these, because the metadata of a moving partition lists its old and its new replicas.
 * List the reassignments before fetching `topics`, so that none completes unnoticed in between.
 */
export const targetAssignments = (
  topics: readonly TopicMetadata[],
  inProgress: ReadonlyMap<string, ActiveReassignment>,
): PartitionAssignment[] =>
  currentAssignments(topics).map(each => {
    const move = inProgress.get(toPartitionName(each))
    return move === undefined ? each : { ...each, replicas: targetReplicas(move) }
  })

/**
 * Assigns partitions to brokers round-robin, which spreads preferred leaders evenly. Followers are
 * shifted by one more position in each round, so that no single broker takes over all partitions of
 * a failed one.
 */
export function proposeAssignments(
  current: readonly PartitionAssignment[],
  brokers: readonly number[],
  metadata: Pick<Metadata, 'brokers'>,
  replicationFactor?: number,
): PartitionAssignment[] {
  const racks = new Map(metadata.brokers.map(broker => [broker.nodeId, broker.rack ?? null]))
  const unknown = brokers.find(id => !racks.has(id))
  if (unknown !== undefined) {
    const alive = [...racks.keys()].toSorted((a, b) => a - b).join(',')
    throw new UsageError(`There is no live broker ${unknown}. Live brokers: ${alive}.`)
  }
  const list = alternatingRacks(
    brokers.toSorted((a, b) => a - b),
    racks,
  )
  return current.map((move, index) => {
    const factor = replicationFactor ?? move.replicas.length
    if (factor > list.length) {
      throw new UsageError(
        `${toPartitionName(move)} needs ${factor} replicas, but --brokers lists only ${list.length}.`,
      )
    }
    const others = list.length - 1
    const shift = others === 0 ? 0 : Math.floor(index / list.length) % others
    const candidates = list.map((_, nth) => {
      const step = nth === 0 ? 0 : 1 + ((shift + nth - 1) % others)
      return list[(index + step) % list.length] as number
    })
    return { ...move, replicas: alternatingRacks(candidates, racks).slice(0, factor) }
  })
}

/** Reorders brokers: the first of each rack, then the second of each, and so on. */
function alternatingRacks(
  ids: readonly number[],
  racks: ReadonlyMap<number, string | null>,
): number[] {
  const lists = [...Map.groupBy(ids, id => racks.get(id)).values()]
  const longest = Math.max(...lists.map(list => list.length))
  return Array.from({ length: longest }, (_, index) =>
    lists.flatMap(list => list[index] ?? []),
  ).flat()
}

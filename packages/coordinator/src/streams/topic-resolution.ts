/** Resolves a topology against the cluster's topics: its task counts and its internal topics. */
import type { TopicsView } from '../modern/topics.ts'
import { inKafkaOrder, repartitionCounts } from './repartition-counts.ts'
import { streamsStatusCodes } from './requests.ts'
import {
  inputTopicsOf,
  type InternalTopic,
  internalTopicsOf,
  structureProblem,
  type Subtopology,
  type Topology,
} from './topology.ts'

/**
 * A single member may own all tasks, and its assignment takes eight bytes for each. That must fit
 * in a batch (max.message.bytes is 1 MiB).
 */
export const tasksMax = 100_000

export type ProblemKind = keyof Pick<
  typeof streamsStatusCodes,
  'missingSourceTopics' | 'incorrectlyPartitionedTopics' | 'missingInternalTopics'
>

export interface TopicProblem {
  readonly kind: ProblemKind
  readonly detail: string
}

export interface ResolvedTopology {
  readonly topology: Topology
  readonly topics: TopicsView
  /** Null if tasks can be assigned. */
  readonly problem: TopicProblem | null
  /** By subtopology. Empty if there is a problem. */
  readonly taskCounts: ReadonlyMap<string, number>
  /** The required partition counts. Empty if they cannot be derived. */
  readonly internalCounts: ReadonlyMap<string, number>
  readonly missingTopics: readonly InternalTopic[]
}

type Counts = Map<string, number>
type CountOf = (name: string) => number

const namesShownMax = 3

function summarize(names: readonly string[]): string {
  const more = names.length - namesShownMax
  return (
    names.slice(0, namesShownMax).join(',') + (more > 0 ? ` and ${more} additional topics` : '')
  )
}

export function resolveTopology(topology: Topology, topics: TopicsView): ResolvedTopology {
  const none = {
    topology,
    topics,
    taskCounts: new Map(),
    internalCounts: new Map(),
    missingTopics: [],
  }
  const fail = (kind: ProblemKind, detail: string) => ({ ...none, problem: { kind, detail } })
  const sources = new Set(topology.subtopologies.flatMap(each => each.sourceTopics))
  const missingSources = [...sources].filter(name => topics.byName(name) === undefined).sort()
  if (missingSources.length > 0)
    return fail('missingSourceTopics', `Source topics ${summarize(missingSources)} are missing.`)
  // Kafka checks the structure only now, so an imported topology may be invalid.
  const counts = structureProblem(topology) ?? decideCounts(topology, topics)
  if (typeof counts === 'string') return fail('incorrectlyPartitionedTopics', counts)
  const { taskCounts, internalCounts } = counts
  const taskCount = [...taskCounts.values()].reduce((sum, count) => sum + count, 0)
  if (taskCount > tasksMax) {
    const detail = `The topology has ${taskCount} tasks, and a streams group can have at most ${tasksMax}. Use fewer partitions, or group.protocol=classic.`
    return fail('incorrectlyPartitionedTopics', detail)
  }
  const missing = new Map<string, InternalTopic>()
  for (const topic of topology.subtopologies.flatMap(internalTopicsOf)) {
    const { name } = topic
    const partitions = internalCounts.get(name) ?? 0
    const found = topics.byName(name)?.partitionCount
    if (found === undefined) missing.set(name, { ...topic, partitions })
    else if (found !== partitions) {
      const detail = `Existing topic ${name} has different number of partitions: expected ${partitions}, found ${found}`
      return fail('incorrectlyPartitionedTopics', detail)
    }
  }
  if (missing.size === 0) return { ...none, problem: null, taskCounts, internalCounts }
  const detail = `Internal topics are missing: ${summarize([...missing.keys()].sort())}`
  return {
    ...fail('missingInternalTopics', detail),
    internalCounts,
    missingTopics: [...missing.values()],
  }
}

/** Returns an error message if the counts contradict each other. */
function decideCounts(
  topology: Topology,
  topics: TopicsView,
): { taskCounts: Counts; internalCounts: Counts } | string {
  const ordered = inKafkaOrder(topology.subtopologies)
  const internalCounts = repartitionCounts(
    ordered,
    name => topics.byName(name)?.partitionCount ?? 0,
  )
  if (typeof internalCounts === 'string') return internalCounts
  const countOf: CountOf = name =>
    topics.byName(name)?.partitionCount ?? internalCounts.get(name) ?? 0
  for (const subtopology of ordered) {
    const problem = copartition(subtopology, countOf, internalCounts)
    if (problem !== null) return problem
  }
  const taskCounts: Counts = new Map()
  for (const subtopology of ordered) {
    const count = inputTopicsOf(subtopology).reduce((max, name) => Math.max(max, countOf(name)), 0)
    taskCounts.set(subtopology.subtopologyId, count)
    for (const { name } of subtopology.stateChangelogTopics) internalCounts.set(name, count)
  }
  return { taskCounts, internalCounts }
}

/**
 * Gives the repartition topics of each copartition group the count of its source topics, else that
 * of its topics with a fixed count, else the highest. Returns an error message, or null.
 */
function copartition(subtopology: Subtopology, countOf: CountOf, counts: Counts): string | null {
  for (const group of subtopology.copartitionGroups) {
    const sources = group.sourceTopics.flatMap(index => subtopology.sourceTopics[index] ?? [])
    const repartitions = group.repartitionSourceTopics.flatMap(
      index => subtopology.repartitionSourceTopics[index] ?? [],
    )
    const fixed = repartitions.filter(({ partitions }) => partitions > 0).map(({ name }) => name)
    const binding = sources.length > 0 ? sources : fixed
    const deciding = binding.length > 0 ? binding : repartitions.map(({ name }) => name)
    const count = deciding.reduce((max, name) => Math.max(max, countOf(name)), 0)
    if (binding.some(name => countOf(name) !== count)) {
      const listed = [...new Set(binding)].sort().map(name => `${name}=${countOf(name)}`)
      return `Following topics do not have the same number of partitions: [{${listed.join(', ').slice(0, detailLengthMax)}}]`
    }
    const conflicting = fixed.find(name => countOf(name) !== count)
    if (conflicting !== undefined)
      return `Number of partitions [${countOf(conflicting)}] of repartition topic [${conflicting}] doesn't match number of partitions [${count}] of the source topic.`
    for (const { name, partitions } of repartitions) counts.set(name, partitions || count)
  }
  return null
}

/** A status is sent in every heartbeat response, and a string there has at most 32,767 bytes. */
const detailLengthMax = 2000

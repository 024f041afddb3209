/** A topology, and what follows from it regardless of the cluster's topics. */
import { equalBytes } from '@trimaran/common'
import { type RecordValueOf, streamsGroupTopologyRecord as schema } from '@trimaran/protocol'
import { compareStrings } from '../assignors/assignor.ts'

export type TopologyDefinition = RecordValueOf<typeof schema>
export type Subtopology = TopologyDefinition['subtopologies'][number]
export type InternalTopic = Subtopology['stateChangelogTopics'][number]

export interface Topology extends TopologyDefinition {
  readonly byId: ReadonlyMap<string, Subtopology>
  /** The subtopology that reads each source topic and repartition topic. */
  readonly readers: ReadonlyMap<string, string>
  /** The topics that must exist before tasks are assigned. */
  readonly requiredTopics: ReadonlySet<string>
}

const namesOf = (topics: readonly { readonly name: string }[]) => topics.map(({ name }) => name)

export const inputTopicsOf = (subtopology: Subtopology): string[] => [
  ...subtopology.sourceTopics,
  ...namesOf(subtopology.repartitionSourceTopics),
]

export const internalTopicsOf = (subtopology: Subtopology): InternalTopic[] => [
  ...subtopology.repartitionSourceTopics,
  ...subtopology.stateChangelogTopics,
]

export function createTopology({ epoch, subtopologies }: TopologyDefinition): Topology {
  const readers = new Map<string, string>()
  const requiredTopics = new Set<string>()
  for (const subtopology of subtopologies) {
    for (const name of inputTopicsOf(subtopology)) {
      readers.set(name, subtopology.subtopologyId)
      requiredTopics.add(name)
    }
    for (const { name } of subtopology.stateChangelogTopics) requiredTopics.add(name)
  }
  const byId = new Map(subtopologies.map(each => [each.subtopologyId, each]))
  return { epoch, subtopologies, byId, readers, requiredTopics }
}

export const sortedById = (subtopologies: readonly Subtopology[]): Subtopology[] =>
  subtopologies.toSorted((a, b) => compareStrings(a.subtopologyId, b.subtopologyId))

/** As in Kafka, only the order of the subtopologies is irrelevant. */
export function sameTopology(a: TopologyDefinition, b: TopologyDefinition): boolean {
  const encode = ({ epoch, subtopologies }: TopologyDefinition) =>
    schema.encodeValue({ epoch, subtopologies: sortedById(subtopologies) })
  return equalBytes(encode(a), encode(b))
}

/** Returns why no set of topics could satisfy the topology, or null. */
export function structureProblem({ epoch, subtopologies }: TopologyDefinition): string | null {
  if (epoch < 0) return `The topology epoch is ${epoch}, but must not be negative.`
  const ids = new Set<string>()
  for (const subtopology of subtopologies) {
    const { subtopologyId } = subtopology
    if (ids.has(subtopologyId)) return `Subtopology ${subtopologyId} is listed more than once.`
    ids.add(subtopologyId)
    const problem = subtopologyProblem(subtopology)
    if (problem !== null) return problem
  }
  return null
}

function subtopologyProblem(subtopology: Subtopology): string | null {
  const { subtopologyId, sourceTopics, repartitionSourceTopics } = subtopology
  const fixed = subtopology.stateChangelogTopics.find(({ partitions }) => partitions !== 0)
  if (fixed !== undefined)
    return `Changelog topic ${fixed.name} must have an undefined partition count, but it is set to ${fixed.partitions}.`
  const negative = repartitionSourceTopics.find(({ partitions }) => partitions < 0)
  if (negative !== undefined)
    return `Repartition topic ${negative.name} has a negative partition count.`
  if (sourceTopics.length + repartitionSourceTopics.length === 0)
    return `No source topics found for subtopology ${subtopologyId}`
  const hasUnknownIndex = subtopology.copartitionGroups.some(
    group =>
      group.sourceTopics.some(index => sourceTopics[index] === undefined) ||
      group.repartitionSourceTopics.some(index => repartitionSourceTopics[index] === undefined),
  )
  return hasUnknownIndex
    ? `A copartition group of subtopology ${subtopologyId} refers to a topic that it does not read.`
    : null
}

/** The topology and tasks of a streams group (KIP-1071), as StreamsGroupDescribe reports them. */
import type { AssignedPartition, Metadata } from '@trimaran/client'
import { errorCodes, type apis, type IncomingResponseOf } from '@trimaran/protocol'
import { comparePartitions } from '../partitions.ts'

export type StreamsGroupResult = IncomingResponseOf<
  typeof apis.streamsGroupDescribe
>['groups'][number]
type MemberResult = StreamsGroupResult['members'][number]

/** A task processes the partition with this number of every topic that its subtopology reads. */
export interface Task {
  readonly subtopologyId: string
  readonly partition: number
}

export const taskRoles = ['active', 'standby', 'warmup'] as const
export type TasksByRole = Readonly<Record<(typeof taskRoles)[number], readonly Task[]>>

/** A member of a streams group is one stream thread of a process. */
export interface StreamsMember {
  readonly processId: string
  /** The address for interactive queries (`application.server`). */
  readonly endpoint: string | null
  readonly topologyEpoch: number
  /** Omits the tasks that the member has been asked to revoke, although it may still run them. */
  readonly tasks: TasksByRole
  readonly targetTasks: TasksByRole
  /** False until the member has seen the target assignment, and has revoked what it must. */
  readonly hasTargetEpoch: boolean
}

export interface Subtopology {
  readonly subtopologyId: string
  /** The input topics of the application. */
  readonly sourceTopics: readonly string[]
  /** The repartition topics that the subtopology reads. */
  readonly repartitionTopics: readonly string[]
  readonly changelogTopics: readonly string[]
}

export interface Topology {
  readonly epoch: number
  readonly subtopologies: readonly Subtopology[]
}

export function toTopology({ topology }: StreamsGroupResult): Topology | null {
  if (topology === null) return null
  const subtopologies = (topology.subtopologies ?? []).map(each => ({
    subtopologyId: each.subtopologyId,
    sourceTopics: each.sourceTopics,
    repartitionTopics: each.repartitionSourceTopics.map(({ name }) => name),
    changelogTopics: each.stateChangelogTopics.map(({ name }) => name),
  }))
  return { epoch: topology.epoch, subtopologies }
}

const compareTasks = (a: Task, b: Task): number =>
  a.subtopologyId === b.subtopologyId
    ? a.partition - b.partition
    : a.subtopologyId.length - b.subtopologyId.length ||
      (a.subtopologyId < b.subtopologyId ? -1 : 1)

function toTasksByRole(assignment: MemberResult['assignment']): TasksByRole {
  const flatten = (ids: typeof assignment.activeTasks): Task[] =>
    ids
      .flatMap(({ subtopologyId, partitions }) =>
        partitions.map(partition => ({ subtopologyId, partition })),
      )
      .toSorted(compareTasks)
  return {
    active: flatten(assignment.activeTasks),
    standby: flatten(assignment.standbyTasks),
    warmup: flatten(assignment.warmupTasks),
  }
}

export const toStreamsMember = (
  { userEndpoint, ...member }: MemberResult,
  assignmentEpoch: number,
): StreamsMember => ({
  processId: member.processId,
  endpoint: userEndpoint && `${userEndpoint.host}:${userEndpoint.port}`,
  topologyEpoch: member.topologyEpoch,
  tasks: toTasksByRole(member.assignment),
  targetTasks: toTasksByRole(member.targetAssignment),
  hasTargetEpoch: member.memberEpoch >= assignmentEpoch,
})

/**
 * Returns a function that lists the partitions that active tasks read. A subtopology has as many
 * tasks as its largest topic has partitions, so some of those of a smaller topic do not exist.
 */
export function taskPartitionsIn(
  topology: Topology | null,
): (tasks: readonly Task[]) => AssignedPartition[] {
  const topicsById = new Map(
    topology?.subtopologies.map(each => [
      each.subtopologyId,
      [...each.sourceTopics, ...each.repartitionTopics],
    ]),
  )
  return tasks =>
    tasks
      .flatMap(({ subtopologyId, partition }) =>
        (topicsById.get(subtopologyId) ?? []).map(topic => ({ topic, partition })),
      )
      .toSorted(comparePartitions)
}

const topicsIn = (topology: Topology | null, select: (each: Subtopology) => readonly string[]) =>
  [...new Set(topology?.subtopologies.flatMap(select))].toSorted()

export const sourceTopicsOf = (topology: Topology | null): string[] =>
  topicsIn(topology, each => each.sourceTopics)

/** Kafka Streams may use an input topic as the changelog of a table. It is still not internal. */
export function internalTopicsOf(topology: Topology | null): string[] {
  const sources = new Set(sourceTopicsOf(topology))
  return topicsIn(topology, each => [...each.repartitionTopics, ...each.changelogTopics]).filter(
    topic => !sources.has(topic),
  )
}

/** `topics` is the metadata of all topics, or at least of the source topics. */
export function missingSourceTopics(
  topology: Topology | null,
  topics: Metadata['topics'],
): string[] {
  const existing = new Set(
    topics
      .filter(({ errorCode }) => errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
      .map(({ name }) => name),
  )
  return sourceTopicsOf(topology).filter(topic => !existing.has(topic))
}

/** Formats a task as Kafka Streams does in its logs and state directories: `1_0`. */
export const taskName = ({ subtopologyId, partition }: Task): string =>
  `${subtopologyId}_${partition}`

/** Returns the tasks that a member must revoke and acquire, in any role, to reach its target. */
export function pendingTaskChanges({
  tasks,
  targetTasks,
}: StreamsMember): Record<'givesUp' | 'waitsFor', Task[]> {
  const difference = (from: TasksByRole, other: TasksByRole): Task[] =>
    taskRoles.flatMap(role => {
      const names = new Set(other[role].map(taskName))
      return from[role].filter(task => !names.has(taskName(task)))
    })
  return { givesUp: difference(tasks, targetTasks), waitsFor: difference(targetTasks, tasks) }
}

/** The rules that apply only to streams groups (KIP-1071). */
import type { Image } from '@trimaran/metadata'
import { violated } from '../violation.ts'
import type { Group, Member } from './stored-groups.ts'
import { parseTaskName, roles, type TaskName, taskName, type Topology } from './streams-records.ts'

/** An entry of the endpoint information that a member has received. */
export interface EndpointEntry {
  readonly userEndpoint: { readonly host: string; readonly port: number }
  readonly activePartitions: TopicPartitions
  readonly standbyPartitions: TopicPartitions
}

type TopicPartitions = readonly { readonly topic: string; readonly partitions: readonly number[] }[]

/** The first metadata format whose nodes all know streams groups. */
const streamsFormat = 6

export const isActive = (name: TaskName): boolean => parseTaskName(name).role === 'active'

/** The name of the active task that reads this partition. */
export function readerOf(topology: Topology, topic: string, partition: number): TaskName {
  const subtopologyId = topology.find(({ inputs }) => inputs.includes(topic))?.id ?? ''
  return taskName({ role: 'active', subtopologyId, partition })
}

/** True if the member has the task in another role, which it can change without a new epoch. */
export function changesRole({ assigned }: Member, name: TaskName): boolean {
  const task = parseTaskName(name)
  return roles.some(role => role !== task.role && assigned.includes(taskName({ ...task, role })))
}

/**
 * G16: the threads of a process share a state directory, so only one of them may have a task. That
 * thread may be assigned one role while it revokes another.
 */
export function checkProcesses({ members }: Group): void {
  const holders = new Map<string, { readonly memberId: string; readonly name: TaskName }>()
  for (const [memberId, { process, assigned, revoking }] of members) {
    for (const name of [...assigned, ...revoking]) {
      const { subtopologyId, partition } = parseTaskName(name)
      const key = `${process?.id} has the task ${subtopologyId}/${partition}`
      const other = holders.get(key)
      if (other !== undefined && (other.memberId !== memberId || assigned.includes(name)))
        violated('G16', `${key} twice: ${other.name} in ${other.memberId}, ${name} in ${memberId}`)
      holders.set(key, { memberId, name })
    }
  }
}

/** G20: a node of an earlier release would ignore the group's members, and expire its offsets. */
export function checkFormat(group: string, { formatVersion }: Image): void {
  if (formatVersion < streamsFormat)
    violated('G20', `the streams group ${group} has a record in metadata format ${formatVersion}`)
}

/** G19: describes a task that has the wrong number of owners in a stable group, or returns null. */
export function taskProblem(
  { topology, members }: Group,
  image: Image,
  standbyReplicas: number,
): string | null {
  const processCount = new Set([...members.values()].map(({ process }) => process?.id)).size
  const countOf = (topic: string) => image.topicsByName.get(topic)?.partitions.length ?? 0
  const due: TaskName[] = []
  for (const { id: subtopologyId, inputs, changelogs } of topology) {
    const taskCount = Math.max(...inputs.map(countOf))
    const missing = [...inputs, ...changelogs].find(topic => countOf(topic) === 0)
    if (missing !== undefined) return `G19: the topic ${missing} does not exist`
    const unequal = changelogs.find(topic => countOf(topic) !== taskCount)
    if (unequal !== undefined) return `G19: ${unequal} does not have ${taskCount} partitions`
    const standbyCount = changelogs.length === 0 ? 0 : Math.min(standbyReplicas, processCount - 1)
    for (let partition = 0; partition < taskCount; partition++)
      for (let copy = 0; copy <= standbyCount; copy++)
        due.push(taskName({ role: copy === 0 ? 'active' : 'standby', subtopologyId, partition }))
  }
  const assigned = [...members.values()].flatMap(member => member.assigned)
  const [actual, expected] = [assigned, due].map(names => names.toSorted().join(' '))
  return actual === expected ? null : `G19: the tasks are [${actual}], not [${expected}]`
}

/** G18: describes how a member's endpoint information differs from the group's, or returns null. */
export function endpointProblem(
  { topology, members }: Group,
  memberId: string,
  received: readonly EndpointEntry[],
): string | null {
  const [actual, expected] = [
    received.map(receivedText),
    [...members.values()].flatMap(member => assignedText(topology, member) ?? []),
  ].map(entries => entries.toSorted().join(', '))
  return actual === expected
    ? null
    : `G18: ${memberId} has the endpoints [${actual}], not [${expected}]`
}

const entryText = (endpoint: string, inputs: readonly string[]): string =>
  [endpoint, ...inputs.toSorted()].join(' ')

function receivedText({
  userEndpoint,
  activePartitions,
  standbyPartitions,
}: EndpointEntry): string {
  const namesOf = (role: string, topics: TopicPartitions) =>
    topics.flatMap(({ topic, partitions }) => partitions.map(each => `${role}:${topic}-${each}`))
  return entryText(`${userEndpoint.host}:${userEndpoint.port}`, [
    ...namesOf('active', activePartitions),
    ...namesOf('standby', standbyPartitions),
  ])
}

function assignedText(topology: Topology, { process, assigned }: Member): string | null {
  if (!process?.endpoint) return null
  const inputs = assigned.map(parseTaskName).flatMap(({ role, subtopologyId, partition }) => {
    const topics = topology.find(({ id }) => id === subtopologyId)?.inputs ?? []
    return topics.map(topic => `${role}:${topic}-${partition}`)
  })
  return entryText(process.endpoint, inputs)
}

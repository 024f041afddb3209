/** Decodes the record values of streams groups (KIP-1071), and names their tasks. */
import type { Reader } from '@trimaran/protocol'

export const roles = ['active', 'standby', 'warmup'] as const
export type Role = (typeof roles)[number]

/**
 * `role:subtopology/partition`. It has the form of a partition's name, so that the members and
 * checkers of consumer groups also work with tasks.
 */
export type TaskName = string

export interface Task {
  readonly role: Role
  readonly subtopologyId: string
  readonly partition: number
}

export const taskName = ({ role, subtopologyId, partition }: Task): TaskName =>
  `${role}:${subtopologyId}/${partition}`

export function parseTaskName(name: TaskName): Task {
  const [role, subtopologyId = '', partition] = name.split(/[:/]/)
  return { role: role as Role, subtopologyId, partition: Number(partition) }
}

export const taskNames = (
  role: Role,
  lists: readonly { readonly subtopologyId: string; readonly partitions: readonly number[] }[],
): TaskName[] =>
  lists.flatMap(({ subtopologyId, partitions }) =>
    partitions.map(partition => taskName({ role, subtopologyId, partition })),
  )

/** An instance of the application. Each of its threads is a member. */
export interface Process {
  readonly id: string
  /** `host:port`, or null if it serves no interactive queries. */
  readonly endpoint: string | null
}

export interface Subtopology {
  readonly id: string
  /** Its source topics and repartition source topics. */
  readonly inputs: readonly string[]
  readonly changelogs: readonly string[]
}

export type Topology = readonly Subtopology[]

export const readArray = <T>(reader: Reader, read: () => T): T[] =>
  Array.from({ length: reader.uvarint() - 1 }, read)

const readStructs = <T>(reader: Reader, read: () => T): T[] =>
  readArray(reader, () => {
    const struct = read()
    reader.skipTags()
    return struct
  })

/** Reads the three lists of tasks, one for each role. */
export function readTasks(reader: Reader): TaskName[] {
  const readIds = () => ({
    subtopologyId: reader.compactString(),
    partitions: readArray(reader, () => reader.int32()),
  })
  return roles.flatMap(role => taskNames(role, readStructs(reader, readIds))).toSorted()
}

export function readStreamsMember(reader: Reader): { instanceId: string | null; process: Process } {
  const instanceId = reader.compactNullableString()
  // Skip the rack, the client's ID and host, the rebalance timeout and the topology epoch.
  for (let left = 3; left > 0; left--) reader.compactNullableString()
  reader.view(4 + 4)
  const id = reader.compactString()
  const endpoint = reader.int8() < 0 ? null : `${reader.compactString()}:${reader.int16() & 0xffff}`
  return { instanceId, process: { id, endpoint } }
}

export function readTopology(reader: Reader): Topology {
  const readNames = () => readArray(reader, () => reader.compactString())
  const readIndexes = () => readArray(reader, () => reader.int16())
  const readInternalTopics = () =>
    readStructs(reader, () => {
      const name = reader.compactString()
      // Skip the partition count, the replication factor and the configs.
      reader.view(4 + 2)
      readStructs(reader, () => [reader.compactString(), reader.compactString()])
      return name
    })
  // The topology's epoch comes first.
  reader.int32()
  return readStructs(reader, () => {
    const id = reader.compactString()
    const [sources, _patterns] = [readNames(), readNames()]
    const [changelogs, _sinks] = [readInternalTopics(), readNames()]
    const inputs = [...sources, ...readInternalTopics()]
    // Skip the copartition groups.
    readStructs(reader, () => [readIndexes(), readIndexes(), readIndexes()])
    return { id, inputs, changelogs }
  })
}

/**
 * Represents tasks as `Partitions`, so that they are reconciled like the partitions of a consumer
 * group. A task is one partition number of a subtopology, and the key also has its role.
 */
import type { Partitions } from '../modern/target.ts'

export const roles = ['active', 'standby', 'warmup'] as const
export type Role = (typeof roles)[number]

export type TaskKey = `${Role} ${string}`
export type Tasks = Partitions<TaskKey>

export const taskKey = (role: Role, subtopologyId: string): TaskKey => `${role} ${subtopologyId}`
export const roleOf = (key: TaskKey): Role => key.slice(0, key.indexOf(' ')) as Role
export const subtopologyOf = (key: TaskKey): string => key.slice(key.indexOf(' ') + 1)

export interface TaskIds {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
}

/** The form of tasks in requests, responses and records. */
export type TaskLists<Ids = TaskIds> = Record<`${Role}Tasks`, readonly Ids[]>

/** Converts the entries of each role, sorted by subtopology. */
export function listByRole<Value, Ids>(
  byKey: ReadonlyMap<TaskKey, Value>,
  convert: (subtopologyId: string, value: Value, role: Role) => Ids,
): TaskLists<Ids> {
  const lists: Record<`${Role}Tasks`, Ids[]> = {
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  }
  for (const [key, value] of [...byKey].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const role = roleOf(key)
    lists[`${role}Tasks`].push(convert(subtopologyOf(key), value, role))
  }
  return lists
}

export const toTaskLists = (tasks: Tasks): TaskLists =>
  listByRole(tasks, (subtopologyId, partitions) => ({ subtopologyId, partitions }))

/** Omits entries without partitions. */
export const entriesOf = <Ids extends TaskIds>(lists: TaskLists<Ids>): [TaskKey, Ids][] =>
  roles.flatMap(role =>
    lists[`${role}Tasks`]
      .filter(ids => ids.partitions.length > 0)
      .map((ids): [TaskKey, Ids] => [taskKey(role, ids.subtopologyId), ids]),
  )

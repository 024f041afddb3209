/**
 * The `sticky` task assignor. The members' numbers of active tasks differ by at most one. Within
 * that balance a task stays with its member, or else goes to a process that has its state. Each
 * standby is in another process, and differs in as many rack-aware tags as possible.
 */
import { sortInSteps, StepCounter, type Steps } from '@trimaran/common'
import { compareStrings } from '../assignors/assignor.ts'
import type { TaskOffsets } from './group.ts'
import { type MemberLoad, ProcessLoad, Quota, Rack } from './process-loads.ts'
import { roleOf, subtopologyOf, type TaskKey, taskKey, type Tasks } from './tasks.ts'

export interface TaskGroup {
  readonly subtopologyId: string
  readonly taskCount: number
  readonly isStateful: boolean
}

export interface TaskAssignorMember {
  readonly memberId: string
  readonly processId: string
  /** The values of the rack-aware tags. */
  readonly tags: readonly (string | null)[]
  /** The previous target. It may have unknown tasks, and overlap with other members' targets. */
  readonly target: Tasks
  readonly storedState: TaskOffsets
}

interface Task {
  readonly group: TaskGroup
  readonly partition: number
  previousActive: MemberLoad | null
  readonly previousStandbys: MemberLoad[]
  /** The processes with state on disk from an earlier assignment, most recent state first. */
  readonly stored: { readonly process: ProcessLoad; readonly offset: number }[]
  /** The new owners. The first is the active one. */
  readonly owners: MemberLoad[]
}

interface Problem {
  readonly members: readonly MemberLoad[]
  readonly racks: readonly Rack[]
  readonly processCount: number
  /** Ordered by subtopology, so that dealing them out spreads each one over the members. */
  readonly tasks: readonly Task[]
  readonly steps: StepCounter
}

/** The cost, in `StepCounter` steps, of handling one task or member. */
const stepsPerEntry = 10
/** More candidates would rarely change the choice, and each costs time for every task. */
const storedCandidatesMax = 4

export function* assignTasks(
  members: readonly TaskAssignorMember[],
  groups: readonly TaskGroup[],
  standbyReplicas: number,
): Steps<Map<string, Tasks>> {
  if (members.length === 0) return new Map()
  const problem = yield* describeProblem(members, groups)
  // A member that has to give up tasks keeps some of each subtopology.
  const byPartition = yield* sortInSteps([...problem.tasks], (a, b) => a.partition - b.partition)
  yield* assignActives(problem, byPartition)
  const standbyCount = Math.min(standbyReplicas, problem.processCount - 1)
  if (standbyCount > 0) yield* assignStandbys(problem, byPartition, standbyCount)
  const targets = new Map(members.map(({ memberId }) => [memberId, new Map<TaskKey, number[]>()]))
  for (const { group, partition, owners } of problem.tasks) {
    for (const [index, { memberId }] of owners.entries()) {
      const key = taskKey(index === 0 ? 'active' : 'standby', group.subtopologyId)
      const target = targets.get(memberId)
      target
        ?.set(key, target.get(key) ?? [])
        .get(key)
        ?.push(partition)
    }
    if (problem.steps.shouldYield(stepsPerEntry)) yield
  }
  return targets
}

function* describeProblem(
  inputs: readonly TaskAssignorMember[],
  groups: readonly TaskGroup[],
): Steps<Problem> {
  const steps = new StepCounter()
  const tasks: Task[] = []
  const tasksById = new Map<string, Task[]>()
  for (const group of groups.toSorted((a, b) => compareStrings(a.subtopologyId, b.subtopologyId))) {
    for (let partition = 0; partition < group.taskCount; partition++) {
      tasks.push({
        group,
        partition,
        previousActive: null,
        previousStandbys: [],
        stored: [],
        owners: [],
      })
      if (steps.shouldYield(stepsPerEntry)) yield
    }
    tasksById.set(group.subtopologyId, tasks.slice(tasks.length - group.taskCount))
  }
  const racks = new Map<string, Rack>()
  const processes = new Map<string, ProcessLoad>()
  const members: MemberLoad[] = []
  const sorted = yield* sortInSteps([...inputs], (a, b) => compareStrings(a.memberId, b.memberId))
  for (const input of sorted) {
    let process = processes.get(input.processId)
    if (process === undefined) {
      const rackKey = JSON.stringify(input.tags)
      process = new ProcessLoad(racks.get(rackKey) ?? new Rack(input.tags))
      racks.set(rackKey, process.rack)
      processes.set(input.processId, process)
    }
    const member = {
      memberId: input.memberId,
      process,
      order: members.length,
      load: 0,
      heapIndex: -1,
    }
    members.push(member)
    process.add(member, 0)
    yield* recordHistory(member, input, tasksById, steps)
    if (steps.shouldYield(stepsPerEntry)) yield
  }
  return { members, racks: [...racks.values()], processCount: processes.size, tasks, steps }
}

function* recordHistory(
  member: MemberLoad,
  { target, storedState }: TaskAssignorMember,
  tasksById: ReadonlyMap<string, readonly Task[]>,
  steps: StepCounter,
): Steps {
  for (const [key, partitions] of target) {
    const tasks = tasksById.get(subtopologyOf(key))
    const wasActive = roleOf(key) === 'active'
    for (const partition of partitions) {
      const task = tasks?.[partition]
      if (task !== undefined && wasActive) task.previousActive ??= member
      else task?.previousStandbys.push(member)
      if (steps.shouldYield(1)) yield
    }
  }
  const { process } = member
  for (const { subtopologyId, partition, offset } of storedState) {
    if (steps.shouldYield(stepsPerEntry)) yield
    const stored = tasksById.get(subtopologyId)?.[partition]?.stored
    if (stored === undefined || stored.some(each => each.process === process)) continue
    stored.push({ process, offset })
    stored.sort((a, b) => b.offset - a.offset).splice(storedCandidatesMax)
  }
}

function give(task: Task, member: MemberLoad, quota: Quota): void {
  quota.take(member)
  member.process.add(member, 1)
  task.owners.push(member)
}

/** The members that could run the task without restoring all of its state, best first. */
function membersWithState({ previousActive, previousStandbys, stored }: Task): MemberLoad[] {
  const standbys = previousStandbys.toSorted((a, b) => a.load - b.load)
  const previous = previousActive === null ? standbys : [previousActive, ...standbys]
  return [
    ...previous.flatMap(member => [member, member.process.leastLoaded]),
    ...stored.map(({ process }) => process.leastLoaded),
  ]
}

const leastLoadedOf = (processes: readonly ProcessLoad[]): MemberLoad =>
  processes.reduce((best, each) => (each.isBefore(best) ? each : best)).leastLoaded

function* assignActives(
  { members, racks, tasks, steps }: Problem,
  byPartition: readonly Task[],
): Steps {
  const quota = new Quota(tasks.length, members)
  for (const task of byPartition) {
    const { previousActive } = task
    if (previousActive !== null && quota.allows(previousActive)) give(task, previousActive, quota)
    if (steps.shouldYield(stepsPerEntry)) yield
  }
  for (const task of byPartition) {
    const member =
      task.owners.length > 0 ? undefined : membersWithState(task).find(each => quota.allows(each))
    if (member !== undefined) give(task, member, quota)
    if (steps.shouldYield(stepsPerEntry)) yield
  }
  for (const task of tasks) {
    if (task.owners.length === 0)
      give(task, leastLoadedOf(racks.flatMap(rack => rack.processes.first ?? [])), quota)
    if (steps.shouldYield(stepsPerEntry + racks.length)) yield
  }
}

function* assignStandbys(
  problem: Problem,
  byPartition: readonly Task[],
  standbyCount: number,
): Steps {
  const { members, racks, tasks, steps } = problem
  const isStateful = (task: Task) => task.group.isStateful
  const stateful = tasks.filter(isStateful)
  const quota = new Quota(tasks.length + stateful.length * standbyCount, members)
  const cost = stepsPerEntry * (standbyCount + racks.length)
  for (const task of byPartition.filter(isStateful)) {
    while (task.owners.length <= standbyCount) {
      if (steps.shouldYield(cost)) yield
      const holders = task.owners.map(({ process }) => process)
      const allowed = new Set(bestProcessPerRack(racks, holders).map(({ rack }) => rack))
      const member = membersWithState(task).find(
        each =>
          quota.allows(each) && allowed.has(each.process.rack) && !holders.includes(each.process),
      )
      if (member === undefined) break
      give(task, member, quota)
    }
  }
  for (const task of stateful) {
    while (task.owners.length <= standbyCount) {
      if (steps.shouldYield(cost)) yield
      const holders = task.owners.map(({ process }) => process)
      give(task, leastLoadedOf(bestProcessPerRack(racks, holders)), quota)
    }
  }
}

/** The least loaded other process of each rack that differs most from those of the holders. */
function bestProcessPerRack(
  racks: readonly Rack[],
  holders: readonly ProcessLoad[],
): ProcessLoad[] {
  const candidates = racks.flatMap(rack => rack.leastLoadedExcept(holders) ?? [])
  const diversities = candidates.map(({ rack }) => rack.diversityFrom(holders))
  const best = diversities.reduce((max, each) => Math.max(max, each), 0)
  return candidates.filter((_, index) => diversities[index] === best)
}

/** The state of the sticky assignor: who has which tasks so far, and who should get the next. */
import { Heap } from '@trimaran/common'

export interface MemberLoad {
  readonly memberId: string
  readonly process: ProcessLoad
  /** Breaks ties, so that the result is deterministic. */
  readonly order: number
  load: number
  heapIndex: number
}

const isLessLoaded = (a: MemberLoad, b: MemberLoad): boolean =>
  (a.load - b.load || a.order - b.order) < 0

/** An instance of the application. Its members are its threads. */
export class ProcessLoad {
  readonly rack: Rack
  load = 0
  heapIndex = -1
  readonly #members = new Heap<MemberLoad>(isLessLoaded)

  constructor(rack: Rack) {
    this.rack = rack
  }

  get leastLoaded(): MemberLoad {
    return this.#members.first as MemberLoad
  }

  /** Prefers the least loaded member, and then the lower load per member. */
  isBefore(other: ProcessLoad): boolean {
    const [mine, theirs] = [this.leastLoaded, other.leastLoaded]
    const byAverage = this.load * other.#members.size - other.load * this.#members.size
    return (mine.load - theirs.load || byAverage || mine.order - theirs.order) < 0
  }

  /** Adds a new member, or adds tasks to an existing one. */
  add(member: MemberLoad, taskCount: number): void {
    member.load += taskCount
    this.load += taskCount
    this.#members.put(member)
    this.rack.processes.put(this)
  }
}

/** The processes that have the same values of the rack-aware tags. Without tags, that is all. */
export class Rack {
  /** Null for a tag that the processes lack. */
  readonly tags: readonly (string | null)[]
  readonly processes: Heap<ProcessLoad> = new Heap((a, b) => a.isBefore(b))

  constructor(tags: readonly (string | null)[]) {
    this.tags = tags
  }

  /** The number of tags in which this rack differs from all of these processes. */
  diversityFrom(others: readonly ProcessLoad[]): number {
    return this.tags.filter(
      (value, index) => value !== null && others.every(({ rack }) => rack.tags[index] !== value),
    ).length
  }

  leastLoadedExcept(excluded: readonly ProcessLoad[]): ProcessLoad | undefined {
    const own = excluded.filter(({ rack }) => rack === this)
    for (const process of own) this.processes.remove(process)
    const { first } = this.processes
    for (const process of own) this.processes.put(process)
    return first
  }
}

/** A member's even share of some tasks. The first members that need one more get the remainder. */
export class Quota {
  readonly #share: number
  #extrasLeft: number

  constructor(taskCount: number, members: readonly MemberLoad[]) {
    this.#share = Math.floor(taskCount / members.length)
    this.#extrasLeft =
      (taskCount % members.length) - members.filter(({ load }) => load > this.#share).length
  }

  allows({ load }: MemberLoad): boolean {
    return load < this.#share || (load === this.#share && this.#extrasLeft > 0)
  }

  /** Call this before adding a task to the member. */
  take({ load }: MemberLoad): void {
    if (load === this.#share) this.#extrasLeft--
  }
}

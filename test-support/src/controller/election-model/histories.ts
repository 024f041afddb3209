/**
 * Enumerates what can happen to a partition of three replicas before a recovery election. It
 * imports nothing from the controller. docs/internals/recovery-election.md lists the assumptions.
 *
 * A log is a string with one digit per record: the leader epoch that wrote it.
 */

export interface Bounds {
  readonly offsets: number
  /** Leader epochs that write records. Elections without a write are unlimited. */
  readonly epochs: number
  /** Replicas that report a high watermark or a log start above zero. */
  readonly checkpoints: number
}

/** The partition while it has a leader, which is always the first of `logs`. */
interface Running {
  readonly logs: readonly string[]
  readonly committed: string
  readonly epochsUsed: number
  readonly hasLeaderWritten: boolean
  /**
   * Set from an earlier recovery election until the ISR expands. Meanwhile followers stay in the
   * last known ELR, although the leader may commit without them.
   */
  readonly recovery: { readonly durableEnd: number; readonly inDoubt: readonly boolean[] } | null
}

export interface Disk {
  readonly log: string
  /** The end that the inventory remembers if the log is shorter now; otherwise 0. */
  readonly formerEnd: number
  readonly isKnownEmpty: boolean
}

/** The first `inDoubtCount` disks are the last known ELR, and the very first is the ISR. */
export interface Outage {
  readonly disks: readonly Disk[]
  readonly inDoubtCount: number
  readonly committed: string
}

export const range = (from: number, to: number): number[] =>
  Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => from + index)

export function commonLength(a: string, b: string): number {
  let length = 0
  while (length < a.length && a[length] === b[length]) length++
  return length
}

function* steps(state: Running, bounds: Bounds): Generator<Running> {
  const { logs, committed } = state
  const [leader] = logs
  const epochsUsed = state.epochsUsed + (state.hasLeaderWritten ? 0 : 1)
  if (leader.length < bounds.offsets && epochsUsed <= bounds.epochs) {
    const appended = logs.with(0, `${leader}${epochsUsed - 1}`)
    yield { ...state, logs: appended, epochsUsed, hasLeaderWritten: true }
  }
  // The ISR is implicit: a commit removes from it the followers that lack the record.
  yield { ...state, committed: leader.slice(0, committed.length + 1) }
  for (const follower of [1, 2]) {
    const common = commonLength(logs[follower], leader)
    const mustTruncate = common < logs[follower].length
    yield { ...state, logs: logs.with(follower, leader.slice(0, common + (mustTruncate ? 0 : 1))) }
  }
  if (state.recovery !== null) return
  for (const [index, log] of logs.entries()) {
    if (!log.startsWith(committed)) continue
    yield { ...state, logs: [log, ...logs.toSpliced(index, 1)], hasLeaderWritten: false }
  }
  const inDoubt = logs.map(
    log => log.startsWith(committed) && (log === leader || !log.startsWith(leader)),
  )
  const overruled = logs.filter((log, index) => inDoubt[index] && !leader.startsWith(log))
  // The record by which the leader won has survived a restart, so it is on disk.
  const durableEnd = Math.max(0, ...overruled.map(log => commonLength(log, leader) + 1))
  yield { ...state, recovery: { durableEnd, inDoubt } }
}

function runningStates(bounds: Bounds): Iterable<Running> {
  const initial = { committed: '', epochsUsed: 0, hasLeaderWritten: false, recovery: null }
  const states = new Map<string, Running>([['', { ...initial, logs: ['', '', ''] }]])
  // A map's iterator also visits the entries that are added meanwhile.
  for (const state of states.values()) {
    for (const next of steps(state, bounds)) {
      const { logs, committed, epochsUsed, hasLeaderWritten, recovery } = next
      const key = [logs, committed, epochsUsed, hasLeaderWritten, recovery?.durableEnd]
      states.set(`${key.join()},${recovery?.inDoubt.join()}`, next)
    }
  }
  return states.values()
}

type Failing = Outage & { readonly durableEnd: number }

function* crashes(states: Iterable<Running>): Generator<Failing> {
  for (const { logs, committed, recovery } of states) {
    const disks = logs.map(log => ({ log, formerEnd: 0, isKnownEmpty: false }))
    for (const [index, log] of logs.entries()) {
      if (!(recovery?.inDoubt[index] ?? log.startsWith(committed))) break
      yield { disks, committed, inDoubtCount: index + 1, durableEnd: recovery?.durableEnd ?? 0 }
    }
  }
}

/** One disk loses any suffix, and its inventory remembers any part of that, or nothing. */
function* powerLosses(before: Iterable<Failing>, index: number): Generator<Failing> {
  for (const { disks, committed, inDoubtCount, durableEnd } of before) {
    const { log } = disks[index]
    const isInDoubt = index < inDoubtCount
    const outcomes = range(durableEnd, log.length).flatMap(end =>
      [0, ...(isInDoubt ? range(end + 1, log.length) : [])].map(formerEnd => ({
        log: log.slice(0, end),
        formerEnd,
        isKnownEmpty: false,
      })),
    )
    if (log === '') outcomes.push({ log, formerEnd: 0, isKnownEmpty: true })
    for (const disk of outcomes) {
      const after = disks.with(index, disk)
      const surviving = Math.max(...after.map(each => commonLength(each.log, committed)))
      yield { disks: after, committed: committed.slice(0, surviving), inDoubtCount, durableEnd: 0 }
    }
  }
}

export const diskKey = ({ log, formerEnd, isKnownEmpty }: Disk): string =>
  isKnownEmpty ? 'empty' : `${log}/${formerEnd}`

function distinct(all: Iterable<Failing>): Failing[] {
  const byKey = new Map<string, Failing>()
  for (const each of all) {
    const { disks, committed, inDoubtCount, durableEnd } = each
    byKey.set(`${disks.map(diskKey).join()} ${committed} ${inDoubtCount} ${durableEnd}`, each)
  }
  return [...byKey.values()]
}

export function outages(bounds: Bounds): readonly Outage[] {
  let all = distinct(crashes(runningStates(bounds)))
  for (const index of [0, 1, 2]) all = distinct(powerLosses(all, index))
  return all
}

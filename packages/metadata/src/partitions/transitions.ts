import { assert } from '@trimaran/common'

/** For each state, the states it may be entered from. */
export type TransitionTable<State extends string> = Readonly<Record<State, readonly State[]>>

export function isLegal<State extends string>(
  table: TransitionTable<State>,
  from: State,
  to: State,
): boolean {
  return table[to].includes(from)
}

/**
 * Returns the shortest sequence of valid transitions between two states, excluding the start: [] if
 * they are equal, null if there is none. Records may skip states (a new partition is online
 * immediately), but the state machine passes through each. A path never passes through the terminal
 * state `end`.
 */
function legalPath<State extends string>(
  table: TransitionTable<State>,
  from: State,
  to: State,
  end: State,
): readonly State[] | null {
  if (from === to) return []
  const states = Object.keys(table) as State[]
  const pathTo = new Map<State, readonly State[]>([[from, []]])
  const queue: State[] = [from]
  for (let index = 0; index < queue.length; index++) {
    const here = queue[index] as State
    const path = pathTo.get(here) as readonly State[]
    for (const next of states) {
      if (pathTo.has(next) || !isLegal(table, here, next)) continue
      if (next === to) return [...path, next]
      if (next === end) continue
      pathTo.set(next, [...path, next])
      queue.push(next)
    }
  }
  return null
}

/** Computes the path of every pair once, since replay looks one up for each record. */
export function legalPaths<State extends string>(
  table: TransitionTable<State>,
  end: State,
): (from: State, to: State) => readonly State[] {
  const states = Object.keys(table) as State[]
  const paths = new Map<State, Map<State, readonly State[]>>()
  for (const from of states) {
    const pathsFrom = new Map<State, readonly State[]>()
    for (const to of states) {
      const path = legalPath(table, from, to, end)
      if (path !== null) pathsFrom.set(to, path)
    }
    paths.set(from, pathsFrom)
  }
  return (from, to) => {
    const path = paths.get(from)?.get(to)
    if (path === undefined) assert(false, `illegal transition from ${from} to ${to}`)
    return path
  }
}

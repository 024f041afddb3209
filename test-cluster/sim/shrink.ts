import type { BugName } from './bank/mutations.ts'
import { type FocusName, isFocusName } from './focus.ts'
import { type Decision, decisionText } from './plan.ts'
import { noticedBy } from './report.ts'
import { SimulatorProcess } from './simulator-process.ts'
import { faultKinds } from './swarm.ts'
import { isTrimName, type TrimName, trimNames } from './trims.ts'

/** The smallest part of a seed that still fails. `--replay` runs it, and `regressions/` keeps it. */
export interface Scenario {
  readonly title: string
  readonly seed: number
  readonly nodes: number
  readonly seconds: number
  readonly bug: BugName | null
  /** These turn transactions, operators and the new types of groups on or off. If one is left out, the seed decides. */
  readonly transactions?: boolean | undefined
  readonly operators?: boolean | undefined
  readonly groups?: boolean | undefined
  readonly focus?: FocusName | undefined
  /** The features and clients that the scenario leaves out. */
  readonly trims: readonly TrimName[]
  readonly plan: readonly Decision[]
  /** What the scenario breaks: an id of docs/internals/invariants.md, or the kind of the failure. */
  readonly noticedBy: string
}

/** Shrinking a seed may run the simulator this many times. */
const usualRunsMax = 250

/**
 * Makes a failing seed small: first by a shorter run, then without the faults that the failure does not need (ddmin),
 * then without clients and features that it does not need. Returns null if the seed does not fail.
 */
export async function shrink(
  from: Pick<
    Scenario,
    'seed' | 'nodes' | 'seconds' | 'bug' | 'transactions' | 'operators' | 'groups' | 'focus'
  >,
  say: (line: string) => void,
  runsMax: number = usualRunsMax,
): Promise<Scenario | null> {
  const { seed, seconds, bug } = from
  using simulator = new SimulatorProcess(bug)
  const first = await simulator.run(from)
  if (first.failure === null) return null
  const promise = noticedBy(first.failure)
  const title = first.failure.message.split('\n')[0] ?? ''
  let best: Scenario = {
    ...from,
    title,
    trims: [],
    plan: first.plan,
    noticedBy: promise,
  }
  let runs = 1
  const attempt = async (change: Partial<Scenario>): Promise<boolean> => {
    if (runs >= runsMax) return false
    runs++
    const next = { ...best, ...change }
    const { failure } = await simulator.run(next)
    if (failure === null || noticedBy(failure) !== promise) return false
    best = { ...next, title: failure.message.split('\n')[0] ?? title }
    return true
  }
  say(`seed ${seed} fails by ${promise}, with ${best.plan.length} decisions`)
  for (let less = Math.ceil(seconds / 2); less < best.seconds;) {
    if (!(await attempt({ seconds: less, plan: before(best.plan, less) }))) less++
    else less = Math.ceil(less / 2)
  }
  await leaveOut(
    () => best.plan,
    plan => attempt({ plan }),
  )
  for (const trim of trimNames) await attempt({ trims: [...best.trims, trim] })
  say(
    `after ${runs} runs: ${best.plan.length} decisions, ${best.seconds} s, left out: ${best.trims.join(', ') || 'nothing'}`,
  )
  for (const decision of best.plan) say(decisionText(decision))
  say(`${promise}: ${best.title}`)
  return best
}

const before = (plan: readonly Decision[], seconds: number): Decision[] =>
  plan.filter(({ atMs }) => atMs < seconds * 1000)

/** Leaves decisions out by ddmin: halves first, then smaller parts, until no single decision can go. */
async function leaveOut(
  plan: () => readonly Decision[],
  attempt: (plan: readonly Decision[]) => Promise<boolean>,
): Promise<void> {
  let size = Math.ceil(plan().length / 2)
  while (size >= 1 && plan().length > 0) {
    let isSmaller = false
    for (let from = 0; from < plan().length;) {
      const rest = plan().filter((_, at) => at < from || at >= from + size)
      if (await attempt(rest)) isSmaller = true
      else from += size
    }
    if (size === 1 && !isSmaller) return
    if (size > 1) size = Math.ceil(size / 2)
  }
}

/** Parses the text of a scenario's file. Throws an error that says what is wrong with it. */
export function parseScenario(text: string): Scenario {
  const scenario = JSON.parse(text) as Scenario
  for (const key of ['seed', 'nodes', 'seconds'] as const) {
    if (!Number.isSafeInteger(scenario[key])) throw new Error(`a scenario needs a number "${key}"`)
  }
  if (!Array.isArray(scenario.plan)) throw new Error('a scenario needs a "plan"')
  for (const { kind } of scenario.plan) {
    if (!faultKinds.includes(kind)) throw new Error(`the scenario has the unknown fault ${kind}`)
  }
  const focus: string | undefined = scenario.focus
  if (focus !== undefined && !isFocusName(focus)) {
    throw new Error(`the scenario has the unknown focus ${focus}`)
  }
  for (const trim of scenario.trims) {
    if (!isTrimName(trim)) throw new Error(`the scenario has the unknown trim ${String(trim)}`)
  }
  return scenario
}

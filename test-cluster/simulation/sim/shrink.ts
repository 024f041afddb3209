import type { BugName } from './mutations/mutations.ts'
import { type FocusName, isFocusName } from './focus.ts'
import { type Decision, decisionText } from './plan.ts'
import { noticedBy } from './report.ts'
import { SimulatorProcess } from './simulator-process.ts'
import { faultKinds } from './swarm.ts'
import { isTrimName, type TrimName, trimNames } from './trims.ts'

/** A minimized failing seed, as run by `--replay` and stored in `regressions/`. */
export interface Scenario {
  readonly title: string
  readonly seed: number
  readonly nodes: number
  readonly seconds: number
  readonly bug: BugName | null
  /**
   * Enable or disable transactions, operator actions and the newer group types. If omitted, the
   * seed decides.
   */
  readonly transactions?: boolean | undefined
  readonly operators?: boolean | undefined
  readonly groups?: boolean | undefined
  readonly focus?: FocusName | undefined
  /** The features and clients that the scenario leaves out. */
  readonly trims: readonly TrimName[]
  readonly plan: readonly Decision[]
  /** The violated invariant's ID in docs/internals/invariants.md, or else the failure kind. */
  readonly noticedBy: string
}

/** Shrinking a seed may run the simulator this many times. */
const usualRunsMax = 250

/**
 * Minimizes a failing seed: shortens the run, removes unnecessary faults (ddmin), then removes
 * unnecessary clients and features. Returns null if the seed does not fail.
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
  const invariant = noticedBy(first.failure)
  const title = first.failure.message.split('\n')[0] ?? ''
  let best: Scenario = {
    ...from,
    title,
    trims: [],
    plan: first.plan,
    noticedBy: invariant,
  }
  let runs = 1
  const attempt = async (change: Partial<Scenario>): Promise<boolean> => {
    if (runs >= runsMax) return false
    runs++
    const next = { ...best, ...change }
    const { failure } = await simulator.run(next)
    if (failure === null || noticedBy(failure) !== invariant) return false
    best = { ...next, title: failure.message.split('\n')[0] ?? title }
    return true
  }
  say(`seed ${seed} fails with ${invariant} and has ${best.plan.length} faults`)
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
    `after ${runs} runs: ${best.plan.length} faults, ${best.seconds} s, removed: ${best.trims.join(', ') || 'nothing'}`,
  )
  for (const decision of best.plan) say(decisionText(decision))
  say(`${invariant}: ${best.title}`)
  return best
}

const before = (plan: readonly Decision[], seconds: number): Decision[] =>
  plan.filter(({ atMs }) => atMs < seconds * 1000)

/**
 * Removes faults by ddmin: halves first, then smaller chunks, until no single fault can be removed.
 */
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

/** Parses and validates a scenario file. */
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

import { type ChildProcess, fork } from 'node:child_process'
import { getPriority, tmpdir } from 'node:os'
import {
  type BugName,
  enablesGroups,
  enablesOperators,
  enablesTransactions,
} from './mutations/mutations.ts'
import type { Outcome, SimulationOptions } from './simulation.ts'

/**
 * A seed takes a few seconds, so one that takes this long is in an infinite loop. With a low
 * priority, it may get almost no CPU time for many minutes.
 */
const hangAfterMs = getPriority() > 0 ? 1_200_000 : 180_000

/** Returns the Node arguments and environment for a process that runs with the mutation, if any. */
export function buildProcessOptions(bug: BugName | null): {
  execArgv: string[]
  env: NodeJS.ProcessEnv
} {
  const execArgv = [
    // V8 would drop the bytecode that a few seeds did not need, and recompile it repeatedly.
    '--no-flush-bytecode',
    // The profile is flat, so few functions repay the cost of the top-tier compiler.
    '--invocation-count-for-turbofan=60000',
    // Pauses do not matter in virtual time, and rare, uninterrupted collections use the least CPU.
    '--single-threaded-gc',
    '--no-incremental-marking',
    '--min-semi-space-size=32',
    '--initial-old-space-size=512',
  ]
  // The cache saves the next process from stripping the types of every source and compiling it.
  const env = { NODE_COMPILE_CACHE: `${tmpdir()}/trimaran-sim`, ...process.env }
  if (bug === null) return { execArgv, env }
  return {
    execArgv: [...execArgv, '--import', new URL('mutations/mutate.ts', import.meta.url).href],
    env: { ...env, SIM_BUG: bug },
  }
}

/**
 * Runs one simulation at a time in a child process. The child can load mutated sources, and an
 * infinite loop or out-of-memory error fails only one seed, since the next run starts a new child.
 */
export class SimulatorProcess {
  readonly #bug: BugName | null
  #child: ChildProcess | null = null

  constructor(bug: BugName | null) {
    this.#bug = bug
  }

  run(options: SimulationOptions): Promise<Outcome> {
    const child = (this.#child ??= fork(new URL('worker.ts', import.meta.url), {
      serialization: 'advanced',
      ...buildProcessOptions(this.#bug),
    }))
    return new Promise(resolve => {
      const timer = setTimeout(() => child.kill('SIGKILL'), hangAfterMs)
      const settle = (outcome: Outcome): void => {
        clearTimeout(timer)
        child.off('message', settle).off('exit', onExit)
        resolve(outcome)
      }
      const onExit = (): void => {
        this.#child = null
        settle(died(options.seed))
      }
      const transactions = options.transactions ?? enablesTransactions(this.#bug)
      const operators = options.operators ?? enablesOperators(this.#bug)
      const groups = options.groups ?? enablesGroups(this.#bug)
      child
        .on('message', settle)
        .on('exit', onExit)
        .send({ ...options, transactions, operators, groups })
    })
  }

  [Symbol.dispose](): void {
    this.#child?.kill('SIGKILL')
  }
}

function died(seed: number): Outcome {
  const message = `the process crashed, or the seed did not finish within ${hangAfterMs / 1000} s`
  return {
    seed,
    failure: { kind: 'crash', message, stack: '' },
    simulatedMs: 0,
    cpuMs: 0,
    events: 0,
    hash: 0,
    faults: {} as Outcome['faults'],
    counts: {},
    marks: {},
    states: [],
    plan: [],
    trace: [],
  }
}

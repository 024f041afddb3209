import { Prng } from '@trimaran/common'
import { scenarios } from 'trimaran/chaos'

/** A run of a minute or two, with its expected result. */
export interface Turn {
  readonly name: string
  /** Arguments of `node`, run from the root of the repository. */
  readonly args: readonly string[]
  /**
   * With `lost` the run must find a loss, because a checker that has never seen one proves nothing.
   */
  readonly expects: 'kept' | 'lost'
  /** A run that takes longer is considered hung. */
  readonly limitMs: number
}

export interface PlanOptions {
  readonly seed: number
  readonly seedsPerTurn: number
  readonly secondsPerTurn: number
  /** The first port of the temporary clusters. */
  readonly port: number
  /** A mutation for the simulator to apply, to test that the soak stops on a failure. */
  readonly bug: string | null
}

const recordsPerSecond = 500
/** The timeout for one seed. The simulator's own timeout is three minutes. */
const seedMaxMs = 200_000
/**
 * A scenario also needs time for starts, the last healing (1 min), open requests (1 min) and
 * reading (2 min).
 */
const aroundScenarioMs = 600_000
/** A scenario that is certain to lose records does not need a minute. */
const lossSeconds = 5
const mustLose: ReadonlySet<string> = new Set(['unclean-election'])

/** Endlessly alternates simulator seeds and chaos scenarios. The same seed gives the same plan. */
export function* plan(options: PlanOptions): Generator<Turn, never> {
  const random = new Prng(options.seed)
  let from = random.between(1, 1_000_000_000)
  for (;;) {
    for (const { name } of scenarios) {
      yield simTurn(from, options)
      from += options.seedsPerTurn
      yield chaosTurn(name, random.between(1, 1_000_000), options)
    }
  }
}

function simTurn(from: number, { seedsPerTurn, bug }: PlanOptions): Turn {
  const seeds = ['--seeds', String(seedsPerTurn), '--from', String(from)]
  return {
    name: `sim-${from}`,
    args: ['test-cluster/sim/main.ts', ...seeds, ...(bug === null ? [] : ['--bug', bug])],
    expects: 'kept',
    limitMs: seedsPerTurn * seedMaxMs,
  }
}

function chaosTurn(scenario: string, seed: number, { secondsPerTurn, port }: PlanOptions): Turn {
  const expects = mustLose.has(scenario) ? 'lost' : 'kept'
  const seconds = expects === 'lost' ? Math.min(lossSeconds, secondsPerTurn) : secondsPerTurn
  return {
    name: `${scenario}-${seed}`,
    args: [
      'packages/cli/src/main.ts',
      'chaos',
      'run',
      '--scenario',
      scenario,
      '--seed',
      String(seed),
      '--duration',
      String(seconds),
      '--rate',
      String(recordsPerSecond),
      '--port',
      String(port),
    ],
    expects,
    limitMs: seconds * 1000 + aroundScenarioMs,
  }
}

import type { TestCluster } from '../../cluster/test-cluster.ts'
import type { Baseline } from '../scenario.ts'
import type { RunOptions, RunResult } from './scenario-run.ts'
import type { SweepSetup } from './sweep.ts'

/** Calls `use` with a further cluster, which is replaced if the result is a failure. */
export type WithCluster = <Result extends { readonly outcome: string }>(
  use: (cluster: TestCluster) => Promise<Result>,
) => Promise<Result>

/**
 * Resolves with the reason why two runs of a body cannot overlap, or null. The first run pauses
 * between resetting its state and starting its application. The second completes its checks, and
 * its application keeps running while the first continues. A fixed port or a lock then fails the
 * first run, and shared effects are complete before it has received any input.
 */
export async function tryOverlap(
  { asserts, supervision }: Baseline,
  { body, spec }: Pick<SweepSetup, 'body' | 'spec'>,
  runWithoutFaults: (body: RunOptions['body']) => Promise<RunResult>,
): Promise<string | null> {
  if (asserts === null || (asserts === 'effects' && supervision === null))
    return 'without run and cluster.assert, nothing shows that its runs have separate effects'
  const [paused, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const first = runWithoutFaults((fixtures, controls) => {
    const pause = (): Promise<void> => {
      paused.resolve()
      return resumed.promise
    }
    const run: typeof fixtures.run = application => pause().then(() => fixtures.run(application))
    return body({ ...fixtures, run }, { ...controls, afterReset: pause })
  })
  await Promise.race([paused.promise, first])
  const second = runWithoutFaults(async (fixtures, controls) => {
    await body(fixtures, controls)
    resumed.resolve()
    await Promise.allSettled([first])
  }).finally(resumed.resolve)
  await Promise.allSettled([first, second])
  const results = [await first, await second] as const
  const failure = results.find(result => result.outcome === 'failed')
  if (failure !== undefined)
    return `the test's runs seem to share state: one of two overlapping runs without faults failed with "${failure.error.message.split('\n')[0]}"`
  // A spec lists its effects after the pause, and fails if they are complete.
  return spec === undefined && results[0].outcome === 'passed' && results[0].mayBeStale
    ? "a run's effects were complete before its assertion began, so they may be those of another"
    : null
}

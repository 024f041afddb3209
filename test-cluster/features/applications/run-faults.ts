/**
 * Runs the tests of `test.underFaults` without a runner, so that their failures can be expected.
 */
import type { FaultFixtures, FaultName, UnderFaultsOptions } from 'trimaran'
import { faultTests } from '../../../packages/testkit/src/checker/sweep/under-faults.ts'
import type { ClusterPool } from '../../../packages/testkit/src/runners/pool.ts'

/** The fault that the guide gives for each bug, and the message that it must cause. */
export const exposedBy: Record<string, readonly [FaultName, RegExp]> = {
  retryDuplicates: ['lost-produce-response', /Repeated \(1\):\n.*order 1/],
  retryReorders: ['retriable-produce-error', /order 1' } came after/],
  oneBootstrapServer: ['bootstrap-node-down', /Connection error/],
  tooFewRetries: ['slow-failover', /Connection error/],
  unawaitedSend: ['fatal-produce-error', /Missing \(1\)/],
  swallowedSendError: ['fatal-produce-error', /Missing \(1\):\n.*order 1/],
  consumerNeverRestarts: ['fatal-produce-error', /Missing \(3\)/],
  readUncommitted: ['aborted-input', /fetches with read_uncommitted/],
  repeatedSideEffect: ['redelivery', /Repeated/],
  commitBeforeProcessing: ['crash-after-commit', /Missing \(1\):\n.*order 1/],
}

/** Resolves with `passed`, `skipped` or the error message for each fault, and for `none`. */
export async function runFaults(
  pool: ClusterPool,
  body: (fixtures: FaultFixtures) => unknown,
  options: UnderFaultsOptions = {},
): Promise<Record<string, string>> {
  const runs = faultTests(['test', options, body], {}, String).map(
    async ({ name, run, timeoutMs }) => {
      const lease = await pool.lease({})
      let outcome = 'passed'
      try {
        await run(lease.begin(timeoutMs), () => (outcome = 'skipped'))
        await lease.end(false)
      } catch (error) {
        outcome = (error as Error).message
        await lease.end(true)
      }
      return [name.split(' under ')[1] ?? 'none', outcome] as const
    },
  )
  return Object.fromEntries(await Promise.all(runs))
}

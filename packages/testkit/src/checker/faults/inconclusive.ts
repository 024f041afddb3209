/** Separates the failures that do not prove a bug, and therefore only cause a warning. */
import type { FaultName } from './catalog.ts'
import type { RunFailure } from '../sweep/scenario-run.ts'
import type { Baseline } from '../scenario.ts'

/** A test that excludes one of these faults has declared that it does not tolerate their kind. */
const relatedFaults: Partial<Record<FaultName, readonly FaultName[]>> = {
  'unreplicated-write': ['retriable-produce-error'],
  'cluster-outage': ['slow-failover', 'lost-produce-response'],
  rebalance: ['eviction', 'redelivery'],
  'graceful-restart': ['crash-before-commit', 'crash-after-commit'],
  'crash-in-flight': ['crash-before-commit', 'crash-after-commit'],
}

export const unconfirmedLossMessage =
  "Effects appeared after the crash, although their input was already committed. That is safe only if the work waits in durable storage. If it does not, a real crash loses it: use include: ['crash-in-flight'] to fail this test, or run({ command }) to kill a real process."

/** Returns the warning for a failure under a fault that the test does not name, or null. */
export function inconclusiveReason(
  fault: FaultName,
  failure: RunFailure,
  baseline: Baseline | undefined,
  except: readonly FaultName[],
): string | null {
  const { error, violation, problem, observed, wasDisrupted, hasTimedOut } = failure
  if (error.name === 'CommandError' || error.name === 'HelperError') return null
  if (fault === 'aborted-input') {
    // The aborted copy explains a duplicate, but not a loss.
    const isExplained =
      problem?.includes('read_uncommitted') && violation !== 'loss' && !hasTimedOut
    return isExplained && !observed.usesTransactions ? problem : null
  }
  const because = (reason: string): string =>
    `${reason}, so this failure is only a warning: ${error.message.split('\n\n')[0]}`
  if (failure.mayBeDeadLetters)
    return because('The application wrote to a further topic, which may be a dead-letter topic')
  const isRestart = fault === 'graceful-restart' || fault === 'crash-in-flight'
  const isInterrupted = wasDisrupted && violation === null && !hasTimedOut
  if ((isRestart || fault === 'cluster-outage') && isInterrupted)
    return because('The test ended during the fault (send retries calls to the application)')
  if (baseline === undefined || baseline.supervision === 'command') return null
  const excluded = relatedFaults[fault]?.find(name => except.includes(name))
  if (excluded !== undefined) return because(`The test excludes ${excluded}`)
  if (fault === 'cluster-outage' && hasTimedOut) return null
  // Its `start` may repeat all its work by design, and the test may hold the stopped instance.
  if (fault in relatedFaults && violation !== 'loss' && !baseline.groups.some(each => each.commits))
    return because('The application commits no offsets, and no record is known to be lost')
  return null
}

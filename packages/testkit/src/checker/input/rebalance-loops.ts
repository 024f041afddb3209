/** Detects consumers that cause their own rebalances. Their output can still be complete. */
import { assertionError } from '../fault-report.ts'
import type { Facts } from '../plan/fault.ts'
import { channelOf } from '../scenario.ts'
import { stalledMs } from '../injection/stopped-groups.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import type { SpecRun } from './spec-run.ts'

const pollIntervalMs = 100
/** An overloaded machine can cost a correct consumer one session. */
const passesMax = 2

/** Rejects if the consumer keeps losing its session during a burst, which takes `passMs`. */
export async function rejectRedeliveryLoop(
  run: SpecRun,
  topic: string,
  passMs: number,
): Promise<void> {
  const { cluster, context } = run.parts
  const observe = () => ({
    ...channelOf(cluster).progress(),
    lag: run.lag(topic),
    atMs: performance.now(),
  })
  let last = observe()
  let passes = 0
  while (run.lag(topic) > 0) {
    context.onStep('waiting for commits')
    await run.sleep(pollIntervalMs)
    run.restartTimeout()
    const now = observe()
    if (now.lag < last.lag) [last, passes] = [now, 0]
    if (
      now.generationCount === last.generationCount ||
      now.redeliveryCount === last.redeliveryCount
    ) {
      if (now.atMs > last.atMs + stalledMs + 2 * passMs) return
      continue
    }
    last = now
    if (++passes > passesMax)
      throw assertionError(
        `The consumer is in a rebalance loop: it rejoined its group and fetched the same backlog of ${topic} ${passes} times, without a commit. Send heartbeats while processing, or process fewer records between polls.`,
      )
  }
}

/** Rejects if the group rebalanced for each of the invalid records. */
export function rejectRebalancePerRecord(
  cluster: TestCluster,
  facts: Facts,
  invalidCount: number,
): void {
  const count = channelOf(cluster).progress().generationCount
  // An application that rejoins without faults, such as for each batch, does so by design.
  if (facts.generationCount > 1 || count < invalidCount) return
  throw assertionError(
    `${invalidCount} invalid records caused ${count} rebalances, so a stream of them stalls the whole group. Skip an invalid record without ending the consumer's session.`,
  )
}

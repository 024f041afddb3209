import type { Output } from '../../cluster/fault-api.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { realClock } from '../../support/real-clock.ts'
import { channelOf, type TopicMismatch } from '../scenario.ts'

/** The times for an application that uses both topics to get to the second. */
const graceMs = { typo: 3000, idle: 7000 }

export const findTopicMismatch = (
  cluster: TestCluster,
  output: Output | null,
): Promise<TopicMismatch | null> =>
  channelOf(cluster).call('findTopicMismatch', typeof output === 'string' ? [output] : output && [])

/**
 * Call the result while output is missing. It resolves with true once a wrong name explains that.
 * Only a sweep relies on idleness, because a plain test may start its consumers at any time.
 */
export function watchForWrongTopic(
  cluster: TestCluster,
  output: Output,
  isSweep: boolean,
): () => Promise<boolean> {
  let sinceMs = Infinity
  return async () => {
    const { isTypo, isIdle } = (await findTopicMismatch(cluster, output)) ?? {}
    const nowMs = realClock.monotonicMs()
    sinceMs = isTypo || (isSweep && isIdle) ? Math.min(sinceMs, nowMs) : Infinity
    return nowMs > sinceMs + (isTypo ? graceMs.typo : graceMs.idle)
  }
}

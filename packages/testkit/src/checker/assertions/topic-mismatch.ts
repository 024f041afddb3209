import type { Output } from '../../cluster/fault-api.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { realClock } from '../../support/real-clock.ts'
import { channelOf, type TopicMismatch } from '../scenario.ts'

/** The time for an application that uses both of two similar topics to get to the second. */
const graceMs = 3000

export const findTopicMismatch = (
  cluster: TestCluster,
  output: Output | null,
): Promise<TopicMismatch | null> =>
  channelOf(cluster).call('findTopicMismatch', typeof output === 'string' ? [output] : output && [])

/** Call the result while output is missing. It resolves with true once a typo explains that. */
export function watchForTypo(cluster: TestCluster, output: Output): () => Promise<boolean> {
  let sinceMs = Infinity
  return async () => {
    const mismatch = await findTopicMismatch(cluster, output)
    sinceMs = mismatch?.isTypo ? Math.min(sinceMs, realClock.monotonicMs()) : Infinity
    return realClock.monotonicMs() > sinceMs + graceMs
  }
}

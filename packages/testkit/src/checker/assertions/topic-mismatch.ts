import type { Output } from '../../cluster/fault-api.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { realClock } from '../../support/real-clock.ts'
import { channelOf, type TopicMismatch } from '../scenario.ts'
import { currentWatch } from './output-watch.ts'

/** The times for an application that uses both topics to get to the second. */
const graceMs = { typo: 3000, idle: 7000 }

export const findTopicMismatch = (
  cluster: TestCluster,
  output: Output | null,
): Promise<TopicMismatch | null> =>
  channelOf(cluster).call('findTopicMismatch', typeof output === 'string' ? [output] : output && [])

/** A plain test may start its consumers at any time, and one of them may collect the effects. */
const isApplicationUp = (cluster: TestCluster, output: Output): boolean =>
  currentWatch(cluster) !== undefined &&
  (typeof output === 'string' || channelOf(cluster).progress().connectedIds.some(Boolean))

/** Call the result while output is missing. It resolves with true if a wrong name explains that. */
export function watchForWrongTopic(cluster: TestCluster, output: Output): () => Promise<boolean> {
  let sinceMs = Infinity
  return async () => {
    const { isTypo, isIdle } = (await findTopicMismatch(cluster, output)) ?? {}
    const isSuspect = isTypo || (isIdle && isApplicationUp(cluster, output))
    sinceMs = isSuspect ? Math.min(sinceMs, realClock.monotonicMs()) : Infinity
    return realClock.monotonicMs() > sinceMs + (isTypo ? graceMs.typo : graceMs.idle)
  }
}

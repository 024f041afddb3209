import { isMainThread } from 'node:worker_threads'
import { warn } from '../warnings.ts'

const checkEveryMs = 2_500
/**
 * The warning comes after this many checks in a row have found only the cluster. A test that waits for its cluster does
 * other things in between.
 */
const idleChecksMax = 4

/**
 * Resources that a cluster, its clients and a terminal keep open. A program that still works has others as well, such
 * as files or processes.
 */
const clusterResources: ReadonlySet<string> = new Set([
  'TCPServerWrap',
  'TCPSocketWrap',
  'PipeWrap',
  'TTYWrap',
  'Timeout',
  'Immediate',
])

/**
 * Warns about a cluster that keeps its process alive because it was never stopped. That is right if the process exists
 * only for the cluster, but a script that forgot to stop it would hang without a word. The result ends the watch.
 */
export function watchForgotten(brokers: readonly string[], lookMs = checkEveryMs): () => void {
  // A test runner ends its workers, whatever they have left open.
  if (!isMainThread || process.connected) return () => {}
  let looks = 0
  const timer = setInterval(() => {
    const isAlone = process.getActiveResourcesInfo().every(name => clusterResources.has(name))
    looks = isAlone ? looks + 1 : 0
    if (looks < idleChecksMax) return
    clearInterval(timer)
    warn(
      `The Kafka cluster at ${brokers.join(',')} keeps this process alive. If its work is done, ` +
        'end it with `await cluster.stop()`, or begin it with `await using cluster = …`.',
    )
  }, lookMs)
  timer.unref()
  return () => clearInterval(timer)
}

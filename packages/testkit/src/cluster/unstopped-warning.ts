import { isMainThread } from 'node:worker_threads'
import { warn } from '../support/warnings.ts'

const checkIntervalMs = 2_500
/**
 * The warning needs this many consecutive idle checks. A test that is waiting for its cluster shows
 * other activity in between.
 */
const idleChecksMax = 4

/**
 * The resource types held by a cluster, its clients and a terminal. A program that is still working
 * also holds others, such as files or child processes.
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
 * Warns if a cluster that was never stopped keeps the process alive. That can be intended, but a
 * script that forgot to stop the cluster would otherwise hang silently. Returns a function that
 * cancels the check.
 */
export function warnIfNotStopped(
  brokers: readonly string[],
  intervalMs = checkIntervalMs,
): () => void {
  // Test runners terminate their workers regardless of open handles.
  if (!isMainThread || process.connected) return () => {}
  let idleChecks = 0
  const timer = setInterval(() => {
    const hasOnlyClusterResources = process
      .getActiveResourcesInfo()
      .every(name => clusterResources.has(name))
    idleChecks = hasOnlyClusterResources ? idleChecks + 1 : 0
    if (idleChecks < idleChecksMax) return
    clearInterval(timer)
    warn(
      `The Kafka cluster at ${brokers.join(',')} keeps this process alive. If you are done with it, ` +
        'call `await cluster.stop()`, or declare it with `await using cluster = …`.',
    )
  }, intervalMs)
  timer.unref()
  return () => clearInterval(timer)
}

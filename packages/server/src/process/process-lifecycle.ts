/** The stop signals of a node process, and the reports on its startup and shutdown. */
import { progressTimeoutMs } from '@trimaran/common/tool'
import { systemClock } from '@trimaran/runtime/clock'
import { exitImmediately } from '@trimaran/runtime/exit-immediately'
import type { Logger } from '@trimaran/runtime/logger'
import { type LifecyclePhase, LifecycleProgress } from './lifecycle-progress.ts'
import type { ClusterNode } from '../node.ts'

export type ProgressListener = (phase: LifecyclePhase, text: string) => void

/** Logs the progress, and exits the process if its shutdown is stuck. */
export function trackProgress(logger: Logger, listener?: ProgressListener): LifecycleProgress {
  const tracker = new LifecycleProgress(systemClock, (phase, progress) => {
    if (phase === 'stuck') {
      logger.logEvent('error', 'shutdown timed out', {
        deadlineMs: progressTimeoutMs,
        progress,
        hint: 'it made no further progress in that time; check the disks. The next start recovers the logs',
      })
      exitImmediately(1, () => {
        logger.flush()
        listener?.(phase, progress)
      })
    }
    logger.logEvent('info', `node is still ${phase}`, { progress })
    // Otherwise the line would be written only after all logs are loaded.
    if (phase === 'starting') logger.flush()
    listener?.(phase, progress)
  })
  tracker.begin('starting', 'initializing')
  return tracker
}

/**
 * Resolves when the controller has unfenced the broker, or with the first metadata on a
 * controller-only node.
 */
export function waitUntilUnfenced(node: ClusterNode): Promise<void> {
  return node.whenImage(() => node.broker?.isRegisteredAndUnfenced ?? true)
}

/** Reports the rest of the startup, once the logs are loaded. */
export async function trackCatchUp(node: ClusterNode, progress: LifecycleProgress): Promise<void> {
  const unfenced = waitUntilUnfenced(node).then(() => progress.end('starting'))
  progress.report('waiting for the controller')
  // Later metadata changes are other nodes' progress, and would hide that this one is stuck.
  await node.whenImage(({ endOffset }) => {
    const { hasCaughtUp } = node.raft.status
    if (hasCaughtUp) progress.report('waiting for the controller')
    else if (endOffset > 0) progress.report('replaying metadata log entries', endOffset)
    return hasCaughtUp
  })
  await unfenced
}

/**
 * Resolves on the first SIGTERM or SIGINT; a second one exits immediately. The handlers are
 * installed early, because PID 1 in a container ignores signals without a handler, and would be
 * killed during a long recovery.
 */
export function stopSignal(logger: Logger, progress: LifecycleProgress): Promise<void> {
  return new Promise(resolve => {
    let isStopping = false
    const stop = (signal: NodeJS.Signals): void => {
      if (isStopping) {
        logger.logEvent('warn', 'second signal received, exiting immediately', { signal })
        exitImmediately(130, () => logger.flush())
      }
      isStopping = true
      logger.logEvent('info', 'node is stopping', { signal })
      progress.begin('stopping', 'transferring leaderships')
      resolve()
    }
    process.on('SIGTERM', stop)
    process.on('SIGINT', stop)
  })
}

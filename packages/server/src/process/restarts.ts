import { Semaphore } from '@trimaran/common'
import type { ClusterNode } from '../node.ts'
import { type RunningNode, serveRecoveryRequests } from '@trimaran/quorum-recovery/recovery-request'

interface Options extends Omit<RunningNode, 'runWhileStopped'> {
  readonly node: () => ClusterNode | null
  readonly stop: (handOver: boolean) => Promise<void>
  readonly start: () => Promise<unknown>
}

/**
 * Restarts the node within its process, for a quorum recovery or a log directory that has become
 * usable. Resolves to a function that ends this, and waits for a restart in progress.
 */
export async function serveRestarts(options: Options): Promise<() => Promise<unknown>> {
  const { config, logEvent, node, stop, start } = options
  const oneAtATime = new Semaphore(1)
  const restart = (handOver: boolean, work?: () => Promise<void>): Promise<void> =>
    oneAtATime.run(async () => {
      await stop(handOver)
      await work?.()
      await start()
    })
  const runWhileStopped = (work: () => Promise<void>): Promise<void> => restart(false, work)
  const stopRecoveries = serveRecoveryRequests({ config, logEvent, node, runWhileStopped })
  const { logDirs } = config
  const failures = logDirs.length === 1 ? [] : node()?.statusSources().logDirs?.startupFailures
  if (!failures?.length) return stopRecoveries
  const { watchLateLogDirs } = await import('../directories/late-log-dirs.ts')
  const stopWatching = watchLateLogDirs({ ...config, logEvent, node, restart: () => restart(true) })
  return () => Promise.all([stopRecoveries(), stopWatching()])
}

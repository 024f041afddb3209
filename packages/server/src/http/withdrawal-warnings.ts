import type { Scheduler } from '@trimaran/common'
import type { ClusterNode } from '../node.ts'
import { nodeWarnings } from '../node/status/node-status.ts'

/** By scheduler, because the jobs of a node that halts never complete. */
const running = new WeakMap<Scheduler, Promise<readonly string[]>>()

/**
 * Collects the warnings that `/healthz` shows on a withdrawn node. Concurrent probes share one job,
 * so that jobs cannot accumulate.
 */
export async function withdrawalWarnings(node: ClusterNode): Promise<readonly string[]> {
  const scheduler = node.monitoringScheduler
  let warnings = running.get(scheduler)
  if (warnings === undefined) {
    warnings = scheduler
      .enqueue({ name: 'HTTP /healthz' }, nodeWarnings(node))
      .finally(() => running.delete(scheduler))
    running.set(scheduler, warnings)
  }
  return warnings
}

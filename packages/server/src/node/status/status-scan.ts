import type { Steps } from '@trimaran/common'
import type { TierStatus } from '@trimaran/tiering/tier-status'
import type { ClusterNode } from '../../node.ts'
import type { LogDirStatus } from '../disks/log-dir-monitor.ts'
import type { StatusSources } from './node-status.ts'

/** As many as a warning names. */
const lastCopyNamesMax = 10

export interface ScannedSources extends StatusSources {
  readonly lastCopyCount: number
  readonly lastCopyPartitions: readonly string[]
  /** Null on a node with one log directory. */
  readonly logDirStatuses: readonly LogDirStatus[] | null
  readonly tier: TierStatus | null
}

/**
 * Collects a node's state. The passes over its replicas come first, so that everything else is read
 * in the last step and is consistent with what the caller reads before it yields.
 */
export function* scanStatusSources(node: ClusterNode): Steps<ScannedSources> {
  const { logDirs } = node
  const replicas = node.broker?.replicas
  const sizes = logDirs && (yield* logDirs.measure())
  const tier = replicas?.tiering ? yield* replicas.tiering.reporter.statusInSteps() : null
  const lastCopies = replicas && (yield* replicas.lastCopies.count())
  return {
    ...node.statusSourcesWith(lastCopies ? replicas.warningsWith(lastCopies) : []),
    lastCopyCount: lastCopies?.total ?? 0,
    lastCopyPartitions: [...(lastCopies?.namesByAdvice.values() ?? [])]
      .flatMap(names => names.slice(0, lastCopyNamesMax))
      .slice(0, lastCopyNamesMax),
    logDirStatuses: logDirs && sizes && logDirs.describeWith(sizes),
    tier,
  }
}

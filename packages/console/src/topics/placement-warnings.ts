/** Warns that new partitions will have replicas on nodes that are down. */
import { formatNodeList } from '@trimaran/diagnostics/format'
import type { AuthorizedView } from '../authorized-view.ts'

/** The controller assigns replicas to fenced brokers only if there are too few others. */
export function placementWarnings(view: AuthorizedView, replicationFactor: number): string[] {
  const unavailable = view.brokers
    .filter(({ nodeId, isFenced }) => isFenced || view.downNodes.includes(nodeId))
    .map(({ nodeId }) => nodeId)
  const availableCount = view.brokers.length - unavailable.length
  if (unavailable.length === 0 || replicationFactor <= availableCount) return []
  const verb = unavailable.length === 1 ? 'is' : 'are'
  return [
    `The new partitions will start under-replicated, because ${formatNodeList(unavailable)} ${verb} unavailable. Only ${availableCount} of their ${replicationFactor} replicas can be in sync.`,
  ]
}

import { effectiveBrokerConfig, type Image, Settings } from '@trimaran/metadata'
import { memoryBudgets } from '@trimaran/runtime/memory-budgets'
import type { ServerConfig } from '../server-config.ts'

/**
 * On a single core, a worker only adds overhead. With more cores, none is reserved for the event
 * loop, which leaves much of its core idle.
 */
export const threadLimit = (settings: Settings, coreCount: number): number =>
  Math.min(coreCount > 1 ? coreCount : 0, memoryBudgets(settings).threadCount)

/**
 * Returns a getter for the current maximum size of the worker thread pool. `coreCount` is the value
 * of `availableParallelism()`, which reflects the process's CPU affinity and cgroup quota.
 */
export function threadCountMax(
  { nodeId, properties }: Pick<ServerConfig, 'nodeId' | 'properties'>,
  image: () => Image,
  coreCount: number,
): () => number {
  const limit = threadLimit(new Settings(properties), coreCount)
  let cached: { readonly configs: Image['configs']; readonly count: number } | null = null
  return () => {
    const { configs } = image()
    if (cached?.configs !== configs) {
      const configured = Number(
        effectiveBrokerConfig(image(), properties, nodeId, 'num.io.threads'),
      )
      cached = { configs, count: Math.min(configured, limit) }
    }
    return cached.count
  }
}

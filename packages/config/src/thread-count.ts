import { effectiveBrokerConfig, type Image, Settings } from '@trimaran/metadata'
import { memoryBudgets } from '@trimaran/runtime/memory-budgets'
import type { ServerConfig } from './server-config.ts'

/**
 * Returns a getter for the current maximum size of the worker thread pool. `coreCount` is the value
 * of `availableParallelism()`, which reflects the process's CPU affinity and cgroup quota.
 */
export function threadCountMax(
  { nodeId, properties }: Pick<ServerConfig, 'nodeId' | 'properties'>,
  image: () => Image,
  coreCount: number,
): () => number {
  const { threadCount } = memoryBudgets(new Settings(properties))
  // On a single core, a worker only adds overhead. With more cores, none is reserved for the event
  // loop, which leaves much of its core idle.
  const fitting = Math.min(coreCount > 1 ? coreCount : 0, threadCount)
  let known: { readonly configs: Image['configs']; readonly count: number } | null = null
  return () => {
    const { configs } = image()
    if (known?.configs !== configs) {
      const wanted = Number(effectiveBrokerConfig(image(), properties, nodeId, 'num.io.threads'))
      known = { configs, count: Math.min(wanted, fitting) }
    }
    return known.count
  }
}

import { effectiveBrokerConfig, type Image, Settings } from '@trimaran/metadata'
import { memoryBudgets } from '@trimaran/runtime/memory-budgets'
import type { ServerConfig } from './server-config.ts'

/**
 * Returns a function that tells how many threads the node's pool may have now. `coreCount` is the value of
 * `availableParallelism()`, which follows the affinity of the process and the quota of its cgroup.
 */
export function threadCountMax(
  { nodeId, properties }: Pick<ServerConfig, 'nodeId' | 'properties'>,
  image: () => Image,
  coreCount: number,
): () => number {
  const { threadCount } = memoryBudgets(new Settings(properties))
  // On one core a thread only adds its cost. With more, none is set aside for the loop, which leaves much of its own.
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

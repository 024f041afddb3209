import { configLimits, type NodeId } from '@trimaran/common'
import { effectiveBrokerConfig, type Image, Settings } from '@trimaran/metadata'
import { memoryBudgets } from '@trimaran/runtime/memory-budgets'

const key = 'log.cleaner.dedupe.buffer.size'

/**
 * A dynamic config may be sized for larger nodes, and would make this one run out of memory after
 * every restart. It is therefore capped at the memory budget or the static config, whichever is
 * larger.
 */
export const dedupeBufferLimit = (settings: Settings): number =>
  Math.min(
    Math.max(memoryBudgets(settings).frameBytes, settings.number(key)),
    configLimits.dedupeBufferBytesMax,
  )

/** Returns a getter for the current size of the log cleaner's dedupe buffer. */
export function dedupeBufferBytes(options: {
  readonly nodeId: NodeId
  readonly properties: ReadonlyMap<string, string>
  readonly image: () => Image
}): () => number {
  const { nodeId, properties, image } = options
  const limitBytes = dedupeBufferLimit(new Settings(properties))
  return () => Math.min(Number(effectiveBrokerConfig(image(), properties, nodeId, key)), limitBytes)
}

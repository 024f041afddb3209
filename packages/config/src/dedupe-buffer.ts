import type { LogEvent, NodeId } from '@trimaran/common'
import { effectiveBrokerConfig, type Image, Settings } from '@trimaran/metadata'
import { memoryBudgets } from '@trimaran/runtime/memory-budgets'

const key = 'log.cleaner.dedupe.buffer.size'
/** Kafka's log cleaner has the same limit. */
const dedupeBufferBytesMax = 2 ** 31 - 1

/**
 * Returns a getter for the current size of the log cleaner's dedupe buffer. A dynamic config may be
 * sized for larger nodes, and would make this one run out of memory after every restart. The value
 * is therefore capped at the memory budget or the static config, whichever is larger.
 */
export function dedupeBufferBytes(options: {
  readonly nodeId: NodeId
  readonly properties: ReadonlyMap<string, string>
  readonly image: () => Image
  readonly logEvent: LogEvent
}): () => number {
  const { nodeId, properties, image, logEvent } = options
  const settings = new Settings(properties)
  const limitBytes = Math.max(memoryBudgets(settings).frameBytes, settings.number(key))
  let lastBytes = 0
  return () => {
    const wantedBytes = Number(effectiveBrokerConfig(image(), properties, nodeId, key))
    const usedBytes = Math.min(wantedBytes, limitBytes, dedupeBufferBytesMax)
    if (usedBytes < wantedBytes && wantedBytes !== lastBytes) {
      const hint = "the dedupe buffer must fit in this node's memory and cannot exceed 2 GiB"
      logEvent('warn', 'configured value reduced', { key, wantedBytes, usedBytes, hint })
    }
    lastBytes = wantedBytes
    return usedBytes
  }
}

import type { LogEvent, NodeId } from '@trimaran/common'
import { effectiveBrokerConfig, type Image, Settings } from '@trimaran/metadata'
import { memoryBudgets } from '@trimaran/runtime/memory-budgets'

const key = 'log.cleaner.dedupe.buffer.size'
/** Kafka's cleaner takes no more either. */
const tableBytesMax = 2 ** 31 - 1

/**
 * Returns a function that tells the present size of compaction's table of keys. A value from the metadata may be meant
 * for larger nodes, and would end this one again after every start. So it is lowered to what fits, or to what the node's
 * own properties allow.
 */
export function compactionKeyBytes(options: {
  readonly nodeId: NodeId
  readonly properties: ReadonlyMap<string, string>
  readonly image: () => Image
  readonly logEvent: LogEvent
}): () => number {
  const { nodeId, properties, image, logEvent } = options
  const settings = new Settings(properties)
  const fittingBytes = Math.max(memoryBudgets(settings).frameBytes, settings.number(key))
  let lastBytes = 0
  return () => {
    const wantedBytes = Number(effectiveBrokerConfig(image(), properties, nodeId, key))
    const usedBytes = Math.min(wantedBytes, fittingBytes, tableBytesMax)
    if (usedBytes < wantedBytes && wantedBytes !== lastBytes) {
      const hint = 'the table must fit into the memory of this node, and into 2 GiB'
      logEvent('warn', 'setting is lowered', { key, wantedBytes, usedBytes, hint })
    }
    lastBytes = wantedBytes
    return usedBytes
  }
}

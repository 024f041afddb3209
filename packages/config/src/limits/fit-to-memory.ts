import { Settings } from '@trimaran/metadata'
import { memoryBudgets, memoryLimitKey } from '@trimaran/runtime/memory-budgets'
import type { ConfigNotice } from '../notices.ts'

const MiB = 1024 * 1024
/**
 * The smallest memory limit with which a node has sustained full load
 * (test-cluster/performance/bounds).
 */
const limitBytesMin = 192 * MiB

/**
 * Adds the process's memory limit to the properties, and lowers the Kafka defaults that do not fit
 * within it. `constrainedBytes` is the value of `process.constrainedMemory()`: the lower of the
 * cgroup's hard and soft limits, 0 without a cgroup, and 2^64 for a cgroup without a limit. Returns
 * warnings about configured values that do not fit.
 */
export function fitToMemory(
  properties: Map<string, string>,
  constrainedBytes: number,
): ConfigNotice[] {
  const settings = new Settings(properties)
  const isConstrained = constrainedBytes > 0 && constrainedBytes <= Number.MAX_SAFE_INTEGER
  if (isConstrained && settings.number(memoryLimitKey) < 0) {
    properties.set(memoryLimitKey, String(constrainedBytes))
  }
  const { limitBytes, frameBytes, compactionKeyBytes } = memoryBudgets(settings)
  if (limitBytes === Infinity) return []
  const lowerDefault = (key: string, bytes: number): void => {
    if (!properties.has(key) && bytes < settings.number(key)) properties.set(key, String(bytes))
  }
  // Leave space for the request header in addition to the largest batch.
  lowerDefault(
    'socket.request.max.bytes',
    Math.max(frameBytes, settings.number('message.max.bytes') + MiB),
  )
  lowerDefault('log.cleaner.dedupe.buffer.size', compactionKeyBytes)
  return memoryWarnings(settings, limitBytes, frameBytes)
}

function memoryWarnings(
  settings: Settings,
  limitBytes: number,
  frameBytes: number,
): ConfigNotice[] {
  const tooLarge = [
    'message.max.bytes',
    'socket.request.max.bytes',
    'queued.max.request.bytes',
    'log.cleaner.dedupe.buffer.size',
  ].filter(key => settings.number(key) > frameBytes)
  const limit = `this node is limited to ${Math.floor(limitBytes / MiB)} MiB of memory`
  const texts = tooLarge.map(
    key =>
      `${key} is ${settings.text(key)}, but ${limit} and may be killed under load; set it to ${frameBytes} or less, or give the node more memory`,
  )
  if (limitBytes < limitBytesMin) {
    texts.unshift(
      `${limit} and may be killed under load; give it ${limitBytesMin / MiB} MiB or more`,
    )
  }
  return texts.map(text => ({
    level: 'warn',
    message: 'memory limit may be too low',
    fields: { hint: text },
  }))
}

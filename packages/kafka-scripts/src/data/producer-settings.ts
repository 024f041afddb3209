import { compressions, type Compression } from '@trimaran/protocol'
import type { ProducerOptions } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { integerSetting } from './settings.ts'

const acksByName = { all: -1, '-1': -1, '1': 1, '0': 0 } as const

function parseAcks(text: string): -1 | 0 | 1 {
  const name = text.trim().toLowerCase()
  if (Object.hasOwn(acksByName, name)) return acksByName[name as keyof typeof acksByName]
  throw new UsageError(`acks must be all, -1, 0 or 1, not "${text}".`)
}

function parseCompression(text: string): Compression {
  const found = compressions.find(name => name === text.trim().toLowerCase())
  if (found !== undefined) return found
  throw new UsageError(`Unknown compression name: ${text}. Supported: ${compressions.join(', ')}.`)
}

/**
 * @throws UsageError for a partitioner that is not one of Kafka's, since keys would go to other
 * partitions
 */
export function isRoundRobin(settings: ReadonlyMap<string, string>): boolean {
  const className = settings.get('partitioner.class')?.trim() ?? ''
  if (className.endsWith('RoundRobinPartitioner')) return true
  if (className === '' || className.endsWith('.DefaultPartitioner')) return false
  throw new UsageError(
    `The partitioner ${className} cannot be loaded. Only the default partitioner and RoundRobinPartitioner are supported.`,
  )
}

export const producerSettings = ['acks', 'batch.size', 'compression.type', 'delivery.timeout.ms']

/** Converts the properties in `producerSettings` to options of Trimaran's producer. */
export function parseProducerOptions(
  settings: ReadonlyMap<string, string>,
): Omit<ProducerOptions, 'topic'> {
  const compression = settings.get('compression.type')
  const batchBytes = integerSetting(settings, 'batch.size')
  const deliveryTimeoutMs = integerSetting(settings, 'delivery.timeout.ms')
  return {
    acks: parseAcks(settings.get('acks') ?? 'all'),
    ...(compression === undefined ? {} : { compression: parseCompression(compression) }),
    ...(batchBytes === undefined ? {} : { batchBytes }),
    ...(deliveryTimeoutMs === undefined ? {} : { deliveryTimeoutMs }),
  }
}

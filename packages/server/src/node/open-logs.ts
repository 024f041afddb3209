import { type BrokerConfig, type BrokerMetrics, topicReplicaConfig } from '@trimaran/broker'
import type { Threads } from '@trimaran/common'
import { LogDirectory } from '@trimaran/log'
import { emptyImage, type Image } from '@trimaran/metadata'
import { compactionKeyBytes } from '@trimaran/config/compaction-keys'
import type { MemoryBudgets } from '@trimaran/runtime/memory-budgets'
import type { DiskSpace } from './disk-space.ts'
import type { GuardedDisk } from '@trimaran/storage/guarded-disk'
import type { ClusterNodeOptions } from './node-options.ts'

interface LogParts extends Pick<ClusterNodeOptions, 'clock' | 'random' | 'logEvent'> {
  readonly disk: GuardedDisk
  readonly room: DiskSpace
  readonly threads: Threads
  readonly image: () => Image
  readonly metrics: BrokerMetrics
  readonly memory: MemoryBudgets
}

export function openLogs(
  options: ClusterNodeOptions,
  brokerConfig: BrokerConfig,
  { disk, room, threads, image, metrics, memory, clock, random, logEvent }: LogParts,
): LogDirectory {
  const { config, warmLogBytes, indexBytesMax, openFileCountMax, birthsPerTurn } = options
  const { nodeId, properties } = config
  // Topic configs arrive with the metadata. Until then, every log uses the broker defaults.
  const { log } = topicReplicaConfig(emptyImage, brokerConfig, nodeId, '')
  return LogDirectory.open({
    disk,
    directory: config.logDirectory,
    clock,
    random,
    threads,
    zeroCopy: options.zeroCopy,
    logEvent,
    configFor: () => log,
    compactionKeyBytesMax: compactionKeyBytes({ nodeId, properties, image, logEvent }),
    room,
    flushed: elapsedMs => metrics.flushTime.record(elapsedMs),
    ...(warmLogBytes !== undefined && { warmBytes: warmLogBytes }),
    indexBytesMax: indexBytesMax ?? memory.indexBytes,
    tailBytesMax: memory.tailBytes,
    ...(birthsPerTurn !== undefined && { newLogsPerIteration: birthsPerTurn }),
    ...(openFileCountMax !== undefined && { openFileCountMax }),
  })
}

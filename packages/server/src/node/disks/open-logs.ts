import { type BrokerConfig, type BrokerMetrics, topicReplicaConfig } from '@trimaran/broker'
import { type EmitEvent, namedLogger, type Threads } from '@trimaran/common'
import { LogDirectory, type LogDirectoryOptions, type LogDirs } from '@trimaran/log'
import { emptyImage, type Image } from '@trimaran/metadata'
import { dedupeBufferBytes } from '@trimaran/config/dedupe-buffer'
import type { MemoryBudgets } from '@trimaran/runtime/memory-budgets'
import { perLogDir } from './disk-stack.ts'
import type { NodeDisks } from './node-disks.ts'
import { openLogDirs } from '../../jbod.lazy.ts'
import type { ClusterNodeOptions } from '../node-options.ts'

interface LogParts extends Pick<ClusterNodeOptions, 'clock' | 'random' | 'logEvent'> {
  readonly disks: NodeDisks
  readonly failed: (error: unknown) => void
  readonly threads: Threads
  readonly emit: EmitEvent
  readonly image: () => Image
  readonly metrics: BrokerMetrics
  readonly memory: MemoryBudgets
}

export function openLogs(
  options: ClusterNodeOptions,
  brokerConfig: BrokerConfig,
  { disks, failed, threads, image, metrics, memory, clock, random, logEvent, emit }: LogParts,
): LogDirectory | LogDirs {
  const { config, warmLogBytes, indexBytesMax, openFileCountMax, newLogsPerIteration } = options
  const { nodeId, properties } = config
  // Topic configs arrive with the metadata. Until then, every log uses the broker defaults.
  const { log } = topicReplicaConfig(emptyImage, brokerConfig, nodeId, '')
  const primary: LogDirectoryOptions = {
    disk: disks.primary.guarded,
    directory: config.logDirectory,
    clock,
    random,
    threads,
    zeroCopy: options.zeroCopy,
    logEvent: namedLogger(logEvent, 'log'),
    onProgress: options.onProgress,
    configFor: () => log,
    compactionKeyBytesMax: dedupeBufferBytes({ nodeId, properties, image }),
    // Tracks the free space of the log directory's volume.
    diskCapacity: disks.primary.space,
    flushed: elapsedMs => metrics.flushTime.record(elapsedMs),
    ...(warmLogBytes !== undefined && { pageCacheBytes: warmLogBytes }),
    indexBytesMax: perLogDir(options, indexBytesMax ?? memory.indexBytes),
    tailBytesMax: perLogDir(options, memory.tailBytes),
    ...(newLogsPerIteration !== undefined && { newLogsPerIteration }),
    ...(openFileCountMax !== undefined && {
      openFileCountMax: perLogDir(options, openFileCountMax),
    }),
  }
  if (options.secondaryLogDirs === undefined) return LogDirectory.open(primary)
  return openLogDirs(options, primary, { disks, image, failed, emit })
}

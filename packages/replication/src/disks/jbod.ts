import { noLeader, type TopicId } from '@trimaran/common'
import type { LogDirs, PartitionLog } from '@trimaran/log'
import { partitionOf } from '@trimaran/metadata'
import type { Services } from '../services.ts'
import type { Flusher } from '../flusher.ts'
import type { Partition } from '../partition.ts'

interface ReplicaHooks {
  readonly flusher: Flusher
  readonly refetch: (partition: Partition) => void
  readonly resumeServing: (topicId: TopicId, partition: number) => void
  readonly stopServing: (partition: Partition) => void
}

/**
 * For a broker with several log directories: stops serving the replicas of a directory that fails,
 * and starts the service that moves replicas between directories.
 */
export function connectLogDirs(
  {
    brokerId,
    clock,
    timers,
    table,
    config,
  }: Services<'brokerId' | 'clock' | 'config' | 'table' | 'timers'>,
  logDirs: LogDirs,
  { flusher, refetch, resumeServing, stopServing }: ReplicaHooks,
): void {
  logDirs.onFailure(dir =>
    timers.scheduleAt(clock.monotonicMs(), () => {
      for (const each of table) if (each.log.logDirectory === dir.path) stopServing(each)
      dir.abandon()
    }),
  )
  const hosted = (log: PartitionLog): Partition | undefined => table.get(log.topicId, log.partition)
  const needsRepair = (log: PartitionLog): boolean =>
    (hosted(log)?.health.kind ?? 'healthy') !== 'healthy' || logDirs.lossOf(log) !== undefined
  logDirs.moves.start({
    bytesPerSecond: () => config.rates?.(table.image).logDirMoves ?? Infinity,
    highWatermarkOf: log => (needsRepair(log) ? null : (hosted(log)?.highWatermark ?? null)),
    needsRepair,
    hasFailedOver: (topicId, partition) => {
      const state = partitionOf(table.image, topicId, partition)
      if (state === undefined || table.get(topicId, partition) !== undefined) return false
      return state.leader === noLeader || !state.isr.includes(brokerId)
    },
    onReverted: resumeServing,
    onRelocated: log => {
      const partition = hosted(log)
      if (partition === undefined) return
      flusher.restart(partition)
      // The leader needs the new directory to know whether this replica's disk is full.
      refetch(partition)
    },
  })
}

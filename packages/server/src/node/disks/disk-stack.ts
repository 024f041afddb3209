import { writeThrough } from '@trimaran/common'
import type {
  AsyncDisk,
  Clock,
  ClusterError,
  Disk,
  LogEvent,
  NodeId,
  EmitEvent,
} from '@trimaran/common'
import { bean, type MetricsScope } from '@trimaran/common/metrics'
import type { DiskReport, Settings } from '@trimaran/metadata'
import type { QuorumStore } from '@trimaran/raft'
import { SlowDiskDetector } from '@trimaran/storage/write-behind/slow-disk-detector'
import { PrefixCopier } from '@trimaran/storage/write-behind/prefix-copier'
import { WriteBehindDisk } from '@trimaran/storage/write-behind/write-behind-disk'
import { DiskSpace } from './disk-space.ts'
import { GuardedDisk } from '@trimaran/storage/guarded-disk'
import { HungDiskDetector, hungTimeoutMs } from '@trimaran/storage/hung-disk-detector'
import type { PendingCalls } from '@trimaran/storage/pending-calls'
import type { ClusterNodeOptions, OnlineLogDir } from '../node-options.ts'
import { retryAsync, RetryingDisk } from './retrying-disk.ts'

const missingFileReportIntervalMs = 60_000

export interface DiskPorts {
  readonly failed: (error: unknown) => void
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
  readonly metrics: MetricsScope
  readonly onAppend?: () => void
}

/** The layers that queue and monitor the I/O of one log directory. */
export interface DiskStack {
  /** The disk that the node's components use. It reports every I/O failure to `failed`. */
  readonly guarded: GuardedDisk
  /** The layer that queues changes; null if the given disk needs none. */
  readonly writeBehind: WriteBehindDisk | null
  readonly space: DiskSpace
  readonly hungDisk: HungDiskDetector
  readonly store: QuorumStore
  readonly diskReport: () => DiskReport | null
  /** The age of the oldest pending operation. */
  readonly waitMs: () => number
}

/** Divides a node's budget evenly, so that a stalled directory cannot take another one's share. */
export const perLogDir = ({ secondaryLogDirs = [] }: ClusterNodeOptions, budget: number): number =>
  Math.ceil(budget / (1 + secondaryLogDirs.filter(each => 'disk' in each).length))

const isAsyncDisk = (disk: Disk): disk is AsyncDisk => 'openAsync' in disk

/** Wraps a node's disk and quorum store in the layers that queue and monitor their I/O. */
export function createDiskStack(
  nodeOptions: ClusterNodeOptions,
  settings: Settings,
  ports: DiskPorts,
  secondary?: OnlineLogDir & { readonly calls: PendingCalls },
): DiskStack {
  const options = { ...ports, nodeId: nodeOptions.config.nodeId }
  let watch: SlowDiskDetector | null = null
  const space: DiskSpace = new DiskSpace({
    ...options,
    reserveBytes: settings.number('disk.reserve.bytes'),
    // A file that reserves space for when another program fills the volume.
    ballast: (secondary ?? nodeOptions).ballast,
    segmentBytesMax: nodeOptions.segmentBytesMax,
    volume: () => serving.volume(),
  })
  const isOutOfSpace = (): boolean => space.state === 'exhausted'
  const hungDisk = new HungDiskDetector({
    ...options,
    timeoutMs: hungTimeoutMs(settings),
    isOutOfSpace,
  })
  const { disk } = secondary ?? nodeOptions
  const writeBehind = isAsyncDisk(disk)
    ? new WriteBehindDisk({
        disk: new RetryingDisk(disk, space),
        root: secondary?.path ?? nodeOptions.config.logDirectory,
        openFileCountMax: perLogDir(nodeOptions, nodeOptions.openFileCountMax ?? Infinity),
        sharesPool: (nodeOptions.secondaryLogDirs?.length ?? 0) > 0,
        failed: ports.failed,
        watch: (watch = new SlowDiskDetector({ ...options, isOutOfSpace })),
        hungDisk,
        // The clock of a halted node stops, but its pending fsyncs must still release their files.
        clock: nodeOptions.clock,
        alreadyDeleted: missingFileReporter(options),
        copier: new PrefixCopier(disk, copy => retryAsync(space, copy)),
      })
    : null
  const serving = writeBehind ?? writeThrough(disk)
  const appended = (sizeBytes: number): void => {
    if (writeBehind === null) space.written(sizeBytes)
    space.queued(sizeBytes)
    ports.onAppend?.()
  }
  const guarded = new GuardedDisk(serving, ports.failed, appended, secondary?.calls)
  const store: QuorumStore = {
    write: (write, done) => {
      const operation = hungDisk.begin('metadata write', 'the metadata log')
      nodeOptions.store.write(write, () => {
        hungDisk.end(operation)
        done()
      })
    },
  }
  const diskReport = (): DiskReport | null => space.report(watch?.slowWaitMs ?? null)
  const waitMs = (): number => Math.max(writeBehind?.waitMs ?? 0, hungDisk.nonWriteWaitMs)
  return { guarded, writeBehind, space, hungDisk, store, diskReport, waitMs }
}

function missingFileReporter({ clock, metrics, nodeId, emit }: DiskPorts & { nodeId: NodeId }) {
  const counter = metrics.counter(
    bean(
      'trimaran.log',
      'Disk',
      'MissingFilesPerSec',
      'File deletions that found the file already missing',
    ),
  )
  let reportedMs = -Infinity
  return (err: ClusterError): void => {
    counter.add(1)
    if (clock.monotonicMs() - reportedMs < missingFileReportIntervalMs) return
    reportedMs = clock.monotonicMs()
    const facts = { reason: 'missingFile', code: 'ENOENT' } as const
    emit({ kind: 'storage.error', about: { nodes: [nodeId] }, facts, details: { err } })
  }
}

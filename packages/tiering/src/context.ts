import type { BrokerEpoch, BrokerId, Clock, EmitEvent, LogEvent, Random } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { ControllerRequests, Image } from '@trimaran/metadata'
import type { TierMonitor } from './monitor.ts'

/** The broker's effective settings for tiered storage. */
export interface TierConfig {
  /** `remote.log.manager.task.interval.ms`: the period of retention, sweeps and lease renewals. */
  readonly taskIntervalMs: number
  /** `remote.log.recovery.point.ms`: the target age of the oldest change not in the bucket. */
  readonly recoveryPointMs: number
  /** `remote.log.delete.delay.ms`: how long an object stays after it became unreferenced. */
  readonly deleteDelayMs: number
  /** `remote.log.chunk.bytes`: the size of a data object, unless one batch is larger. */
  readonly chunkBytes: number
  /** `remote.log.cache.bytes`: the memory for downloaded objects. */
  readonly cacheBytes: number
  /** `test.remote.log.page.segments`: the segments per manifest page. */
  readonly segmentsPerPage: number
  /** `remote.log.manager.copier.thread.pool.size`: the partitions that upload at a time. */
  readonly uploadsMax: number
  /** `remote.log.reader.threads`: the concurrent downloads. */
  readonly downloadsMax: number
  /** `remote.log.manager.copy.max.bytes.per.second` */
  readonly copyBytesPerSecond: number
  /** `remote.log.manager.fetch.max.bytes.per.second` */
  readonly fetchBytesPerSecond: number
  /** `remote.fetch.max.wait.ms` */
  readonly fetchWaitMaxMs: number
  /** `remote.list.offsets.request.timeout.ms` */
  readonly listOffsetsTimeoutMs: number
  /** `log.scrub.*` */
  readonly scrub: {
    readonly isEnabled: boolean
    readonly initialDelayMs: number
    readonly intervalMs: number
    readonly bytesPerSecond: number
  }
}

/** Shared by the tiering components of one broker. */
export interface TierContext {
  readonly brokerId: BrokerId
  readonly clusterId: string
  /** The broker's static configuration, which has the defaults of topic configs. */
  readonly properties: ReadonlyMap<string, string>
  /** Its timers are cancelled when the broker stops, so a `sleepFor` then never ends. */
  readonly clock: Clock
  readonly random: Random
  readonly store: ObjectStore
  /** The two stores behind `store`, if the broker has a read-only source (source-store.ts). */
  readonly stores?: { readonly own: ObjectStore; readonly source: ObjectStore } | undefined
  /** The node's files were copied or moved to another host since its previous start. */
  readonly mayBeClone?: boolean | undefined
  /** The stronger evidence for `mayBeClone`: the files are copies, not just on another host. */
  readonly isCopied?: boolean | undefined
  /** By tier ID: another owner's lease token, and the monotonic time when it was first read. */
  readonly observedLeases: Map<string, { readonly token: string; readonly sinceMs: number }>
  /** Rejects with a `ClusterError` if no response arrives. The outcome is then unknown. */
  readonly controller: {
    request<K extends keyof ControllerRequests>(
      kind: K,
      request: ControllerRequests[K]['request'],
      timeoutMs?: number,
    ): Promise<ControllerRequests[K]['response']>
  }
  readonly monitor: TierMonitor
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
  readonly image: () => Image
  readonly config: () => TierConfig
  readonly brokerEpoch: () => BrokerEpoch
  readonly isStopped: () => boolean
  /** Waits until the copy quota allows this many bytes. */
  readonly throttleCopy: (sizeBytes: number) => Promise<void>
}
